package dev.kafkarecovery.host;

import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.Turns;
import java.io.IOException;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A machine behind a shell with GNU or BusyBox utilities. Nothing is written there. */
public final class ShellHost implements Host, AutoCloseable {

  /** One for all hosts, since a command does not show which bastion it passes. */
  private static final Logins LOGINS = new Logins();

  /** A remedy asks for the mounts once for each folder that it moves. */
  private static final Duration MOUNTS_HOLD = Duration.ofSeconds(3);

  private final Supplier<ShellCommand> command;
  private final BooleanSupplier kafkaRuns;
  private final ShellPool shells;
  private final Tunnel tunnel;
  private final Turns turns = new Turns(3);
  private final AtomicLong roundTrips = new AtomicLong();

  /**
   * Two readers of a disk take turns, so that one finds in its cache what the other has fetched.
   */
  private final Turns batchTurns = new Turns(1);

  /** The latest listing of each directory, with which the next shares its unchanged folders. */
  private final Map<Path, Map<Path, Map<String, Stat>>> listings = new ConcurrentHashMap<>();

  private volatile Mounts mounts = Mounts.UNKNOWN;
  private volatile Deadline mountsExpire = Deadline.after(Duration.ZERO);

  /** Connects to nothing yet. */
  public ShellHost(ShellCommand command) {
    this(() -> command, () -> false);
  }

  /**
   * The same for a pod, whose containers come and go.
   *
   * @param command is asked at each login, and may throw a {@link HostException}
   * @param kafkaRuns counts as a lock, which another container cannot see
   */
  public ShellHost(Supplier<ShellCommand> command, BooleanSupplier kafkaRuns) {
    this.command = command;
    this.kafkaRuns = kafkaRuns;
    shells = new ShellPool(command, LOGINS);
    tunnel = new Tunnel(new ShellRoute(new ShellPool(command, new Logins()), 0));
  }

  public ShellCommand command() {
    return command.get();
  }

  /** Ends the shells that are not in use. The next read logs in again. */
  public void logOut() {
    shells.closeIdle();
  }

  /** Connections from this host. */
  public Tunnel tunnel() {
    return tunnel;
  }

  /** How many scripts were run there so far. */
  public long roundTrips() {
    return roundTrips.get();
  }

  Shell.Reply run(String script, int expected) {
    turns.take();
    try {
      Shell shell = shells.take();
      roundTrips.incrementAndGet();
      Shell.Reply reply = shell.run(script, expected);
      shells.give(shell);
      if (reply.status() == 127) {
        throw new HostException("the host lacks a utility: " + StderrTail.lineOf(reply.errors()));
      }
      return reply;
    } finally {
      turns.release();
    }
  }

  private Shell.Reply succeed(Path path, String script, int expected) throws IOException {
    Shell.Reply reply = run(script, expected);
    if (reply.status() != 0) {
      throw failure(path, reply.errors());
    }
    return reply;
  }

  static IOException failure(Path path, String errors) {
    String said = StderrTail.lineOf(errors);
    if (errors.endsWith("Permission denied")) {
      return new AccessDeniedException(path.toString());
    }
    return errors.endsWith("No such file or directory") || errors.endsWith("Not a directory")
        ? new NoSuchFileException(path.toString())
        : new IOException("%s: %s".formatted(path, said.isEmpty() ? "it could not be read" : said));
  }

  /** A path that cannot be taken for an option. */
  static String quote(Path path) {
    return ShellCommand.quote(path.isAbsolute() ? path.toString() : "./" + path);
  }

  @Override
  public Optional<Stat> stat(Path path) throws IOException {
    try {
      return FileListing.byName(succeed(path, FileListing.STAT + " " + quote(path), 0))
          .values()
          .stream()
          .findFirst();
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Those of these files that exist. A {@code *} in one stands for any part of a name. */
  public List<Path> existing(Collection<String> patterns) throws IOException {
    String words =
        patterns.stream()
            .map(pattern -> quote(Path.of(pattern)).replace("*", "'*'"))
            .collect(Collectors.joining(" "));
    return FileListing.byName(run(FileListing.STAT + " " + words, 0)).keySet().stream()
        .map(name -> Path.of(name).normalize())
        .distinct()
        .toList();
  }

  /** The processes that have this argument; none without {@code /proc} or {@code grep}. */
  public List<HostProcess> processes(String argument) {
    String mark = UUID.randomUUID().toString();
    String script =
        "for f in $(grep -lsF -e %s /proc/[0-9]*/cmdline); do printf '%%s\\000' \"${f%%/*}\"; cat \"$f\"; printf %s; done"
            .formatted(ShellCommand.quote(argument), mark);
    List<HostProcess> found = new ArrayList<>();
    for (String entry : run(script, 0).text().split(mark, -1)) {
      List<String> words = List.of(entry.split("\0", -1));
      if (words.contains(argument)) {
        found.add(new HostProcess(Path.of(words.get(0)), words.subList(1, words.size())));
      }
    }
    return found;
  }

  /** The files with this name that a process has open; none if it is another user's. */
  public List<Path> openFiles(HostProcess process, String name) {
    String script =
        "ls -l %s | grep -F -e %s || :"
            .formatted(quote(process.folder().resolve("fd")), ShellCommand.quote("/" + name));
    List<Path> files = new ArrayList<>();
    for (String line : run(script, 0).text().lines().toList()) {
      String target = line.substring(line.indexOf(" -> ") + 1).replaceFirst("^-> ", "");
      if (target.matches("/[ -~]*") && target.endsWith("/" + name)) {
        files.add(Path.of(target));
      }
    }
    return files;
  }

  /** What is in a directory down to this depth, as {@code ./name}, with the errors on the way. */
  Shell.Reply find(Path directory, int depth) {
    // The error of cd names no cause in every shell.
    return run(
        "ls -d %s/. >/dev/null && cd %s && %s"
            .formatted(quote(directory), quote(directory), FileListing.find(depth)),
        0);
  }

  @Override
  public Map<String, Stat> list(Path directory) throws IOException {
    Shell.Reply reply = find(directory, 1);
    if (reply.failed()) {
      throw failure(directory, reply.errors());
    }
    Map<String, Stat> entries = new TreeMap<>();
    FileListing.byName(reply).forEach((name, stat) -> entries.put(name.substring(2), stat));
    return entries;
  }

  @Override
  public List<String> names(Path directory) throws IOException {
    return List.copyOf(list(directory).keySet());
  }

  @Override
  public Reader open(Path file) throws IOException {
    return new ShellFile(
        file, stat(file), (size, position, length) -> read(file, size, position, length));
  }

  @Override
  public byte[] head(Path file, int most) throws IOException {
    ByteBuffer output = succeed(file, "head -c %d %s".formatted(most, quote(file)), 0).output();
    byte[] bytes = new byte[output.remaining()];
    output.get(bytes);
    return bytes;
  }

  /** Exactly these bytes of a file that has at least this size. */
  ByteBuffer read(Path file, long size, long position, int length) throws IOException {
    FilePart part = FilePart.within(file, size, position, length);
    ByteBuffer bytes = succeed(file, part.utility() + " if=" + quote(file), part.length()).output();
    int from = (int) (position - part.start());
    if (bytes.limit() < from + length) {
      throw new IOException(file + ": it became shorter while it was read");
    }
    return bytes.slice(from, length);
  }

  @Override
  public Space space(Path directory) throws IOException {
    long[] numbers =
        numbers(succeed(directory, "stat -f -c '%S %a %b %d %c' " + quote(directory), 0).text(), 5);
    return new Space(
        numbers[0] * numbers[1], numbers[0] * numbers[2], numbers[3] == 0 && numbers[4] > 0);
  }

  private static long[] numbers(String line, int count) throws IOException {
    if (!line.strip().matches("\\d{1,20}( \\d{1,20}){%d}".formatted(count - 1))) {
      throw new IOException("the host's utilities are not those of GNU or BusyBox");
    }
    return Stream.of(line.strip().split(" ", -1)).mapToLong(Long::parseUnsignedLong).toArray();
  }

  @Override
  public boolean locked(Path file) throws IOException {
    return kafkaRuns.getAsBoolean() || holder(file).isPresent();
  }

  @Override
  public Optional<Instant> lockedSince(Path file) throws IOException {
    OptionalLong pid = holder(file);
    if (pid.isEmpty()) {
      return Optional.empty();
    }
    String[] reply =
        run("date +%s; cat " + String.join(" ", LockTable.startFiles(pid.getAsLong())), 0)
            .text()
            .split("\n", 2);
    return Optional.of(
        LockTable.started(reply[reply.length - 1], Instant.ofEpochSecond(numbers(reply[0], 1)[0])));
  }

  private OptionalLong holder(Path file) throws IOException {
    Shell.Reply reply =
        run("stat -L -c '%%d %%i' %s && cat %s".formatted(quote(file), LockTable.FILE), 0);
    if (reply.status() != 0) {
      return OptionalLong.empty();
    }
    String text = reply.text();
    long[] id = numbers(text.lines().findFirst().orElse(""), 2);
    return LockTable.holder(text, id[0], id[1]);
  }

  @Override
  public boolean seesAllLocks(Path file) {
    return run("test -r %s && readlink %s".formatted(LockTable.FILE, LockTable.NAMESPACE), 0)
        .text()
        .strip()
        .equals(LockTable.HOST_NAMESPACE);
  }

  @Override
  public Optional<Location> locate(Path directory) throws IOException {
    try {
      String script = "stat -L -c '%%d %%i' %s/. && cd %s && pwd -P";
      String text =
          succeed(directory, script.formatted(quote(directory), quote(directory)), 0).text();
      int end = text.indexOf('\n');
      return Optional.of(
          new Location(
              Path.of(text.substring(end + 1, text.length() - 1)), text.substring(0, end)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  @Override
  public String name() {
    Shell.Reply reply = run("uname -n || :", 0);
    return reply.text().strip();
  }

  @Override
  public Mounts mounts() {
    if (mountsExpire.passed()) {
      String reply = run("echo $$; cat " + Mounts.FILE, 0).text();
      boolean firstProcess = reply.startsWith("1\n");
      mounts =
          Mounts.parse(
              reply, firstProcess || new ContainerCommand(command().words()).createsContainer());
      mountsExpire = Deadline.after(MOUNTS_HOLD);
    }
    return mounts;
  }

  @Override
  public String owner(Path file) throws IOException {
    String name = succeed(file, "stat -L -c %U " + quote(file), 0).text().strip();
    return name.equals("UNKNOWN") ? "" : name;
  }

  @Override
  public Boot boot(Path file) {
    String script =
        """
        f=%s; set -- $(df -P "$f" 2>/dev/null | tail -n 1); device=$(readlink -f "$1" 2>/dev/null)
        read -r id <%s && echo $id $([ -b "$1" ] && stat -c %%i %s/*/"${device##*/}" 2>/dev/null) &&
        date +%%s && read -r up rest <%s && echo "${up%%.*}" && [ -b "$1" ] &&
        stat -L -c %%Z "$1" && stat -L -c '%%Y %%Z' "$f" || :\
        """
            .formatted(quote(file), Boot.ID_FILE, Boot.MOUNTS, Boot.UPTIME_FILE);
    String[] idAndTimes = run(script, 0).text().split("\n", 2);
    try {
      long[] times = numbers(idAndTimes[idAndTimes.length - 1].replace('\n', ' '), 5);
      return Boot.of(idAndTimes[0], times[0], times[1], times[2], times[3], times[4]);
    } catch (IOException e) {
      // A container has no device nodes, and a network file system no device.
      return new Boot(idAndTimes[0], /* wroteFile= */ false);
    }
  }

  @Override
  public Instant now() throws IOException {
    return Instant.ofEpochSecond(numbers(run("date +%s", 0).text(), 1)[0]);
  }

  @Override
  public Host tree(Path directory) throws IOException {
    ShellTree tree = new ShellTree(this, directory, listings.getOrDefault(directory, Map.of()));
    listings.put(directory, tree.folders());
    return tree;
  }

  Turns batchTurns() {
    return batchTurns;
  }

  @Override
  public boolean remote() {
    return true;
  }

  @Override
  public void close() {
    shells.close();
    tunnel.close();
  }
}

package dev.kafkarecovery.host;

import dev.kafkarecovery.common.Activity;
import java.io.IOException;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A directory behind a shell, listed in one round trip with all its folders. */
final class ShellTree implements Host {
  private static final Pattern NAME_IN_ERROR = Pattern.compile("\\./([^/':]+)");

  private final ShellHost host;
  private final Path root;

  /** Only those that were listed without an error. */
  private final Map<Path, Map<String, Stat>> folders = new HashMap<>();

  /** Entries of the root that lead nowhere, or to a closed place. */
  private final Set<Path> brokenLinks = new TreeSet<>();

  private final Map<Thread, ReadBatch> batches = new ConcurrentHashMap<>();

  /**
   * @param earlier the {@link #folders} of an earlier listing, whose memory this one shares
   */
  ShellTree(ShellHost host, Path root, Map<Path, Map<String, Stat>> earlier) throws IOException {
    this.host = host;
    this.root = root;
    Shell.Reply reply = host.find(root, 2);
    Map<String, Map<String, Stat>> byName = new HashMap<>();
    Map<String, Stat> top = new TreeMap<>();
    Map<String, Map<String, Stat>> known = new HashMap<>();
    earlier.forEach((folder, entries) -> known.put(String.valueOf(folder.getFileName()), entries));
    FileListing.forEach(
        reply,
        (name, stat) -> {
          int slash = name.indexOf('/', 2);
          if (slash >= 0) {
            String folder = name.substring(2, slash);
            byName.put(
                folder,
                withEntry(byName.get(folder), name.substring(slash + 1), stat, known.get(folder)));
          } else {
            top.put(name.substring(2), stat);
            if (stat.directory()) {
              byName.putIfAbsent(name.substring(2), new TreeMap<>());
            }
          }
        });
    for (String error : reply.failed() ? reply.errors().split("\n", -1) : new String[0]) {
      Matcher name = NAME_IN_ERROR.matcher(error);
      if (!name.find()) {
        throw ShellHost.failure(root, error);
      }
      byName.remove(name.group(1));
      if (!top.containsKey(name.group(1))) {
        brokenLinks.add(root.resolve(name.group(1)));
      }
    }
    // Other names are no partitions, and may not be paths in this locale.
    byName.keySet().removeIf(name -> !name.chars().allMatch(letter -> letter <= '~'));
    byName.forEach((name, entries) -> folders.put(root.resolve(name), entries));
    folders.put(root, top);
  }

  /**
   * Adds an entry to a folder's listing. The earlier listing takes its place once they are equal.
   */
  @SuppressWarnings("ReferenceEquality") // The earlier listing is shared, so it must not change.
  private static Map<String, Stat> withEntry(
      @Nullable Map<String, Stat> entries,
      String name,
      Stat stat,
      @Nullable Map<String, Stat> earlier) {
    Map<String, Stat> own = entries == null ? new TreeMap<>() : entries;
    if (own == earlier) {
      own = new TreeMap<>(own);
    }
    own.put(name, stat);
    return earlier != null && own.equals(earlier) ? earlier : own;
  }

  Map<Path, Map<String, Stat>> folders() {
    return folders;
  }

  @Override
  public Optional<Stat> stat(Path path) throws IOException {
    Activity.current().alive();
    Map<String, Stat> siblings = folders.get(path.getParent());
    return siblings == null || brokenLinks.contains(path)
        ? host.stat(path)
        : Optional.ofNullable(siblings.get(String.valueOf(path.getFileName())));
  }

  @Override
  public Map<String, Stat> list(Path directory) throws IOException {
    Activity.current().alive();
    Map<String, Stat> entries = folders.get(directory);
    return entries == null ? host.list(directory) : Collections.unmodifiableMap(entries);
  }

  @Override
  public List<String> names(Path directory) throws IOException {
    List<String> names = new ArrayList<>(list(directory).keySet());
    if (directory.equals(root)) {
      brokenLinks.forEach(link -> names.add(String.valueOf(link.getFileName())));
    }
    return List.copyOf(names);
  }

  @Override
  public Reader open(Path file) throws IOException {
    return new ShellFile(
        file,
        stat(file),
        (size, position, length) -> {
          ReadBatch current = batches.get(Thread.currentThread());
          Optional<ByteBuffer> fetched =
              current == null || !file.startsWith(root)
                  ? Optional.empty()
                  : current.read(file, size, position, length);
          return fetched.isPresent() ? fetched.get() : host.read(file, size, position, length);
        });
  }

  @Override
  public <T> void batch(List<T> items, Consumer<T> work) {
    ReadBatch current = new ReadBatch(host, root);
    batches.put(Thread.currentThread(), current);
    try {
      current.run(items, work);
    } finally {
      batches.remove(Thread.currentThread());
    }
  }

  @Override
  public Space space(Path directory) throws IOException {
    return host.space(directory);
  }

  @Override
  public boolean locked(Path file) throws IOException {
    return host.locked(file);
  }

  @Override
  public Optional<Instant> lockedSince(Path file) throws IOException {
    return host.lockedSince(file);
  }

  @Override
  public boolean seesAllLocks(Path file) {
    return host.seesAllLocks(file);
  }

  @Override
  public Optional<Location> locate(Path directory) throws IOException {
    return host.locate(directory);
  }

  @Override
  public String name() {
    return host.name();
  }

  @Override
  public String owner(Path file) throws IOException {
    return host.owner(file);
  }

  @Override
  public Boot boot(Path file) {
    return host.boot(file);
  }

  @Override
  public Instant now() throws IOException {
    return host.now();
  }

  @Override
  public Host tree(Path directory) throws IOException {
    return host.tree(directory);
  }

  @Override
  public boolean remote() {
    return true;
  }
}

package dev.kafkarecovery.node.log;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.host.PerBroker;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.host.ShellHost;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.BrokerSite;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Where the brokers' logs are: {@code --broker-log} and {@code --broker-log-command}. */
public record ServerLogSources(PerBroker files, PerBroker commands) {
  public static final ServerLogSources NONE = new ServerLogSources(PerBroker.NONE, PerBroker.NONE);

  /** Stands for the ID of a node whose log does not name it. */
  public static final int UNNAMED = -1;

  /** The file name for standard input. */
  public static final Path STANDARD_INPUT = Path.of("-");

  private static final long POLL_MS = 100;
  private static final List<String> USUAL =
      List.of(
          "/var/log/kafka/server.log",
          "/opt/kafka*/logs/server.log",
          "/opt/bitnami/kafka/logs/server.log",
          "/var/log/confluent/kafka/server.log",
          "/usr/local/kafka*/logs/server.log",
          "/kafka*/logs/server.log",
          "/home/kafka/kafka*/logs/server.log");

  /** The brokers that have an entry of their own. */
  public Set<Integer> named() {
    return Stream.concat(files.named().keySet().stream(), commands.named().keySet().stream())
        .collect(Collectors.toSet());
  }

  /** Whether a file or a command is given for this node. */
  public boolean covers(int node) {
    return files.of(node).isPresent() || commands.of(node).isPresent();
  }

  /** A command runs here, so it needs no shell on the broker's host. */
  public Optional<LogFeed> command(Broker broker, BrokerDisks disks) {
    if (!covers(broker.id())) {
      return disks.pods().map(pods -> new LogCommand(() -> pods.log(broker.id())));
    }
    if (files.named().containsKey(broker.id()) && !commands.named().containsKey(broker.id())) {
      return Optional.empty();
    }
    return commands
        .of(broker.id())
        .map(text -> new LogCommand(() -> ShellCommand.parse(text).of(broker.id(), broker.host())));
  }

  /** The named file, or else the one that is found behind a shell. */
  public Optional<LogFeed> file(Broker broker, BrokerSite site) throws IOException {
    return path(broker, site).map(path -> feed(site.host(), path));
  }

  private static LogFeed feed(Host host, Path file) {
    boolean here = !host.remote() || file.equals(STANDARD_INPUT);

    return here && LogStream.isPipe(file) ? LogStream.ofPipe(file) : new LogFile(host, file);
  }

  /**
   * The nodes whose lines are in a file of this machine. Blocks until a pipe has given its past.
   *
   * @throws IOException with a clause for the operator
   */
  public static Set<Integer> nodesIn(Path file) throws IOException, InterruptedException {
    return readOnce(feed(Host.local(), file), NodeLogs::nodes);
  }

  Optional<Path> path(Broker broker, BrokerSite site) throws IOException {
    Optional<Path> file =
        files
            .of(broker.id())
            .map(text -> Path.of(text.replace("{id}", Integer.toString(broker.id()))));
    if (file.isEmpty() && site.host() instanceof ShellHost shell) {
      file = find(shell, site);
    }
    return file;
  }

  /** Reads a node's log up to now, and evaluates it. Blocks for as long as its source hangs. */
  <T> Observed<T> readOnce(Broker broker, BrokerDisks disks, Function<ServerLog, T> result)
      throws InterruptedException {
    try {
      Optional<LogFeed> feed = command(broker, disks);
      if (feed.isEmpty()) {
        feed = file(broker, disks.site(broker).get());
      }
      return feed.isEmpty()
          ? Observed.unknown(Reason.NOT_REQUESTED, "")
          : readOnce(feed.get(), logs -> logs.of(broker.id()).map(result));
    } catch (ExecutionException e) {
      return Observed.unknown(
          Reason.FAILED, String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
    } catch (IOException | HostException | InvalidPathException e) {
      return Observed.unknown(Reason.FAILED, String.valueOf(e.getMessage()));
    }
  }

  /** The same for a feed, which it closes. */
  static <T> T readOnce(LogFeed feed, Function<NodeLogs, T> result)
      throws IOException, InterruptedException {
    try (feed) {
      while (true) {
        synchronized (feed) {
          Optional<LogFeed.Reading> reading = feed.read();
          if (reading.isPresent()) {
            return result.apply(reading.get().logs());
          }
        }
        Thread.sleep(POLL_MS);
      }
    }
  }

  /** The log of its process, or else one in a known place, beside its disk or in a usual place. */
  private static Optional<Path> find(ShellHost shell, BrokerSite site) throws IOException {
    List<String> hinted = site.hints().logFiles().stream().map(Path::toString).toList();
    Optional<Path> known =
        hinted.isEmpty() ? Optional.empty() : shell.existing(hinted).stream().findFirst();
    if (known.isPresent() && site.hints().running()) {
      return known;
    }
    List<String> places = new ArrayList<>();
    for (Path directory : site.directories()) {
      places.add(directory.resolveSibling("server.log").toString());
      places.add(directory.resolveSibling("logs/server.log").toString());
    }
    places.addAll(USUAL);
    Optional<Path> usual = shell.existing(places).stream().findFirst();
    if (known.isEmpty() || usual.isEmpty()) {
      return known.or(() -> usual);
    }
    // The log may have moved since its place was seen.
    return modified(shell, usual.get()).isAfter(modified(shell, known.get())) ? usual : known;
  }

  private static Instant modified(Host host, Path file) throws IOException {
    return host.stat(file).map(Host.Stat::modified).orElse(Instant.MIN);
  }

  /** Whether a search has to succeed. A shell does not promise that a log file is behind it. */
  public boolean expects(ElectionTraces.Searched search) {
    return search.source() != ElectionTraces.Source.LOG || covers(search.node());
  }
}

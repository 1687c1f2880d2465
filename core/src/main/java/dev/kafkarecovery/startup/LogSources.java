package dev.kafkarecovery.startup;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.disk.BrokerSite;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.host.PerBroker;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.host.ShellHost;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Where the brokers' logs are: {@code --broker-log} and {@code --broker-log-command}. */
public record LogSources(PerBroker files, PerBroker commands) {
  public static final LogSources NONE = new LogSources(PerBroker.NONE, PerBroker.NONE);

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

  /** A command runs here, so it needs no shell on the broker's host. */
  Optional<LogFeed> command(Broker broker) {
    return commands
        .of(broker.id())
        .filter(
            any ->
                commands.named().containsKey(broker.id())
                    || !files.named().containsKey(broker.id()))
        .map(text -> new LogCommand(ShellCommand.parse(text).of(broker.id(), broker.host())));
  }

  /** The named file, or else the one that is found behind a shell. */
  Optional<LogFeed> file(Broker broker, BrokerSite site) throws IOException {
    Optional<Path> file =
        files
            .of(broker.id())
            .map(text -> Path.of(text.replace("{id}", Integer.toString(broker.id()))));
    if (file.isEmpty() && site.host() instanceof ShellHost shell) {
      file = find(shell, site);
    }
    return file.map(path -> new LogFile(site.host(), path));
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
}

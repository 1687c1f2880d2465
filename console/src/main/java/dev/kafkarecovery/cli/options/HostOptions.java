package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.host.PerBroker;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.host.Tunnel;
import dev.kafkarecovery.node.disk.MetadataElections;
import dev.kafkarecovery.node.log.ServerLogSources;
import dev.kafkarecovery.node.progress.InvalidOptionException;
import dev.kafkarecovery.node.progress.SourceAddresses;
import dev.kafkarecovery.text.Words;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that reach brokers where they run: a picocli mixin. Every command accepts them. */
public final class HostOptions {

  /** The options whose values are commands. */
  public static final List<String> COMMAND_OPTIONS =
      List.of("--broker-shell", "--broker-log-command", "--connect-via");

  private static final int SPARE_SHELLS = 4;

  @Option(
      names = "--broker-shell",
      paramLabel = "<[id=]command>",
      description =
          "Read disks and logs of stopped brokers through a command such as 'ssh {host}'.")
  private List<String> shellCommands = List.of();

  @Option(
      names = "--connect-via",
      paramLabel = "<command>",
      description = "Connect to brokers from behind a command such as 'ssh bastion'.")
  private String connectVia = "";

  @Option(
      names = "--broker-log",
      paramLabel = "<[id=]file>",
      description =
          "A broker's log, for its progress and why it does not start; - is standard input.")
  private List<String> logFiles = List.of();

  @Option(
      names = "--broker-log-command",
      paramLabel = "<id=command>",
      description = "The same from a command's output, such as 'kubectl logs -f kafka-{id}'.")
  private List<String> logCommands = List.of();

  @Option(
      names = "--metadata-log",
      paramLabel = "<dir>",
      description = "A node's __cluster_metadata-0, or a copy, to find elections that others made.")
  private List<Path> metadataLogs = List.of();

  @Spec private @Nullable CommandSpec spec;

  /** Whether the shell was typed in the console, so that the configuration file may lack it. */
  private boolean shellReplaced;

  /** Whether a next command has to search for elections again. */
  private volatile boolean unjournalled;

  private final BrokerShells shells = new BrokerShells();
  private final Map<String, Set<Integer>> nodesInLogs = new ConcurrentHashMap<>();
  private @Nullable Tunnel tunnel;

  /** The same without a shell that is open, for a trial. */
  HostOptions copy() {
    HostOptions copy = new HostOptions();
    copy.shellCommands = shellCommands;
    copy.logFiles = logFiles;
    copy.logCommands = logCommands;
    return copy;
  }

  /** Takes the settings of this cluster ID; true if the configuration has any. */
  public boolean select(ConfigFile config, String clusterId) {
    List<SourceAddresses> saved =
        Stream.of(SourceAddresses.Kind.values())
            .filter(kind -> !kind.gauges())
            .flatMap(kind ->
                config
                    .byId(clusterId, kind.setting())
                    .map(text -> new SourceAddresses(kind, text))
                    .stream())
            .toList();
    for (SourceAddresses source : saved) {
      use(source);
      shellReplaced &= source.kind() != SourceAddresses.Kind.SHELL;
    }
    return !saved.isEmpty();
  }

  /** Replaces the source of that kind, unless the new one cannot be understood. */
  void use(SourceAddresses source) {
    List<String> entries = List.of(source.text());
    var unused = parse(source.kind(), entries);
    switch (source.kind()) {
      case LOG -> logFiles = entries;
      case LOG_COMMAND -> logCommands = entries;
      case SHELL -> {
        shellCommands = entries;
        shellReplaced = true;
        shells.use(parse(SourceAddresses.Kind.SHELL, entries));
      }
      case JMX, EXPORTER -> throw new IllegalArgumentException(source.kind().name());
    }
  }

  boolean any() {
    return !shellCommands.isEmpty() || !logFiles.isEmpty() || !logCommands.isEmpty();
  }

  BrokerShells shells() {
    shells.use(parse(SourceAddresses.Kind.SHELL, shellCommands));
    return shells;
  }

  ServerLogSources logs() {
    PerBroker files = logFiles();
    PerBroker commands = parse(SourceAddresses.Kind.LOG_COMMAND, logCommands);
    if (commands
        .others()
        .map(ShellCommand::parse)
        .filter(command -> !command.needsId() && !command.needsHost())
        .isPresent()) {
      throw new InvalidOptionException(
          "--broker-log-command", "name the broker, as in '3=COMMAND', or use {id} or {host}");
    }
    return new ServerLogSources(files, commands);
  }

  /** A file of this machine that is given without an ID is for the nodes that it names. */
  private PerBroker logFiles() {
    List<String> rest = new ArrayList<>();
    List<String> bare = new ArrayList<>();
    for (String entry : logFiles) {
      boolean here = shellCommands.isEmpty() || entry.equals("-");
      boolean withoutId =
          !entry.isBlank()
              && !entry.contains("{id}")
              && !entry.matches("(?s)(?:.*[,;])?\\s*\\d+\\s*=.*");
      (here && withoutId ? bare : rest).add(entry);
    }
    PerBroker given = parse(SourceAddresses.Kind.LOG, rest);
    Map<Integer, String> named = new TreeMap<>(given.named());
    for (String file : bare) {
      for (int node : nodesInLogs.computeIfAbsent(file, HostOptions::nodesIn)) {
        if (named.put(node, file) != null) {
          throw new InvalidOptionException(
              "--broker-log",
              "two logs name the same node, or none: name each broker, as in 3=FILE");
        }
      }
    }
    return new PerBroker(named, given.others());
  }

  private static Set<Integer> nodesIn(String file) {
    try {
      return ServerLogSources.nodesIn(Path.of(file));
    } catch (IOException | InvalidPathException e) {
      throw new InvalidOptionException("--broker-log", String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InvalidOptionException("--broker-log", "reading it was interrupted");
    }
  }

  /** Refuses to wait for a log that somebody would have to type. */
  public void requirePipe(Environment environment) {
    if (environment.terminal() && logFiles.stream().anyMatch(file -> file.matches("(?:\\d+=)?-"))) {
      throw new UsageException(
          "--broker-log: standard input is a terminal: pipe the log into kafka-recovery brokers, or name its file");
    }
  }

  /** Refuses a log that names no node, where it would have to be matched with a broker. */
  public void requireNodeIds() {
    if (logs().named().contains(ServerLogSources.UNNAMED)) {
      throw new UsageException(
          "--broker-log: the log does not say whose it is: name the broker, as in 3=FILE");
    }
  }

  /** The folders of {@code --metadata-log}. */
  public List<Path> metadataLogs() {
    for (Path directory : metadataLogs) {
      if (MetadataElections.folder(Host.local(), directory).isEmpty()) {
        throw new UsageException(
            "--metadata-log: %s %s. Name a node's __cluster_metadata-0, which is in its metadata.log.dir, or else in the first of its log.dirs"
                .formatted(
                    directory,
                    Files.isDirectory(directory)
                        ? "holds no readable metadata log"
                        : "is not a directory on this machine"));
      }
    }
    return metadataLogs;
  }

  /**
   * Two values of a setting as one; empty unless the setting is per broker and they are for
   * different brokers.
   */
  static Optional<String> combined(String setting, String earlier, String later) {
    for (SourceAddresses.Kind kind : SourceAddresses.Kind.values()) {
      if (kind.gauges() || !kind.setting().equals(setting)) {
        continue;
      }
      try {
        var unused = parse(kind, List.of(earlier, later));
      } catch (InvalidOptionException e) {
        return Optional.empty();
      }
      // The entry for all other brokers has no ID to separate it, so it must come first.
      Optional<String> forAll = parse(kind, List.of(earlier)).others();
      if (forAll.isEmpty()) {
        return Optional.of(later + "; " + earlier);
      }
      boolean usable =
          kind == SourceAddresses.Kind.SHELL
              || forAll.get().contains("{id}")
              || forAll.get().contains("{host}");
      return usable ? Optional.of(earlier + "; " + later) : Optional.empty();
    }
    return Optional.empty();
  }

  /** One value can hold several entries, as in the configuration file: {@code 3=A; 4=B}. */
  private static PerBroker parse(SourceAddresses.Kind kind, List<String> values) {
    boolean files = kind == SourceAddresses.Kind.LOG;
    try {
      PerBroker parsed =
          PerBroker.parse(
              values.stream()
                  .flatMap(
                      value -> Stream.of(value.split((files ? "[,;]" : ";") + "\\s*(?=\\d+=)", -1)))
                  .map(entry ->
                      files
                          ? entry.replaceFirst(
                              "^(\\d+=)~/", "$1" + Matcher.quoteReplacement(Words.withHome("~/")))
                          : entry)
                  .toList());
      if (!files) {
        Stream.concat(parsed.named().values().stream(), parsed.others().stream())
            .forEach(ShellCommand::parse);
      }
      return parsed;
    } catch (IllegalArgumentException e) {
      throw new InvalidOptionException("--" + kind.setting(), String.valueOf(e.getMessage()));
    }
  }

  /** Empty without {@code --connect-via}. */
  synchronized Optional<Tunnel> tunnel() {
    if (tunnel == null && !connectVia.isEmpty()) {
      try {
        tunnel = new Tunnel(ShellCommand.parse(connectVia), SPARE_SHELLS);
      } catch (IllegalArgumentException e) {
        throw new UsageException("--connect-via: " + e.getMessage(), e);
      }
    }
    return Optional.ofNullable(tunnel);
  }

  /** With a shell, a page on localhost is on the broker's host. */
  Optional<Tunnel> route(Broker broker, URL page) {
    if (!List.of("localhost", "127.0.0.1", "[::1]").contains(page.getHost())) {
      return tunnel();
    }
    return shells
        .command(broker.id())
        .map(command -> shells.host(command.of(broker.id(), broker.host())).tunnel())
        .or(this::tunnel);
  }

  /** Notes that this run does not journal what it finds in the logs. */
  public void repeatSources() {
    unjournalled = true;
  }

  /**
   * The options that a next command needs. It reads the configuration file by itself.
   *
   * @param withLogs also the logs whose findings are journalled
   */
  String asTyped(boolean withLogs) {
    String options = "";
    if (!connectVia.isEmpty() && !fromConfigFile("--connect-via")) {
      options += repeated("--connect-via", "CONNECT_VIA", List.of(connectVia));
    }
    if (shellReplaced || !fromConfigFile("--broker-shell")) {
      options += repeated("--broker-shell", "BROKER_SHELL", shellCommands);
    }
    return withLogs || unjournalled ? options + sources() : options;
  }

  private String sources() {
    StringBuilder options = new StringBuilder();
    metadataLogs.forEach(folder -> options.append(" --metadata-log ").append(Words.path(folder)));
    if (!fromConfigFile("--broker-log")) {
      // A pipe cannot be read a second time.
      logFiles.stream()
          .filter(file -> !file.matches("(.*=)?(-|/dev/stdin|/dev/fd/.*|/proc/.*)"))
          .forEach(file -> options.append(" --broker-log ").append(Words.shell(file)));
    }
    if (!fromConfigFile("--broker-log-command")) {
      options.append(repeated("--broker-log-command", "BROKER_LOG_COMMAND", logCommands));
    }
    return options.toString();
  }

  private boolean fromConfigFile(String option) {
    return spec != null && spec.findOption(option).originalStringValues().isEmpty();
  }

  /**
   * A shell variable stands for commands with arguments. While it is unset, the shell runs nothing
   * and says why.
   */
  private static String repeated(String option, String variable, List<String> values) {
    StringBuilder options = new StringBuilder();
    for (String value : values) {
      if (!printable(value)) {
        return " %s \"${%s:?set it to your %s}\"".formatted(option, variable, option);
      }
      options.append(" ").append(option).append(" ").append(Words.shell(value));
    }
    return options.toString();
  }

  private static boolean printable(String value) {
    try {
      PerBroker commands = parse(SourceAddresses.Kind.SHELL, List.of(value));
      return Stream.concat(commands.named().values().stream(), commands.others().stream())
          .map(ShellCommand::parse)
          .allMatch(ShellCommand::printable);
    } catch (InvalidOptionException e) {
      return false;
    }
  }
}

package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.options.ConfiguredSources;
import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.Contexts;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cli.options.LegacyOptions;
import dev.kafkarecovery.cli.options.LostBrokers;
import dev.kafkarecovery.cli.options.ProgressOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.SignalJob;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.DebugContainerOperation;
import dev.kafkarecovery.operation.SalvageTarget;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.SnapshotFile;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.tui.screen.ConsoleProgram;
import dev.kafkarecovery.tui.screen.ConsoleSettings;
import dev.kafkarecovery.tui.terminal.Theme;
import dev.kafkarecovery.tui.terminal.ThemeFile;
import dev.kafkarecovery.tui.terminal.Traits;
import dev.kafkarecovery.tui.terminal.Tty;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The full-screen console, which is also bin/kafka-recovery-console. */
@Command(
    name = "kafka-recovery-console",
    modelTransformer = ProgressOptions.Listed.class,
    customSynopsis = "",
    description = {
      "Shows the incident and its steps, and takes each after a review.",
      "The verb can be left out."
    },
    footer = "--bootstrap-server b1:9092 --broker-shell 'ssh {host}'")
public final class ConsoleCommand extends VerbCommand {

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();

  // The fallback: else it would turn off what the configuration turns on.
  @Option(
      names = "--read-only",
      fallbackValue = "true",
      description = "Disable elections and other changes.")
  private boolean readOnly;

  @Mixin private final LostBrokers lostBrokers = new LostBrokers();

  @Option(
      names = "--snapshot",
      paramLabel = "<file>",
      description = "Show a saved snapshot instead of a cluster.")
  private @Nullable Path snapshotFile;

  @Option(
      names = "--salvage-dir",
      paramLabel = "<dir>",
      description = "Where to salvage truncated records, in a subdirectory per run, or none.")
  private @Nullable Path salvageDir;

  @Option(
      names = "--journal",
      paramLabel = "<file>",
      description = "Journal the changes in this file.")
  private @Nullable Path journal;

  @Option(
      names = "--theme",
      paramLabel = "<name|file>",
      defaultValue = "dark",
      description = "dark, light, high-contrast, monochrome, production, a file.")
  private String theme = "dark";

  @Option(names = "--ascii", description = "Draw with ASCII characters only.")
  private boolean ascii;

  @Mixin private final LegacyOptions.Console legacy = new LegacyOptions.Console();
  @Mixin private final LegacyOptions.Election election = new LegacyOptions.Election();

  /** Shows the screens and returns the exit status; tests use one that needs no terminal. */
  interface Program {
    int run(ConsoleProgram.Setup setup) throws InterruptedException;
  }

  private final Program program;

  ConsoleCommand(Environment environment, Program program) {
    super(environment);
    this.program = program;
  }

  public static void main(String[] arguments) {
    Commands.logMore(arguments);
    Environment real = Environment.ofConsole(Tty.present());
    int status = Commands.run(new ConsoleCommand(real, ConsoleProgram::run), arguments, real);
    System.exit(status);
  }

  @Override
  public Integer call() throws InterruptedException {
    check();

    Optional<SnapshotFile.Saved> saved = Optional.ofNullable(snapshotFile).map(SnapshotFile::open);
    Theme colours = theme(theme, "--theme");
    ConsoleSettings settings = settings();
    BrokerDisks disks = connection.disksIncludingRunning(environment);
    Optional<String> refusal = whyReadOnly();
    Contexts contexts =
        Contexts.of(environment, journal, refusal)
            .savingTo(log ->
                salvage(log.clusterId())
                    .map(directory ->
                        new SalvageTarget(
                            directory, /* folderPerRun= */ true, election.withoutSalvage)));
    if (refusal.isPresent()) {
      connection.hosts().repeatSources();
    }
    disks
        .knownPaths()
        .onChange(paths -> {
          if (contexts.readOnly().apply(paths.clusterId()).isEmpty()) {
            connection.pathsFolder(environment).write(paths, environment.clock().instant());
          }
        });
    Optional<Cluster> cluster =
        saved.isPresent() || connection.withoutCluster()
            ? Optional.empty()
            : Optional.of(connection.open(environment, disks));
    if (config().typed("--recovery-duration-ms")) {
      cluster.ifPresent(opened -> opened.enforce(legacy.logTimeLimit()));
    }

    try {
      int status =
          program.run(
              new ConsoleProgram.Setup(
                  cluster,
                  saved,
                  saved.isPresent() ? "" + snapshotFile : connection.address(),
                  () -> connection.asTyped(journal) + connection.addedDirectories(disks),
                  connection.kafkaTools(),
                  connection.clusterName(),
                  refusal,
                  lostBrokers.ids(),
                  disks,
                  connection.named(Optional.empty()),
                  connection.errorLog(disks),
                  (live, id) ->
                      contexts.open(live, id).searching(connection.electionSources(disks)),
                  saved.isPresent()
                      ? listener -> Optional.empty()
                      : new ConfiguredSources(
                          connection,
                          config(),
                          environment,
                          disks,
                          journal,
                          id ->
                              contexts.readOnly().apply(id).isPresent()
                                  ? Optional.empty()
                                  : salvage(id)),
                  saved.isPresent()
                      ? Optional.empty()
                      : Optional.of((choices, verdicts, warning) ->
                          QuorumCommand.read(
                                  environment, connection, disks, contexts, choices, warning)
                              .decide(verdicts)),
                  saved.isPresent()
                      ? Optional.empty()
                      : connection
                          .kubernetes()
                          .map(pods ->
                              why ->
                                  new DebugContainerOperation(
                                      pods,
                                      DebugContainerOperation.Action.ADD,
                                      contexts.journals(),
                                      why)),
                  Traits.detect(environment.variables(), ascii),
                  colours,
                  settings,
                  environment.clock(),
                  new SignalJob()));
      if (saved.isEmpty()) {
        new Output(environment, Output.Format.table).verbatim(connection.leftOnKubernetes());
      }
      return status;
    } finally {
      cluster.ifPresent(Cluster::close);
    }
  }

  private Optional<String> whyReadOnly() {
    if (snapshotFile != null) {
      return Optional.of("This is a saved snapshot: nothing can be elected.");
    }
    return readOnly ? Optional.of("The console was started with --read-only.") : Optional.empty();
  }

  private static Theme theme(String wanted, String source) {
    try {
      return ThemeFile.find(Path.of(System.getProperty("recovery.home", ""), "themes"), wanted);
    } catch (FileException | InvalidPathException e) {
      throw new UsageException(source + ": " + e.getMessage(), e);
    }
  }

  private ConsoleSettings settings() {
    ConfigFile config = config();
    Map<String, String> names = config.byCluster("name");
    Map<String, Theme> themes = new HashMap<>();
    if (!config.typed("--theme")) {
      config
          .byCluster("theme")
          .forEach((id, wanted) -> {
            try {
              themes.put(id, theme(wanted, config.place(id, "theme")));
            } catch (UsageException e) {
              // It may be another cluster's theme, which must not keep this console from
              // starting.
              new Output(environment, Output.Format.table).error(String.valueOf(e.getMessage()));
            }
          });
    }
    return new ConsoleSettings(
        legacy.refresh(),
        legacy.logTimeLimit(),
        legacy.dumpFolder,
        id ->
            new ConsoleSettings.Profile(
                names.getOrDefault(id, id), Optional.ofNullable(themes.get(id))));
  }

  private Optional<Path> salvage(String clusterId) {
    if (salvageDir == null) {
      return Optional.of(Journals.salvageFolder(environment, clusterId));
    }
    return salvageDir.toString().equals("none") ? Optional.empty() : Optional.of(salvageDir);
  }

  private void check() {
    if (!environment.terminal()) {
      throw new UsageException(
          "the console needs a terminal for input and output; without one, begin with "
              + Verb.CHECK.command());
    }
    Traits.unusable(environment.variables())
        .ifPresent(why -> {
          throw new UsageException(why);
        });
    if (snapshotFile != null) {
      connection.checkForSnapshot();
      refuse("with --snapshot", ConnectionOptions.namesOfSources());
      refuse("with --snapshot", List.of("--salvage-dir", "--journal"));
    } else if (!connection.withoutCluster()) {
      connection.properties();
    }
    connection.hosts().requirePipe(environment);
    connection.hosts().requireNodeIds();
  }
}

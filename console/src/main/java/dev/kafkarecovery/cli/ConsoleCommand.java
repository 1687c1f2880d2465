package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.files.SnapshotFile;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.kubernetes.ReaderWorkflow;
import dev.kafkarecovery.screen.ConsoleProgram;
import dev.kafkarecovery.screen.ConsoleSettings;
import dev.kafkarecovery.terminal.Theme;
import dev.kafkarecovery.terminal.ThemeFile;
import dev.kafkarecovery.terminal.Traits;
import dev.kafkarecovery.terminal.Tty;
import dev.kafkarecovery.workflow.SalvageTarget;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** bin/kafka-recovery-console: the full-screen console. */
@Command(
    name = "kafka-recovery-console",
    mixinStandardHelpOptions = true,
    versionProvider = Commands.Version.class,
    customSynopsis = "${bin}kafka-recovery-console --bootstrap-server <host:port,...> [options]",
    sortOptions = false,
    modelTransformer = ProgressOptions.Listed.class,
    footer = {
      "",
      "Example:",
      "  ${bin}kafka-recovery-console --bootstrap-server b1:9092,b2:9092",
      "",
      Commands.EXIT_STATUS,
      ""
    },
    description =
        "Shows offline partitions with their next step and data loss, and elects"
            + " leaders after confirmation.")
public final class ConsoleCommand implements Callable<Integer> {
  private final Environment environment;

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
  @Spec private @Nullable CommandSpec command;

  /** Shows the screens and returns the exit status; tests use one that needs no terminal. */
  interface Program {
    int run(ConsoleProgram.Setup setup) throws InterruptedException;
  }

  private final Program program;

  ConsoleCommand(Environment environment, Program program) {
    this.environment = environment;
    this.program = program;
  }

  /**
   * Signals are left to the JVM: it ends with the right status, and a hook gives the terminal back.
   */
  public static void main(String[] arguments) {
    Commands.logMore(arguments);
    PrintStream err = System.err;
    Environment real =
        new Environment(
            System.out,
            err,
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
            Tty.present(),
            Traits.ascii(System.getenv()),
            System.getenv(),
            Clock.systemUTC(),
            KafkaCluster::open,
            new StopSignal(err, Environment::halt));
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
    Optional<String> refusal =
        saved.isPresent()
            ? Optional.of("This is a saved snapshot: nothing can be elected.")
            : Optional.of("The console was started with --read-only.").filter(any -> readOnly);
    Contexts contexts =
        Contexts.of(environment, journal, refusal)
            .savingTo(
                id ->
                    salvage(id)
                        .map(
                            directory ->
                                new SalvageTarget(
                                    directory, /* folderPerRun= */ true, election.withoutSalvage)));
    refusal.ifPresent(any -> connection.hosts().repeatSources());
    disks
        .knownPaths()
        .onChange(
            paths -> {
              if (contexts.readOnly().apply(paths.clusterId()).isEmpty()) {
                connection.pathsFolder(environment).write(paths, environment.clock().instant());
              }
            });
    Optional<Cluster> cluster =
        saved.isPresent() || connection.withoutCluster()
            ? Optional.empty()
            : Optional.of(connection.open(environment, disks));

    try {
      int status =
          program.run(
              new ConsoleProgram.Setup(
                  cluster,
                  saved,
                  saved.isPresent() ? "" + snapshotFile : connection.address(),
                  () -> connection.asTyped(journal) + connection.addedDirectories(disks),
                  connection.clusterName(),
                  refusal,
                  lostBrokers.ids(),
                  disks,
                  connection.errorLog(disks),
                  (live, id) ->
                      contexts
                          .open(live, id)
                          .searching(connection.electionSources(disks, /* throughShells= */ true)),
                  saved.isPresent()
                      ? listener -> Optional.empty()
                      : new ConfiguredSources(
                          connection, ConfigFile.of(command), environment, disks, journal),
                  saved.isPresent()
                      ? Optional.empty()
                      : Optional.of(
                          (choices, warning) ->
                              QuorumRun.advise(
                                  environment, connection, disks, contexts, choices, warning)),
                  saved.isPresent()
                      ? Optional.empty()
                      : connection
                          .kubernetes()
                          .map(
                              pods ->
                                  why ->
                                      new ReaderWorkflow(
                                          pods,
                                          ReaderWorkflow.Action.ADD,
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

  private static Theme theme(String wanted, String source) {
    try {
      return ThemeFile.find(Path.of(System.getProperty("recovery.home", ""), "themes"), wanted);
    } catch (FileException | InvalidPathException e) {
      throw new UsageException(source + ": " + e.getMessage(), e);
    }
  }

  private ConsoleSettings settings() {
    ConfigFile config = ConfigFile.of(command);
    Map<String, String> names = config.byCluster("name");
    Map<String, Theme> themes = new HashMap<>();
    if (!config.typed("--theme")) {
      config
          .byCluster("theme")
          .forEach(
              (id, wanted) -> {
                try {
                  themes.put(id, theme(wanted, config.place(id, "theme")));
                } catch (UsageException e) {
                  // It may be another cluster's theme, which must not keep this console from
                  // starting.
                  new Output(environment, Output.Format.table)
                      .error(String.valueOf(e.getMessage()));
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
      return Optional.of(Journals.stateFolder(environment).resolve("salvage").resolve(clusterId));
    }
    return salvageDir.toString().equals("none") ? Optional.empty() : Optional.of(salvageDir);
  }

  private void check() {
    if (!environment.terminal()) {
      throw new UsageException(
          "the console needs a terminal for input and output; kafka-unclean-recovery.sh"
              + " --show-replica-info prints the same");
    }
    Traits.unusable(environment.variables())
        .ifPresent(
            why -> {
              throw new UsageException(why);
            });
    if (snapshotFile != null) {
      connection.checkForSnapshot();
    } else if (!connection.withoutCluster()) {
      connection.properties();
    }
    connection.hosts().requirePipe(environment);
    connection.hosts().requireNodeIds();
  }
}

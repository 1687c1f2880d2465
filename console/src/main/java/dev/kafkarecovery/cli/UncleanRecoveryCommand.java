package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.RecoveryRequest.Detail;
import dev.kafkarecovery.cli.RecoveryRequest.Mode;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.progress.SourceAddresses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * bin/kafka-unclean-recovery.sh (KIP-1275): shows, plans or elects leaders of offline partitions.
 */
@Command(
    name = UncleanRecoveryCommand.NAME,
    description =
        "Finds the newest log of each offline partition. Shows it, writes a plan, or elects it.",
    mixinStandardHelpOptions = true,
    footer = {
      "Example:",
      "  ${bin}kafka-unclean-recovery.sh --bootstrap-server b1:9092 --show-replica-info",
      "",
      Commands.EXIT_STATUS
    },
    versionProvider = Commands.Version.class,
    customSynopsis =
        "${bin}kafka-unclean-recovery.sh --bootstrap-server <host:port,...>%n"
            + "         (--all-offline-partitions | --path-to-json-file <file>)%n"
            + "         (--show-replica-info | --manual-recovery-output-file <file> |"
            + " --automated-recovery)",
    modelTransformer = ProgressOptions.Listed.class,
    sortOptions = false)
public final class UncleanRecoveryCommand implements Callable<Integer> {
  static final String NAME = "kafka-unclean-recovery";

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();

  @ArgGroup(exclusive = true, multiplicity = "0..1")
  private @Nullable TargetOptions target;

  @Option(
      names = "--show-replica-info",
      description = "Show each replica's log end offset and epoch.")
  private boolean showReplicaInfo;

  @Option(names = "--details", description = "Also explain the choice of each new leader.")
  private boolean details;

  @Option(
      names = "--show-metadata-logs",
      description = "Rank the KRaft metadata logs in --log-dirs. Needs no broker.")
  private boolean showMetadataLogs;

  @Option(
      names = "--manual-recovery-output-file",
      paramLabel = "<file>",
      description = "Write a plan for kafka-elect-leaders.sh; - for standard output.")
  private @Nullable Path planFile;

  @Option(names = "--automated-recovery", description = "Elect the newest log of each partition.")
  private boolean automated;

  @Option(
      names = "--recovery-duration-ms",
      paramLabel = "<ms>",
      defaultValue = "30000",
      description = "Time limit for reading the replicas' logs. Default: 30000.")
  private int durationMs;

  @Mixin private final LostBrokers lostBrokers = new LostBrokers();

  @Option(
      names = "--create-empty-replicas",
      description = "Recreate partitions empty if all their brokers are lost.")
  private boolean createEmpty;

  @Option(
      names = "--wait",
      paramLabel = "<duration>",
      converter = WaitLimit.Converter.class,
      description = "Maximum time to wait for starting ISR replicas, e.g. 10m.")
  private @Nullable WaitLimit wait;

  @Option(
      names = "--restore-order",
      paramLabel = "<journal>",
      description = "Restore the replica order after a killed run.")
  private @Nullable Path restoreOrder;

  @Option(
      names = "--save-snapshot",
      paramLabel = "<file>",
      description = "Save the cluster state, for --snapshot.")
  private @Nullable Path saveSnapshot;

  @Option(
      names = "--snapshot",
      paramLabel = "<file>",
      description = "Read a saved snapshot instead of a cluster.")
  private @Nullable Path snapshotFile;

  @Mixin private final RunOptions options = new RunOptions();

  @Option(names = "--overwrite", description = "Replace an existing plan or snapshot file.")
  private boolean overwrite;

  @Mixin private final LegacyOptions.Recovery legacy = new LegacyOptions.Recovery();

  @Spec private @Nullable CommandSpec command;

  private final Environment environment;

  public UncleanRecoveryCommand(Environment environment) {
    this.environment = environment;
  }

  public static void main(String[] arguments) {
    Commands.main(UncleanRecoveryCommand::new, arguments);
  }

  @Override
  public Integer call() throws InterruptedException {
    RecoveryRequest request = request();
    Output output =
        request.files().planToStandardOutput()
            ? Output.withoutResults(environment)
            : new Output(environment, options.format());
    request.waitLimit().flatMap(WaitLimit::notice).ifPresent(output::error);
    JsonReport report = new JsonReport(NAME, options);
    // In every mode, it prints the JSON document of a run that fails or is stopped.
    ElectionOutput elections = new ElectionOutput(environment, connection, options, output, report);
    return switch (request.mode()) {
      case RANK_METADATA_LOGS -> rankMetadataLogs(request.timeLimit(), output, report, elections);
      case RESTORE_ORDER -> restoreOrder(Objects.requireNonNull(restoreOrder), output, report);
      case SHOW_LOG_RECOVERY, WATCH_LOG_RECOVERY, SHOW, PLAN, ELECT, RECREATE, ELECT_AND_RECREATE ->
          new RecoveryRun(request, environment, connection, options, output, report, elections)
              .run(ConfigFile.of(command));
    };
  }

  private int rankMetadataLogs(
      Duration timeLimit, Output output, JsonReport report, ElectionOutput elections)
      throws InterruptedException {
    if (!new MetadataLogsRun(
            connection.disksIncludingRunning(environment), timeLimit, output, report)
        .show()) {
      elections.failed();
    }
    return elections.finish();
  }

  private int restoreOrder(Path journal, Output output, JsonReport report)
      throws InterruptedException {
    BrokerDisks disks = connection.disks(environment);
    try (Cluster cluster = connection.open(environment, disks)) {
      return new RestoreOrder(environment, options, output, report)
          .run(cluster, disks, journal, connection, ConfigFile.of(command));
    }
  }

  /** Refuses all that can be found wrong before anything is connected to. */
  private RecoveryRequest request() {
    Optional<WaitLimit> waitLimit = Optional.ofNullable(legacy.waitLimit(wait));
    RecoveryRequest request =
        new RecoveryRequest(
            mode(waitLimit.isPresent()),
            Optional.ofNullable(target),
            Optional.ofNullable(snapshotFile),
            detail(),
            legacy.showLogRecovery,
            Duration.ofMillis(durationMs),
            lostBrokers.ids(),
            waitLimit,
            new RecoveryFiles(planFile, saveSnapshot, overwrite, options.dryRun()));
    if (request.mode() != Mode.RANK_METADATA_LOGS) {
      check(request);
    }
    return request;
  }

  /** The one mode that the action options select. */
  private Mode mode(boolean waits) {
    boolean partitionAction =
        showReplicaInfo
            || details
            || planFile != null
            || automated
            || saveSnapshot != null
            || createEmpty;
    legacy.check(partitionAction, snapshotFile != null);
    boolean otherActionOrSelection =
        partitionAction || legacy.showLogRecovery || target != null || snapshotFile != null;
    if (showMetadataLogs) {
      if (otherActionOrSelection || restoreOrder != null || waits) {
        throw new UsageException(
            "--show-metadata-logs cannot be combined with other actions or a partition selection");
      }
      return Mode.RANK_METADATA_LOGS;
    }
    if (planFile != null && automated) {
      throw new UsageException(
          "--manual-recovery-output-file and --automated-recovery are mutually exclusive");
    }
    if (restoreOrder != null) {
      if (otherActionOrSelection) {
        throw new UsageException(
            "--restore-order cannot be combined with other actions or a partition selection");
      }
      return Mode.RESTORE_ORDER;
    }
    if (automated) {
      return createEmpty ? Mode.ELECT_AND_RECREATE : Mode.ELECT;
    }
    if (createEmpty) {
      return Mode.RECREATE;
    }
    if (planFile != null) {
      return Mode.PLAN;
    }
    if (partitionAction) {
      return Mode.SHOW;
    }
    if (legacy.showLogRecovery) {
      return legacy.watch ? Mode.WATCH_LOG_RECOVERY : Mode.SHOW_LOG_RECOVERY;
    }
    throw new UsageException(
        "specify at least one of --show-replica-info, --manual-recovery-output-file"
            + " and --automated-recovery");
  }

  private Detail detail() {
    if (details) {
      return Detail.REASONS;
    }
    return showReplicaInfo ? Detail.REPLICAS : Detail.SUMMARY;
  }

  /** Checks the other options against the mode. */
  private void check(RecoveryRequest request) {
    Mode mode = request.mode();
    if (mode.choosesLeaders() && target == null) {
      throw new UsageException(
          "specify the partitions: --all-offline-partitions, --path-to-json-file"
              + " <file>, or --topic <topic> --partition <n>");
    }
    if (durationMs < 1) {
      throw new UsageException("--recovery-duration-ms must be at least 1: " + durationMs);
    }
    if (mode.recreates() && options.maxLoss().isPresent()) {
      throw new UsageException(
          "--create-empty-replicas loses all records of a partition: it cannot be"
              + " combined with --max-loss");
    }
    checkSource(mode);
    if (request.waitLimit().isPresent()) {
      checkWait(mode);
    }
    if (mode.elects()) {
      options.checkMayChange(environment, "--automated-recovery");
    } else if (mode == Mode.RECREATE) {
      options.checkMayChange(environment, "--create-empty-replicas");
    } else if (mode == Mode.RESTORE_ORDER) {
      options.checkMayChange(environment, "--restore-order");
    }
    boolean printsMore =
        options.format() != Output.Format.table || request.detail() != Detail.SUMMARY;
    if (request.files().planToStandardOutput() && printsMore) {
      throw new UsageException(
          "standard output cannot have both the plan and what %s prints: write the plan to a file"
              .formatted(
                  showReplicaInfo ? "--show-replica-info" : details ? "--details" : "--output"));
    }
    request.files().check();
  }

  private void checkSource(Mode mode) {
    if (snapshotFile != null) {
      if (mode.changesLeaders()) {
        throw new UsageException("--snapshot is read-only: elections need a live cluster");
      }
      connection.checkForSnapshot();
      return;
    }
    boolean needsCluster =
        mode.choosesLeaders() || mode == Mode.RESTORE_ORDER || saveSnapshot != null;
    if (needsCluster || !connection.withoutCluster()) {
      connection.properties();
    }
  }

  private void checkWait(Mode mode) {
    if (!mode.elects()) {
      throw new UsageException("--wait needs --automated-recovery");
    }
    // A source may be saved under the cluster's ID, which is not known yet.
    ConfigFile config = ConfigFile.of(command);
    if (Stream.of(SourceAddresses.Kind.values())
        .allMatch(kind -> config.byCluster(kind.setting()).isEmpty())) {
      connection.checkCanWait();
    }
  }
}

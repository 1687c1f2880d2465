package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.LostBrokers;
import dev.kafkarecovery.cli.options.RunOptions;
import dev.kafkarecovery.cli.options.TargetOptions;
import dev.kafkarecovery.cli.options.WaitLimit;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cli.run.ElectionOutput;
import dev.kafkarecovery.cli.run.JsonReport;
import dev.kafkarecovery.cli.run.MetadataLogsRun;
import dev.kafkarecovery.cli.run.RecoveryFiles;
import dev.kafkarecovery.cli.run.RecoveryRequest;
import dev.kafkarecovery.cli.run.RecoveryRequest.Detail;
import dev.kafkarecovery.cli.run.RecoveryRequest.Mode;
import dev.kafkarecovery.cli.run.RecoveryRun;
import dev.kafkarecovery.cli.run.ReplicaOrderRun;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.progress.SourceAddresses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and checks of the verbs that were modes of kafka-unclean-recovery.sh. */
abstract class OfflineCommand extends VerbCommand {
  /** Those that only some of these verbs take. */
  private static final List<String> OPTIONAL =
      List.of(
          "--details",
          "--recovery-duration-ms",
          "--create-empty-replicas",
          "--wait",
          "--save-snapshot",
          "--snapshot",
          "--overwrite",
          "--lost-brokers",
          "--yes",
          "--dry-run",
          "--read-only",
          "--journal",
          "--max-loss",
          "--salvage-dir",
          "--recovery-election-attempts",
          "--elect-without-salvage");

  @Mixin final ConnectionOptions connection = new ConnectionOptions();

  @Mixin private final LostBrokers lostBrokers = new LostBrokers();

  @Option(names = "--details", description = "Also explain the choice of each new leader.")
  boolean details;

  @Option(
      names = "--recovery-duration-ms",
      paramLabel = "<ms>",
      description = "Time limit for reading the replicas' logs. Default: until 30 s of silence.")
  private int durationMs = 30_000;

  @Option(
      names = "--create-empty-replicas",
      description = "Recreate, empty, the partitions whose brokers are all lost.")
  boolean createEmpty;

  @Option(
      names = "--wait",
      paramLabel = "<duration>",
      converter = WaitLimit.Converter.class,
      description = "Maximum time to wait for starting ISR replicas, e.g. 10m.")
  @Nullable WaitLimit wait;

  @Option(
      names = "--save-snapshot",
      paramLabel = "<file>",
      description = "Save the cluster state, for --snapshot.")
  @Nullable Path saveSnapshot;

  @Option(
      names = "--snapshot",
      paramLabel = "<file>",
      description = "Read a saved snapshot instead of a cluster.")
  @Nullable Path snapshotFile;

  @Option(
      names = "--overwrite",
      description = "Replace the plan or snapshot file, if this run writes one.")
  private boolean overwrite;

  @Mixin private final RunOptions options = new RunOptions();

  OfflineCommand(Environment environment) {
    super(environment);
  }

  abstract Mode mode();

  /** Null if no partitions were named. */
  @Nullable TargetOptions target() {
    return null;
  }

  @Nullable Path planFile() {
    return null;
  }

  /** For {@link Mode#RESTORE_ORDER}. */
  @Nullable Path orderJournal() {
    return null;
  }

  boolean showsReplicas() {
    return false;
  }

  boolean showsLogRecovery() {
    return false;
  }

  /** For {@link #notInVerb}. */
  static List<String> allExcept(String... taken) {
    List<String> others = new ArrayList<>(OPTIONAL);
    others.removeAll(List.of(taken));
    return others;
  }

  @Override
  public Integer call() throws InterruptedException {
    RecoveryRequest request = request();
    Output output =
        request.files().planToStandardOutput()
            ? Output.withoutResults(environment)
            : new Output(environment, options.format());
    request.waitLimit().flatMap(WaitLimit::notice).ifPresent(output::error);
    JsonReport report = new JsonReport(JsonReport.RECOVERY_TOOL, options, environment);
    // In every mode, it prints the JSON document of a run that fails or is stopped.
    ElectionOutput elections = new ElectionOutput(environment, connection, options, output, report);
    return switch (request.mode()) {
      case RANK_METADATA_LOGS -> rankMetadataLogs(request.timeLimit(), output, report, elections);
      case RESTORE_ORDER -> restoreOrder(Objects.requireNonNull(orderJournal()), output, report);
      case SHOW_LOG_RECOVERY, WATCH_LOG_RECOVERY, SHOW, PLAN, ELECT, RECREATE, ELECT_AND_RECREATE ->
          new RecoveryRun(request, environment, connection, options, output, report, elections)
              .run(config());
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
      return new ReplicaOrderRun(environment, options, output, report)
          .run(cluster, disks, journal, connection, config());
    }
  }

  /** Refuses all that can be found wrong before anything is connected to. */
  private RecoveryRequest request() {
    Mode mode = mode();
    RecoveryRequest request =
        new RecoveryRequest(
            mode,
            Optional.ofNullable(target()),
            Optional.ofNullable(snapshotFile),
            detail(),
            showsLogRecovery(),
            Duration.ofMillis(durationMs),
            lostBrokers.none() ? Set.of() : lostBrokers.ids(),
            lostBrokers.none(),
            Optional.ofNullable(wait),
            new RecoveryFiles(planFile(), saveSnapshot, overwrite, options.dryRun()));
    if (request.mode() != Mode.RANK_METADATA_LOGS) {
      check(request);
    }
    return request;
  }

  private Detail detail() {
    if (details) {
      return Detail.REASONS;
    }
    return showsReplicas() ? Detail.REPLICAS : Detail.SUMMARY;
  }

  /** Checks the other options against the mode. */
  private void check(RecoveryRequest request) {
    Mode mode = request.mode();
    if (mode.choosesLeaders() && target() == null) {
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
      options.checkMayChange(
          environment, environment.released() ? "--automated-recovery" : "the elections");
    } else if (mode == Mode.RECREATE) {
      options.checkMayChange(environment, "--create-empty-replicas");
    } else if (mode == Mode.RESTORE_ORDER) {
      options.checkMayChange(
          environment, environment.released() ? "--restore-order" : "restoring the order");
    }
    if (planFile() == null && saveSnapshot == null) {
      refuse("without --save-snapshot", List.of("--overwrite"));
    }
    boolean printsMore =
        options.format() != Output.Format.table || request.detail() != Detail.SUMMARY;
    if (request.files().planToStandardOutput() && printsMore) {
      throw new UsageException(
          "standard output cannot have both the plan and what %s prints: write the plan to a file"
              .formatted(
                  showsReplicas() ? "--show-replica-info" : details ? "--details" : "--output"));
    }
    request.files().check(environment.released() ? "--manual-recovery-output-file" : "the plan");
  }

  private void checkSource(Mode mode) {
    if (snapshotFile != null) {
      if (mode.changesLeaders()) {
        throw new UsageException("--snapshot is read-only: elections need a live cluster");
      }
      connection.checkForSnapshot();
      refuse("with --snapshot", ConnectionOptions.namesOfSources());
      refuse("with --snapshot", List.of("--journal", "--recovery-duration-ms"));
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
    ConfigFile config = config();
    if (Stream.of(SourceAddresses.Kind.values())
        .allMatch(kind -> config.byCluster(kind.setting()).isEmpty())) {
      connection.checkCanWait();
    }
  }
}

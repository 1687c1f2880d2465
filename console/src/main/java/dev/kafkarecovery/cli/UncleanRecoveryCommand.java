package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.LegacyOptions;
import dev.kafkarecovery.cli.options.ProgressOptions;
import dev.kafkarecovery.cli.options.TargetOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cli.output.Version;
import dev.kafkarecovery.cli.run.JsonReport;
import dev.kafkarecovery.cli.run.RecoveryRequest.Mode;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * bin/kafka-unclean-recovery.sh (KIP-1275): shows, plans or elects leaders of offline partitions.
 */
@Command(
    name = JsonReport.RECOVERY_TOOL,
    description =
        "Finds the newest log of each offline partition. Shows it, writes a plan, or elects it.",
    mixinStandardHelpOptions = true,
    footer = {
      "Example:",
      "  ${bin}kafka-unclean-recovery.sh --bootstrap-server b1:9092 --show-replica-info",
      "",
      Commands.EXIT_STATUS
    },
    versionProvider = Version.class,
    customSynopsis =
        "${bin}kafka-unclean-recovery.sh --bootstrap-server <host:port,...>%n"
            + "         (--all-offline-partitions | --path-to-json-file <file>)%n"
            + "         (--show-replica-info | --manual-recovery-output-file <file> |"
            + " --automated-recovery)",
    modelTransformer = ProgressOptions.Listed.class,
    sortOptions = false)
public final class UncleanRecoveryCommand extends OfflineCommand {
  @ArgGroup(exclusive = true, multiplicity = "0..1")
  private @Nullable TargetOptions target;

  @Option(
      names = "--show-replica-info",
      description = "Show each replica's log end offset and epoch.")
  private boolean showReplicaInfo;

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
      names = "--restore-order",
      paramLabel = "<journal>",
      description = "Restore the replica order after a killed run.")
  private @Nullable Path restoreOrder;

  @Mixin private final LegacyOptions.Recovery legacy = new LegacyOptions.Recovery();

  UncleanRecoveryCommand(Environment environment) {
    super(environment);
  }

  public static void main(String[] arguments) {
    Commands.main(UncleanRecoveryCommand::new, arguments);
  }

  @Override
  public Integer call() throws InterruptedException {
    wait = legacy.waitLimit(wait);
    return super.call();
  }

  @Override
  @Nullable TargetOptions target() {
    return target;
  }

  @Override
  @Nullable Path planFile() {
    return planFile;
  }

  @Override
  @Nullable Path orderJournal() {
    return restoreOrder;
  }

  @Override
  boolean showsReplicas() {
    return showReplicaInfo;
  }

  @Override
  boolean showsLogRecovery() {
    return legacy.showLogRecovery;
  }

  /** The one mode that the action options select. */
  @Override
  Mode mode() {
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
      if (otherActionOrSelection || restoreOrder != null || wait != null) {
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
}

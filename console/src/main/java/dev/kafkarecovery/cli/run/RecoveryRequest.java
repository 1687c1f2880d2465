package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.cli.options.TargetOptions;
import dev.kafkarecovery.cli.options.WaitLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * What a command was asked to do, after its options were checked.
 *
 * @param target empty if no partitions were named
 * @param timeLimit for reading the replicas' logs
 * @param logRecoveryTable also print each broker's log recovery
 * @param noneLost takes the earlier declarations back
 */
public record RecoveryRequest(
    Mode mode,
    Optional<TargetOptions> target,
    Optional<Path> snapshotFile,
    Detail detail,
    boolean logRecoveryTable,
    Duration timeLimit,
    Set<Integer> lostBrokers,
    boolean noneLost,
    Optional<WaitLimit> waitLimit,
    RecoveryFiles files) {
  /** The action. */
  public enum Mode {
    RANK_METADATA_LOGS,
    RESTORE_ORDER,
    SHOW_LOG_RECOVERY,
    WATCH_LOG_RECOVERY,
    /** Prints the partitions, and may save a snapshot. */
    SHOW,
    PLAN,
    ELECT,
    /** Recreates lost partitions empty, and may write a plan for the others. */
    RECREATE,
    ELECT_AND_RECREATE;

    public boolean elects() {
      return this == ELECT || this == ELECT_AND_RECREATE;
    }

    public boolean recreates() {
      return this == RECREATE || this == ELECT_AND_RECREATE;
    }

    public boolean changesLeaders() {
      return elects() || recreates();
    }

    /** Whether leaders are chosen for a plan or a change, and not only shown. */
    public boolean choosesLeaders() {
      return this == PLAN || changesLeaders();
    }
  }

  /** Which tables are printed; each includes those before it. */
  public enum Detail {
    SUMMARY,
    REPLICAS,
    REASONS
  }
}

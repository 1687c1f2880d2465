package dev.kafkarecovery.journal.repairs;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.OpenTransaction.Coordinated;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvagedEvidence;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * An open transaction, at which {@code read_committed} consumers stop until it ends.
 *
 * @param marker how it ended in the salvaged history
 * @param commitSeen whether an earlier check found its producer's last transaction committed. The
 *     coordinator forgets that when the producer restarts
 */
public record BlockingTransaction(
    OpenTransaction open,
    Verdict verdict,
    Age age,
    Optional<SalvagedEvidence.Marker> marker,
    boolean commitSeen) {
  /** When a transaction began. */
  public enum Age {
    /** Within {@link #LONG}, and after the last journalled election. */
    NEW,
    /** Longer ago than that. */
    OLD,
    /** The same under an earlier leader, and its producer has written nothing for as long. */
    EARLIER_LEADER,
    /** Its producer has written nothing for so long, and later records wait behind it. */
    IDLE,
    /** Before a journalled election of another partition. */
    EARLIER,
    /** Before a journalled election of its partition. */
    BEFORE_ELECTION
  }

  /** The default {@code transaction.timeout.ms}. */
  public static final Duration LONG = Duration.ofMinutes(1);

  /** Whether anything will end it. */
  public enum Verdict {
    /** No coordinator will write a marker for it. */
    HANGING,
    /** It had ended, and its coordinator was rolled back to before that. */
    REOPENED,
    /** Its producer may still commit it. */
    ONGOING,
    /** No coordinator lists it, which a DENY rule or Kafka 2.8 would explain too. */
    UNLISTED,
    /** The coordinator is writing its markers. */
    ENDING,
    /** Its producer has another transaction with the same epoch, which an abort could hit. */
    PRODUCER_ACTIVE,
    UNKNOWN
  }

  public static BlockingTransaction of(
      OpenTransaction open, Age age, Optional<SalvagedEvidence.Marker> marker, boolean commitSeen) {
    Verdict verdict = verdict(open, marker);
    boolean unlisted =
        open.coordinator().isUnknown(Observed.Reason.UNSUPPORTED)
            || (verdict == Verdict.HANGING
                && open.coordinated().isEmpty()
                && age != Age.BEFORE_ELECTION);
    return new BlockingTransaction(
        open, unlisted ? Verdict.UNLISTED : verdict, age, marker, commitSeen);
  }

  /** Whether consumers are shown to be stuck at it. Otherwise it may just be running. */
  public boolean blocks() {
    return switch (verdict(open, marker)) {
      case ONGOING -> age.compareTo(Age.IDLE) >= 0;
      case ENDING, UNKNOWN -> age.compareTo(Age.EARLIER_LEADER) >= 0;
      default -> true;
    };
  }

  private static Verdict verdict(OpenTransaction open, Optional<SalvagedEvidence.Marker> marker) {
    if (open.coordinated().isEmpty()) {
      return open.coordinator().isKnown() ? Verdict.HANGING : Verdict.UNKNOWN;
    }
    Coordinated known = open.coordinated().get();
    if (known.finished() || known.stuck() || known.producerEpoch() < open.producerEpoch()) {
      return Verdict.HANGING;
    }
    if (!known.partitions().contains(open.id())) {
      return known.producerEpoch() > open.producerEpoch()
          ? Verdict.HANGING
          : Verdict.PRODUCER_ACTIVE;
    }
    if (!known.ongoing()) {
      return Verdict.ENDING;
    }
    // The marker's timestamp is from another broker's clock, so only a newer epoch is a proof.
    return marker.filter(end -> end.producerEpoch() > known.producerEpoch()).isPresent()
        ? Verdict.REOPENED
        : Verdict.ONGOING;
  }

  /** Whether it is ended if the operator declares its producer gone. */
  public boolean mayBeLive() {
    return verdict == Verdict.ONGOING || verdict == Verdict.UNLISTED;
  }

  public boolean hanging() {
    return verdict == Verdict.HANGING || verdict == Verdict.REOPENED;
  }

  /** Whether it is ended through its coordinator instead of by a marker from here. */
  public boolean needsFencing() {
    return verdict == Verdict.REOPENED || verdict == Verdict.ONGOING;
  }

  /** Whether a coordinator has shown a commit, and no saved marker lets a restore put that back. */
  public boolean abortMayHideCommit() {
    return marker.isEmpty() && (commitSeen || open.lastCommitted());
  }

  /** Its transactional ID, or else its producer ID. */
  public String name() {
    return open.coordinated()
        .map(Coordinated::transactionalId)
        .orElse("producer " + open.producerId());
  }

  /** What is known about how it ended before the election. */
  public String outcome() {
    if (marker.isPresent()) {
      return marker.get().committed()
          ? "it was COMMITTED (salvaged marker)"
          : "it was aborted (salvaged marker)";
    }
    if (commitSeen && !open.lastCommitted()) {
      return "its producer's last transaction was COMMITTED at an earlier check";
    }
    if (verdict == Verdict.ONGOING) {
      return "its coordinator says Ongoing";
    }
    if (open.coordinated().isEmpty()) {
      return "outcome unknown; "
          + open.coordinator()
              .why()
              .map(Observed.Unknown::detail)
              .orElse("no coordinator lists it");
    }
    // The coordinator keeps only a producer's last transaction, which may be a later one.
    String state = open.coordinated().get().state();
    return switch (state) {
      case "CompleteCommit", "PrepareCommit" -> "its producer's last transaction was COMMITTED";
      case "CompleteAbort", "PrepareAbort" -> "its producer's last transaction was aborted";
      default -> "outcome unknown; its coordinator says " + state;
    };
  }

  public RepairResult planned() {
    return RepairResult.planned(new End(this));
  }

  /** The transaction is aborted. */
  private record End(BlockingTransaction transaction) implements RepairChange {
    @Override
    public RepairResult.Action action() {
      return transaction.needsFencing() ? RepairResult.Action.FENCE : RepairResult.Action.ABORT;
    }

    @Override
    public String subject() {
      return "%s on %s".formatted(transaction.name(), transaction.open().id());
    }

    @Override
    public String change() {
      return "from offset %d; %s"
          .formatted(transaction.open().startOffset(), transaction.outcome());
    }
  }

  /** A partition that cannot take the markers now. A coordinator skips those without a leader. */
  public Optional<PartitionHealth> unwritable(ClusterHealth health) {
    Set<TopicPartition> needed = new TreeSet<>(Set.of(open.id()));
    if (needsFencing()) {
      needed.addAll(open.coordinated().orElseThrow().partitions());
      health
          .coordinator(ClusterHealth.TRANSACTIONS, name())
          .ifPresent(state -> needed.add(state.id()));
    }
    return needed.stream()
        .flatMap(id -> health.partition(id).stream())
        .filter(partition -> partition.offline() || partition.belowMinIsr())
        .findFirst();
  }
}

package dev.kafkarecovery.check.transactions;

import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairInput;
import dev.kafkarecovery.check.RepairOutcome;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.OpenTransactions;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.RecoveryContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Aborts hanging transactions. One that may be live is ended only if the operator names it. */
public final class TransactionsRepair implements Repair {
  /**
   * Aborts hanging transactions.
   *
   * @param fence transactional IDs whose producers the operator declares gone; empty for none
   */
  public record Request(Set<String> fence) implements RepairRequest {
    @Override
    public Repair propose(RepairInput input) {
      Findings found = input.findings();
      List<BlockingTransaction> chosen = new ArrayList<>(found.evidence(TransactionCheck.HANGING));
      chosen.addAll(found.evidence(TransactionCheck.OPEN));
      for (BlockingTransaction one : found.openTransactions()) {
        if (!one.blocks() && fence.contains(one.name())) {
          chosen.add(one);
        }
      }
      return new TransactionsRepair(input.context(), found, chosen, fence);
    }

    @Override
    public Arguments arguments() {
      return new Arguments("transactions", "--fence", fence);
    }

    /** Declares no producer gone. */
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.of(new Request(Set.of()));
    }

    @Override
    public Findings narrowed(Findings findings, FindingKind<?> kind, String transactionalId) {
      return findings.only(
          kind,
          transactionalId,
          List.of(TransactionCheck.HANGING, TransactionCheck.OPEN, TransactionCheck.LONG_RUNNING));
    }
  }

  private final RecoveryContext context;
  private final Set<String> fence;
  private final List<String> stuck;
  private final RepairHistory history;
  private final List<BlockingTransaction> aborts = new ArrayList<>();
  private final List<RepairResult> changes = new ArrayList<>();

  private TransactionsRepair(
      RecoveryContext context,
      Findings findings,
      List<BlockingTransaction> chosen,
      Set<String> fence) {
    this.context = context;
    this.fence = fence;
    stuck = findings.subjects(TransactionCheck.STUCK_IDS);
    history = findings.history();
    for (BlockingTransaction one : chosen) {
      Optional<String> blocker = blocker(one, findings.health());
      changes.add(blocker.map(one.planned()::skipped).orElse(one.planned()));
      if (blocker.isEmpty()) {
        aborts.add(one);
      }
    }
  }

  private Optional<String> blocker(BlockingTransaction one, ClusterHealth health) {
    return switch (one.verdict()) {
      case UNKNOWN -> Optional.of("it is unknown whether it is live, so it is not aborted");
      case ENDING ->
          !stuck.contains(one.name())
              ? Optional.of("its coordinator is ending it: make all its partitions writable")
              : !markerRefused(one, health)
                  ? Optional.of(
                      "it is committed, and its marker may only be late: check the inter-broker link from its coordinator")
                  : fence.contains(one.name())
                      ? unwritable(one, health)
                      : Optional.of(
                          "its coordinator's commit marker does not arrive: if its log says \"permanently failed\", name the ID in --fence");
      case PRODUCER_ACTIVE ->
          Optional.of("its producer is in another transaction: stop the producer first");
      case HANGING, REOPENED -> unwritable(one, health);
      case ONGOING, UNLISTED ->
          fence.contains(one.name())
              ? unwritable(one, health)
              : Optional.of(
                  one.needsFencing()
                      ? "it may be live: restart its producer, wait for its timeout, or name it in --fence"
                      : "it hangs for good, unless its transactional ID is hidden from this user: if its producer is gone, name it in --fence");
    };
  }

  private static Optional<String> unwritable(BlockingTransaction one, ClusterHealth health) {
    return one.unwritable(health)
        .map(
            partition ->
                partition.id()
                    + (partition.offline()
                        ? " is offline: elect a leader first"
                        : " is below its minimum ISR: move its replicas first"));
  }

  public long count() {
    return aborts.stream().map(BlockingTransaction::name).distinct().count();
  }

  public boolean mayBeLive() {
    return aborts.stream().anyMatch(one -> !one.hanging());
  }

  @Override
  public List<RepairResult> changes() {
    return changes;
  }

  @Override
  public Consent consent() {
    return Consent.typed((mayBeLive() ? "fence " : "abort ") + count());
  }

  @Override
  public RepairOutcome apply(Consumer<MoveProgress> progress, BooleanSupplier stop)
      throws InterruptedException {
    return RepairRun.of(
        context,
        this,
        run -> {
          ClusterHealth health = run.cluster().health(run.limit());
          // Markers from here first: fencing changes what the coordinator says about the producer.
          for (BlockingTransaction one : aborts) {
            if (!one.needsFencing() && !stop.getAsBoolean()) {
              end(run, health, List.of(one));
            }
          }
          for (List<BlockingTransaction> parts :
              aborts.stream()
                  .filter(BlockingTransaction::needsFencing)
                  .collect(Collectors.groupingBy(BlockingTransaction::name))
                  .values()) {
            if (!stop.getAsBoolean()) {
              end(run, health, parts);
            }
          }
        });
  }

  /** Ends one transaction with one request, if it is exactly as it was reviewed. */
  private void end(RepairRun run, ClusterHealth health, List<BlockingTransaction> parts)
      throws InterruptedException {
    BlockingTransaction first = parts.get(0);
    Set<TopicPartition> ids =
        parts.stream().map(one -> one.open().id()).collect(Collectors.toSet());
    OpenTransactions now = run.cluster().transactions(health, ids, run.limit());
    Optional<String> blocker =
        parts.stream().allMatch(one -> now.open().stream().anyMatch(fresh -> unchanged(one, fresh)))
            ? blocker(first, health)
            : Optional.of("it changed since the review, so it may be live: check again");
    if (blocker.isPresent()) {
      parts.forEach(
          one ->
              run.remember(
                  ended(one, now)
                      ? one.planned().as(RepairResult.Status.NOT_NEEDED, "it has ended")
                      : one.planned().skipped(blocker.get())));
      return;
    }
    run.sending(parts.stream().map(BlockingTransaction::planned).toList(), List.of());
    Answer answer =
        first.needsFencing()
            ? run.cluster().fence(first.name(), run.limit())
            : run.cluster().abort(health, first.open(), run.limit());
    List<BlockingTransaction> open = new ArrayList<>(parts);
    run.await(
        () -> {
          OpenTransactions after = run.cluster().transactions(health, ids, run.limit());
          open.removeIf(one -> ended(one, after));
          return open.isEmpty() || !answer.taken();
        });
    run.report(
        parts.stream()
            .map(
                one ->
                    open.contains(one)
                        ? RepairRun.notInPlace(one.planned(), answer)
                        : one.planned().done())
            .toList(),
        List.of());
  }

  /** A producer that has gone on in a newer epoch may be busy in other partitions. */
  private static boolean unchanged(BlockingTransaction reviewed, OpenTransaction fresh) {
    boolean newerEpoch =
        !reviewed.needsFencing()
            && fresh
                .coordinated()
                .filter(known -> known.producerEpoch() > fresh.producerEpoch())
                .isPresent()
            && BlockingTransaction.of(fresh, BlockingTransaction.Age.EARLIER, reviewed.marker())
                    .verdict()
                == reviewed.verdict();
    return reviewed.open().equals(newerEpoch ? fresh.with(reviewed.open().coordinator()) : fresh);
  }

  private static boolean ended(BlockingTransaction one, OpenTransactions now) {
    return !now.unread().containsKey(one.open().id())
        && now.open().stream().noneMatch(other -> other.key().equals(one.open().key()));
  }

  /** A partition refuses a commit marker only from a coordinator that was rolled back. */
  private boolean markerRefused(BlockingTransaction one, ClusterHealth health) {
    return one.open()
            .coordinated()
            .filter(state -> state.producerEpoch() <= one.open().producerEpoch())
            .isPresent()
        && health
            .coordinator(ClusterHealth.TRANSACTIONS, one.name())
            .filter(state -> !history.elections(state).isEmpty())
            .isPresent();
  }
}

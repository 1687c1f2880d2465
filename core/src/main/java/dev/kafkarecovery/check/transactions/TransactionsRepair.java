package dev.kafkarecovery.check.transactions;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairInput;
import dev.kafkarecovery.check.RepairOutcome;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.check.Stage;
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
      for (BlockingTransaction transaction : found.openTransactions()) {
        if (!transaction.blocks() && fence.contains(transaction.name())) {
          chosen.add(transaction);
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
  private final boolean coordinatorSetBack;
  private final boolean earlierSteps;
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
    for (BlockingTransaction transaction : chosen) {
      Optional<String> blocker = blocker(transaction, findings.health());
      changes.add(blocker.map(transaction.planned()::skipped).orElse(transaction.planned()));
      if (blocker.isEmpty()) {
        aborts.add(transaction);
      }
    }
    coordinatorSetBack = aborts.stream().anyMatch(transaction -> setBack(transaction, findings));
    earlierSteps = findings.all().stream().anyMatch(TransactionsRepair::precedes);
  }

  private static boolean setBack(BlockingTransaction transaction, Findings findings) {
    return findings.subjects(TransactionCheck.EPOCHS_ROLLED_BACK).contains(transaction.name())
        || DoubtfulTransactions.coordinatorSetBack(
            transaction.name(), findings.health(), findings.incident());
  }

  private static boolean precedes(Finding<?> finding) {
    return !finding.optional() && finding.kind().stage().compareTo(Stage.TRANSACTIONS) < 0;
  }

  private Optional<String> blocker(BlockingTransaction transaction, ClusterHealth health) {
    return switch (transaction.verdict()) {
      case UNKNOWN -> Optional.of("it is unknown whether it is live, so it is not aborted");
      case ENDING -> {
        if (!stuck.contains(transaction.name())) {
          yield Optional.of("its coordinator is ending it: make all its partitions writable");
        }
        if (!markerRefused(transaction, health)) {
          yield Optional.of(
              "it is committed, and its marker may only be late: check the inter-broker link from its coordinator");
        }
        yield fence.contains(transaction.name())
            ? unwritable(transaction, health)
            : Optional.of(
                "its coordinator's commit marker does not arrive: if its log says \"permanently failed\", name the ID in --fence");
      }
      case PRODUCER_ACTIVE ->
          Optional.of("its producer is in another transaction: stop the producer first");
      case HANGING, REOPENED -> unwritable(transaction, health);
      case ONGOING, UNLISTED ->
          fence.contains(transaction.name())
              ? unwritable(transaction, health)
              : Optional.of(
                  transaction.needsFencing()
                      ? "it may be live: restart its producer, wait for its timeout, or name it in --fence"
                      : "it hangs for good, unless its transactional ID is hidden from this user: if its producer is gone, name it in --fence");
    };
  }

  private static Optional<String> unwritable(
      BlockingTransaction transaction, ClusterHealth health) {
    return transaction
        .unwritable(health)
        .map(partition ->
            partition.id()
                + (partition.offline()
                    ? " is offline: elect a leader first"
                    : " is below its minimum ISR: move its replicas first"));
  }

  public long count() {
    return aborts.stream().map(BlockingTransaction::name).distinct().count();
  }

  public boolean mayBeLive() {
    return aborts.stream().anyMatch(transaction -> !transaction.hanging());
  }

  public boolean mayHideCommit() {
    return aborts.stream().anyMatch(BlockingTransaction::abortMayHideCommit);
  }

  /**
   * Whether the producers can safely be restarted, which gives them a new epoch. A set-back
   * coordinator hands out an old one again, and a restart aborts an ongoing transaction.
   */
  public boolean producersMayRestart() {
    boolean anyOngoing =
        aborts.stream()
            .anyMatch(transaction -> transaction.abortMayHideCommit() && !transaction.hanging());
    return !coordinatorSetBack && !anyOngoing;
  }

  /** Whether steps are left that come before producers write again, such as a rewind. */
  public boolean anyEarlierStep() {
    return earlierSteps;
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
          for (BlockingTransaction transaction : aborts) {
            if (!transaction.needsFencing() && !stop.getAsBoolean()) {
              end(run, health, List.of(transaction));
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
        parts.stream().map(transaction -> transaction.open().id()).collect(Collectors.toSet());
    OpenTransactions now = run.cluster().transactions(health, ids, run.limit());
    Optional<String> blocker =
        parts.stream()
                .allMatch(transaction ->
                    now.open().stream().anyMatch(fresh -> unchanged(transaction, fresh)))
            ? blocker(first, health)
            : Optional.of("it changed since the review, so it may be live: check again");
    if (blocker.isPresent()) {
      parts.forEach(transaction ->
          run.remember(
              ended(transaction, now)
                  ? transaction.planned().as(RepairResult.Status.NOT_NEEDED, "it has ended")
                  : transaction.planned().skipped(blocker.get())));
      return;
    }
    run.sending(parts.stream().map(BlockingTransaction::planned).toList(), List.of());
    Answer answer =
        first.needsFencing()
            ? run.cluster().fence(first.name(), run.limit())
            : run.cluster().abort(health, first.open(), run.limit());
    List<BlockingTransaction> open = new ArrayList<>(parts);
    run.await(() -> {
      OpenTransactions after = run.cluster().transactions(health, ids, run.limit());
      open.removeIf(transaction -> ended(transaction, after));
      return open.isEmpty() || !answer.taken();
    });
    run.report(
        parts.stream()
            .map(transaction ->
                open.contains(transaction)
                    ? RepairRun.notInPlace(transaction.planned(), answer)
                    : transaction.planned().done())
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
            && BlockingTransaction.of(
                        fresh,
                        BlockingTransaction.Age.EARLIER,
                        reviewed.marker(),
                        reviewed.commitSeen())
                    .verdict()
                == reviewed.verdict();
    return reviewed.open().equals(newerEpoch ? fresh.with(reviewed.open().coordinator()) : fresh);
  }

  private static boolean ended(BlockingTransaction transaction, OpenTransactions now) {
    return !now.unread().containsKey(transaction.open().id())
        && now.open().stream().noneMatch(other -> other.key().equals(transaction.open().key()));
  }

  /** A partition refuses a commit marker only from a coordinator that was rolled back. */
  private boolean markerRefused(BlockingTransaction transaction, ClusterHealth health) {
    return transaction
            .open()
            .coordinated()
            .filter(state -> state.producerEpoch() <= transaction.open().producerEpoch())
            .isPresent()
        && health
            .coordinator(ClusterHealth.TRANSACTIONS, transaction.name())
            .filter(state -> !history.elections(state).isEmpty())
            .isPresent();
  }
}

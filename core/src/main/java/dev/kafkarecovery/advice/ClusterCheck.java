package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Check;
import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.FaultSearch;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.RepairInput;
import dev.kafkarecovery.check.UnreadSource;
import dev.kafkarecovery.check.applications.ApplicationCheck;
import dev.kafkarecovery.check.brokers.BrokerCheck;
import dev.kafkarecovery.check.controller.ControllerCheck;
import dev.kafkarecovery.check.elections.ElectionCheck;
import dev.kafkarecovery.check.elections.UnservedRecordsCheck;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.check.transactions.TransactionCheck;
import dev.kafkarecovery.check.unfinished.ReplacedKeysCheck;
import dev.kafkarecovery.check.unfinished.UnfinishedCheck;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionHealth.Service;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import dev.kafkarecovery.journal.repairs.FindingSummary;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.RestlessFindings;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.store.FileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads the evidence, and runs the check of each family on it. It never changes the cluster. Unless
 * the context is read-only it journals the suspect commits, because a growing log hides them.
 */
public final class ClusterCheck implements RepairInput.Recheck {
  private static final int NAMES_IN_JOURNAL = 100;
  private static final Backoff AGAIN = new Backoff(250, 1_000);

  private final RecoveryContext context;
  private final CheckInputReader reader;
  private final ReplicaCheck replicas;
  private final List<Check> checks;

  /** The first findings of a process are journalled at once, since it may not check again. */
  private boolean checkedBefore;

  /** Compares the stopped brokers' disks and failed log directories with the journals. */
  public interface Unsaved {
    UnsavedRecords compare(IncidentHistory history, Consumer<FileException> notJournalled);
  }

  /**
   * Reads the failed log directories that the metadata show, and judges the restart of their
   * brokers.
   */
  public interface FailedDisks {
    Map<Integer, StartVerdict> read(ClusterHealth health) throws InterruptedException;
  }

  /**
   * @param recovery the latest that the logs and disks of stopped brokers show
   * @param logs read only for a live broker that is seen to fail
   */
  public ClusterCheck(
      RecoveryContext context,
      Supplier<Map<Integer, BrokerRecovery>> recovery,
      FailedDisks failed,
      Unsaved unsaved,
      ErrorLog logs) {
    this.context = context;
    reader = new CheckInputReader(context, recovery, failed, unsaved);
    FaultSearch search = new FaultSearch(context, logs);
    replicas = new ReplicaCheck(context, search);
    checks =
        List.of(
            new GroupCheck(context, search),
            new TransactionCheck(),
            new ControllerCheck(context),
            new BrokerCheck(context, search),
            replicas,
            new ElectionCheck(),
            new UnservedRecordsCheck(context),
            new ApplicationCheck(context),
            new UnfinishedCheck(context),
            new ReplacedKeysCheck(context));
  }

  @Override
  public Findings confirmed() throws InterruptedException {
    // On a busy machine, the first check alone can take as long as the moment.
    Findings first = run();
    if (!mayPass(first)) {
      return first;
    }
    AtomicReference<Findings> found = new AtomicReference<>(first);
    context
        .ticker()
        .after(context.settings().readTimeout())
        .poll(
            AGAIN,
            () -> {
              Findings now = run();
              found.set(now);
              return !mayPass(now);
            });
    return Objects.requireNonNull(found.get());
  }

  /** Whether it shows anything that a change of leadership causes for a moment. */
  private boolean mayPass(Findings found) throws InterruptedException {
    if (found.has(BrokerCheck.COORDINATOR_UNAVAILABLE)) {
      return true;
    }
    for (BlockingTransaction transaction : found.openTransactions()) {
      boolean olderThanElection = transaction.age().compareTo(BlockingTransaction.Age.EARLIER) >= 0;
      if (transaction.blocks() && !olderThanElection) {
        return true;
      }
    }
    for (PartitionHealth partition : found.health().partitions().values()) {
      boolean followersMayAdvanceIt =
          partition.service() == Service.STALLED
              && !partition.belowMinIsr()
              && partition.isr().size() > 1;
      if (partition.service() == Service.UNKNOWN || followersMayAdvanceIt) {
        return true;
      }
    }
    return found.has(UnreadSource.UNKNOWN) && leadersChangedSince(found.health());
  }

  /** A former leader refuses the requests that a check sends after its first reading. */
  private boolean leadersChangedSince(ClusterHealth before) throws InterruptedException {
    try {
      ClusterHealth now = context.cluster().repairs().assignments(context.settings().readTimeout());
      return before.where(PartitionHealth::served).stream()
          .anyMatch(partition ->
              now.partition(partition.id())
                  .filter(later -> later.leader() != partition.leader())
                  .isPresent());
    } catch (ClusterException e) {
      DebugLog.failure("looking for new leaders after an incomplete check", e);
      return false;
    }
  }

  /** The same, and it takes the time to see whether replicas outside the ISR advance. */
  public Findings watched() throws InterruptedException {
    Findings found = confirmed();
    Duration wait = replicas.timeToWatch();
    if (wait.isZero()) {
      return found;
    }
    context.ticker().sleep(wait.plusMillis(1));
    return confirmed();
  }

  @Override
  public synchronized Findings run() throws InterruptedException {
    return Activity.during("Checking the cluster", this::runChecks);
  }

  private Findings runChecks() throws InterruptedException {
    FindingList found = new FindingList();
    CheckInput evidence = reader.read(found);
    for (Check check : checks) {
      check.run(evidence, found);
      journal(found.takeEvents(), found);
    }
    if (evidence.incident().needsChecks() || !evidence.offline().unsaved().open().isEmpty()) {
      journalIfChanged(evidence, found);
    }
    return found.toFindings(evidence, FindingAction.AWAIT_ANSWERS);
  }

  /** A failure to journal the findings becomes one of them. */
  private void journalIfChanged(CheckInput evidence, FindingList found) {
    List<FindingSummary> summaries = new ArrayList<>();
    for (FindingSummary finding :
        found.toFindings(evidence, FindingAction.AWAIT_ANSWERS).summaries()) {
      summaries.add(finding.shortened(NAMES_IN_JOURNAL));
    }
    Optional<RepairHistory.LastCheck> last = evidence.history().lastCheck();
    boolean changed = last.isEmpty() || !last.get().findings().equals(summaries);
    boolean canWait =
        checkedBefore
            && RestlessFindings.canWait(
                new RepairHistory.LastCheck(context.log().now(), summaries),
                evidence.history().checks(),
                evidence.incident().lastEvent());
    checkedBefore = true;
    if (changed && !canWait) {
      journal(List.of(new RepairEvent.Checked(summaries)), found);
    }
  }

  private void journal(List<RepairEvent> events, FindingList found) {
    try {
      if (context.readOnly().isEmpty()) {
        context.log().record(IncidentEvent.Repairs.of(events));
      }
    } catch (FileException e) {
      found.notJournalled(e);
    }
  }
}

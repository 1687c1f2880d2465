package dev.kafkarecovery.check.unfinished;

import dev.kafkarecovery.check.Check;
import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.KeyLedger;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.UnverifiedWrite;
import dev.kafkarecovery.salvage.restore.ReplacedKeySearch;
import dev.kafkarecovery.salvage.restore.RestoreBlocker;
import dev.kafkarecovery.salvage.restore.RestoreLock;
import dev.kafkarecovery.salvage.restore.RetryingClient;
import dev.kafkarecovery.store.FileException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds the keys of compacted topics whose newer value a restore may have replaced. */
public final class ReplacedKeysCheck implements Check {
  public static final FindingKind<Keys> KEYS_REPLACED =
      new FindingKind<>("KEYS_REPLACED", Severity.PENDING, Stage.REPLACED_KEYS, Keys::subject);

  /**
   * The keys of one partition.
   *
   * @param names those that may have an older value
   * @param complete false if the log after an unverified write was not read to its end
   * @param resumable that write, if a restore can settle it: its topic and its salvage still exist
   */
  public record Keys(
      TopicPartition id,
      List<String> names,
      boolean complete,
      Optional<UnverifiedWrite> resumable) {
    private static final int KEYS_IN_SUBJECT = 10;

    String subject() {
      if (names.isEmpty()) {
        return id.toString();
      }
      int shown = Math.min(KEYS_IN_SUBJECT, names.size());
      return id
          + ": "
          + String.join(", ", names.subList(0, shown))
          + (shown < names.size() ? " and more" : "");
    }
  }

  private final RecoveryContext context;

  /** Kept so that a console's next check reads only new records. */
  private final Map<UnverifiedWrite, ReplacedKeySearch> searches = new HashMap<>();

  public ReplacedKeysCheck(RecoveryContext context) {
    this.context = context;
  }

  @Override
  public void run(CheckInput evidence, FindingList found) {
    KeyLedger ledger = evidence.incident().salvage().keys();
    for (UnverifiedWrite write : List.copyOf(searches.keySet())) {
      if (!ledger.unverified(write.id()).equals(Optional.of(write))) {
        forget(write);
      }
    }
    ClusterHealth health = evidence.health();
    List<Keys> partitions = new ArrayList<>();
    for (TopicPartition id : ledger.partitions()) {
      List<String> left = ledger.left(id);
      Optional<UnverifiedWrite> write = ledger.unverified(id);
      Keys keys = new Keys(id, left, /* complete= */ true, Optional.empty());
      boolean unsettled = false;
      if (write.isPresent() && recreated(write.get(), health)) {
        close(write.get(), found);
      } else if (write.isPresent() && !RestoreLock.heldHere(Path.of(write.get().directory()))) {
        boolean overdue = write.get().overdue(context.log().now());
        Keys searched = search(write.get(), left, health);
        boolean interrupted = write.get().awaitedUntil().isEmpty();
        boolean moreKeys = searched.names().size() > left.size();
        unsettled = interrupted || moreKeys || (overdue && !searched.complete());
        if (unsettled) {
          keys = searched;
        } else if (overdue) {
          close(write.get(), found);
        } else if (!searched.complete()) {
          found.limit(
              "Not ruled out: a late batch of an interrupted restore. The search did not finish for",
              List.of(id));
        }
      }
      if (unsettled || !left.isEmpty()) {
        partitions.add(keys);
      }
    }
    found.add(KEYS_REPLACED, partitions, all -> step(all, evidence, found));
  }

  private void close(UnverifiedWrite write, FindingList found) {
    try {
      if (context.readOnly().isEmpty()) {
        context.log().record(List.of(new IncidentEvent.KeysVerified(write)));
      }
    } catch (FileException e) {
      found.notJournalled(e);
    }
  }

  private static boolean recreated(UnverifiedWrite write, ClusterHealth health) {
    return health
        .partition(write.id())
        .filter(now -> !now.topicId().equals(write.topicId()))
        .isPresent();
  }

  /**
   * The replaced values lie at the start of what is read, and the rest only clears keys. So a long
   * log is left to the restore, and does not delay the other findings.
   */
  private Keys search(UnverifiedWrite write, List<String> left, ClusterHealth health) {
    ReplacedKeySearch search = searches.computeIfAbsent(write, ReplacedKeySearch::new);
    Deadline deadline = context.ticker().after(context.settings().checkTimeout());
    Set<String> names = new TreeSet<>(left);
    boolean complete = false;
    try (TopicClient topics = context.cluster().topicClient(context.settings().checkTimeout())) {
      RetryingClient client = RetryingClient.retryingUntil(topics, deadline);
      complete = health.hasWorkingLeader(write.id()) && search.readOn(client, deadline::passed);
      names.addAll(search.keys());
    } catch (RestoreBlocker.BlockedException | SalvageException e) {
      DebugLog.failure("searching for replaced keys", e);
      forget(write);
    }
    boolean resumable =
        health.partition(write.id()).isPresent() && Files.isDirectory(Path.of(write.directory()));
    return new Keys(
        write.id(),
        List.copyOf(names),
        complete,
        resumable ? Optional.of(write) : Optional.empty());
  }

  private void forget(UnverifiedWrite write) {
    Optional.ofNullable(searches.remove(write)).ifPresent(ReplacedKeySearch::close);
  }

  private static FindingStep step(List<Keys> partitions, CheckInput evidence, FindingList found) {
    Set<TopicPartition> ids = new HashSet<>();
    for (Keys keys : partitions) {
      keys.resumable().ifPresent(write -> ids.add(write.id()));
    }
    if (ids.isEmpty()) {
      return FindingStep.repair(
          FindingAction.REPORT_KEYS, new DismissRepair.Request(Unfinished.KEYS, Set.of()));
    }
    return UnfinishedCheck.restoreStep(FindingAction.FINISH_RESTORE, ids, evidence, found);
  }
}

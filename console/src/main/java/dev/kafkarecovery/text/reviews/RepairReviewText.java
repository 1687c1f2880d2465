package dev.kafkarecovery.text.reviews;

import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.brokers.CoordinatorRepair;
import dev.kafkarecovery.check.groups.OffsetsRepair;
import dev.kafkarecovery.check.replicas.MinIsrRepair;
import dev.kafkarecovery.check.replicas.MoveRepair;
import dev.kafkarecovery.check.replicas.RecreateRepair;
import dev.kafkarecovery.check.replicas.SettingsRepair;
import dev.kafkarecovery.check.transactions.AbandonedIdsRepair;
import dev.kafkarecovery.check.transactions.ProducerEpochRepair;
import dev.kafkarecovery.check.transactions.TransactionsRepair;
import dev.kafkarecovery.check.unfinished.DismissRepair;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.GroupFindingText;
import java.util.ArrayList;
import java.util.List;

/** What the operator reads before confirming each kind of repair. */
final class RepairReviewText {
  private RepairReviewText() {}

  static RepairReview of(Repair repair) {
    if (repair instanceof CoordinatorRepair coordinator) {
      return review(coordinator);
    } else if (repair instanceof MoveRepair move) {
      return MoveReview.of(move);
    } else if (repair instanceof MinIsrRepair minIsr) {
      return review(minIsr);
    } else if (repair instanceof SettingsRepair settings) {
      return review(settings);
    } else if (repair instanceof RecreateRepair recreate) {
      return review(recreate);
    } else if (repair instanceof OffsetsRepair offsets) {
      return OffsetsReview.of(offsets);
    } else if (repair instanceof TransactionsRepair transactions) {
      return review(transactions);
    } else if (repair instanceof ProducerEpochRepair producerEpoch) {
      return review(producerEpoch);
    } else if (repair instanceof AbandonedIdsRepair abandon) {
      return review(abandon);
    } else if (repair instanceof DismissRepair dismiss) {
      return review(dismiss);
    }
    throw new IllegalStateException("no review for " + repair.getClass().getSimpleName());
  }

  private static RepairReview review(CoordinatorRepair refresh) {
    return new RepairReview(
        refresh,
        "Refresh " + Words.count(refresh.planned(), "coordinator"),
        List.of(),
        List.of(
            "A commit for an unused group makes each coordinator show its latest commits, so that its groups can be checked. No application's group or topic is changed.",
            "The unused group stays listed until its offset expires."));
  }

  private static RepairReview review(MinIsrRepair lower) {
    List<String> remarks = new ArrayList<>();
    if (lower.advanced() > 0) {
      remarks.add(
          "Consumers cannot read the last records of %s. To advance the high watermark there, the last two replicas of the assignment are swapped and swapped back. No record is written or copied."
              .formatted(Words.count(lower.advanced(), "partition")));
      if (lower.lowered() == 0) {
        return new RepairReview(
            lower,
            "Advance " + Words.count(lower.advanced(), "high watermark"),
            List.of(),
            remarks);
      }
    }
    remarks.add(
        0,
        "Previous values are journalled. They are restored when a move completes, or on request once the replicas have caught up.");

    List<String> warnings =
        new ArrayList<>(
            List.of(
                "Writes are then acknowledged with fewer copies. With a minimum of 1, losing one more broker loses acknowledged records.",
                "Rewind groups and abort hanging transactions before producers resume.",
                "Where Kafka keeps eligible leader replicas (ELR), it forgets those of these topics. If you delete such a topic later, those brokers can fail to register after a crash."));
    if (lower.unblocksProducers()) {
      GroupFindingText.unreadGroups(lower.findings()).ifPresent(warnings::add);
    }
    return new RepairReview(
        lower,
        "Lower min.insync.replicas of " + Words.count(lower.lowered(), "topic"),
        warnings,
        remarks);
  }

  private static RepairReview review(SettingsRepair restore) {
    List<String> warnings = new ArrayList<>();
    if (restore.blocksAgain()) {
      warnings.add(
          "Before Kafka 3.7, a minimum ISR above the replica count refuses acks=all writes again.");
    }
    return new RepairReview(
        restore,
        "Restore " + Words.count(restore.planned(), "temporary setting"),
        warnings,
        List.of("A value that somebody else has changed since is left as it is."));
  }

  private static RepairReview review(RecreateRepair recreate) {
    List<String> warnings =
        new ArrayList<>(
            List.of(
                "These followers' logs are DELETED, with any record that the leader lacks. To keep those, copy the partitions' folders first.",
                "Continue only if their brokers' logs say \"marked as failed\". A broker that cannot connect to the leader copies nothing back.",
                "Until they have caught up, writes have fewer copies or are refused."));
    if (!recreate.unverified().isEmpty()) {
      warnings.add(
          "The leaders' logs of %s could not be verified to their ends (a review reads up to %s). If one is corrupt, its follower may have the only intact copy: copy that folder first."
              .formatted(
                  Words.partitions(recreate.unverified()),
                  Words.size(RecreateRepair.MOST_VERIFIED_BYTES)));
    }
    return new RepairReview(
        recreate,
        "Recreate " + Words.count(recreate.planned(), "follower"),
        warnings,
        List.of("Each broker is removed from its partition and added again."));
  }

  private static RepairReview review(TransactionsRepair transactions) {
    List<String> warnings = new ArrayList<>();
    if (transactions.mayBeLive()) {
      warnings.add(
          "THESE TRANSACTIONS MAY BE LIVE. Continue only if their producers are gone: one that is still running fails, or loses these records.");
    }
    if (transactions.mayHideCommit()) {
      String otherWay =
          " To keep them readable, do not abort yet."
              + (transactions.anyEarlierStep()
                  ? " First take the check's earlier steps, since new records can spoil them."
                  : "")
              + " Restart only that producer, let it commit in the partition, and then abort the rest. Its commit reveals all its records from the listed offset on, even those that it had aborted before. If it aborts instead, they are hidden.";
      warnings.add(
          "A producer's last transaction was COMMITTED, so this may hide acknowledged records."
              + (transactions.producersMayRestart() ? otherWay : ""));
    }
    warnings.add(
        "An abort cannot be undone. If a transaction had been committed, read_committed consumers never see its records in these partitions, but do see those in others. To keep such records, copy them first with a read_uncommitted consumer. Keep their producers stopped while you abort.");
    return new RepairReview(
        transactions,
        (transactions.mayBeLive() ? "Fence and abort " : "Abort ")
            + Words.count(transactions.count(), "transaction"),
        warnings,
        List.of(
            "After the abort, consumers can read on, up to any other open transaction."
                + (transactions.mayBeLive()
                    ? ""
                    : " Without it, these records share the outcome of their producer's next transaction.")));
  }

  private static RepairReview review(ProducerEpochRepair raise) {
    return new RepairReview(
        raise,
        "Raise the epochs of " + Words.count(raise.planned(), "transactional ID"),
        List.of(
            "A producer that still runs with one of these IDs is fenced, and its open transaction is aborted. Restart it afterwards."),
        List.of(
            "Each ID is fenced once for every epoch that its coordinator is behind. Committed records stay."));
  }

  private static RepairReview review(AbandonedIdsRepair abandon) {
    return new RepairReview(
        abandon,
        "Abandon " + Words.count(abandon.planned(), "transactional ID"),
        List.of(
            "This repairs nothing. Confirm it only after their applications were given a new transactional.id."),
        List.of("The check stops listing them, and the report names them."));
  }

  private static RepairReview review(DismissRepair dismiss) {
    return new RepairReview(
        dismiss,
        "Dismiss " + Words.count(dismiss.planned(), "finding"),
        List.of(
            switch (dismiss.work()) {
              case RECORDS ->
                  "These records stay missing from their topics. The files are kept, and kafka-recovery restore can still restore them.";
              case UNSAVED ->
                  "These records are lost for good when their broker starts, if it has not truncated them already. Its start verdict no longer waits for them.";
              case SETTINGS ->
                  "These settings stay in force, and this tool will no longer revert them.";
              case FOLDERS ->
                  "These folders are not saved, and their brokers may delete them. Copy them first.";
              case KEYS ->
                  "These keys may keep an older value until their applications write them again.";
              case JOURNALS ->
                  "What these lines recorded stays unknown. It may be a lowered min.insync.replicas, a throttle, unrestored records or commits that need a rewind: check those by hand.";
              case APPLICATIONS ->
                  "This tool cannot see whether these applications' steps were taken. Without them, records may be skipped or counted twice.";
            }),
        List.of(
            "Nothing is sent to the cluster. The check stops listing them, and the report names them."));
  }
}

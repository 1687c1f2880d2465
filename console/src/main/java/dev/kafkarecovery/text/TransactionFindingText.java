package dev.kafkarecovery.text;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.NextStep;
import dev.kafkarecovery.check.transactions.AbandonRepair;
import dev.kafkarecovery.check.transactions.ProducerEpochRepair;
import dev.kafkarecovery.check.transactions.TransactionCheck;
import dev.kafkarecovery.check.transactions.TransactionsRepair;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.ProducerEpochs;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The words for findings about transactions. */
final class TransactionFindingText implements FamilyText<TransactionCheck.Step> {
  @Override
  public List<Entry<?>> findings() {
    return List.of(
        new Entry<>(
            TransactionCheck.HANGING,
            "hanging transaction",
            "",
            "`read_committed` consumers stop at a [transaction](repair.md#transactions) that no coordinator will end.",
            TransactionFindingText::hanging),
        new Entry<>(
            TransactionCheck.OPEN,
            "transaction",
            "still open",
            "`read_committed` consumers stop at a [transaction](repair.md#transactions) that may be live.",
            TransactionFindingText::open),
        new Entry<>(
            TransactionCheck.EPOCHS_ROLLED_BACK,
            "transactional ID",
            "set back",
            "A coordinator hands out [producer epochs](repair.md#producer-epochs) that a partition refuses.",
            TransactionFindingText::rolledBack),
        new Entry<>(
            TransactionCheck.STUCK_IDS,
            "stuck transactional ID",
            "",
            "A coordinator [can no longer end a transaction](repair.md#producer-epochs), so its producer cannot start.",
            TransactionFindingText::stuck),
        new Entry<>(
            TransactionCheck.LONG_RUNNING,
            "transaction",
            "open for long",
            "A transaction has been open for over a minute, and nothing shows it to be stuck.",
            TransactionFindingText::longRunning));
  }

  @Override
  public Class<TransactionCheck.Step> steps() {
    return TransactionCheck.Step.class;
  }

  @Override
  public StepWords words(TransactionCheck.Step action, NextStep step, Findings all) {
    return switch (action) {
      case ABORT -> new StepWords(StepText.label(step, "abort", "abort"), StepText.next(step));
      case FENCE ->
          new StepWords(
              StepText.label(step, "wait, or fence", "end"), "Only if their producers are gone");
      case AWAIT_TRANSACTIONS ->
          new StepWords(
              "see details",
              "Once their producers are stopped, their partitions are writable and their coordinators respond");
      case RAISE_EPOCHS ->
          new StepWords(
              StepText.label(step, "raise their epochs", "fence"),
              step.after().isEmpty()
                  ? "Once you have stopped their producers"
                  : StepText.next(step));
      case RELOAD_COORDINATORS ->
          new StepWords(
              "move their coordinators",
              "Once their coordinators have moved or restarted (check names them)");
      case ABANDON -> new StepWords("use new IDs", "Once their applications have new IDs");
    };
  }

  @Override
  public List<Review<?>> reviews() {
    return List.of(
        new Review<>(TransactionsRepair.class, TransactionFindingText::review),
        new Review<>(ProducerEpochRepair.class, TransactionFindingText::review),
        new Review<>(AbandonRepair.class, TransactionFindingText::review));
  }

  private static Description hanging(Finding<BlockingTransaction> finding, Findings all) {
    return new Description(
        "read_committed is blocked",
        "Their end markers are missing, and their producers have finished with them.",
        lines(finding, all));
  }

  private static Description open(Finding<BlockingTransaction> finding, Findings all) {
    return new Description(
        "read_committed is blocked",
        "They are not known to hang. Kafka ends an Ongoing transaction when its producer finishes it or restarts, or at its timeout. One that no coordinator lists never ends, unless its ID is only hidden from this user. Fence only if the producer is gone.",
        lines(finding, all));
  }

  private static Description longRunning(Finding<BlockingTransaction> finding, Findings all) {
    return new Description(
        "read_committed waits",
        "They have been open for more than a minute, which some applications intend. Fence only if the producer is gone.",
        lines(finding, all));
  }

  private static List<String> lines(Finding<BlockingTransaction> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (BlockingTransaction transaction : finding.evidence()) {
      String line = transaction.planned().subject() + ": " + transaction.planned().change();
      if (transaction.needsFencing()) {
        OpenTransaction.Coordinated known = transaction.open().coordinated().orElseThrow();
        Instant timeout = Instant.ofEpochMilli(known.startedMs() + known.timeoutMs());
        line += "; times out at " + Words.time(timeout, all.health().cluster().takenAt()) + "Z";
      }
      lines.add(line);
    }
    return lines;
  }

  private static Description rolledBack(
      Finding<TransactionCheck.RolledBackId> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (TransactionCheck.RolledBackId id : finding.evidence()) {
      ProducerEpochs epochs = id.epochs();
      lines.add(
          "%s: epoch %d at its coordinator, %d in a partition"
              .formatted(epochs.name(), epochs.coordinator().producerEpoch(), epochs.newest()));
    }
    return new Description(
        "their producers fail",
        "Their coordinators hand out producer epochs that partitions have passed, so their producers fail with InvalidProducerEpochException. Fencing raises the epoch, and loses no committed record.",
        lines);
  }

  private static Description stuck(Finding<TransactionCheck.StuckId> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (TransactionCheck.StuckId id : finding.evidence()) {
      Optional<PartitionHealth> state =
          all.health().coordinator(ClusterHealth.TRANSACTIONS, id.name());
      if (id.freedByRetry() && state.isPresent()) {
        lines.add(
            "%s: can be kept. Check the inter-broker link of its coordinator. Then move the leadership of %s or restart broker %d, so that it sends its markers again"
                .formatted(id.name(), state.get().id(), state.get().leader()));
      } else {
        lines.add(id.name());
      }
    }
    String explanation =
        finding.step().action() == TransactionCheck.Step.RELOAD_COORDINATORS
            ? "Their coordinators have not delivered a marker, so initTransactions() times out. After a refusal, Kafka tries again only when the coordinator loads anew."
            : "Their coordinators were set back to a producer epoch that the partitions refuse, so initTransactions() times out. Give these applications a new transactional.id, then abandon the old ones. Kafka Streams takes new ones if you move kafka-streams-process-metadata aside, out of its state.dir.";
    return new Description("producers cannot start", explanation, lines);
  }

  private static RepairReview review(TransactionsRepair transactions) {
    List<String> warnings = new ArrayList<>();
    if (transactions.mayBeLive()) {
      warnings.add(
          "THESE TRANSACTIONS MAY BE LIVE. Continue only if their producers are gone: one that is still running fails, or loses these records.");
    }
    warnings.add(
        "An abort cannot be undone. If a transaction had been committed, read_committed consumers never see its records in these partitions, but do see those in others.");
    return new RepairReview(
        transactions,
        (transactions.mayBeLive() ? "Fence and abort " : "Abort ")
            + Words.count(transactions.count(), "transaction"),
        warnings,
        List.of(
            "Consumers can then read on. Left open, these records would become part of their producer's next commit."));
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

  private static RepairReview review(AbandonRepair abandon) {
    return new RepairReview(
        abandon,
        "Abandon " + Words.count(abandon.planned(), "transactional ID"),
        List.of(
            "This repairs nothing. Confirm it only after their applications were given a new transactional.id."),
        List.of("The check stops listing them, and the report names them."));
  }
}

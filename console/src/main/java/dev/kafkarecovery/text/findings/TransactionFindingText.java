package dev.kafkarecovery.text.findings;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.transactions.TransactionCheck;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.ProducerEpochs;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.FindingTexts.Description;
import dev.kafkarecovery.text.findings.FindingTexts.KindText;
import dev.kafkarecovery.text.nodes.VoterText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The words for findings about transactions. */
final class TransactionFindingText {
  private TransactionFindingText() {}

  static List<KindText<?>> findings() {
    return List.of(
        new KindText<>(
            TransactionCheck.HANGING,
            "hanging transaction",
            "",
            "`read_committed` consumers stop at a [transaction](#transactions) that no coordinator will end.",
            TransactionFindingText::hanging),
        new KindText<>(
            TransactionCheck.OPEN,
            "transaction",
            "still open",
            "`read_committed` consumers stop at a [transaction](#transactions) that may be live.",
            TransactionFindingText::open),
        new KindText<>(
            TransactionCheck.EPOCHS_ROLLED_BACK,
            "transactional ID",
            "set back",
            "A coordinator hands out [producer epochs](#producer-epochs) that a partition refuses.",
            TransactionFindingText::rolledBack),
        new KindText<>(
            TransactionCheck.STUCK_IDS,
            "stuck transactional ID",
            "",
            "A coordinator [can no longer end a transaction](#producer-epochs), so its producer cannot start.",
            TransactionFindingText::stuck),
        new KindText<>(
            TransactionCheck.LONG_RUNNING,
            "transaction",
            "open for long",
            "A transaction has been open for over a minute, and nothing shows it to be stuck.",
            TransactionFindingText::longRunning));
  }

  private static Description hanging(Finding<BlockingTransaction> finding, Findings all) {
    return new Description(
        "read_committed is blocked",
        "The end markers are missing, and the producers have finished. Keep them stopped until you have reviewed the abort: a producer's next commit or abort also decides about these records.",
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
        "writes fail, or are dropped",
        "Their coordinators hand out producer epochs that partitions have passed, so their producers fail with InvalidProducerEpochException. One that restarts can get an epoch again, and its writes are then acknowledged and dropped as duplicates, so keep them stopped until the repair. Fencing raises the epoch, and loses no committed record.",
        lines);
  }

  private static Description stuck(Finding<TransactionCheck.StuckId> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    List<Integer> toRestart = new ArrayList<>();
    for (TransactionCheck.StuckId id : finding.evidence()) {
      Optional<PartitionHealth> state =
          all.health().coordinator(ClusterHealth.TRANSACTIONS, id.name());
      if (id.freedByRetry() && state.isPresent()) {
        toRestart.add(state.get().leader());
        lines.add(
            "%s: can be kept. Check the inter-broker link of its coordinator. Then move the leadership of %s or restart broker %d, so that it sends its markers again"
                .formatted(id.name(), state.get().id(), state.get().leader()));
      } else {
        lines.add(id.name());
      }
    }
    String explanation =
        finding.step().action() == FindingAction.RELOAD_COORDINATORS
            ? "Their coordinators have not delivered a marker, so initTransactions() times out. After a refusal, Kafka tries again only when the coordinator loads anew."
            : "Their coordinators were set back to a producer epoch that the partitions refuse, so initTransactions() times out. Give these applications a new transactional.id, then abandon the old ones. Kafka Streams takes new ones if you move kafka-streams-process-metadata aside, out of its state.dir.";
    return new Description(
        "producers cannot start", explanation + VoterText.beforeRestart(all, toRestart), lines);
  }
}

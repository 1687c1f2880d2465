package dev.kafkarecovery.check.transactions;

import static dev.kafkarecovery.check.RepairRig.ORDERS;
import static dev.kafkarecovery.check.RepairRig.apply;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.check.RepairRig;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import dev.kafkarecovery.journal.repairs.BlockingTransaction.Verdict;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which open transactions are aborted. */
final class TransactionsRepairTest {
  private RepairRig rig;

  @BeforeEach
  void lead(@TempDir Path folder) {
    rig = new RepairRig(folder);
    rig.cluster.put(partition("orders", 0).alive(1, "0:100").isr(1).leader(1));
    // Later records wait behind every transaction.
    rig.kafka.lastWriteMs.put(ORDERS, 2L);
  }

  /** The partition has producer epoch 3. */
  @ParameterizedTest
  @CsvSource({
    "CompleteCommit,3,false,HANGING",
    "Empty,4,false,HANGING",
    "Ongoing,3,true,ONGOING",
    "Ongoing,4,true,ONGOING",
    "Ongoing,4,false,HANGING",
    "Ongoing,3,false,PRODUCER_ACTIVE",
    "PrepareCommit,4,true,ENDING",
    "FutureState,3,true,ENDING"
  })
  void the_coordinator_decides(String state, int epoch, boolean listed, Verdict expected)
      throws InterruptedException {
    rig.kafka.open.add(
        new OpenTransaction(
            ORDERS,
            7,
            3,
            0,
            17,
            0,
            1,
            Observed.known(
                Optional.of(
                    new OpenTransaction.Coordinated(
                        "t",
                        state,
                        epoch,
                        1,
                        1,
                        listed ? Set.of(ORDERS) : Set.of(),
                        /* stuck= */ false)))));
    assertThat(rig.check().openTransactions())
        .filteredOn(BlockingTransaction::blocks)
        .extracting(BlockingTransaction::verdict)
        .containsExactly(expected);
    apply(rig.transactions());
    assertThat(rig.kafka.open.isEmpty()).isEqualTo(expected == Verdict.HANGING);
  }

  @Test
  void nothing_is_aborted_while_a_coordinator_is_unavailable() throws InterruptedException {
    rig.kafka.open.add(
        new OpenTransaction(
            ORDERS,
            7,
            3,
            0,
            17,
            0,
            1,
            Observed.unknown(Observed.Reason.NOT_RESPONDING, "loading")));
    apply(rig.transactions("producer 7"));
    assertThat(rig.kafka.sent).isEmpty();
    assertThat(rig.check().applicationsWork()).isFalse();
  }

  @Test
  void a_producer_that_resumes_after_the_review_is_spared() throws InterruptedException {
    rig.kafka.transaction("t", ORDERS, "CompleteCommit");
    TransactionsRepair reviewed = rig.transactions();
    assertThat(RepairRig.lines(reviewed.changes()).toString()).contains("COMMITTED");
    rig.kafka.open.clear();
    rig.kafka.transaction("t", ORDERS, "Ongoing");
    assertThat(apply(reviewed)).singleElement().asString().contains("may be live");
    assertThat(rig.kafka.sent).isEmpty();
  }

  @Test
  void only_the_named_ongoing_transaction_is_fenced() throws InterruptedException {
    rig.kafka.transaction("gone", ORDERS, "Ongoing");
    rig.kafka.transaction("live", ORDERS, "Ongoing");
    assertThat(rig.transactions("gone").consent().words()).contains("fence 1");
    apply(rig.transactions("gone"));
    assertThat(rig.kafka.sent).containsExactly("fence gone");
  }

  @Test
  void an_unlisted_producer_needs_naming_unless_it_spans_a_journalled_election()
      throws InterruptedException {
    rig.kafka.open.add(
        new OpenTransaction(ORDERS, 7, 3, 0, 17, 0, 1, Observed.known(Optional.empty())));
    assertThat(rig.transactions().planned()).isZero();
    assertThat(rig.transactions("producer 7").consent().words()).contains("fence 1");
    rig.cluster.put(partition("orders", 0).alive(1, "0:100").dead(3).isr(3));
    rig.elect();
    assertThat(rig.kinds()).contains(TransactionCheck.HANGING);
  }

  @Test
  void a_stuck_id_blocks_until_it_is_abandoned() throws InterruptedException {
    rig.kafka.transaction("t", ORDERS, "PrepareAbort");
    rig.kafka.open.replaceAll(one ->
        one.with(Observed.known(one.coordinated().map(OpenTransaction.Coordinated::asStuck))));
    assertThat(rig.kinds()).containsExactly(TransactionCheck.HANGING, TransactionCheck.STUCK_IDS);
    apply(new AbandonedIdsRepair(rig.context(), rig.check().subjects(TransactionCheck.STUCK_IDS)));
    assertThat(rig.kinds()).containsExactly(TransactionCheck.HANGING);
  }

  @Test
  void a_committed_transaction_is_not_aborted_unless_its_coordinator_was_set_back()
      throws InterruptedException {
    rig.kafka.open.add(
        new OpenTransaction(
            ORDERS,
            7,
            3,
            0,
            17,
            0,
            1,
            Observed.known(
                Optional.of(
                    new OpenTransaction.Coordinated(
                        "t", "PrepareCommit", 3, 1, 1, Set.of(ORDERS), /* stuck= */ false)))));
    rig.kafka.lateCommits.add("t");
    apply(rig.transactions("t"));
    assertThat(rig.kafka.sent).isEmpty();
    assertThat(rig.kafka.open).hasSize(1);
  }
}

package dev.kafkarecovery.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.check.RepairRig;
import dev.kafkarecovery.cluster.ElectionTraces.Elected;
import dev.kafkarecovery.cluster.ElectionTraces.Source;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.plan.ExternalElection;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Our election truncates 10 to 29 on broker 2, whose server log shows a truncation to 10. */
final class CountedLossesTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @ParameterizedTest
  @CsvSource({"0:10 1:20 5:30, 30, 20", "0:10 1:20 5:30, 35, 35", "0:10 5:30, 30, 40"})
  void a_truncation_adds_no_loss_if_that_very_log_was_read_before_it(
      String log, long truncatedFrom, long lost, @TempDir Path folder) throws InterruptedException {
    RepairRig rig = new RepairRig(folder);
    rig.cluster.put(
        Partitions.partition("orders", 0).alive(1, "0:10 7:12").alive(2, log).dead(3).isr(3));
    rig.elect();
    String topicId = rig.cluster.state(ORDERS).topicId();
    Elected record =
        new Elected(
            ORDERS,
            topicId,
            2,
            1,
            List.of(2),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Source.METADATA_LOG);
    ExternalElection.Tail truncation =
        new ExternalElection.Tail(
            2,
            Source.LOG,
            0,
            10,
            10,
            truncatedFrom,
            truncatedFrom,
            /* whole= */ false,
            /* sparse= */ false,
            OptionalInt.empty());
    ExternalElection earlier =
        new ExternalElection(
            ORDERS,
            topicId,
            2,
            Optional.of(record),
            OptionalLong.of(10),
            OptionalLong.empty(),
            List.of(2),
            List.of(truncation),
            0,
            rig.now);

    rig.context()
        .log()
        .record(
            List.of(
                new IncidentEvent.Repairs(
                    new RepairEvent.ExternalElectionsFound(ORDERS, List.of(earlier)))));

    RecordTotals totals = rig.context().log().history().salvage().summary(ORDERS).totals();
    assertThat(totals.count(RecordTotals.Term.UNSAVED)).isEqualTo(lost);
  }
}

package dev.kafkarecovery.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.check.elections.ElectionCheck;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.ElectionTraces.Elected;
import dev.kafkarecovery.cluster.ElectionTraces.Searched;
import dev.kafkarecovery.cluster.ElectionTraces.Source;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.plan.ExternalElection;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a check asks for a source that shows every election. */
final class HiddenElectionsTest {
  private static final TopicPartition OTHER = new TopicPartition("other", 0);
  private RepairRig rig;

  @BeforeEach
  void electOurselves(@TempDir Path folder) throws InterruptedException {
    rig = new RepairRig(folder);
    rig.cluster.put(
        Partitions.partition("orders", 0).alive(1, "0:10").dead(3).isr(3),
        Partitions.partition("other", 0).alive(1, "0:10").alive(2, "0:10").leader(1).isr(1, 2));
    rig.elect();
  }

  private void journal(RepairEvent event) {
    rig.context().log().record(List.of(new IncidentEvent.Repairs(event)));
  }

  private void findElection(Optional<Source> recordedIn) {
    findElection(recordedIn, 0);
  }

  private void findElection(Optional<Source> recordedIn, int epoch) {
    String topicId = rig.cluster.state(OTHER).topicId();
    Optional<Elected> record =
        recordedIn.map(source ->
            new Elected(
                OTHER,
                topicId,
                epoch,
                1,
                List.of(2),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                source));
    ExternalElection.Tail tail =
        new ExternalElection.Tail(
            2,
            Source.DISK,
            epoch,
            10,
            10,
            12,
            12,
            /* whole= */ true,
            /* sparse= */ false,
            OptionalInt.empty());
    journal(
        new RepairEvent.ExternalElectionsFound(
            OTHER,
            List.of(
                new ExternalElection(
                    OTHER,
                    topicId,
                    epoch,
                    record,
                    OptionalLong.of(10),
                    OptionalLong.empty(),
                    List.of(2),
                    List.of(tail),
                    0,
                    rig.now))));
  }

  private static Searched read(Source source, int node) {
    return new Searched(source, node, Optional.empty(), Optional.empty(), "");
  }

  private boolean asks(Searched... sources) throws InterruptedException {
    Findings found = rig.check();
    return ElectionCheck.mayHideElections(
        new Findings(
            found.health(),
            found.incident(),
            found.all(),
            found.offline(),
            List.of(),
            0,
            List.of(),
            List.of(sources)));
  }

  @Test
  void our_own_elections_do_not_explain_another() throws InterruptedException {
    assertThat(asks()).isFalse();
    findElection(Optional.empty());
    assertThat(asks(read(Source.LOG, 1), read(Source.LOG, 2))).isTrue();
    assertThat(asks(read(Source.METADATA_LOG, 1))).isFalse();
  }

  @Test
  void a_record_in_an_old_metadata_log_does_not_show_the_others() throws InterruptedException {
    findElection(Optional.of(Source.METADATA_LOG));
    assertThat(asks()).isTrue();
    journal(new RepairEvent.SourcesSearched(List.of(read(Source.METADATA_LOG, 1))));
    assertThat(asks()).isFalse();
  }

  @Test
  void with_zookeeper_the_controllers_record_or_all_logs_suffice() throws InterruptedException {
    rig.cluster.controllers(Controllers.ZOOKEEPER);
    findElection(Optional.empty());
    assertThat(asks(read(Source.LOG, 1))).isTrue();
    assertThat(asks(read(Source.LOG, 1), read(Source.LOG, 2))).isFalse();
    findElection(Optional.of(Source.LOG));
    assertThat(asks()).isFalse();
  }

  @Test
  void a_save_does_not_cover_a_second_election_by_others() {
    findElection(Optional.of(Source.METADATA_LOG));
    rig.context()
        .log()
        .record(List.of(new IncidentEvent.Collected(2, /* running= */ false, List.of(OTHER))));
    assertThat(rig.context().history().salvage().collected(OTHER, 2)).isTrue();

    findElection(Optional.of(Source.METADATA_LOG), 5);

    assertThat(rig.context().history().salvage().collected(OTHER, 2)).isFalse();
  }
}

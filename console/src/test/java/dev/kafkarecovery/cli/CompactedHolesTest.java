package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.marker;
import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static dev.kafkarecovery.cli.RestoreRig.transactional;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A compacted leader lacks one of the batches that the disk of broker 3 has, from offset 10 to 13.
 */
final class CompactedHolesTest {
  @TempDir private Path folder;

  private RestoreRig verified(MemoryRecords first, MemoryRecords missing, MemoryRecords last)
      throws IOException {
    RestoreRig incident = new RestoreRig(folder);
    Observed<ReplicaLog> log = Observed.known(Partitions.log(10, "0:13"));
    Partitions pay =
        pay()
            .replica(1, Replica.State.ONLINE, log)
            .replica(3, Replica.State.ON_DISK, log)
            .leader(1)
            .isr(1);
    incident.rig.cluster.put(pay);
    incident
        .rig
        .cluster
        .topicPolicies()
        .put(
            "pay", new TopicPolicy(true, false, false, OptionalLong.empty(), OptionalLong.empty()));
    incident.leader.config.put("cleanup.policy", "compact");
    new DiskFolder(folder.resolve("data"), 3, FakeCluster.ID).log(pay.build()).fill(0, 13);
    incident.holds(3, first, missing, last);
    incident.holds(1, first, last);
    incident.leaderGets(first, last);
    Rig.Run save = incident.rig.tools.verb("save @saved --log-dirs 3=@data --verify-leaders");
    assertThat(save.status()).as(save.err()).isZero();
    return incident;
  }

  private static List<String> unknown(RestoreRig incident) {
    return incident
        .rig
        .tools
        .verb("check --output json")
        .tree()
        .path("netResult")
        .findValuesAsText("cause");
  }

  @Test
  void the_restore_puts_back_the_missing_key() throws IOException {
    RestoreRig incident = verified(plain(0, 10, "a=1"), plain(0, 11, "b=2"), plain(0, 12, "c=3"));
    incident.produce();
    assertThat(incident.restored()).isEqualTo("2");
  }

  @Test
  void a_missing_marker_is_a_hole_while_its_transaction_has_records() throws IOException {
    assertThat(
            unknown(
                verified(
                    transactional(0, 10, 7, "a=1"),
                    marker(0, 11, 7, ControlRecordType.COMMIT),
                    plain(0, 12, "c=3"))))
        .containsExactly("REPLICA_FLAWED");
  }

  @Test
  void the_cleaner_may_remove_the_marker_of_an_emptied_transaction() throws IOException {
    assertThat(
            unknown(
                verified(
                    plain(0, 10, "a=1"),
                    marker(0, 11, 7, ControlRecordType.COMMIT),
                    plain(0, 12, "c=3"))))
        .isEmpty();
  }

  @Test
  void a_restore_without_the_journal_finds_the_hole_too() throws IOException {
    RestoreRig incident = verified(plain(0, 10, "a=1"), plain(0, 11, "b=2"), plain(0, 12, "c=3"));
    Files.move(folder.resolve("state"), folder.resolve("elsewhere"));
    incident.produce();
    assertThat(incident.restored()).isEqualTo("2");
  }
}

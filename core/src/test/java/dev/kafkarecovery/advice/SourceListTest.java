package dev.kafkarecovery.advice;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.node.log.LogVerdict;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SourceListTest {
  private final BrokerDisks disks = BrokerDisks.none();
  private final Map<Integer, BrokerStart> withoutDisk = new HashMap<>();

  private List<SourceReading.State> states(String... notes) {
    BrokerRecovery node =
        LogVerdict.unknown(3, Observed.Reason.NOT_REQUESTED, "")
            .with(
                BrokerStart.withoutVerdict(
                    List.of(), Map.of(), List.of(notes), false, /* pending= */ false));
    SourceList list = new SourceList(disks, NamedSources.NONE, withoutDisk);
    list.addNode(3, node, /* awaited= */ false);
    return list.readings().stream().map(SourceReading::state).toList();
  }

  @Test
  void an_added_disk_has_failed_only_once_a_reading_has_tried_it(@TempDir Path folder)
      throws IOException {
    assertThat(states()).isEmpty();
    DiskFolder disk = new DiskFolder(folder, 3, FakeCluster.ID);
    disk.log(Partitions.partition("pay", 0).dead(3).build()).fill(0, 10);

    assertThat(disks.add(folder.toString(), FakeCluster.ID)).isEqualTo(3);

    assertThat(states()).containsExactly(SourceReading.State.SKIPPED);
    assertThat(states("permission denied")).containsExactly(SourceReading.State.FAILED);
  }
}

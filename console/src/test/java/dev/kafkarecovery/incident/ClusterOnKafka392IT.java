package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The main path on a release without ELR, to its end. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class ClusterOnKafka392IT extends ClusterContract {
  ClusterOnKafka392IT() {
    super("3.9.2");
  }

  @Test
  @Order(3)
  void automated_recovery_elects_the_newest_logs_and_a_second_run_nothing() throws Exception {
    Map<TopicPartition, Integer> before = leaders();
    Tool.Run run = run(RECOVERY, "--all-offline-partitions", "--automated-recovery", "--yes");
    assertThat(run.status()).as(run.err()).isEqualTo(1);
    for (TopicPartition id : expected.keySet()) {
      Integer leader = expected.get(id).expectedLeader();
      leads(id, before.getOrDefault(id, leader));
      assertThat(run.err().contains(id + ": no replica can be elected")).isEqualTo(leader == null);
    }
    Map<TopicPartition, Integer> after = leaders();
    Path journal = folder.resolve("second.jsonl");
    Tool.Run second =
        run(
            RECOVERY,
            "--all-offline-partitions",
            "--automated-recovery",
            "--yes",
            "--journal=" + journal);
    assertThat(second.status()).isEqualTo(1);
    assertThat(Tool.text(journal)).doesNotContain("-sent");
    assertThat(leaders()).isEqualTo(after);
  }
}

package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.kafka.SyntheticCluster;
import dev.kafkarecovery.kafka.SyntheticCluster.State;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code kafka-repair check} on 100,000 partitions and as many commits, in the launcher's heap.
 *
 * <p>The broker is a fake.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class LargeCheckIT {
  private static final int PARTITIONS = 100_000;

  @TempDir private Path folder;

  @Test
  void every_partition_is_blocked_and_every_commit_is_stale() throws Exception {
    assertThat(check(State.BELOW_MIN_ISR, 150, 1))
        .isEqualTo(
            Map.of(
                "BELOW_MIN_ISR",
                PARTITIONS,
                "REPLICAS_OFFLINE",
                PARTITIONS,
                "GROUPS_WILL_SKIP",
                1_000));
  }

  @Test
  void checks_follow_an_incident_with_a_growing_journal() throws Exception {
    assertThat(check(State.OFFLINE, 150, 1)).containsEntry("OFFLINE", PARTITIONS);
    Map<String, Integer> first = check(State.BELOW_MIN_ISR, 150, 1);
    assertThat(check(State.BELOW_MIN_ISR, 150, 1)).isEqualTo(first);
    assertThat(check(State.HEALTHY, 100, 0)).isEmpty();
  }

  /** The number of subjects of each finding. */
  private Map<String, Integer> check(State state, long committed, int status) throws Exception {
    try (SyntheticCluster cluster = new SyntheticCluster(PARTITIONS, state, committed)) {
      Tool.Run run =
          Tool.run(
              folder,
              "kafka-repair",
              "check",
              "--bootstrap-server=" + cluster.address(),
              "--output=json");
      assertThat(run.status()).as(run.err()).isEqualTo(status);
      JsonNode findings = new ObjectMapper().readTree(run.out()).path("findings");
      assertThat(findings.isArray()).as(run.err()).isTrue();
      Map<String, Integer> counts = new HashMap<>();
      for (JsonNode finding : findings) {
        assertThat(finding.get("kind").asText()).as(finding::toString).isNotEqualTo("UNKNOWN");
        counts.put(finding.get("kind").asText(), finding.get("subjects").size());
      }
      return counts;
    }
  }
}

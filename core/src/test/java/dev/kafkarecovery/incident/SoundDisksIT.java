package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.incident.Scenario;
import dev.kafkarecovery.node.disk.LocalDisks;
import dev.kafkarecovery.node.disk.NodeDisk;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The check of a broker's disk finds no fault in what crashes, elections and recoveries leave. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class SoundDisksIT {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "none",
        "lost-isr",
        "wide",
        "slow-recovery",
        "diverged",
        "production",
        "lost-quorum",
        "will-not-start",
        "power-cut",
        "already-elected"
      })
  void only_a_damaged_disk_is_flagged(String name) throws IOException {
    Scenario scenario = Scenario.named(name);
    try (Lab lab = Lab.start(LabSpec.defaults(), scenario, Progress.silent())) {
      lab.brokerIds().stream().filter(lab::isRunning).forEach(lab::killBroker);
      for (int broker : lab.brokerIds()) {
        NodeDisk disk = LocalDisks.read(broker, lab.logDirs(broker));
        assertThat(disk.running()).as("broker %d runs", broker).isFalse();
        assertThat(disk.unread()).isEmpty();
        assertThat(LocalDisks.faults(disk).stream().map(StartFault::cause).distinct())
            .as("faults of broker %d", broker)
            .isEqualTo(
                scenario.equals(Scenario.WILL_NOT_START) && broker == 3
                    ? List.of("checkpoint")
                    : List.of());
      }
    }
  }
}

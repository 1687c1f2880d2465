package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.LineSpeed;
import dev.kafkarecovery.lab.Prerequisite;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Scenario;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Recovers the scenario {@code power-cut}, in which every broker still has every record. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class PowerCutIT {
  @TempDir private Path folder;

  @Test
  void the_advised_starts_end_with_a_complete_sum_and_no_loss() throws Exception {
    Prerequisite.OPENSSH.require();
    try (Lab lab = Lab.start(LabSpec.defaults(), Scenario.POWER_CUT, Progress.silent())) {
      lab.line().setSpeed(LineSpeed.of(4, 10));
      VerbOperator operator = new VerbOperator(folder, lab, Set.of());
      String disks = VerbOperator.disks(lab);
      assertThat(operator.check(disks).status()).as("the check while broker 3 loads").isEqualTo(1);
      lab.releaseBroker(3);
      lab.awaitServing(3);

      VerbOperator.Recovery recovery = operator.follow(disks);

      assertThat(lab.brokerIds()).filteredOn(lab::isRunning).containsExactly(1, 2, 3, 4);
      assertThat(recovery.steps()).doesNotContain("ELECT");
      recovery.sum().assertNoLoss();
      assertThat(recovery.sum().putBack()).isZero();
      assertThat(recovery.sum().leftOut()).isZero();
    }
  }
}

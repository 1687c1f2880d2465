package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.fake.Partitions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A dry run makes the checks of the real run, and changes nothing. */
final class DryRunTest {
  @TempDir Path folder;

  @Test
  void dry_run_and_real_run_agree_on_random_plans_and_clusters() throws IOException {
    Set<String> seen = new HashSet<>();
    for (int seed = 0; seed < 150; seed++) {
      Random random = new Random(seed);
      OperationRig rig = new OperationRig(folder.resolve("" + seed));
      rig.cluster.put(random(random, 0), random(random, 1));
      if (random.nextBoolean()) {
        rig.tools.recovery(
            "--all-offline-partitions",
            "--manual-recovery-output-file",
            "@plan.json",
            "--lost-brokers",
            "1");
        rig.cluster.put(random(random, random.nextInt(4)));
      } else {
        rig.tools.file(
            "plan.json",
            "{partitions:[{topic:\"t\",partition:%d,designatedLeader:%d}]}"
                .formatted(random.nextInt(7) / 3, 2 + random.nextInt(7) / 3));
      }
      if (random.nextInt(10) == 0) {
        rig.cluster.denyChanges();
      }
      String[][] choices = {
        {},
        {},
        {"--max-loss", "5"},
        {"--salvage-dir", "@saved"},
        {"--salvage-dir", "@plan.json"},
        {"--journal", "@no/journal"}
      };
      String[] options =
          OperationRig.with(choices[random.nextInt(choices.length)], "--output", "json");
      Function<String[], Rig.Run> command = random.nextInt(4) == 0 ? rig::recover : rig::elect;

      List<String> before = rig.tools.files().stream().map(rig.tools::sized).toList();
      Rig.Run dry = command.apply(OperationRig.with(options, "--dry-run"));
      assertThat(rig.tools.nothingSent()).isTrue();
      assertThat(rig.tools.files().stream().map(rig.tools::sized))
          .containsExactlyElementsOf(before);
      Rig.Run real = command.apply(options);

      assertThat(dry.status())
          .as("seed %d: %s %s", seed, dry.err(), real.err())
          .isEqualTo(real.status());
      seen.add("status " + real.status());
      if (real.status() != ExitStatus.USAGE) {
        JsonNode predicted = dry.json();
        JsonNode done = real.json();
        List<String> codes = done.get("results").findValuesAsText("code");
        assertThat(predicted.get("results").findValuesAsText("code"))
            .as("seed %d", seed)
            .isEqualTo(codes.stream().filter(code -> !code.equals("ELECTED")).toList());
        assertThat(predicted.get("partitions"))
            .as("seed %d", seed)
            .isEqualTo(done.get("partitions"));
        seen.addAll(codes);
      }
    }
    assertThat(seen)
        .contains(
            "status 0",
            "status 1",
            "status 2",
            "ELECTED",
            "NOT_A_REPLICA",
            "NOT_ONLINE",
            "UNKNOWN_PARTITION",
            "HAS_LEADER",
            "CORDONED",
            "REFUSED");
  }

  private static Partitions random(Random random, int number) {
    Partitions partition = partition("t", number);
    partition = random.nextBoolean() ? partition.dead(1) : partition.onDisk(1, "0:20");
    for (int broker = 2; broker <= 3; broker++) {
      String log = "0:" + (10 + random.nextInt(11));
      partition =
          switch (random.nextInt(8)) {
            case 0 -> partition.dead(broker);
            case 1 -> partition.frozen(broker);
            case 2 ->
                partition
                    .alive(broker, log)
                    .with(one -> one.withRestriction(Optional.of(Replica.Restriction.CORDONED)));
            default -> partition.alive(broker, log);
          };
    }
    return switch (random.nextInt(8)) {
      case 0 -> partition.isr(2).leader(2);
      case 1 -> partition.elr(2);
      case 2 -> partition.isr(1).reassigning(List.of(), List.of(3));
      default -> partition.isr(1);
    };
  }

  @Test
  void json_shows_the_leader_of_the_plan_and_its_loss() throws IOException {
    OperationRig rig = new OperationRig(folder);
    rig.cluster.put(partition("t", 0).onDisk(1, "0:100").alive(2, "0:90").alive(3, "0:100").isr(1));
    rig.tools.file("plan.json", "{partitions:[{topic:\"t\",partition:0,designatedLeader:2}]}");

    JsonNode shown = rig.elect("--dry-run", "--output", "json").json().at("/partitions/0");

    assertThat(List.of(shown.get("newLeader").asInt(), shown.at("/loss/lost").asInt()))
        .containsExactly(2, 10);
  }

  @Test
  void plan_that_was_made_with_a_disk_is_refused_without_it() throws IOException {
    OperationRig rig = new OperationRig(folder);
    rig.cluster.put(partition("t", 0).onDisk(4, "0:765").alive(2, "0:100").isr(4));
    rig.tools.recovery(
        "--all-offline-partitions",
        "--manual-recovery-output-file",
        "@plan.json",
        "--lost-brokers",
        "4");
    rig.cluster.fence(4);

    assertThat(rig.elect("--output", "json").json().at("/results/0/code").asText())
        .isEqualTo("LOSS_GREW");
    assertThat(rig.tools.nothingSent()).isTrue();
  }
}

package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeRepairs;
import dev.kafkarecovery.fake.Partitions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the printed commands through random incidents, as an operator who does nothing else.
 *
 * <p>Each command must make progress or say what the operator has to do. {@code
 * -Drecovery.commands} (40) sets the number of incidents. With too few, the test fails because some
 * kinds of finding never occur.
 */
final class NextCommandPropertyTest {
  private static final int INCIDENTS = Integer.getInteger("recovery.commands", 40);
  private static final int MOST_STEPS = 20;
  private static final Pattern PRINTED =
      Pattern.compile("(?m)^  (?!With DISKS)(.*?): bin/(\\S+) (.*)$");
  private static final Pattern REASON =
      Pattern.compile("(?m)^(Skipped|Failed|Unverified): .+: .+|^Cannot be restored now: ");

  @TempDir private Path folder;

  @Test
  void each_makes_progress_or_says_what_the_operator_must_do() throws IOException {
    Set<String> seen = new TreeSet<>();
    for (int seed = 0; seed < INCIDENTS; seed++) {
      follow(seed, incident(new Random(seed * 7919L), folder.resolve("" + seed)), seen);
    }
    assertThat(seen)
        .contains(
            "OFFLINE",
            "INTERNAL_BELOW_MIN_ISR",
            "BELOW_MIN_ISR",
            "GROUPS_WILL_SKIP",
            "GROUPS_UNCERTAIN",
            "GROUPS_UNCHECKED",
            "HIGH_WATERMARK_BEHIND",
            "HANGING_TRANSACTIONS",
            "OPEN_TRANSACTIONS",
            "REPLICAS_OFFLINE",
            "REPLICAS_OUT_OF_SYNC",
            "NOT_RESTORED",
            "TEMPORARY_SETTINGS",
            "UNKNOWN");
  }

  private void follow(int seed, OperationRig rig, Set<String> seen) throws IOException {
    Set<String> useless = new HashSet<>();
    JsonNode before = findings(rig);
    for (int step = 0; ; step++) {
      seen.addAll(before.findValuesAsText("kind"));
      String check = rig.tools.run(RepairCommand::new, "check").out();
      assertThat(step).as("seed %d goes in circles: %s", seed, check).isLessThan(MOST_STEPS);
      Optional<MatchResult> printed =
          PRINTED
              .matcher(
                  check.substring(
                      check.contains("Next: ") ? check.indexOf("Next: ") : check.length()))
              .results()
              .filter(one -> !useless.contains(one.group()))
              .findFirst();
      if (printed.isEmpty()) {
        return;
      }
      MatchResult next = printed.get();
      Rig.Run run =
          rig.tools.program(
              next.group(2),
              split(next.group(3).replaceFirst("^(elect|repair|restore) .*", "$0 --yes")));
      String story = "seed %d: %s%n%s".formatted(seed, next.group(), run);
      assertThat(run.status()).as(story).isNotEqualTo(2);
      JsonNode after = findings(rig);
      if (after.equals(before)) {
        assertExplained(next, run, story);
        assertThat(
                obstructed(rig)
                    || !next.group(1).matches("Run|If .* will not come back")
                    || next.group(3).startsWith("partitions "))
            .as("nothing is in its way, %s", story)
            .isTrue();
        useless.add(next.group());
      }
      before = after;
    }
  }

  /** Whether something can stop a repair that no check shows beforehand. */
  private static boolean obstructed(OperationRig rig) {
    FakeRepairs kafka = rig.cluster.repairs();
    return !kafka.applies || !kafka.copies || !kafka.freeBytes.isEmpty() || !kafka.silent.isEmpty();
  }

  private static void assertExplained(MatchResult next, Rig.Run run, String story) {
    if (next.group(3).startsWith("partitions ")) {
      assertThat(run.out()).as(story).contains("DATA LOSS").doesNotContain(next.group());
    } else if (next.group(3).contains("--dry-run")) {
      assertThat(run.out()).as(story).contains("DATA LOSS");
    } else if (next.group(3).startsWith("check ")) {
      assertThat(next.group(1)).as(story).matches("Once .*|.*fterwards");
    } else {
      assertThat(run.err()).as(story).containsPattern(REASON);
      assertThat(run.status()).as(story).isEqualTo(1);
    }
  }

  private static JsonNode findings(OperationRig rig) throws IOException {
    return new ObjectMapper()
        .readTree(rig.tools.run(RepairCommand::new, "check", "--output=json").out())
        .get("findings");
  }

  /**
   * The words as a shell passes them. The rig takes {@code @} for its folder, which it leaves out
   * of the output.
   */
  private static String[] split(String arguments) throws IOException {
    Process shell =
        new ProcessBuilder(
                "sh",
                "-c",
                "LOST=3,4; printf '%s\\0' "
                    + arguments.replaceFirst("^restore |^save |--salvage-dir ", "$0@"))
            .start();
    return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
        .replaceFirst("\0$", "")
        .split("\0", -1);
  }

  private static OperationRig incident(Random random, Path folder) throws IOException {
    OperationRig rig = new OperationRig(folder);
    rig.tools.ascii = random.nextBoolean();
    FakeRepairs kafka = rig.cluster.repairs();
    kafka.defaultMinIsr =
        random.nextInt(10) == 0 ? OptionalInt.empty() : OptionalInt.of(1 + random.nextInt(2));
    kafka.copies = random.nextInt(5) > 0;
    List<TopicPartition> ids =
        Stream.of("orders", "payments", ClusterHealth.OFFSETS, ClusterHealth.TRANSACTIONS)
            .map(topic -> new TopicPartition(topic, 0))
            .toList();
    for (TopicPartition id : ids) {
      Partitions state = state(random, partition(id.topic(), 0));
      rig.cluster.put(state);
      rig.cluster.topicClient().create(id, state.build().topicId(), 100);
    }
    if (random.nextBoolean()) {
      rig.cluster.put(partition("spare", 0).alive(5, "0:1").alive(6, "0:1").leader(5).isr(5, 6));
    }
    List<String> names = List.of("billing", "grüße", "it's $a b", "--yes");
    for (String name : names) {
      TopicPartition id = ids.get(random.nextInt(2));
      switch (random.nextInt(6)) {
        case 0, 1 -> kafka.committed(name, id, 90 + random.nextInt(60));
        case 2 -> kafka.unchecked.put(name, "share");
        case 3 ->
            kafka.transaction(
                name,
                id,
                List.of("CompleteCommit", "Ongoing", "PrepareCommit").get(random.nextInt(3)));
        default -> {}
      }
      if (random.nextInt(6) == 0) {
        kafka.active.add(name);
      }
    }
    if (random.nextInt(4) == 0) {
      // Producers resume before the first check.
      rig.cluster.before(
          FakeCluster.Call.SERVED,
          () ->
              ids.stream()
                  .filter(id -> !rig.cluster.state(id).offline())
                  .forEach(id -> kafka.grow(id, 200)));
      kafka.active.addAll(kafka.commits.keySet());
    }
    if (random.nextInt(8) > 0) {
      rig.recover("--salvage-dir", "@saved");
    }
    rig.cluster.before(FakeCluster.Call.SERVED, () -> {});
    complicate(random, rig, ids.get(random.nextInt(ids.size())));
    return rig;
  }

  private static Partitions state(Random random, Partitions partition) {
    return switch (random.nextInt(8)) {
      case 0, 1 -> partition.dead(3).dead(4).alive(1, "0:100").isr(3);
      case 2, 3 -> partition.onDisk(3, "0:103").alive(1, "0:100").alive(2, "0:100").isr(3);
      case 4 -> partition.dead(3).alive(1, "0:100").alive(2, "0:100").leader(1).isr(1, 2);
      case 5 -> partition.alive(1, "0:100").alive(2, "0:100").leader(1).isr(1);
      case 6 -> partition.alive(1, "0:100").alive(2, "0:100").leader(1).isr(1, 2);
      default ->
          random.nextInt(3) == 0
              ? partition.dead(3).dead(4).isr(3)
              : partition.alive(2, "0:100").leader(2).isr(2);
    };
  }

  /** What happened between the elections and the first check. */
  private static void complicate(Random random, OperationRig rig, TopicPartition id) {
    FakeRepairs kafka = rig.cluster.repairs();
    boolean led = !rig.cluster.state(id).offline();
    if (random.nextInt(4) == 0) {
      rig.tools.run(RepairCommand::new, "min-isr", "--yes");
    }
    switch (random.nextInt(11)) {
      case 0 -> {
        if (led) {
          kafka.stalled.add(id);
        }
      }
      case 1 -> kafka.freeBytes.putAll(Map.of(2, 0L, 5, 0L, 6, 0L));
      case 2 -> kafka.refuse("CLUSTER_AUTHORIZATION_FAILED");
      case 3 -> kafka.silent.add(2);
      case 4 -> kafka.active.clear();
      case 5, 6 -> killAMove(random, rig);
      case 7 -> {
        rig.tools.run(RepairCommand::new, "min-isr", "--yes");
        // The brokers return, and their followers do not catch up.
        rig.cluster
            .repairs()
            .health(Duration.ZERO)
            .where(one -> !one.offline())
            .forEach(one -> {
              kafka.lagging.add(one.id().topic());
              rig.cluster.put(
                  partition(one.id().topic(), 0)
                      .alive(1, "0:100")
                      .alive(3, "0:50")
                      .leader(1)
                      .isr(1));
            });
      }
      case 8 -> {
        kafka.lagging.add(id.topic());
        rig.cluster.put(
            partition(id.topic(), 0).alive(1, "0:100").alive(2, "0:50").dead(3).leader(1).isr(1));
        rig.cluster.reassign(id, new Reassignment(List.of(2), List.of(3)));
      }
      default -> {}
    }
  }

  private static void killAMove(Random random, OperationRig rig) {
    FakeRepairs kafka = rig.cluster.repairs();
    AtomicInteger steps = new AtomicInteger(3 + random.nextInt(25));
    kafka.step =
        () -> {
          if (steps.decrementAndGet() == 0) {
            throw new FakeRepairs.Killed();
          }
        };
    var unused =
        catchThrowable(() ->
            rig.tools.run(
                RepairCommand::new,
                "replicas",
                "--lost-brokers=3,4",
                "--lower-replication-factor",
                "--throttle=1MiB",
                "--yes"));
    kafka.step = () -> {};
  }
}

package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairInput;
import dev.kafkarecovery.check.RepairOutcome;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.RecoveryContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Lowers the minimum ISR of topics that refuse writes, no further than needed, and advances the
 * high watermarks that it held back.
 */
public final class MinIsrRepair implements Repair {
  /** Lowers the minimum ISR of blocked topics, and advances their high watermarks. */
  public record LowerRequest(Set<String> topics) implements RepairRequest {
    @Override
    public Repair propose(RepairInput input) {
      return new MinIsrRepair(input.context(), input.findings(), RepairRequest.among(topics));
    }

    @Override
    public Arguments arguments() {
      return new Arguments("min-isr", "--topic", topics);
    }

    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.of(this);
    }
  }

  /** Only advances high watermarks, and swaps back what a killed run left swapped. */
  public record AdvanceRequest(Set<String> topics) implements RepairRequest {
    @Override
    public Repair propose(RepairInput input) {
      return advanceOnly(input.context(), input.findings(), RepairRequest.among(topics));
    }

    @Override
    public Arguments arguments() {
      return new Arguments("min-isr --advance-only", "--topic", topics);
    }

    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.of(this);
    }
  }

  private final RecoveryContext context;
  private final Findings findings;
  private final Map<String, Integer> lowered = new TreeMap<>();
  private final Set<TopicPartition> behind = new TreeSet<>();
  private final List<RepairResult> changes = new ArrayList<>();

  public MinIsrRepair(RecoveryContext context, Findings findings, Predicate<String> topics) {
    this(context, findings, topics, /* lower= */ true);
  }

  /** Leaves every minimum as it is. */
  public static MinIsrRepair advanceOnly(
      RecoveryContext context, Findings findings, Predicate<String> topics) {
    return new MinIsrRepair(context, findings, topics, /* lower= */ false);
  }

  private MinIsrRepair(
      RecoveryContext context, Findings findings, Predicate<String> topics, boolean lower) {
    this.context = context;
    this.findings = findings;
    ClusterHealth health = findings.health();
    Map<String, Integer> needed = new TreeMap<>();
    health
        .where(partition -> lower && partition.belowMinIsr() && topics.test(partition.id().topic()))
        .forEach(partition ->
            needed.merge(partition.id().topic(), Math.max(1, partition.isr().size()), Math::min));
    needed.forEach((topic, value) -> {
      Optional<String> blocker = TemporarySettings.erasesElr(topic, health);
      changes.add(blocker.map(change(topic, value)::skipped).orElse(change(topic, value)));
      if (blocker.isEmpty()) {
        lowered.put(topic, value);
      }
    });
    health
        .where(partition ->
            topics.test(partition.id().topic())
                && (!partition.belowMinIsr() || lowered.containsKey(partition.id().topic()))
                && (partition.watermarkStuck()
                    || findings.history().reassignments().swap(partition).isPresent()))
        .forEach(partition -> behind.add(partition.id()));
    behind.forEach(id -> changes.add(HighWatermarks.planned(id)));
  }

  /** The check that it rests on. */
  public Findings findings() {
    return findings;
  }

  /** Whether applications can write to more topics afterwards. */
  public boolean unblocksProducers() {
    return lowered.keySet().stream().anyMatch(topic -> !new TopicPartition(topic, 0).internal());
  }

  /** How many topics would get a lower minimum. */
  public int lowered() {
    return lowered.size();
  }

  /** How many high watermarks would be advanced. */
  public int advanced() {
    return behind.size();
  }

  private static RepairResult change(String topic, int value) {
    return TemporarySettings.setting(SettingKey.minIsr(topic), "" + value);
  }

  @Override
  public List<RepairResult> changes() {
    return changes;
  }

  @Override
  public Consent consent() {
    return lowered.isEmpty() ? Consent.YES : Consent.typed("min-isr " + lowered.size());
  }

  @Override
  public RepairOutcome apply(Consumer<MoveProgress> progress, BooleanSupplier stop)
      throws InterruptedException {
    return RepairRun.of(
        context,
        this,
        run -> {
          ClusterHealth now = run.cluster().health(run.limit());
          Map<SettingKey, String> wanted = new LinkedHashMap<>();
          Map<SettingKey, Integer> before = new HashMap<>();
          lowered.forEach((topic, value) -> {
            Optional<String> blocker = TemporarySettings.erasesElr(topic, now);
            OptionalInt minimum =
                now.topic(topic).stream()
                    .filter(PartitionHealth::belowMinIsr)
                    .mapToInt(partition -> partition.minIsr().orElseThrow())
                    .max();
            if (blocker.isPresent()) {
              run.remember(change(topic, value).skipped(blocker.get()));
            } else if (minimum.isEmpty()) {
              run.remember(
                  change(topic, value)
                      .as(RepairResult.Status.NOT_NEEDED, "no partition is below it now"));
            } else {
              wanted.put(SettingKey.minIsr(topic), "" + value);
              before.put(SettingKey.minIsr(topic), minimum.getAsInt());
            }
          });
          if (!stop.getAsBoolean()) {
            TemporarySettings.set(run, wanted, before);
          }
          if (!stop.getAsBoolean() && !behind.isEmpty()) {
            new HighWatermarks(run).advance(behind);
          }
        });
  }
}

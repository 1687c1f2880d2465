package dev.kafkarecovery.check.brokers;

import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairInput;
import dev.kafkarecovery.check.RepairOutcome;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.CoordinatorFault;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.RecoveryContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Commits an offset for an unused group at each group coordinator that shows old commits. It shows
 * the latest ones after any write.
 */
public final class CoordinatorRepair implements Repair {
  private static final GroupCommit COMMIT = new GroupCommit(0, OptionalInt.empty(), "");

  /** Refreshes every coordinator that is behind. */
  public record Request() implements RepairRequest {
    @Override
    public Repair propose(RepairInput input) {
      return new CoordinatorRepair(input);
    }

    @Override
    public Arguments arguments() {
      return new Arguments("offsets --refresh-coordinators");
    }

    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.of(this);
    }
  }

  private record Refresh(TopicPartition coordinator, String group, TopicPartition committed)
      implements RepairChange {
    @Override
    public RepairResult.Action action() {
      return RepairResult.Action.REFRESH;
    }

    @Override
    public String subject() {
      return coordinator.toString();
    }

    @Override
    public String change() {
      return "commit offset 0 of %s for group %s".formatted(committed, group);
    }
  }

  private final RecoveryContext context;
  private final ClusterHealth health;
  private final List<Refresh> refreshes = new ArrayList<>();

  private CoordinatorRepair(RepairInput input) {
    context = input.context();
    health = input.findings().health();
    // Kafka takes a commit only for a partition that exists.
    Optional<TopicPartition> any =
        health.partitions().values().stream()
            .filter(partition -> partition.served() && !partition.id().internal())
            .map(PartitionHealth::id)
            .findFirst();
    for (UnavailableCoordinator coordinator :
        input.findings().evidence(BrokerCheck.COORDINATOR_UNAVAILABLE)) {
      if (coordinator.fault() == CoordinatorFault.BEHIND) {
        TopicPartition id = coordinator.partition().id();
        String group = health.probes(List.of(id)).keySet().iterator().next();
        refreshes.add(new Refresh(id, group, any.orElse(id)));
      }
    }
  }

  @Override
  public List<RepairResult> changes() {
    return refreshes.stream().map(RepairResult::planned).toList();
  }

  @Override
  public Consent consent() {
    return Consent.YES;
  }

  @Override
  public RepairOutcome apply(Consumer<MoveProgress> progress, BooleanSupplier stop)
      throws InterruptedException {
    return RepairRun.of(context, this, run -> refresh(run, stop));
  }

  private void refresh(RepairRun run, BooleanSupplier stop) throws InterruptedException {
    Map<Refresh, Answer> sent = new LinkedHashMap<>();
    Set<TopicPartition> awaited = new HashSet<>();
    for (Refresh refresh : refreshes) {
      if (stop.getAsBoolean()) {
        break;
      }
      run.sending(List.of(RepairResult.planned(refresh)), List.of());
      Answer answer =
          run.cluster()
              .commit(
                  refresh.group(),
                  /* share= */ false,
                  Map.of(refresh.committed(), COMMIT),
                  run.limit());
      sent.put(refresh, answer);
      if (answer.taken()) {
        awaited.add(refresh.coordinator());
      }
    }
    run.await(() -> {
      awaited.retainAll(run.cluster().groups(health, run.limit()).unavailable().keySet());
      return awaited.isEmpty();
    });
    List<RepairResult> results = new ArrayList<>();
    sent.forEach((refresh, answer) -> {
      RepairResult change = RepairResult.planned(refresh);
      boolean current = answer.taken() && !awaited.contains(refresh.coordinator());
      results.add(current ? change.done() : RepairRun.notInPlace(change, answer));
    });
    run.report(results, List.of());
  }
}

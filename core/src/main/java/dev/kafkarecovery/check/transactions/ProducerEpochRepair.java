package dev.kafkarecovery.check.transactions;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairInput;
import dev.kafkarecovery.check.RepairOutcome;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.check.UnreadSource;
import dev.kafkarecovery.check.brokers.BrokerCheck;
import dev.kafkarecovery.check.transactions.TransactionCheck.RolledBackId;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ProducerEpochs;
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
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Fences transactional IDs that were rolled back, until their coordinators are level with the
 * partitions.
 */
public final class ProducerEpochRepair implements Repair {
  /** Raises the producer epochs of the transactional IDs that were rolled back. */
  public record Request() implements RepairRequest {
    @Override
    public Repair propose(RepairInput input) {
      return new ProducerEpochRepair(input);
    }

    @Override
    public Arguments arguments() {
      return new Arguments("transactions --raise-epochs");
    }

    /** It fences producers, which have to be stopped first. */
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.empty();
    }
  }

  private final RecoveryContext context;
  private final RepairInput.Recheck recheck;
  private final List<ProducerEpochs> producers = new ArrayList<>();
  private final List<RepairResult> changes = new ArrayList<>();

  private ProducerEpochRepair(RepairInput input) {
    context = input.context();
    recheck = input.recheck();
    for (RolledBackId id : input.findings().evidence(TransactionCheck.EPOCHS_ROLLED_BACK)) {
      RepairResult change = planned(id.epochs());
      changes.add(id.blocker().map(change::skipped).orElse(change));
      if (id.blocker().isEmpty()) {
        producers.add(id.epochs());
      }
    }
  }

  private static RepairResult planned(ProducerEpochs epochs) {
    return RepairResult.planned(new Raise(epochs.name(), epochs.newest()));
  }

  @Override
  public List<RepairResult> changes() {
    return changes;
  }

  @Override
  public Consent consent() {
    return Consent.typed("fence " + producers.size());
  }

  @Override
  public RepairOutcome apply(Consumer<MoveProgress> progress, BooleanSupplier stop)
      throws InterruptedException {
    return RepairRun.of(context, this, run -> verify(run, send(run, stop), stop));
  }

  private Map<ProducerEpochs, Answer> send(RepairRun run, BooleanSupplier stop)
      throws InterruptedException {
    Findings before = recheck.run();
    Map<ProducerEpochs, Answer> sent = new LinkedHashMap<>();
    for (ProducerEpochs reviewed : producers) {
      Optional<RolledBackId> now = current(before, reviewed);
      Optional<String> blocker =
          now.isEmpty()
              ? Optional.of("it changed since the review: check again")
              : now.get().blocker();
      if (blocker.isPresent()) {
        run.remember(planned(reviewed).skipped(blocker.get()));
      } else if (!stop.getAsBoolean()) {
        run.sending(List.of(planned(reviewed)), List.of());
        sent.put(reviewed, run.cluster().raiseEpoch(now.orElseThrow().epochs(), stop, run.limit()));
      }
    }
    return sent;
  }

  private void verify(RepairRun run, Map<ProducerEpochs, Answer> sent, BooleanSupplier stop)
      throws InterruptedException {
    Findings after = recheck.confirmed();
    boolean allRead =
        !after.has(BrokerCheck.COORDINATOR_UNAVAILABLE)
            && after.unread(UnreadSource.Source.CHECK).isEmpty();
    Set<String> left = new HashSet<>(after.subjects(TransactionCheck.EPOCHS_ROLLED_BACK));
    left.addAll(after.subjects(TransactionCheck.STUCK_IDS));
    List<RepairResult> results = new ArrayList<>();
    sent.forEach((producer, answer) -> {
      boolean raised =
          !left.contains(producer.name())
              && (allRead || answer.status() == Answer.Status.DONE)
              && !stop.getAsBoolean();
      results.add(
          raised ? planned(producer).done() : RepairRun.notInPlace(planned(producer), answer));
    });
    run.report(results, List.of());
  }

  private static Optional<RolledBackId> current(Findings found, ProducerEpochs reviewed) {
    return found.evidence(TransactionCheck.EPOCHS_ROLLED_BACK).stream()
        .filter(producer -> producer.epochs().name().equals(reviewed.name()))
        .filter(producer -> producer.epochs().producerId() == reviewed.producerId())
        .findFirst();
  }

  /** A transactional ID is fenced until its coordinator has this producer epoch. */
  private record Raise(String transactionalId, int epoch) implements RepairChange {
    @Override
    public RepairResult.Action action() {
      return RepairResult.Action.FENCE;
    }

    @Override
    public String subject() {
      return transactionalId;
    }

    @Override
    public String change() {
      return "raise the producer epoch to " + epoch;
    }
  }
}

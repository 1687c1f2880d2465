package dev.kafkarecovery.check.transactions;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ProducerEpochs;
import dev.kafkarecovery.finding.Repair;
import dev.kafkarecovery.finding.RepairInput;
import dev.kafkarecovery.finding.RepairRequest;
import dev.kafkarecovery.finding.RepairRun;
import dev.kafkarecovery.finding.Repaired;
import dev.kafkarecovery.repair.RepairChange;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.workflow.Consent;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.repair.MoveProgress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Fences transactional IDs that were set back, until their coordinators are level with the
 * partitions.
 */
public final class EpochWorkflow implements Repair {
  /** Raises the producer epochs of the transactional IDs that were rolled back. */
  public record Request() implements RepairRequest {
    @Override
    public Repair propose(RepairInput input) {
      return new EpochWorkflow(input);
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

  private EpochWorkflow(RepairInput input) {
    context = input.context();
    recheck = input.recheck();
    Findings findings = input.findings();
    for (ProducerEpochs one : findings.symptoms().setBack()) {
      Optional<String> obstacle = findings.obstacle(one);
      changes.add(obstacle.map(planned(one)::skipped).orElse(planned(one)));
      if (obstacle.isEmpty()) {
        producers.add(one);
      }
    }
  }

  private static RepairResult planned(ProducerEpochs one) {
    return RepairResult.planned(new Raise(one.name(), one.newest()));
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
  public Repaired apply(Consumer<MoveProgress> progress, BooleanSupplier stop)
      throws InterruptedException {
    return RepairRun.of(
        context,
        this,
        run -> {
          Findings before = recheck.run();
          Map<ProducerEpochs, Answer> sent = new LinkedHashMap<>();
          for (ProducerEpochs reviewed : producers) {
            Optional<ProducerEpochs> now = current(before, reviewed);
            Optional<String> obstacle =
                now.isEmpty()
                    ? Optional.of("it changed since the review: check again")
                    : before.obstacle(now.get());
            if (obstacle.isPresent()) {
              run.remember(planned(reviewed).skipped(obstacle.get()));
            } else if (!stop.getAsBoolean()) {
              run.sending(List.of(planned(reviewed)), List.of());
              sent.put(reviewed, run.cluster().raiseEpoch(now.orElseThrow(), stop, run.limit()));
            }
          }
          Findings after = recheck.confirmed();
          boolean seen = after.coordinators().isEmpty() && after.unknown().isEmpty();
          run.report(
              sent.entrySet().stream()
                  .map(
                      one ->
                          after.symptoms().epochs().stream()
                                      .noneMatch(left -> left.name().equals(one.getKey().name()))
                                  && (seen || one.getValue().status() == Answer.Status.DONE)
                                  && !stop.getAsBoolean()
                              ? planned(one.getKey()).done()
                              : RepairRun.notInPlace(planned(one.getKey()), one.getValue()))
                  .toList(),
              List.of());
        });
  }

  private static Optional<ProducerEpochs> current(Findings found, ProducerEpochs reviewed) {
    return found.symptoms().setBack().stream()
        .filter(
            one -> one.name().equals(reviewed.name()) && one.producerId() == reviewed.producerId())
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

package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.Check;
import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.operation.RecoveryContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Tests the flaws that a verification has found in followers again, with one fetch for each. */
public record FlawedReplicaCheck(RecoveryContext context) implements Check {
  public static final FindingKind<FlawedReplica> REPLICAS_FLAWED =
      new FindingKind<>("REPLICAS_FLAWED", Severity.PENDING, Stage.FOLLOWERS, FlawedReplica::id);

  private enum Records {
    SERVED,
    /** The log begins after them. */
    DELETED,
    MISSING,
    UNKNOWN
  }

  @Override
  public void run(CheckInput evidence, FindingList found) throws InterruptedException {
    List<FlawedReplica> flaws = new ArrayList<>();
    Set<Integer> answering = new HashSet<>(evidence.health().liveBrokers());
    answering.removeAll(evidence.health().silent());
    for (FlawedReplica flaw : evidence.incident().observations().hints().flawedReplicas()) {
      // A replica outside the ISR may be a new one that has not copied those offsets yet.
      boolean mayLead =
          evidence
              .health()
              .partition(flaw.id())
              .filter(now -> now.topicId().equals(flaw.topicId()))
              .filter(now -> (now.offline() ? now.replicas() : now.isr()).contains(flaw.broker()))
              .isPresent();
      if (mayLead && persists(flaw, answering)) {
        flaws.add(flaw);
      }
    }
    found.add(REPLICAS_FLAWED, flaws, FindingAction.REPLACE_REPLICAS);
  }

  private boolean persists(FlawedReplica flaw, Set<Integer> answering) throws InterruptedException {
    Records own = read(flaw, flaw.broker(), answering);
    if (own == Records.SERVED) {
      return false;
    }
    // Retention or the cleaner may have removed the records from the intact replica too.
    Records intact = read(flaw, flaw.intact(), answering);
    return intact == Records.SERVED || (intact == Records.UNKNOWN && own != Records.DELETED);
  }

  /** Reads the first batch at a flaw. A broker that does not respond is not asked again. */
  private Records read(FlawedReplica flaw, int broker, Set<Integer> answering)
      throws InterruptedException {
    if (!answering.contains(broker)) {
      return Records.UNKNOWN;
    }
    Observed<LogChunk> answer =
        context
            .cluster()
            .readLog(
                flaw.id(),
                flaw.topicId(),
                broker,
                flaw.from(),
                1,
                context.settings().readTimeout());
    if (answer.isUnknown(Observed.Reason.NOT_RESPONDING)) {
      answering.remove(broker);
    }
    LogChunk chunk = answer.asOptional().orElse(null);
    if (chunk == null) {
      return Records.UNKNOWN;
    }
    if (chunk.startOffset() > flaw.from()) {
      return chunk.startOffset() < flaw.to() ? Records.SERVED : Records.DELETED;
    }
    try {
      RecordBatch first = MemoryRecords.readableRecords(chunk.batches()).firstBatch();
      boolean served = first != null && first.isValid() && first.baseOffset() < flaw.to();
      return served ? Records.SERVED : Records.MISSING;
    } catch (KafkaException | IllegalArgumentException damaged) {
      return Records.MISSING;
    }
  }
}

package dev.kafkarecovery.store.v1;

import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.PlannedElection.Basis;
import java.util.List;
import java.util.Optional;

/** The fields that only plans of version 1 have. */
public record PlanV1(List<Entry> partitions) {
  /** The log of a replica that was readable when the plan was made. */
  public record Evidence(int broker, long logEndOffset, int lastWrittenLeaderEpoch) {}

  /** The accepted loss. It includes abandoned records, so it is an upper limit for lost ones. */
  public record Loss(long atLeast, boolean exact) {}

  /** One election. */
  public record Entry(
      int designatedLeader,
      Optional<String> topicId,
      Optional<Integer> leaderEpoch,
      Optional<List<Integer>> replicas,
      Optional<List<Evidence>> evidence,
      Optional<Boolean> harmless,
      Optional<Loss> loss) {
    public Entry {
      boolean guarded = evidence.isPresent() || harmless.orElse(false) || loss.isPresent();
      if (guarded
          && (topicId.isEmpty()
              || leaderEpoch.isEmpty()
              || replicas.isEmpty()
              || evidence.isEmpty())) {
        throw new IllegalArgumentException(
            "needs all of topicId, leaderEpoch, replicas and evidence; without them, limit the loss with --max-loss");
      }
    }

    /** What the choice rests on; empty in a hand-written plan. */
    public Optional<Basis> basis() {
      return evidence.map(logs -> {
        Optional<Evidence> own =
            logs.stream().filter(log -> log.broker() == designatedLeader).findFirst();
        // Without evidence of the leader's log, no log is too short.
        return new Basis(
            topicId.orElseThrow(),
            leaderEpoch.orElseThrow(),
            replicas.orElseThrow(),
            own.map(Evidence::lastWrittenLeaderEpoch).orElse(ReplicaLog.NO_EPOCH),
            own.map(Evidence::logEndOffset).orElse(0L),
            acceptedLoss(logs));
      });
    }

    private DataLoss acceptedLoss(List<Evidence> logs) {
      if (harmless.orElse(false)) {
        return DataLoss.NONE;
      }
      List<Integer> unseen =
          loss.filter(Loss::exact).isPresent()
              ? List.of()
              : replicas.orElseThrow().stream()
                  .filter(id ->
                      id != designatedLeader && logs.stream().noneMatch(log -> log.broker() == id))
                  .sorted()
                  .toList();
      return new DataLoss(
          loss.stream().mapToLong(Loss::atLeast).findFirst(), 0, 0, 0, unseen, List.of());
    }
  }
}

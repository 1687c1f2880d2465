package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.ResultCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A leader other than the one decided on. Its present log says nothing about what it had before, so
 * only the logs that were read while the partition was offline count as evidence.
 *
 * @param seen the offline partition, with the log that the leader began with
 * @param before the same with the logs that were read then
 */
public record OtherLeader(int broker, ResultCode code, PartitionState seen, PartitionState before) {
  /** Holds the leader's earlier log in a comparison. */
  private static final int FORMER_SELF = -1;

  /** Empty unless the result has such a leader. */
  public static Optional<OtherLeader> of(ElectionResult result) {
    int leader = result.leader().orElse(-1);
    return result
        .seen()
        .filter(seen -> seen.offline() && leader >= 0 && result.code() != ResultCode.ELECTED)
        .map(seen -> new OtherLeader(leader, result.code(), seen, result.before().orElse(seen)));
  }

  public Impact impact(AffectedClients clients) {
    PartitionState compared = withFormerLog();
    DataLoss loss = loss(compared);
    if (!unread() || loss.lost().isEmpty()) {
      return Impact.of(compared, broker, loss, clients);
    }
    if (loss.none()) {
      return Impact.of(loss, OptionalInt.of(broker));
    }
    return Impact.of(compared, broker, loss.withUnseen(broker), clients);
  }

  Divergence divergence() {
    return Divergence.of(seen, broker, loss(seen));
  }

  /** Whether it was in sync, and no log that had every committed record was read in full. */
  private boolean unread() {
    List<Integer> inSync = before.lastInSync();
    for (Replica replica : before.replicas()) {
      boolean read = replica.latestLog().isPresent() && !replica.damaged();
      if (read && inSync.contains(replica.broker())) {
        return false;
      }
    }
    return inSync.contains(broker);
  }

  /** What the leader has lost itself is counted like the truncation of another replica. */
  private PartitionState withFormerLog() {
    Optional<ReplicaLog> had = before.replica(broker).flatMap(Replica::latestLog);
    Optional<ReplicaLog> has = seen.log(broker);
    if (had.isEmpty()
        || has.isEmpty()
        || !has.get().endsBefore(had.get().lastEpoch(), had.get().endOffset())) {
      return seen;
    }
    List<Replica> replicas = new ArrayList<>(seen.replicas());
    replicas.add(new Replica(FORMER_SELF, Replica.State.ON_DISK, Observed.known(had.get())));
    return seen.withReplicas(replicas);
  }

  private DataLoss loss(PartitionState logs) {
    DataLoss loss = DataLoss.of(logs, broker, Set.of());
    boolean compared =
        logs.replicas().stream()
            .anyMatch(replica -> replica.broker() != broker && replica.log().isKnown());
    // A broker that returns without any offset may have a new disk.
    boolean suspect =
        code == ResultCode.CAME_BACK_WITH_LOSS
            || (!compared && logs.log(broker).filter(log -> log.endOffset() == 0).isPresent());
    return loss.none() && suspect ? DataLoss.UNKNOWN : loss;
  }
}

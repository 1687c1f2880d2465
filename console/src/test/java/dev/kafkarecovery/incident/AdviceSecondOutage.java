package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import org.apache.kafka.common.TopicPartition;

/**
 * Takes {@link AdviceTopic#PAYMENTS} offline again: its followers stop, its leader acknowledges new
 * records alone and is killed, and the followers return. That leader is the node if it is back, and
 * otherwise the peer.
 */
final class AdviceSecondOutage {
  enum Moment {
    /** After the first step that leaves the topic with a leader, and before any restore. */
    DURING_RECOVERY,
    AFTER_RESTORE
  }

  /** What happens before the operator follows the advice again. An election needs a follower. */
  enum Sequel {
    NOTHING,
    OWN_ELECTION,
    FOREIGN_ELECTION,
    /** After one check, somebody else elects and starts the old leader, which truncates its log. */
    TRUNCATION
  }

  record Plan(Moment moment, Sequel sequel) {
    /** The moments take turns, so that a short run of seeds has both. Each fifth seed has none. */
    static Optional<Plan> draw(long seed, SplittableRandom random, List<AdviceTopic> topics) {
      if (seed % 5 == 0 || !topics.contains(AdviceTopic.PAYMENTS)) {
        return Optional.empty();
      }
      return Optional.of(
          new Plan(
              seed % 2 == 0 ? Moment.DURING_RECOVERY : Moment.AFTER_RESTORE,
              Sequel.values()[random.nextInt(Sequel.values().length)]));
    }

    @Override
    public String toString() {
      return "second outage %s, then %s".formatted(moment, sequel);
    }
  }

  private final AdviceDraw draw;
  private final AdviceCluster cluster;
  private final AdviceJudge judge;
  private final AdviceTranscript transcript;
  private OptionalInt killed = OptionalInt.empty();

  AdviceSecondOutage(
      AdviceDraw draw, AdviceCluster cluster, AdviceJudge judge, AdviceTranscript transcript) {
    this.draw = draw;
    this.cluster = cluster;
    this.judge = judge;
    this.transcript = transcript;
  }

  /** The leader that was killed; empty unless the outage has happened. */
  OptionalInt killed() {
    return killed;
  }

  /** Brings the outage about if it is due and possible, and tells whether it did. */
  boolean strike(Moment now, AdviceOperator operator) throws Exception {
    Optional<Plan> due = draw.secondOutage().filter(plan -> plan.moment() == now);
    // A quorum of combined nodes cannot spare the peer while the node is down.
    int leader = cluster.runs(cluster.id) || draw.quorum().combined() ? cluster.id : AdvicePeer.ID;
    if (killed.isPresent() || due.isEmpty() || !cluster.runs(leader)) {
      return false;
    }
    settle();
    List<TopicPartition> hit = inSyncOn(leader);
    if (hit.isEmpty()) {
      return false;
    }
    transcript.note("The second outage begins.");
    write(judge.available());
    List<Integer> followers =
        AdviceTopic.PAYMENTS.assignment(draw, cluster.id).get(0).stream()
            .filter(broker -> broker != leader && cluster.runs(broker))
            .toList();
    followers.forEach(cluster.lab::stopBroker);
    settle();
    Set<String> onlyOnLeader = write(hit);
    kill(leader);
    followers.forEach(cluster.lab::startBroker);
    cluster.awaitListed(leader, false);
    for (int follower : followers) {
      cluster.awaitListed(follower, true);
    }
    settle();
    Sequel sequel = followers.isEmpty() ? Sequel.NOTHING : due.get().sequel();
    transcript.note(
        "Broker %d is killed with %d records of its own.".formatted(leader, onlyOnLeader.size()));
    operator.callAgain(leader, sequel);
    switch (sequel) {
      case NOTHING -> {}
      case OWN_ELECTION -> operator.electWithout(leader, hit);
      case FOREIGN_ELECTION -> cluster.electUncleanly(hit);
      case TRUNCATION -> {
        operator.look();
        cluster.electUncleanly(hit);
        judge.excuse(onlyOnLeader);
        operator.start(leader);
      }
    }
    settle();
    write(judge.available());
    return true;
  }

  private List<TopicPartition> inSyncOn(int broker) throws Exception {
    List<TopicPartition> partitions = new ArrayList<>();
    cluster
        .describe(AdviceTopic.PAYMENTS.partitions(draw))
        .forEach((partition, info) -> {
          if (info.leader() != null && Topics.ids(info.isr()).contains(broker)) {
            partitions.add(partition);
          }
        });
    return partitions;
  }

  private void kill(int broker) throws Exception {
    if (broker == cluster.id) {
      cluster.node.kill();
    } else {
      cluster.peer.stop(AdviceStops.Stop.KILLED);
    }
    killed = OptionalInt.of(broker);
  }

  private Set<String> write(List<TopicPartition> partitions) throws Exception {
    return judge.write(partitions, AdviceIncident.SMALL, Duration.ZERO);
  }

  private void settle() throws Exception {
    if (!cluster.settles(draw.partitions(), AdviceCluster.SYNC_LIMIT)) {
      transcript.note("The replicas do not settle: " + cluster.describe(draw.partitions()));
    }
  }
}

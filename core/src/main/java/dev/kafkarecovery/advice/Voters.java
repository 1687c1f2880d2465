package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Quorum;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The nodes on which the controller quorum depends.
 *
 * @param all empty with ZooKeeper
 * @param voting those that vote now, and are not known to fail or to be stopping
 */
public record Voters(Set<Integer> all, Set<Integer> voting) {
  /** By the quorum's leader, or else a broker's settings, or else the pods; empty if none tells. */
  static Optional<Voters> of(Evidence evidence) {
    Optional<ClusterSnapshot> cluster = evidence.cluster().asOptional();
    Optional<Controllers> leader = cluster.flatMap(ClusterSnapshot::controllers);
    Optional<Quorum> configured =
        cluster.flatMap(ClusterSnapshot::quorum).filter(Quorum::identified);
    Map<Integer, Boolean> runs = new TreeMap<>();
    if (leader.isPresent()) {
      for (Controllers.Member voter : leader.get().members()) {
        runs.put(voter.id(), voter.following());
      }
    } else if (configured.isPresent()) {
      for (Quorum.Voter voter : configured.get().known()) {
        runs.put(voter.id().orElseThrow(), voter.contact().up());
      }
    } else {
      for (NodePod pod : evidence.pods()) {
        if (pod.role() != NodePod.Role.BROKER) {
          runs.put(pod.node(), pod.runs());
        }
      }
      if (runs.isEmpty()) {
        return Optional.empty();
      }
    }
    Set<Integer> voting = new TreeSet<>();
    for (Map.Entry<Integer, Boolean> voter : runs.entrySet()) {
      if (voter.getValue() && !ending(voter.getKey(), evidence)) {
        voting.add(voter.getKey());
      }
    }
    return Optional.of(new Voters(runs.keySet(), voting));
  }

  /** The leader counts a voter for some seconds after its end, and in each run of a crash loop. */
  private static boolean ending(int node, Evidence evidence) {
    return !evidence.start(node).faults().isEmpty()
        || evidence
            .pod(node)
            .filter(pod -> !pod.runs() || pod.hold() != NodePod.Hold.NONE)
            .isPresent();
  }

  public int majority() {
    return all.size() / 2 + 1;
  }

  /** How many more may stop; negative if no majority votes. */
  public int spare() {
    return voting.size() - majority();
  }

  public Voters without(Collection<Integer> stopped) {
    Set<Integer> left = new TreeSet<>(voting);
    left.removeAll(stopped);
    return new Voters(all, left);
  }

  /** Whether one of these nodes is a voter, and no majority votes while they are down. */
  public boolean need(Collection<Integer> nodes) {
    return !Collections.disjoint(all, nodes) && without(nodes).spare() < 0;
  }
}

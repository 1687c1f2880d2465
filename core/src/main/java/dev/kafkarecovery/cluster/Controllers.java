package dev.kafkarecovery.cluster;

import java.util.Map;

/**
 * Who keeps the metadata of a cluster whose controller responds.
 *
 * @param voters the directory ID of each KRaft voter, which is empty in a static quorum
 * @param epoch of the quorum's leader
 */
public record Controllers(boolean zooKeeper, Map<Integer, String> voters, int epoch) {
  public static final Controllers ZOOKEEPER = new Controllers(/* zooKeeper= */ true, Map.of(), 0);

  public Controllers {
    voters = Map.copyOf(voters);
  }
}

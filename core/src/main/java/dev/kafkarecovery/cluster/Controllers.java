package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Who keeps the metadata of a cluster whose controller is active.
 *
 * @param epoch of the quorum's leader
 * @param members the KRaft voters
 * @param observers the brokers and controllers that fetch the metadata log and do not vote
 */
public record Controllers(
    boolean zooKeeper, int leader, int epoch, List<Member> members, List<Member> observers) {
  public static final Controllers ZOOKEEPER =
      new Controllers(/* zooKeeper= */ true, -1, 0, List.of(), List.of());

  /**
   * A replica of the metadata log, as the leader sees it.
   *
   * @param directoryId empty in a static quorum
   * @param address of a voter's controller listener; empty if the leader does not tell
   * @param endOffset how far it has fetched; negative if it has not fetched from this leader
   * @param following whether it has fetched within the last few seconds
   */
  public record Member(
      int id, String directoryId, String address, long endOffset, boolean following) {}

  public Controllers {
    members = List.copyOf(members);
    observers = List.copyOf(observers);
  }

  /** The directory ID of each voter. */
  public Map<Integer, String> voters() {
    Map<Integer, String> voters = new TreeMap<>();
    members.forEach(member -> voters.put(member.id(), member.directoryId()));
    return voters;
  }

  /** The voters that do not follow the leader. */
  public List<Member> missing() {
    return members.stream().filter(member -> !member.following()).toList();
  }

  /** The missing voters whose nodes run with another directory ID, and so only observe. */
  public List<Member> replaced() {
    return missing().stream()
        .filter(member -> !member.directoryId().isEmpty() && observes(member.id()))
        .toList();
  }

  public boolean observes(int node) {
    return observers.stream().anyMatch(member -> member.id() == node && member.following());
  }

  /** How many more voters may fail before the quorum is lost. */
  public int spare() {
    return Math.max(0, members.size() - missing().size() - (members.size() / 2 + 1));
  }
}

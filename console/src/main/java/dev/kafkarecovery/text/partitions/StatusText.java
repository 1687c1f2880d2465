package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.text.Words;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What is said about partitions that are online, missing or cannot be elected. */
public final class StatusText {
  public static final String NO_METADATA = "No cluster metadata has been received yet.";
  public static final String NO_MATCH = "No partition matches the filter.";
  public static final String EMPTY_LIST = "The list of partitions is empty: nothing to do.";
  public static final String NOTHING_TO_RECREATE =
      "No partition has all its replicas on brokers that --lost-brokers names in this command.";

  private StatusText() {}

  public static String notElectable(Decision decision, Map<Integer, BrokerRecovery> recovery) {
    return "%s: no replica can be elected. %s"
        .formatted(decision.id(), String.join(" ", DecisionText.sentences(decision, recovery)));
  }

  public static String missing(String name, boolean liveCluster) {
    return (liveCluster
            ? "%s does not exist, or DESCRIBE permission on its topic is missing."
            : "%s is not in this snapshot.")
        .formatted(name);
  }

  public static String backOnline(Instant seenAt, int partitions) {
    return "%s  %s %s back online."
        .formatted(
            Words.moment(seenAt), Words.count(partitions, "partition"), Words.are(partitions));
  }

  /** The all-clear, or why an empty table is not one. */
  public static String noneOffline(boolean noController, boolean live, boolean uncertain) {
    if (noController) {
      return "No controller is responding: partitions may be offline without showing here.";
    }
    if (!live) {
      return "Every visible partition had a leader at that time.";
    }
    return uncertain
        ? "No offline partition is visible, but some may be hidden from this user."
        : "Every partition has a leader.";
  }

  /** The counts on a group's row, such as {@code 2 failed, 23 cannot lead}. */
  public static String failures(int failed, int stuck, int past) {
    return Stream.of(
            Map.entry(failed, " failed"),
            Map.entry(stuck, " cannot lead"),
            Map.entry(past, " failed earlier"))
        .filter(entry -> entry.getKey() > 0)
        .map(entry -> Words.number(entry.getKey()) + entry.getValue())
        .collect(Collectors.joining(", "));
  }
}

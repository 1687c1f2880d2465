package dev.kafkarecovery.text.nodes;

/**
 * What a live follower would lose once a partition has a leader, by an election or by a start.
 *
 * @param broker the follower, as "broker 2"
 * @param when when to stop it, as "first"
 */
public record FollowerText(String broker, String partitions, String when) {
  public String skipsRecords() {
    return "%s has emptied logs of %s, and will not copy the new leader's records before their ends. After an earlier unclean election, those can be others than it has deleted. They are lost %s"
        .formatted(broker, partitions, onceItLeads());
  }

  public String losesKeys() {
    return "%s will truncate compacted logs of %s, and may have removed the older values of the same keys. Such keys have no value %s"
        .formatted(broker, partitions, onceItLeads());
  }

  public String keepsDiffering() {
    return "%s has other records in %s, and will not truncate them, because the new leader has lost its leader epochs. The leader's records at those offsets are lost %s"
        .formatted(broker, partitions, onceItLeads());
  }

  private String onceItLeads() {
    return "once %s leads, which Kafka's leader rebalance can cause at any time. Stop %s %s, and follow its verdict."
        .formatted(broker, broker, when);
  }
}

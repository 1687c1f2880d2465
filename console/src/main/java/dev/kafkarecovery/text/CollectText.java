package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Messages of {@code kafka-salvage collect}. */
public final class CollectText {

  private CollectText() {}

  public static String unreadable(TopicPartition id, Replica replica) {
    return "%s: broker %d: %s"
        .formatted(id, replica.broker(), replica.log().why().map(DecisionText::unknown).orElse(""));
  }

  public static String undecided(TopicPartition id) {
    return "%s: its next leader is not known yet".formatted(id);
  }

  public static String notSaved(TopicPartition id, String why) {
    return "%s: not saved: %s".formatted(id, why);
  }

  public static String contents(Path directory, String size) {
    return "%s contains %s.".formatted(directory, size);
  }

  public static String withoutLiveReplica(int partitions) {
    return "%s %s no other live replica: the records stay on these disks."
        .formatted(Words.count(partitions, "partition"), partitions == 1 ? "has" : "have");
  }

  public static String started(List<Integer> brokers) {
    return DecisionText.capital(Words.brokers(brokers)) + " started during the salvage.";
  }

  public static String incomplete(Set<Integer> brokers) {
    return "Salvage of %s is incomplete.".formatted(Words.brokers(brokers));
  }

  public static String complete(Set<Integer> brokers, boolean offloaded) {
    return (offloaded
            ? "All local records that %s would truncate are saved. Those only in tiered storage are not."
            : "All records that %s would truncate from these directories are saved.")
        .formatted(Words.brokers(brokers));
  }
}

package dev.kafkarecovery.lab.busy;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Compares the records of one topic with the receipts. A restore changes offsets, so they do not
 * count.
 */
final class Tally {

  private final BusyTopic topic;
  private final BitSet seen = new BitSet();
  private final Map<String, Integer> lastOfKey = new HashMap<>();
  private final List<Integer> duplicated = new ArrayList<>();
  private final List<String> foreign = new ArrayList<>();

  Tally(BusyTopic topic) {
    this.topic = topic;
  }

  /** Takes the records of each partition in the order of its log. */
  void add(ConsumerRecord<String, byte[]> record) {
    OptionalInt known = topic.numberOf(record);
    if (known.isEmpty()) {
      foreign.add(record.partition() + "@" + record.offset());
      return;
    }
    int number = known.getAsInt();
    if (topic == BusyTopic.COMPACTED) {
      lastOfKey.put(record.key(), number);
    } else if (seen.get(number)) {
      duplicated.add(number);
    }
    seen.set(number);
  }

  Judgement judge(List<Receipt> receipts, long nowMillis) {
    List<Integer> lost = new ArrayList<>();
    Set<String> staleKeys = new TreeSet<>();
    int removed = 0;
    for (Receipt receipt : receipts) {
      int number = receipt.number();
      Integer last = lastOfKey.get(topic.key(number));
      if (last != null && last < number) {
        staleKeys.add(topic.key(number));
      }
      if (seen.get(number)) {
        continue;
      }
      boolean replaced = last != null && last > number;
      boolean expired =
          topic == BusyTopic.EXPIRING
              && nowMillis - receipt.timestamp() > BusyTopic.RETENTION.toMillis();
      if (replaced || expired) {
        removed++;
      } else {
        lost.add(number);
      }
    }
    return new Judgement(
        topic.topic,
        receipts.size(),
        removed,
        List.copyOf(lost),
        List.copyOf(duplicated),
        List.copyOf(staleKeys),
        List.copyOf(foreign));
  }
}

package dev.kafkarecovery.store;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A list of partitions: {@code {"partitions":[{"topic":"foo","partitions":[0,3,5]}]}}, or as
 * Kafka's election tool takes it, {@code {"topic":"foo","partition":1}}. A plan is such a list as
 * well.
 */
public final class InputFile {
  private record Document(@JsonProperty(required = true) List<Entry> partitions) {}

  private record Entry(
      @JsonProperty(required = true) String topic,
      Optional<Integer> partition,
      Optional<List<Integer>> partitions) {}

  private InputFile() {}

  /**
   * The partitions; none means nothing to do, never everything.
   *
   * @throws FileException naming the mistake
   */
  public static Set<TopicPartition> read(Path file) {
    Set<TopicPartition> partitions = new TreeSet<>();
    JsonFile json = new JsonFile(file, FileKind.PLAN);
    json.version(PlanFile.VERSION, "version");
    List<Entry> entries = json.read(Document.class).partitions();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      String place = place(file, i);
      String topic = PastedText.name(entry.topic());
      if (entry.partition().isPresent() == entry.partitions().isPresent()) {
        throw new FileException(place + "give either partition or partitions");
      }
      for (int number : entry.partitions().orElseGet(() -> entry.partition().stream().toList())) {
        if (!partitions.add(partition(topic, number, place))) {
          throw new FileException(place + "%s-%d is listed twice".formatted(entry.topic(), number));
        }
      }
    }
    return partitions;
  }

  /** Writes or replaces a file that names these partitions. */
  public static void write(Path file, Set<TopicPartition> partitions) {
    List<Map<String, Object>> entries = new ArrayList<>();
    partitions.forEach(
        id -> entries.add(new TreeMap<>(Map.of("topic", id.topic(), "partition", id.partition()))));
    TextFile.write(file, Json.text(Map.of("partitions", entries)), /* overwrite= */ true);
  }

  static String place(Path file, int index) {
    return file + ", partitions[" + index + "]: ";
  }

  static TopicPartition partition(String topic, int number, String place) {
    try {
      return new TopicPartition(topic, number);
    } catch (IllegalArgumentException e) {
      throw new FileException(place + e.getMessage(), e);
    }
  }
}

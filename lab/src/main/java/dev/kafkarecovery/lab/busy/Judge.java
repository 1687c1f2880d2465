package dev.kafkarecovery.lab.busy;

import dev.kafkarecovery.lab.Companion;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabException;
import dev.kafkarecovery.lab.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads a {@link Busy} lab with a stock consumer, to find lost and duplicated records. */
public final class Judge {

  private static final Duration SILENCE_LIMIT = Duration.ofMinutes(1);

  private Judge() {}

  /**
   * Stops the lab's clients for good, and judges each topic.
   *
   * @throws LabException when a partition has no leader, in which case the clients keep running
   */
  public static List<Judgement> of(Lab lab) {
    Companion traffic = Busy.traffic(lab);
    if (!allHaveLeaders(lab)) {
      throw new LabException("Cannot judge while partitions are offline.");
    }
    traffic.stop();

    List<Judgement> judgements = new ArrayList<>();
    for (BusyTopic topic : BusyTopic.values()) {
      judgements.add(
          read(lab, topic)
              .judge(Receipt.read(traffic.folder(), topic), System.currentTimeMillis()));
    }
    return judgements;
  }

  private static boolean allHaveLeaders(Lab lab) {
    return lab.brokerIds().stream().anyMatch(lab::isRunning)
        && new Topics(lab.admin())
            .describe()
            .filter(all -> all.values().stream().allMatch(info -> info.leader() != null))
            .isPresent();
  }

  private static Tally read(Lab lab, BusyTopic topic) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            lab.bootstrapServers(),
            "auto.offset.reset",
            "earliest",
            "isolation.level",
            "read_committed",
            "fetch.max.wait.ms",
            50,
            "max.partition.fetch.bytes",
            4 << 20,
            "receive.buffer.bytes",
            -1);
    Tally tally = new Tally(topic);
    try (KafkaConsumer<String, byte[]> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(topic.partitions());
      Map<TopicPartition, Long> ends = consumer.endOffsets(topic.partitions());
      long heard = System.nanoTime();
      while (ends.entrySet().stream()
          .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
        for (ConsumerRecord<String, byte[]> record : consumer.poll(Duration.ofMillis(200))) {
          tally.add(record);
          heard = System.nanoTime();
        }
        if (System.nanoTime() - heard > SILENCE_LIMIT.toNanos()) {
          throw new LabException(
              "Cannot read " + topic.topic + " to its end: no more records come.");
        }
      }
      return tally;
    } catch (KafkaException e) {
      throw new LabException("Cannot read " + topic.topic + ": " + e + ".", e);
    }
  }
}

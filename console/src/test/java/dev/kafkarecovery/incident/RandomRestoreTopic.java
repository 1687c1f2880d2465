package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.Topics;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** A topic with random settings and a random application, which remembers what it committed. */
final class RandomRestoreTopic {
  final String name;
  final Random random;
  final List<TopicPartition> partitions;

  /** When a record was written. */
  enum Phase {
    REPLICATED,
    LOST,
    AFTER_ELECTION
  }

  private record Written(int partition, Phase phase, Committed record) {}

  private final boolean compacted;
  private final boolean transactional;
  private final Map<String, Object> config = new HashMap<>();
  private final List<Written> committed = new ArrayList<>();
  private final List<Written> uncommitted = new ArrayList<>();
  private @Nullable KafkaProducer<String, String> producer;

  RandomRestoreTopic(Lab lab, long seed) {
    name = "incident-" + seed;
    random = new Random(new SplittableRandom(seed).nextLong());
    partitions =
        IntStream.range(0, 1 + random.nextInt(3))
            .mapToObj(number -> new TopicPartition(name, number))
            .toList();
    compacted = random.nextInt(3) == 0;
    transactional = random.nextBoolean();
    config.put("bootstrap.servers", lab.address(1));
    config.put("batch.size", 500 + random.nextInt(3_000));
    config.put(
        "compression.type",
        List.of("none", "gzip", "snappy", "lz4", "zstd").get(random.nextInt(5)));
    config.putAll(
        transactional
            ? Map.of("transactional.id", name, "transaction.timeout.ms", 600_000)
            : Map.of(
                "enable.idempotence",
                random.nextBoolean(),
                "max.in.flight.requests.per.connection",
                1));
    new Topics(lab.admin())
        .create(
            name,
            Collections.nCopies(partitions.size(), List.of(3, 2)),
            Map.of(
                "cleanup.policy",
                compacted ? "compact" : "delete",
                "segment.ms",
                "500",
                "min.cleanable.dirty.ratio",
                "0.01",
                "max.message.bytes",
                "" + (8_000 + random.nextInt(12_000))));
  }

  /** Writes groups of records. The last transaction before the loss may stay open across it. */
  void write(Phase phase, int groups) throws Exception {
    if (producer == null) {
      producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
      if (transactional) {
        producer.initTransactions();
      }
    }
    for (int group = 1; group <= groups; group++) {
      boolean staysOpen =
          transactional && phase == Phase.REPLICATED && group == groups && random.nextBoolean();
      if (transactional && uncommitted.isEmpty()) {
        producer.beginTransaction();
      }
      send(staysOpen ? Phase.LOST : phase);
      if (staysOpen) {
        return;
      }
      boolean abort = transactional && group != 2 && random.nextInt(4) == 0;
      if (abort) {
        producer.abortTransaction();
      } else if (transactional) {
        producer.commitTransaction();
      }
      committed.addAll(abort ? List.of() : uncommitted);
      uncommitted.clear();
    }
    producer.close();
    producer = null;
  }

  private void send(Phase phase) throws Exception {
    List<Future<?>> sent = new ArrayList<>();
    for (int left = 50 + random.nextInt(100); left > 0; left--) {
      byte[] value = new byte[20 + random.nextInt(400)];
      random.nextBytes(value);
      Committed record =
          new Committed(
              "key-" + random.nextInt(400),
              compacted && random.nextInt(8) == 0
                  ? null
                  : Base64.getEncoder().encodeToString(value));
      int partition = random.nextInt(partitions.size());
      sent.add(producer.send(new ProducerRecord<>(name, partition, record.key(), record.value())));
      uncommitted.add(new Written(partition, phase, record));
    }
    for (Future<?> one : sent) {
      one.get();
    }
  }

  private List<Committed> written(TopicPartition id, Phase... phases) {
    return Stream.of(phases)
        .flatMap(phase ->
            committed.stream()
                .filter(one -> one.partition() == id.partition() && one.phase() == phase))
        .map(Written::record)
        .toList();
  }

  /** What is restored so far follows the other records, without a gap. */
  void assertPrefix(Lab lab) throws Exception {
    if (!compacted) {
      Committed.read(lab, partitions)
          .forEach((id, read) ->
              assertThat(
                      written(id, Phase.REPLICATED, Phase.AFTER_ELECTION, Phase.LOST).stream()
                          .limit(read.size())
                          .toList())
                  .as("%s", id)
                  .isEqualTo(read));
    }
  }

  void assertRestored(Lab lab, Map<TopicPartition, JsonNode> balances) throws Exception {
    Committed.read(lab, partitions)
        .forEach((id, read) -> {
          JsonNode balance = balances.get(id);
          if (compacted) {
            assertThat(Committed.table(read))
                .as("%s", id)
                .isEqualTo(Committed.table(written(id, Phase.values())));
            assertThat(read.stream().filter(one -> one.value() != null))
                .doesNotHaveDuplicates()
                .isSubsetOf(written(id, Phase.values()));
          } else {
            assertThat(read)
                .as("%s", id)
                .isEqualTo(written(id, Phase.REPLICATED, Phase.AFTER_ELECTION, Phase.LOST));
            assertThat(
                    balance.findParents("fate").stream()
                        .filter(range -> range.get("fate").asText().equals("RESTORED"))
                        .mapToInt(range -> range.get("records").asInt())
                        .sum())
                .as("%s: %s", id, balance)
                .isEqualTo(written(id, Phase.LOST).size());
          }
          assertThat(balance.findValuesAsText("fate")).doesNotContain("PENDING");
          assertThat(balance.get("gone")).as("%s", id).isEmpty();
          assertThat(balance.get("interrupted").asBoolean()).isFalse();
        });
  }
}

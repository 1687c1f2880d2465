package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.LabSpec;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Draws the settings of clusters, topics and producers. */
final class RandomSettings {
  /**
   * With tiered storage, a further broker that never fails holds {@code __remote_log_metadata}.
   * Once that topic has lost records, followers of offloaded logs can never catch up.
   */
  static final int METADATA_BROKER = 5;

  private RandomSettings() {}

  static LabSpec cluster(long seed) {
    // The first values of java.util.Random hardly differ for consecutive seeds.
    RandomGenerator random = new SplittableRandom(seed);
    String release = pick(random, "4.4.0", "4.4.0", "3.9.2");
    release = System.getProperty("recovery.kafka", release);
    boolean tiered = random.nextBoolean() && !release.matches("3\\.[0-8]\\..*");
    Map<String, String> config = new TreeMap<>();
    config.put("log.flush.start.offset.checkpoint.interval.ms", pick(random, "300", "60000"));
    config.put("log.flush.offset.checkpoint.interval.ms", pick(random, "500", "60000"));
    config.put(
        "replica.high.watermark.checkpoint.interval.ms", pick(random, "300", "5000", "60000"));
    config.put("log.segment.delete.delay.ms", pick(random, "1000", "60000"));
    config.put("num.replica.fetchers", pick(random, "1", "1", "2"));
    config.put("transaction.state.log.num.partitions", "4");
    config.put("share.coordinator.state.topic.num.partitions", "4");
    // These only shorten pauses.
    config.put("log.initial.task.delay.ms", "300");
    config.put("log.cleaner.backoff.ms", "300");
    config.put("replica.fetch.backoff.ms", "200");
    config.put("replica.socket.timeout.ms", "3000");
    if (tiered) {
      String client = "rlmm.config.remote.log.metadata.common.client.";
      config.put(client + "request.timeout.ms", "2000");
      config.put(client + "socket.connection.setup.timeout.ms", "1000");
    }
    return LabSpec.defaults()
        .withKafkaVersion(release)
        .withTieredStorage(tiered)
        .withBrokers(tiered ? METADATA_BROKER : 4)
        .withLogDirsPerBroker(random.nextInt(1, 4))
        .withRacks(random.nextInt(4))
        .withBrokerConfig(config);
  }

  static Map<String, String> topic(RandomGenerator random, boolean tieredStorage) {
    Map<String, String> config = new TreeMap<>();
    config.put("min.insync.replicas", pick(random, "1", "1", "2", "2", "3"));
    config.put(
        "compression.type",
        pick(random, "producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"));
    config.put("message.timestamp.type", pick(random, "CreateTime", "LogAppendTime"));
    config.put("index.interval.bytes", pick(random, "0", "100", "4096"));
    config.put("preallocate", pick(random, "false", "false", "true"));
    config.put("segment.bytes", pick(random, "1048576", "4194304"));
    // Kafka 4 refuses a smaller segment.bytes; small segments are rolled by age.
    config.put("segment.ms", pick(random, "1", "2000", "604800000"));
    config.put("segment.index.bytes", pick(random, "1024", "4096", "65536"));
    if (tieredStorage && random.nextInt(5) < 2) {
      config.put("remote.storage.enable", "true");
      config.put("local.retention." + pick(random, "ms", "ms", "bytes"), "1");
    } else if (random.nextInt(3) == 0) {
      config.put("cleanup.policy", pick(random, "compact", "compact,delete"));
      config.put("min.cleanable.dirty.ratio", "0.01");
      config.put("segment.ms", "1");
    }
    return config;
  }

  static Map<String, String> producer(RandomGenerator random) {
    return Map.of(
        "compression.type", pick(random, "none", "gzip", "snappy", "lz4", "zstd"),
        "batch.size", pick(random, "300", "16384"));
  }

  private static String pick(RandomGenerator random, String... values) {
    return values[random.nextInt(values.length)];
  }
}

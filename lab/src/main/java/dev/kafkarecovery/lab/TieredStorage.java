package dev.kafkarecovery.lab;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Sets up tiered storage for a lab's brokers, with the remote segments in {@code DIR/remote}. */
public final class TieredStorage {

  /** The internal topic that lists the remote segments. It has two partitions in a lab. */
  public static final String METADATA_TOPIC = "__remote_log_metadata";

  /** The controller needs this setting too, to accept tiered topics. */
  static final String ENABLE = "remote.log.storage.system.enable";

  /** Not a class literal: the interface that it implements is only on the brokers' class path. */
  private static final String PLUGIN = "dev.kafkarecovery.lab.FileRemoteStorage";

  private static final String FOLDER = "remote";

  private TieredStorage() {}

  /** The batches in a partition's remote segments, in no order. Leaders can upload one twice. */
  public static List<LogBatch> batches(Lab lab, String topic, int partition) {
    return ReplicaLog.batches(List.of(lab.dir().resolve(FOLDER)), topic, partition);
  }

  /** Writes the plugin's jar and returns broker settings that offload within a second or two. */
  static Map<String, String> install(Path dir, int brokers) {
    String topic = "rlmm.config.remote.log.metadata.topic.";
    return Map.ofEntries(
        Map.entry(ENABLE, "true"),
        Map.entry("remote.log.storage.manager.class.name", PLUGIN),
        Map.entry(
            "remote.log.storage.manager.class.path", Jvm.jar(PLUGIN, Map.of(), dir).toString()),
        Map.entry("rsm.config.dir", dir.resolve(FOLDER).toString()),
        Map.entry("remote.log.metadata.manager.listener.name", "PLAINTEXT"),
        Map.entry(topic + "num.partitions", "2"),
        Map.entry(topic + "replication.factor", String.valueOf(Math.min(3, brokers))),
        Map.entry(topic + "min.isr", String.valueOf(Math.min(2, brokers))),
        Map.entry("remote.log.manager.task.interval.ms", "300"),
        Map.entry("log.retention.check.interval.ms", "300"),
        Map.entry("log.initial.task.delay.ms", "300"));
  }
}

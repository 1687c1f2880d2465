package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Replica.State;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecordSaver.Removal;
import dev.kafkarecovery.plan.RecordSaver.Saved;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;

/** Times for {@code bench/salvage-speed} the salvage of a large log and a copy of its files. */
final class SalvageSpeed {
  private static final TopicPartition BULK = new TopicPartition("bulk", 0);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private SalvageSpeed() {}

  /** Arguments: MiB, rounds, KiB of a batch, a folder. */
  public static void main(String[] arguments) throws Exception {
    int rounds = Integer.parseInt(arguments[1]);
    Path work = Path.of(arguments[3]);
    LabSpec spec = LabSpec.defaults().withBrokers(1).withDir(work.resolve("lab"));
    try (Lab lab = Lab.start(spec, line -> {})) {
      Properties client = new Properties();
      client.setProperty("bootstrap.servers", lab.bootstrapServers());
      lab.admin().createTopics(List.of(new NewTopic(BULK.topic(), 1, (short) 1))).all().get();
      write(client, Integer.parseInt(arguments[0]), Integer.parseInt(arguments[2]));
      Path log = lab.logDirs(1).get(0).resolve(BULK.toString());
      try (KafkaCluster cluster = KafkaCluster.open(client, Optional.empty(), Clock.systemUTC())) {
        PartitionState state =
            cluster.snapshot(Targets.of(Set.of(BULK)), LIMIT).partitions().get(0);
        for (int round = 1; round <= rounds; round++) {
          double copy = copy(log, Files.createDirectory(work.resolve("copy")));
          resetPeaks();
          Duration before = processorTime();
          double salvage = salvage(cluster, state, work.resolve("saved"));
          System.out.printf(
              Locale.ROOT,
              "round %d: copy %.2f s, salvage %.2f s, ratio of speeds %.2f, processor %.1f s, peak"
                  + " heap %d MiB%n",
              round,
              copy,
              salvage,
              copy / salvage,
              processorTime().minus(before).toMillis() / 1e3,
              peak() >> 20);
        }
      }
    }
  }

  private static void write(Properties client, int mib, int batchKib) {
    Properties config = new Properties();
    config.putAll(client);
    config.put("batch.size", batchKib * 1024);
    config.put("linger.ms", 50);
    byte[] value = new byte[1_000];
    new Random(1).nextBytes(value);
    ByteArraySerializer bytes = new ByteArraySerializer();
    try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(config, bytes, bytes)) {
      for (long n = 0; n < mib * 1_024L; n++) {
        var unused = producer.send(new ProducerRecord<>(BULK.topic(), value));
      }
    }
  }

  /** By cp, as one would type it, and then forced to disk. */
  private static double copy(Path log, Path to) throws Exception {
    long begin = System.nanoTime();
    String command = "cp \"$0\"/*.log \"$1\" && sync \"$1\"/*";
    Process copy =
        new ProcessBuilder("sh", "-c", command, log.toString(), to.toString()).inheritIO().start();
    if (copy.waitFor() != 0) {
      throw new IllegalStateException("the copy failed");
    }
    double seconds = (System.nanoTime() - begin) / 1e9;
    Utils.delete(to.toFile());
    return seconds;
  }

  /** As if a broker with an empty log were elected, which removes all of it. */
  private static double salvage(KafkaCluster cluster, PartitionState state, Path to)
      throws Exception {
    Replica elected =
        new Replica(
            2,
            State.ONLINE,
            Observed.known(new ReplicaLog(0, 0, List.of(), 0, OptionalLong.empty())));
    PartitionState offline = FakeLogs.partition(BULK, List.of(elected, state.replicas().get(0)));
    LogSource source =
        (id, topicId, broker, offset, maxBytes, limit) ->
            cluster.readLog(id, state.topicId(), broker, offset, maxBytes, limit);
    long begin = System.nanoTime();
    try (Salvager salvager = Salvager.open(to, "cluster", source)) {
      Saved saved =
          salvager.save(
              List.of(new Removal(offline, PlannedElection.of(offline, 2, Set.of(), ""), Map.of())),
              () -> false);
      if (!saved.failed().isEmpty() || salvager.bytesWritten() == 0) {
        throw new IllegalStateException("not saved: " + saved);
      }
    }
    double seconds = (System.nanoTime() - begin) / 1e9;
    Utils.delete(to.toFile());
    return seconds;
  }

  /** Of this JVM; a machine with other work to do delays it, but does not add to it. */
  private static Duration processorTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  private static List<MemoryPoolMXBean> heap() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .toList();
  }

  private static void resetPeaks() {
    System.gc();
    heap().forEach(MemoryPoolMXBean::resetPeakUsage);
  }

  private static long peak() {
    return heap().stream().mapToLong(pool -> pool.getPeakUsage().getUsed()).sum();
  }
}

package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.lab.KafkaDistribution;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Times for {@code bench/restore-speed} whole runs of the restore and of Kafka's producer test. */
final class RestoreSpeed {
  private static final TopicPartition BULK = new TopicPartition("bulk", 0);
  private static final int BATCH_BYTES = 256 * 1024;
  private static final Pattern AFTER_GC = Pattern.compile("->(\\d+)M");

  private final Lab lab;
  private final Path work;
  private final int recordBytes;
  private final long records;

  private RestoreSpeed(Lab lab, Path work, int mib, int recordBytes) {
    this.lab = lab;
    this.work = work;
    this.recordBytes = recordBytes;
    records = ((long) mib << 20) / recordBytes;
  }

  /** Arguments: MiB, rounds, bytes of a record, replicas, a folder. */
  public static void main(String[] arguments) throws Exception {
    Path work = Path.of(arguments[4]);
    LabSpec spec =
        LabSpec.defaults()
            .withBrokers(Integer.parseInt(arguments[3]))
            .withBrokerConfig(
                Map.of(
                    "log.segment.delete.delay.ms",
                    "100",
                    "log.initial.task.delay.ms",
                    "0",
                    "log.index.size.max.bytes",
                    "10485760"))
            .withDir(work.resolve("lab"));
    try (Lab lab = Lab.start(spec, line -> {})) {
      RestoreSpeed speed =
          new RestoreSpeed(
              lab, work, Integer.parseInt(arguments[0]), Integer.parseInt(arguments[2]));
      speed.save();
      for (int round = 1; round <= Integer.parseInt(arguments[1]); round++) {
        speed.round(round);
      }
    }
  }

  private void save() throws Exception {
    byte[] value = new byte[recordBytes];
    new Random(1).nextBytes(value);
    SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), value);
    LogSource source =
        (id, topicId, broker, offset, maxBytes, limit) -> {
          SimpleRecord[] batch =
              new SimpleRecord[(int) Math.min(records - offset, 1 + BATCH_BYTES / recordBytes)];
          Arrays.fill(batch, record);
          return Observed.known(
              new LogChunk(
                  MemoryRecords.withIdempotentRecords(
                          offset, Compression.NONE, 7, (short) 0, (int) offset, 1, batch)
                      .buffer(),
                  0,
                  records));
        };
    FakeLogs logs = new FakeLogs();
    logs.log(BULK, 2).skip(Math.toIntExact(records));
    try (Salvager salvager = Salvager.open(work.resolve("saved"), "cluster", source)) {
      salvager.save(List.of(logs.election(BULK, 0, 2)), () -> false);
    }
  }

  private void round(int round) throws Exception {
    double stock =
        time(
            "stock-" + round,
            topic -> producerTest(topic, "--record-size", "" + recordBytes, "batch.size=16384"));
    Path payload = Files.writeString(work.resolve("payload"), "x".repeat(recordBytes));
    double tuned =
        time(
            "tuned-" + round,
            topic ->
                producerTest(
                    topic, "--payload-file", payload.toString(), "batch.size=" + BATCH_BYTES));
    double restore = time("restored-" + round, this::restore);
    int heap =
        AFTER_GC
            .matcher(Files.readString(work.resolve("gc.log")))
            .results()
            .mapToInt(match -> Integer.parseInt(match.group(1)))
            .max()
            .orElseThrow();
    System.out.printf(
        Locale.ROOT,
        "round %d: %d records, restore %.1f s, producer test %.1f s (ratio of speeds %.2f), tuned %.1f s (%.2f), heap after GC %d MiB%n",
        round,
        records,
        restore,
        stock,
        stock / restore,
        tuned,
        tuned / restore,
        heap);
  }

  private ProcessBuilder producerTest(
      String topic, String payloadOption, String payload, String batchSize) {
    return new ProcessBuilder(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx512m",
        "-cp",
        KafkaDistribution.resolve(lab.kafkaVersion(), line -> {}) + "/*",
        "-Dlogback.configurationFile=" + work.resolve("quiet.xml"),
        "org.apache.kafka.tools.ProducerPerformance",
        "--bootstrap-server",
        lab.bootstrapServers(),
        "--topic",
        topic,
        "--num-records",
        "" + records,
        "--throughput",
        "-1",
        payloadOption,
        payload,
        "--command-property",
        "acks=all",
        batchSize);
  }

  private ProcessBuilder restore(String topic) {
    ProcessBuilder command =
        new ProcessBuilder(
            KafkaDistribution.home().resolve("bin/kafka-salvage").toString(),
            "produce",
            work.resolve("saved").toString(),
            "--to-topic",
            topic,
            "--yes",
            "--bootstrap-server",
            lab.bootstrapServers());
    command.environment().put("XDG_STATE_HOME", work.toString());
    command.environment().put("XDG_CONFIG_HOME", work.toString());
    command.environment().put("KAFKA_RECOVERY_HEAP_OPTS", "-Xmx256m");
    command
        .environment()
        .merge("KAFKA_RECOVERY_OPTS", " -Xlog:gc:file=" + work.resolve("gc.log"), String::concat);
    return command;
  }

  /** The seconds that a process takes to fill a new topic. */
  private double time(String topic, Function<String, ProcessBuilder> command) throws Exception {
    var id = new org.apache.kafka.common.TopicPartition(topic, 0);
    Topics topics = new Topics(lab.admin());
    topics.create(topic, List.of(lab.brokerIds()), Map.of("file.delete.delay.ms", "0"));
    topics.await("a leader", List.of(id), info -> info.leader() != null);
    Files.writeString(
        work.resolve("quiet.xml"), "<configuration><root level='OFF'/></configuration>");
    Path output = work.resolve("output");
    ProcessBuilder process =
        command.apply(topic).redirectErrorStream(true).redirectOutput(output.toFile());
    long begin = System.nanoTime();
    int status = process.start().waitFor();
    double seconds = (System.nanoTime() - begin) / 1e9;
    if (status != 0
        || lab.admin()
                .listOffsets(Map.of(id, OffsetSpec.latest()))
                .partitionResult(id)
                .get()
                .offset()
            != records) {
      throw new IllegalStateException(topic + " is incomplete: " + Files.readString(output));
    }
    lab.admin().deleteTopics(List.of(topic)).all().get();
    return seconds;
  }
}

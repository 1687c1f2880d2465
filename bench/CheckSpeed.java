package bench;

import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.file.JournalFolder;
import dev.kafkarecovery.journal.file.JournalSeal;
import dev.kafkarecovery.journal.repairs.FindingSummary;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.store.Json;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * The cluster, the journals and the checks of bench/check-speed. Arguments: the path of
 * kafka-recovery, and megabytes.
 */
final class CheckSpeed {
  private static final TopicPartition OFFSETS = new TopicPartition("__consumer_offsets", 0);
  private static final String TOPIC = "events";
  private static final int PARTITIONS = 5;
  private static final int GROUPS = 1_000;
  private static final int DAY_SECONDS = 86_400;

  /** Only the last batch has a commit of this group, so a finding shows that all were read. */
  private static final String LAST_GROUP = "a-last-group";

  private final Lab lab;
  private final String program;

  private CheckSpeed(Lab lab, String program) {
    this.lab = lab;
    this.program = program;
  }

  public static void main(String[] arguments) throws Exception {
    Map<String, String> config =
        Map.of(
            "offsets.topic.num.partitions",
            "1",
            "log.index.size.max.bytes",
            "10485760",
            "min.insync.replicas",
            "1",
            "transaction.state.log.replication.factor",
            "1",
            "log.cleaner.min.compaction.lag.ms",
            "86400000");
    try (Lab lab =
        Lab.start(LabSpec.defaults().withBrokers(2).withBrokerConfig(config), Progress.silent())) {
      new CheckSpeed(lab, arguments[0]).measure(Long.parseLong(arguments[1]) * 1_000_000);
    }
  }

  private void measure(long bytes) throws Exception {
    Topics topics = new Topics(lab.admin());
    topics.createInternal(OFFSETS.topic(), List.of(List.of(2, 1)));
    topics.create(TOPIC, Collections.nCopies(PARTITIONS, List.of(1, 2)), Map.of());
    String clusterId = lab.admin().describeCluster().clusterId().get();
    lab.stopBroker(1);
    lab.stopBroker(2);
    Path disk = lab.logDirs(2).get(0);
    writeCommits(disk.resolve(OFFSETS.toString()), bytes);
    lab.startBroker(2);
    lab.awaitServing(2);
    Await.until("the commits to load", Duration.ofMinutes(10), this::commitsLoaded);
    run("served", "\"applicationsWork\" : true", "check");

    lab.stopBroker(2);
    lab.startBroker(1);
    lab.awaitServing(1);
    run(
        "election, with its save",
        "\"exitStatus\" : 0",
        "elect",
        "--all-offline-partitions",
        "--lost-brokers",
        "2",
        "--log-dirs",
        disk.toString(),
        "--yes");
    run("truncated", LAST_GROUP, "check");
    run("truncated, again", LAST_GROUP, "check");

    Path folder = Path.of(System.getenv("XDG_STATE_HOME"), "kafka-recovery-console");
    Instant dayAgo = Instant.now().minusSeconds(DAY_SECONDS);
    for (int minute = 0; minute < DAY_SECONDS / 60; minute++) {
      writeJournal(folder, clusterId, dayAgo.plusSeconds(60L * minute + 1), 1, 0);
    }
    for (int pause : List.of(60, 2)) {
      long size = writeJournal(folder, clusterId, dayAgo, DAY_SECONDS / pause, pause);
      String name = "1,440 journals, and one of %d MB".formatted(size / 1_000_000);
      run(name, LAST_GROUP, "check");
      run("their report", "\"unread\" : [ ]", "report");
    }
  }

  private boolean commitsLoaded() {
    try {
      return lab.admin()
              .listConsumerGroupOffsets(LAST_GROUP)
              .partitionsToOffsetAndMetadata()
              .get()
              .size()
          == PARTITIONS;
    } catch (ExecutionException loading) {
      return false;
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private void run(String name, String expected, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--bootstrap-server", lab.bootstrapServers(), "--output", "json"));
    long begun = System.nanoTime();
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    int status = process.waitFor();
    System.out.printf(
        "%-36s %6.1f s, status %d%n", name, (System.nanoTime() - begun) / 1e9, status);
    if (!output.contains(expected)) {
      throw new IllegalStateException("%s is missing from %s".formatted(expected, output));
    }
  }

  /** Fills an empty log with a batch for each commit request. Kafka rebuilds the index. */
  private static void writeCommits(Path log, long bytes) throws IOException {
    Files.delete(log.resolve("%020d.index".formatted(0)));
    try (var out =
        new BufferedOutputStream(
            Files.newOutputStream(log.resolve("%020d.log".formatted(0))), 1 << 20)) {
      long batches = 0;
      for (long written = 0; written < bytes; batches++) {
        byte[] batch = commits(batches * PARTITIONS, "group-" + batches % GROUPS);
        out.write(batch);
        written += batch.length;
      }
      out.write(commits(batches * PARTITIONS, LAST_GROUP));
      System.out.printf("%,d commits%n", (batches + 1) * PARTITIONS);
    }
  }

  /** Commits offset 0 of every partition, with key version 1 and value version 3. */
  private static byte[] commits(long baseOffset, String group) {
    long now = System.currentTimeMillis();
    SimpleRecord[] records = new SimpleRecord[PARTITIONS];
    for (int partition = 0; partition < PARTITIONS; partition++) {
      ByteBuffer key = ByteBuffer.allocate(64).putShort((short) 1);
      for (String text : List.of(group, TOPIC)) {
        key.putShort((short) text.length()).put(text.getBytes(StandardCharsets.UTF_8));
      }
      ByteBuffer value = ByteBuffer.allocate(24).putShort((short) 3);
      value.putLong(0).putInt(-1).putShort((short) 0).putLong(now);
      records[partition] = new SimpleRecord(now, key.putInt(partition).flip(), value.flip());
    }
    ByteBuffer batch = MemoryRecords.withRecords(baseOffset, Compression.NONE, 0, records).buffer();
    byte[] bytes = new byte[batch.remaining()];
    batch.get(bytes);
    return bytes;
  }

  /** Writes checks whose findings all differ, so many seconds apart. Gives the journal's size. */
  private static long writeJournal(
      Path folder, String clusterId, Instant begun, int checks, int pause) throws IOException {
    Path file = folder.resolve(JournalFolder.name(begun, Integer.MAX_VALUE));
    try (var out = Files.newBufferedWriter(file)) {
      for (int check = 0; check < checks; check++) {
        Instant at = begun.plusSeconds((long) check * pause);
        String event = Json.line(IncidentEvent.Repairs.of(List.of(findings(at))).get(0));
        out.write(
            JournalSeal.sealed(
                "{\"at\":\"%s\",\"event\":\"incident\",\"clusterId\":\"%s\",\"events\":[%s],\"run\":\"1\"}"
                    .formatted(at, clusterId, event)));
        out.newLine();
      }
    }
    return Files.size(file);
  }

  private static RepairEvent findings(Instant at) {
    List<FindingSummary> findings = new ArrayList<>();
    for (String kind : List.of("BELOW_MIN_ISR", "REPLICAS_OFFLINE", "LEADERS_NOT_SERVING")) {
      List<String> names = new ArrayList<>();
      for (int name = 0; name < 100; name++) {
        names.add("orders.events." + (at.getEpochSecond() + name) % 1_000 + "-" + findings.size());
      }
      findings.add(new FindingSummary(kind, names.size(), names));
    }
    return new RepairEvent.Checked(findings);
  }
}

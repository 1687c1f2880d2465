package dev.kafkarecovery.cli;

import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Replication;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.node.disk.MetadataLogWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** The disks, the metadata log and the salvage directories of a {@link SimulatedPartition}. */
record SimulatedFiles(Path folder, SimulatedPartition partition) {
  static final String SALVAGE = "saved";

  Path disk(int broker) {
    return folder.resolve("disk" + broker);
  }

  /** Writes the log directory of a broker that stops now. */
  void writeDisk(int broker, boolean clean) throws IOException {
    Replication.Log log = partition.log(broker);
    Path disk = new DiskFolder(disk(broker), broker, FakeCluster.ID).directory;
    Path logFolder = Files.createDirectory(disk.resolve(SimulatedPartition.ID.toString()));
    Files.writeString(
        logFolder.resolve("partition.metadata"),
        "version: 0\ntopic_id: " + SimulatedPartition.TOPIC_ID);
    StringBuilder epochs = new StringBuilder("0\n" + log.epochStarts().size() + "\n");
    log.epochStarts().forEach((epoch, start) -> epochs.append(epoch + " " + start + "\n"));
    Files.writeString(logFolder.resolve("leader-epoch-checkpoint"), epochs);
    String segment = "%020d".formatted(log.start());
    Files.write(
        logFolder.resolve(segment + ".log"), Utils.toArray(partition.bytes(broker, log.start())));
    Files.createFile(logFolder.resolve(segment + ".index"));
    Files.createFile(logFolder.resolve(segment + ".timeindex"));
    checkpoint(disk.resolve("replication-offset-checkpoint"), partition.highWatermark(broker));
    checkpoint(disk.resolve("recovery-point-offset-checkpoint"), clean ? log.end() : log.start());
    checkpoint(disk.resolve("log-start-offset-checkpoint"), log.start());
    if (clean) {
      Files.writeString(disk.resolve(".kafka_cleanshutdown"), "{\"version\":0,\"brokerEpoch\":7}");
    }
    for (Path file : below(disk)) {
      Files.setLastModifiedTime(
          file, FileTime.from(partition.now.minusSeconds(file.startsWith(logFolder) ? 10 : 0)));
    }
  }

  private static void checkpoint(Path file, long offset) throws IOException {
    Files.writeString(file, "0\n1\n%s 0 %d\n".formatted(SimulatedPartition.ID.topic(), offset));
  }

  /** Writes the controller's metadata log up to now, and returns its folder. */
  Path writeMetadataLog() throws IOException {
    Path directory = folder.resolve("controller");
    try (MetadataLogWriter writer = new MetadataLogWriter(directory)) {
      writer.create(SimulatedCluster.BYSTANDER, 1);
      writer.change(SimulatedCluster.BYSTANDER, 0, "isr=3,4");
      writer.change(SimulatedCluster.BYSTANDER, 0, "isr=4 leader=4");
      writer.create(SimulatedPartition.ID.topic(), 1);
      for (SimulatedPartition.Change change : partition.changes) {
        writer.change(SimulatedPartition.ID.topic(), 0, change.fields());
      }
      writer.idle();
    }
    // The writer has a clock of its own, so the records get their simulated times here.
    Path segment = segments(directory).get(0);
    List<Record> records = read(segment);
    List<Instant> times =
        new ArrayList<>(
            Collections.nCopies(
                records.size() - partition.changes.size() - 1, SimulatedPartition.CREATED));
    partition.changes.forEach(change -> times.add(change.at()));
    times.add(partition.now);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int offset = 0; offset < records.size(); offset++) {
      SimpleRecord record =
          new SimpleRecord(
              times.get(offset).toEpochMilli(), Utils.toArray(records.get(offset).value()));
      bytes.writeBytes(
          Utils.toArray(MemoryRecords.withRecords(offset, Compression.NONE, 1, record).buffer()));
    }
    return Files.write(segment, bytes.toByteArray()).getParent();
  }

  /** The files with records in all salvage directories. */
  List<Path> salvageFiles() throws IOException {
    return segments(folder).stream()
        .filter(file -> folder.relativize(file).toString().startsWith(SALVAGE))
        .toList();
  }

  /** The values in the salvage files, read without the product. */
  Set<String> savedValues() throws IOException {
    Set<String> values = new HashSet<>();
    for (Path file : salvageFiles()) {
      read(file).forEach(record -> values.add(Utils.utf8(record.value())));
    }
    return values;
  }

  private static List<Record> read(Path segment) throws IOException {
    return Utils.toList(
        MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment))).records());
  }

  private static List<Path> segments(Path directory) throws IOException {
    return below(directory).stream().filter(file -> file.toString().endsWith(".log")).toList();
  }

  private static List<Path> below(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.sorted().toList();
    }
  }
}

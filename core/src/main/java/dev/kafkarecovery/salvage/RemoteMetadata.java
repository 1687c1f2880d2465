package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.plan.ReplicaRanking;
import dev.kafkarecovery.plan.Truncation;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * What {@code __remote_log_metadata} says. It is read from replicas and disks, because it may be
 * offline itself, and an election may have truncated its leader.
 *
 * @param unread why segments may be missing from it, as clauses for users
 */
public record RemoteMetadata(List<RemoteSegment> segments, List<String> unread) {
  public static final String TOPIC = "__remote_log_metadata";

  private static final int CHUNK_BYTES = 4 * 1024 * 1024;
  private static final Duration READ_TIME_LIMIT = Duration.ofSeconds(10);

  /** Reads the newest log of each of the topic's partitions, and what other logs have besides. */
  public static RemoteMetadata read(
      List<PartitionState> partitions, LogSource logs, Predicate<RemoteSegment> wanted)
      throws InterruptedException {
    RemoteMetadataRecords records = new RemoteMetadataRecords(wanted);
    List<String> unread = new ArrayList<>();
    for (PartitionState partition : partitions) {
      List<Replica> readable =
          ReplicaRanking.rank(partition).stream()
              .filter(replica -> replica.readable() && replica.log().isKnown())
              .toList();
      if (readable.isEmpty()) {
        Replica best =
            partition.replicas().stream()
                .filter(Replica::readable)
                .findFirst()
                .orElse(partition.replicas().get(0));
        unread.add(
            "%s cannot be read: %s"
                .formatted(
                    partition.id(),
                    best.readable() ? RangeSaver.text(best.log()) : "no replica is live"));
        continue;
      }
      if (partition.offline()
          && readable.stream()
              .noneMatch(replica -> partition.lastInSync().contains(replica.broker()))) {
        unread.add(
            "%s is offline, and no replica that was in sync can be read".formatted(partition.id()));
      }
      ReplicaLog newest = readable.get(0).log().asOptional().orElseThrow();
      for (Replica replica : readable) {
        ReplicaLog log = replica.log().asOptional().orElseThrow();
        long from =
            replica.equals(readable.get(0))
                ? log.startOffset()
                : Truncation.offset(newest, log).orElse(log.startOffset());
        read(partition, replica.broker(), new Offsets(from, log.endOffset()), logs, records)
            .ifPresent(why ->
                unread.add("%s on broker %d: %s".formatted(partition.id(), replica.broker(), why)));
      }
    }
    return new RemoteMetadata(records.segments(), unread);
  }

  /** Gives why not all of it was read. */
  private static Optional<String> read(
      PartitionState partition,
      int broker,
      Offsets offsets,
      LogSource logs,
      RemoteMetadataRecords records)
      throws InterruptedException {
    Optional<String> fault = Optional.empty();
    long position = offsets.from();
    while (position < offsets.to()) {
      Observed<LogChunk> answer =
          logs.readLog(
              partition.id(), partition.topicId(), broker, position, CHUNK_BYTES, READ_TIME_LIMIT);
      if (!(answer instanceof Observed.Known<LogChunk> chunk)) {
        return Optional.of(RangeSaver.text(answer));
      }
      long next = chunk.value().startOffset();
      if (next > position) {
        fault = Optional.of("offset %d is deleted or damaged".formatted(position));
      }
      for (RecordBatch batch : MemoryRecords.readableRecords(chunk.value().batches()).batches()) {
        if (!batch.isValid() || !add(batch, records)) {
          fault =
              Optional.of(
                  "offset %d is damaged or has an unknown format".formatted(batch.baseOffset()));
        }
        next = batch.nextOffset();
      }
      position = next > position ? next : offsets.to();
    }
    return fault;
  }

  private static boolean add(RecordBatch batch, RemoteMetadataRecords records) {
    boolean understood = true;
    for (Record record : batch) {
      if (record.hasValue() && !batch.isControlBatch()) {
        understood &= records.add(record.value());
      }
    }
    return understood;
  }
}

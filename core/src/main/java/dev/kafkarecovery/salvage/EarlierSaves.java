package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.salvage.SavedRange.SavedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/** The files that other runs have saved, so that their records need not cross a slow line again. */
final class EarlierSaves {
  static final EarlierSaves NONE = new EarlierSaves(List::of);

  /** A file that a manifest lists. */
  record ListedFile(Path path, SavedFile listed) {
    /** Reads the file, and returns whether it is as listed and ends with this batch. */
    boolean isIntactUpTo(RecordBatch last) {
      try {
        BatchSummary summary = BatchSummary.of(path);
        return summary.is(listed) && summary.endsWith(last);
      } catch (IOException e) {
        DebugLog.failure("reading a file of an earlier save", e);
        return false;
      }
    }

    /** Copies the batches with records of a range. */
    void copyTo(ReplicaFiles files, SavedRange.Offsets range) throws IOException {
      try (FileRecords batches = FileRecords.open(path.toFile(), /* mutable= */ false)) {
        for (RecordBatch batch : batches.batches()) {
          if (batch.lastOffset() >= range.from()) {
            ByteBuffer buffer = ByteBuffer.allocate(batch.sizeInBytes());
            batch.writeTo(buffer);
            files.append(buffer.flip(), range.to());
          }
        }
      }
      files.finish();
    }
  }

  private record LogId(TopicPartition id, String topicId, int broker) {
    LogId(TruncatedRange range) {
      this(range.partition(), range.topicId(), range.broker());
    }
  }

  private record Save(Path salvage, SavedRange saved) {}

  private final Supplier<List<Path>> directories;
  private @Nullable Map<LogId, Save> byLog;

  /**
   * @param directories asked for only once there is something to save
   */
  EarlierSaves(Supplier<List<Path>> directories) {
    this.directories = directories;
  }

  /** Returns the files of the latest save of a range's replica that end within a part of it. */
  List<ListedFile> of(TruncatedRange range, SavedRange.Offsets part) {
    Save save = byLog().get(new LogId(range));
    if (save == null) {
      return List.of();
    }
    List<ListedFile> files = new ArrayList<>();
    for (SavedFile file : save.saved().files()) {
      // A file that skips offsets may be of a copy that lacked a segment.
      if (!file.skipsOffsets()
          && part.from() <= file.lastOffset()
          && file.lastOffset() < part.to()) {
        files.add(
            new ListedFile(save.saved().directory(save.salvage()).resolve(file.name()), file));
      }
    }
    return List.copyOf(files);
  }

  private synchronized Map<LogId, Save> byLog() {
    if (byLog == null) {
      Map<LogId, Save> found = new HashMap<>();
      for (Path salvage : directories.get()) {
        try {
          for (SavedRange saved : SalvageContents.read(salvage).ranges()) {
            found.merge(
                new LogId(saved.range()),
                new Save(salvage, saved),
                BinaryOperator.maxBy(Comparator.comparing(save -> save.saved().savedAt())));
          }
        } catch (SalvageException e) {
          DebugLog.failure("reading the manifest of an earlier save", e);
        }
      }
      byLog = found;
    }
    return byLog;
  }
}

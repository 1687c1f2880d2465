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

  /** A file that is as its manifest says. */
  record IntactFile(Path path, BatchSummary summary) {
    /** Copies the batches with records of a range. */
    void copyTo(ReplicaFiles files, TruncatedRange range) throws IOException {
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

  /**
   * Reads the latest save of a range's replica, and returns its intact files that end within that
   * range.
   */
  List<IntactFile> of(TruncatedRange range) {
    Save save = byLog().get(new LogId(range));
    List<IntactFile> intact = new ArrayList<>();
    if (save == null) {
      return intact;
    }
    for (SavedFile file : save.saved().files()) {
      // A file that skips offsets may be of a copy that lacked a segment.
      boolean complete = file.records() == file.lastOffset() - file.firstOffset() + 1;
      if (!complete || file.lastOffset() < range.from() || file.lastOffset() >= range.to()) {
        continue;
      }
      Path path = save.saved().directory(save.salvage()).resolve(file.name());
      try {
        BatchSummary summary = BatchSummary.of(path);
        if (summary.is(file)) {
          intact.add(new IntactFile(path, summary));
        }
      } catch (IOException e) {
        DebugLog.failure("reading a file of an earlier save", e);
      }
    }
    return intact;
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

package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.salvage.SavedRange.SavedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.AbstractIterator;
import org.jspecify.annotations.Nullable;

/** The batches of a saved range. Only their headers are read until their records are asked for. */
public final class SavedBatches extends AbstractIterator<RecordBatch> implements AutoCloseable {
  private final Path folder;
  private final Iterator<SavedFile> files;
  private @Nullable FileRecords file;
  private Iterator<? extends RecordBatch> batches = Collections.emptyIterator();

  SavedBatches(Path salvage, SavedRange saved) {
    folder = saved.directory(salvage);
    files = saved.files().iterator();
  }

  /** Visits every batch of a range in this salvage directory. */
  public static void forEach(Path salvage, SavedRange saved, Consumer<RecordBatch> visitor) {
    try (SavedBatches all = new SavedBatches(salvage, saved)) {
      all.forEachRemaining(visitor);
    }
  }

  /** Returns the offsets of each leader epoch in a saved range, oldest first. */
  public static List<EpochRange> epochs(Path salvage, SavedRange saved) {
    List<EpochRange> ranges = new ArrayList<>();
    forEach(salvage, saved, batch -> extend(ranges, batch));
    return ranges;
  }

  static void extend(List<EpochRange> ranges, RecordBatch next) {
    int last = ranges.size() - 1;
    boolean sameEpoch = last >= 0 && ranges.get(last).epoch() == next.partitionLeaderEpoch();
    long from = sameEpoch ? ranges.remove(last).from() : next.baseOffset();
    ranges.add(new EpochRange(next.partitionLeaderEpoch(), from, next.nextOffset()));
  }

  @Override
  protected RecordBatch makeNext() {
    while (!batches.hasNext()) {
      close();
      if (!files.hasNext()) {
        return allDone();
      }
      SavedFile next = files.next();
      Path path = folder.resolve(next.name());
      try {
        file = FileRecords.open(path.toFile(), /* mutable= */ false);
        if (file.sizeInBytes() != next.bytes()) {
          throw new IOException("its size does not match the manifest");
        }
        batches = file.batches().iterator();
      } catch (IOException e) {
        throw new SalvageException("%s cannot be read".formatted(path), e);
      }
    }
    return batches.next();
  }

  @Override
  public void close() {
    if (file != null) {
      // FileRecords.close would force the file to disk first.
      Utils.closeQuietly(file.channel(), "saved records");
    }
  }
}

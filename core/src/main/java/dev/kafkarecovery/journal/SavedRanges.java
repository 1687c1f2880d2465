package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.RecordSpan;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TruncatedRange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The ranges that this incident has saved, and whose files are still in place. */
public final class SavedRanges {
  private final Map<TopicPartition, List<SavedRange>> ranges = new HashMap<>();

  private final Map<List<Object>, List<SavedRange>> byDirectory = new HashMap<>();

  public SavedRanges(IncidentHistory history) {
    for (Path directory : history.salvage().directories()) {
      try {
        for (SavedRange saved : SalvageContents.read(directory).ranges()) {
          if (saved.inPlace(directory)) {
            byDirectory
                .computeIfAbsent(
                    List.of(directory, saved.range().partition()), any -> new ArrayList<>())
                .add(saved);
            ranges.computeIfAbsent(saved.range().partition(), id -> new ArrayList<>()).add(saved);
          }
        }
      } catch (SalvageException e) {
        // Records in a directory that was moved or damaged count as not saved.
      }
    }
  }

  public List<SavedRange> of(TopicPartition id) {
    return ranges.getOrDefault(id, List.of());
  }

  /** Whether the records of a journalled save are still in its directory. */
  boolean hold(IncidentEvent.Saved save) {
    RecordSpan span = save.span();
    int lastEpoch = PartitionEvents.offsets(save).lastEpoch();
    for (SavedRange saved :
        byDirectory.getOrDefault(List.of(Path.of(save.directory()), span.partition()), List.of())) {
      TruncatedRange range = saved.range();
      // Remote segments are saved again with the disk's records that continue them.
      int epoch = saved.lastEpoch().orElse(lastEpoch);
      boolean sameHistory =
          lastEpoch < 0
              || epoch == lastEpoch
              || (epoch > lastEpoch
                  && range.to() > span.toOffset()
                  && range.broker() == span.broker());
      if (sameHistory && range.from() <= span.fromOffset() && span.toOffset() <= range.to()) {
        return true;
      }
    }
    return false;
  }

  public boolean hold(LogTail tail) {
    for (SavedRange saved : of(tail.id())) {
      TruncatedRange range = saved.range();
      boolean sameLog = range.broker() == tail.broker() && range.topicId().equals(tail.topicId());
      boolean fillsGap =
          saved.lostSegments().orElse(List.of()).stream()
              .anyMatch(lost -> tail.hasSegmentIn(lost.from(), lost.to()));
      if (sameLog
          && !fillsGap
          && range.from() <= tail.from()
          && range.to() == tail.to()
          && tail.mayEndIn(saved.lastEpoch())) {
        return true;
      }
    }
    return false;
  }
}

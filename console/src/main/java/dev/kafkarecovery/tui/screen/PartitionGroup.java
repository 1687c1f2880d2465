package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.text.partitions.OfflineCaseText;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Partitions that are shown together, and their totals. */
final class PartitionGroup {
  /** What the partitions of a group have in common: a cause, a topic, a failure, or nothing. */
  record Key(String title, boolean online) {
    static final Key ALL = new Key("All partitions", /* online= */ false);
    static final Key FAILED = new Key("Not recovered", /* online= */ false);
    private static final Key TO_CHECK = new Key("Back online, to check", /* online= */ true);

    /** By cause, with failures and unexpected leaders in groups of their own. */
    static Key of(PartitionIndex.Profile profile) {
      if (profile.failure() == PartitionIndex.Failure.PRESENT) {
        return FAILED;
      }
      return profile.alarm()
          ? TO_CHECK
          : new Key(OfflineCaseText.cause(profile.cause()), !profile.offline());
    }

    /** Whether the group shows all its rows unless it is closed. */
    boolean alarming() {
      return equals(FAILED) || equals(TO_CHECK);
    }
  }

  /** The partitions of a group that have one profile. */
  record Part(PartitionIndex.Profile profile, Decision example, int count) {}

  private final Key key;
  private final List<PartitionIndex.Profile> profiles;
  private final List<PartitionIndex.Entry> entries = new ArrayList<>(1);
  private long lost;
  private long abandoned;
  private long size;
  private int selected;
  private int worst;
  private @Nullable List<Part> parts;

  PartitionGroup(Key key, List<PartitionIndex.Profile> profiles) {
    this.key = key;
    this.profiles = profiles;
  }

  void add(PartitionIndex.Entry entry) {
    if (entry.lost > (entries.isEmpty() ? 0 : worst().lost)) {
      worst = entries.size();
    }
    entries.add(entry);
    lost += entry.lost;
    abandoned += entry.abandoned;
    size += Math.max(0, entry.size);
    selected += entry.selected ? 1 : 0;
  }

  Key key() {
    return key;
  }

  List<PartitionIndex.Entry> entries() {
    return entries;
  }

  /** Returns the first of the partitions that lose the most current records. */
  PartitionIndex.Entry worst() {
    return entries.get(worst);
  }

  /** The counted records that elections remove, current or abandoned. */
  long truncated() {
    return lost + abandoned;
  }

  /** Of the partitions whose size is known. */
  long size() {
    return size;
  }

  boolean selected() {
    return selected == entries.size();
  }

  /** Takes note that so many more of its partitions are selected. */
  void selected(int more) {
    selected += more;
  }

  List<Part> parts() {
    if (parts == null) {
      int[] counts = new int[profiles.size()];
      List<PartitionIndex.Entry> examples = new ArrayList<>();
      for (PartitionIndex.Entry entry : entries) {
        if (counts[entry.profile]++ == 0) {
          examples.add(entry);
        }
      }
      parts =
          examples.stream()
              .map(entry ->
                  new Part(profiles.get(entry.profile), entry.decision, counts[entry.profile]))
              .toList();
    }
    return parts;
  }

  int count(Predicate<PartitionIndex.Profile> wanted) {
    int count = 0;
    for (Part part : parts()) {
      count += wanted.test(part.profile()) ? part.count() : 0;
    }
    return count;
  }

  /** If the recommended or designated leaders are elected. */
  DataLoss loss() {
    List<DataLoss> losses =
        new ArrayList<>(
            List.of(new DataLoss(OptionalLong.of(lost), 0, abandoned, 0, List.of(), List.of())));
    parts().forEach(part -> losses.add(part.profile().uncertainty()));
    return DataLoss.sum(losses);
  }
}

package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.text.records.RestoreReview;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.widget.Binding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A control key of a review. A review binds only those that apply, so the help and the manual list
 * them from here.
 */
public record ReviewKey(char letter, String help) {
  static final ReviewKey LOSSLESS = new ReviewKey('d', "skip elections that may lose data");
  static final ReviewKey OFFSETS_FIRST =
      new ReviewKey('o', "elect the partitions of __consumer_offsets alone");
  static final ReviewKey EXPORT = new ReviewKey('e', "write this to a plan file");
  static final ReviewKey LOWER_FACTOR =
      new ReviewKey('d', "allow or refuse a lower replication factor");
  static final ReviewKey THROTTLE = new ReviewKey('t', "set a throttle");
  static final ReviewKey SAVE_MOVE =
      new ReviewKey('e', "write the plan for kafka-reassign-partitions.sh");
  static final ReviewKey ONLY_TOPIC = new ReviewKey('o', "review only one topic");
  static final ReviewKey KEEP =
      new ReviewKey('k', "switch between rewinding and keeping uncertain commits");
  static final ReviewKey ONLY_GROUP =
      new ReviewKey('o', "review only one group, if its commits are uncertain or unreadable");
  static final ReviewKey ONLY_ID = new ReviewKey('o', "review only one transactional ID");
  static final ReviewKey TIMESTAMPS =
      new ReviewKey('t', "switch between original and new timestamps");
  static final ReviewKey MOVE_GROUPS =
      new ReviewKey(
          'k', "move stopped groups past the restored records that they had read, or leave them");
  static final ReviewKey TOPICS = new ReviewKey('p', "choose the topics to restore");
  static final ReviewKey WITHHELD =
      new ReviewKey('w', "choose the applications' positions and state to restore too");
  static final ReviewKey GUESS = new ReviewKey('g', "correct the guess of what a topic is for");

  /** Restores the records of a doubtful class, or leaves them out. */
  static ReviewKey of(RecordStatus status) {
    return new ReviewKey(
        Objects.requireNonNull(RestoreReview.KEYS.get(status)),
        "restore or leave out: " + RestoreReview.label(status));
  }

  /** The help for each key, under the name of its review. */
  public static Map<String, Map<Key, String>> byReview() {
    List<ReviewKey> restore = new ArrayList<>();
    RestoreReview.KEYS.keySet().forEach(status -> restore.add(of(status)));
    restore.addAll(List.of(MOVE_GROUPS, TIMESTAMPS, TOPICS, WITHHELD, GUESS));
    Map<String, Map<Key, String>> keys = new LinkedHashMap<>();
    keys.put("Election review", helpOf(List.of(LOSSLESS, OFFSETS_FIRST, EXPORT)));
    keys.put("Move review", helpOf(List.of(LOWER_FACTOR, THROTTLE, SAVE_MOVE)));
    keys.put("Min ISR review", helpOf(List.of(ONLY_TOPIC)));
    keys.put("Offsets review", helpOf(List.of(KEEP, ONLY_GROUP)));
    keys.put("Transactions review", helpOf(List.of(ONLY_ID)));
    keys.put("Restore review", helpOf(restore));
    return keys;
  }

  private static Map<Key, String> helpOf(List<ReviewKey> keys) {
    Map<Key, String> help = new LinkedHashMap<>();
    keys.forEach(key -> help.put(key.key(), key.help));
    return help;
  }

  Key key() {
    return Key.ctrl(letter);
  }

  Binding bind(String label, Runnable action) {
    return Binding.of(key(), label, help, action);
  }
}

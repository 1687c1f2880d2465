package dev.kafkarecovery.lab.busy;

import java.util.List;

/**
 * What a stock consumer found in one topic of a {@link Busy} lab.
 *
 * @param acknowledged how many records the producer has a receipt for
 * @param removed how many of those are absent, and may be: by their age, or for a newer value
 * @param lost the numbers of the other acknowledged records that are absent
 * @param duplicated the numbers of records that came again, except in the compacted topic
 * @param staleKeys the keys that end with a value older than their newest acknowledged one
 * @param foreign the places, as {@code partition@offset}, of records that the producer never wrote
 */
public record Judgement(
    String topic,
    int acknowledged,
    int removed,
    List<Integer> lost,
    List<Integer> duplicated,
    List<String> staleKeys,
    List<String> foreign) {

  private static final int EXAMPLES = 5;

  public boolean isRight() {
    return lost.isEmpty() && duplicated.isEmpty() && staleKeys.isEmpty() && foreign.isEmpty();
  }

  @Override
  public String toString() {
    return "%s: %d acknowledged, %d expired or compacted, %s, %s, %s, %s"
        .formatted(
            topic,
            acknowledged,
            removed,
            count(lost, "lost"),
            count(duplicated, "duplicated"),
            count(staleKeys, "stale keys"),
            count(foreign, "foreign"));
  }

  private static String count(List<?> faults, String kind) {
    String examples =
        faults.isEmpty() ? "" : " " + faults.subList(0, Math.min(EXAMPLES, faults.size()));
    return faults.size() + " " + kind + examples;
  }
}

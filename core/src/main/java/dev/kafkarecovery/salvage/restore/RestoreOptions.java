package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * What a restore writes, and where.
 *
 * @param topic for all records; empty for their source partitions
 * @param broker only records saved from this broker
 * @param included the uncertain classes of records that are restored all the same
 * @param plain adds no headers, so that a later run cannot recognize the records
 * @param resumeAfter leaves out the records up to and including this position
 */
public record RestoreOptions(
    Optional<String> topic,
    OptionalInt broker,
    Set<RecordStatus> included,
    Timestamps timestamps,
    boolean plain,
    Optional<Position> resumeAfter,
    TopicChoices choices) {
  /** What to do with a record whose timestamp the topic would reject, or expire at once. */
  public enum Timestamps {
    /** Stop its partition there. */
    CHECK,
    /** Use the current time, and put the original into a header. */
    RENEW,
    /** Restore it although retention will delete it. */
    KEEP
  }

  public RestoreOptions {
    included = Set.copyOf(included);
  }

  /** Everything goes back into its source partition. */
  public static RestoreOptions intoSource(Set<RecordStatus> included, Timestamps timestamps) {
    return new RestoreOptions(
        Optional.empty(),
        OptionalInt.empty(),
        included,
        timestamps,
        /* plain= */ false,
        Optional.empty(),
        TopicChoices.NONE);
  }

  public RestoreOptions withTimestamps(Timestamps other) {
    return new RestoreOptions(topic, broker, included, other, plain, resumeAfter, choices);
  }

  public RestoreOptions including(Set<RecordStatus> other) {
    return new RestoreOptions(topic, broker, other, timestamps, plain, resumeAfter, choices);
  }

  public RestoreOptions withChoices(TopicChoices other) {
    return new RestoreOptions(topic, broker, included, timestamps, plain, resumeAfter, other);
  }
}

package dev.kafkarecovery.salvage.topics;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the records of a kind of topic look like.
 *
 * @param key holds for every record of such a topic
 * @param value holds for some, and is unlikely to hold for an ordinary record with such a key
 */
record RecordShape(Predicate<TopicRecord> key, Predicate<TopicRecord> value) {
  /** For topics whose records are the application's own data. */
  static final RecordShape ANY = new RecordShape(record -> true, record -> false);

  /** The key begins with the first pattern, and the value contains each of the others. */
  static RecordShape text(String keyStart, String... inValue) {
    Pattern start = Pattern.compile(keyStart);
    List<Pattern> parts = Stream.of(inValue).map(Pattern::compile).toList();
    return new RecordShape(
        record -> start.matcher(record.key()).lookingAt(),
        record -> parts.stream().allMatch(part -> part.matcher(record.value()).find()));
  }

  /**
   * The same where the value depends on the key: the pattern begins with the key, which a line
   * break ends.
   */
  static RecordShape paired(String keyStart, String keyAndValue) {
    Pattern start = Pattern.compile(keyStart);
    Pattern both = Pattern.compile(keyAndValue);
    return new RecordShape(
        record -> start.matcher(record.key()).lookingAt(),
        record -> both.matcher(record.key() + "\n" + record.value()).lookingAt());
  }

  /** The key is so many strings and then so many bytes, in Kafka's wire format. */
  static RecordShape struct(int strings, int otherBytes) {
    return new RecordShape(
        record -> !record.keyStrings(strings, otherBytes).isEmpty(), record -> true);
  }

  boolean proves(TopicRecord record) {
    return key.test(record) && value.test(record);
  }

  /** A stray record, as from a console producer, does not speak against the rest. */
  boolean contradictedBy(List<TopicRecord> records) {
    return records.stream().filter(key.negate()).count() * 2 > records.size();
  }
}

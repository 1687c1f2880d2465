package dev.kafkarecovery.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cli.SimulatedPartition.Written;
import dev.kafkarecovery.fake.Replication.Entry;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What became of the records of a {@link SimulatedPartition} that has a leader. The four terms
 * count committed records. A sum may count an optional record or not: one that was never committed,
 * that retention has or would have deleted, or that a power cut took before a run could read it.
 *
 * @param optionalMissing the optional records that the leader lacks
 * @param optionalBack the optional records that are put back, or were until retention deleted them
 * @param optional all that are in one of these two counts
 */
record TrueSum(
    long lost,
    long atRisk,
    long saved,
    long putBack,
    long optionalMissing,
    long optionalBack,
    long optional) {

  /** The {@code netResult} of a check. */
  record Shown(boolean complete, long lost, long atRisk, long saved, long leftOut, long putBack) {
    /** A check that has no sum, and exits with 0, tells the operator that nothing is missing. */
    static Shown of(JsonNode check) {
      JsonNode terms = check.at("/netResult/counted");
      return new Shown(
          check.at("/netResult/complete").asBoolean(check.path("exitStatus").asInt() == 0),
          terms.path("lost").asLong(),
          terms.path("atRisk").asLong(),
          terms.path("saved").asLong(),
          terms.path("leftOut").asLong(),
          terms.path("putBack").asLong());
    }

    long missing() {
      return lost + atRisk + saved + leftOut;
    }
  }

  /**
   * Counts each value once, however many copies it has.
   *
   * @param inFiles the values in salvage files
   * @param cutUnread the records that a power cut took, and that no run could read since
   */
  static TrueSum of(SimulatedPartition partition, Set<String> inFiles, Set<Entry> cutUnread) {
    Set<String> missing = values(partition.written.values().stream());
    missing.removeAll(values(partition.records(partition.leader).stream()));
    Set<String> back =
        values(partition.records(partition.leader).stream().filter(Written::restored));
    back.addAll(
        values(
            partition.written.values().stream()
                .filter(copy -> copy.restored() && partition.expired.contains(copy.value()))));

    Set<String> required = new HashSet<>(partition.committed);
    required.removeAll(partition.expired);
    required.removeAll(
        values(cutUnread.stream().map(partition.written::get).filter(cut -> !cut.restored())));
    Set<String> onDisks =
        values(partition.stopped().stream().flatMap(broker -> partition.records(broker).stream()));

    List<String> owed = missing.stream().filter(required::contains).toList();
    long saved = owed.stream().filter(inFiles::contains).count();
    long atRisk =
        owed.stream().filter(value -> !inFiles.contains(value) && onDisks.contains(value)).count();
    long putBack = back.stream().filter(required::contains).count();
    long all = Stream.concat(missing.stream(), back.stream()).distinct().count();
    return new TrueSum(
        owed.size() - saved - atRisk,
        atRisk,
        saved,
        putBack,
        missing.size() - owed.size(),
        back.size() - putBack,
        all - owed.size() - putBack);
  }

  private static Set<String> values(Stream<Written> records) {
    return records.map(Written::value).collect(Collectors.toCollection(HashSet::new));
  }

  long missing() {
    return lost + atRisk + saved;
  }

  boolean exceedsLossOf(Shown shown) {
    return lost + atRisk > shown.lost() + shown.atRisk() || missing() > shown.missing();
  }

  boolean hasLessBackThan(Shown shown) {
    return putBack + optionalBack < shown.putBack();
  }

  /** Whether each shown term has its records, and beyond those only optional ones, each once. */
  boolean matches(Shown shown) {
    return shown.lost() >= lost
        && shown.atRisk() >= atRisk
        && shown.saved() >= saved
        && shown.putBack() >= putBack
        && !hasLessBackThan(shown)
        && shown.missing() <= missing() + optionalMissing
        && shown.missing() + shown.putBack() <= missing() + putBack + optional;
  }
}

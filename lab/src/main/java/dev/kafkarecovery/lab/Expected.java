package dev.kafkarecovery.lab;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The truth about an incident: every offline partition with its right leader. It stands in {@code
 * expected.json} in the lab's folder.
 *
 * @param partitions the offline partitions, by topic and number
 */
public record Expected(List<ExpectedPartition> partitions) {

  static final String NAME = "expected.json";
  private static final ObjectMapper JSON =
      new ObjectMapper()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

  /**
   * One offline partition.
   *
   * @param topic its topic
   * @param partition its number
   * @param expectedLeader the node id of the replica that must lead; null when nobody can
   * @param logEndOffsets log end offsets of the live replicas, by node id
   * @param lastWrittenEpochs leader epochs of the last batch of the live replicas, by node id; -1
   *     for a log without records
   * @param kind what the partition teaches, such as {@code higher_epoch_beats_longer_log}
   * @param waiting null unless a broker is recovering its logs
   * @param diverged null in incidents where no log diverges from all others
   */
  public record ExpectedPartition(
      String topic,
      int partition,
      @Nullable Integer expectedLeader,
      Map<Integer, Long> logEndOffsets,
      Map<Integer, Integer> lastWrittenEpochs,
      @JsonProperty("case") String kind,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Waiting waiting,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Diverged diverged) {

    /** A partition of an incident without a recovering broker. */
    public ExpectedPartition(
        String topic,
        int partition,
        @Nullable Integer expectedLeader,
        Map<Integer, Long> logEndOffsets,
        Map<Integer, Integer> lastWrittenEpochs,
        String kind,
        @Nullable Diverged diverged) {
      this(
          topic, partition, expectedLeader, logEndOffsets, lastWrittenEpochs, kind, null, diverged);
    }

    /** The same with the effect of waiting. */
    public ExpectedPartition withWaiting(Waiting effect) {
      return new ExpectedPartition(
          topic,
          partition,
          expectedLeader,
          logEndOffsets,
          lastWrittenEpochs,
          kind,
          effect,
          diverged);
    }

    /** The same with what depends on its log. */
    public ExpectedPartition with(Diverged dependents) {
      return new ExpectedPartition(
          topic,
          partition,
          expectedLeader,
          logEndOffsets,
          lastWrittenEpochs,
          kind,
          waiting,
          dependents);
    }
  }

  /**
   * The effect of waiting for the broker that is recovering its logs.
   *
   * @param lastInSync the last in-sync replica
   * @param heals whether that is the recovering broker, whose return then loses nothing
   * @param logEndOffsets of all replicas, dead ones included
   * @param lostByElectingNow records lost by electing the expected leader; null without one
   */
  public record Waiting(
      int lastInSync,
      boolean heals,
      Map<Integer, Long> logEndOffsets,
      @Nullable Long lostByElectingNow) {}

  /**
   * What depends on the log of one offline partition.
   *
   * @param candidate the node id of the replica that this copy of the shape is there to be led by
   * @param logStartOffsets of the live replicas; empty if not recorded
   * @param cutTo by leader, then by follower: the first offset that the follower removes, or its
   *     log end; empty if not recorded
   * @param committed the offsets that consumer groups have committed, by group; without groups
   *     whose coordinator is offline
   * @param openTransactions the first offsets of transactions without an end, by the replica's node
   *     id
   */
  public record Diverged(
      int candidate,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Integer, Long> logStartOffsets,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Integer, Map<Integer, Long>> cutTo,
      Map<String, Long> committed,
      Map<Integer, List<Long>> openTransactions) {

    /** Accepts files without log starts and cuts. */
    public Diverged {
      logStartOffsets = Objects.requireNonNullElse(logStartOffsets, Map.of());
      cutTo = Objects.requireNonNullElse(cutTo, Map.of());
    }

    /** Without log starts and cuts. */
    public Diverged(
        int candidate, Map<String, Long> committed, Map<Integer, List<Long>> openTransactions) {
      this(candidate, Map.of(), Map.of(), committed, openTransactions);
    }
  }

  /** The content of {@code expected.json}. */
  public String toJson() {
    try {
      return JSON.writeValueAsString(this) + "\n";
    } catch (IOException e) {
      throw new LabException("Cannot write the expected leaders as JSON: " + e + ".", e);
    }
  }

  /** Parses the content of {@code expected.json}. */
  public static Expected fromJson(String json) {
    try {
      return JSON.readValue(json, Expected.class);
    } catch (IOException e) {
      throw new LabException("Not the content of " + NAME + ": " + e.getMessage() + ".", e);
    }
  }

  /** Writes {@code expected.json} in a lab's folder. */
  public void store(Path dir) {
    Folders.replace(dir.resolve(NAME), toJson());
  }

  /** Reads {@code expected.json} of a lab's folder. */
  public static Expected load(Path dir) {
    try {
      return JSON.readValue(dir.resolve(NAME).toFile(), Expected.class);
    } catch (IOException e) {
      throw new LabException("No incident in " + dir + ": " + e.getMessage() + ".", e);
    }
  }
}

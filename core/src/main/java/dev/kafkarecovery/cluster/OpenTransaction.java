package dev.kafkarecovery.cluster;

import java.util.Optional;
import java.util.Set;

/**
 * A transaction without an end marker in a leader's log.
 *
 * @param lastSequence the sequence number of its producer's last record
 * @param lastWriteMs the timestamp of that record, which the producer may have chosen
 * @param coordinator what a coordinator has for this producer ID; known and empty if none has it
 */
public record OpenTransaction(
    TopicPartition id,
    long producerId,
    int producerEpoch,
    int coordinatorEpoch,
    long startOffset,
    int lastSequence,
    long lastWriteMs,
    Observed<Optional<Coordinated>> coordinator) {
  /**
   * The coordinator's state of a transactional ID.
   *
   * @param state Kafka's name, such as {@code Ongoing} or {@code CompleteCommit}
   * @param stuck whether a partition has a newer producer epoch, and so refuses its markers
   */
  public record Coordinated(
      String transactionalId,
      String state,
      int producerEpoch,
      long startedMs,
      int timeoutMs,
      Set<TopicPartition> partitions,
      boolean stuck) {
    public Coordinated asStuck() {
      return new Coordinated(
          transactionalId,
          state,
          producerEpoch,
          startedMs,
          timeoutMs,
          partitions,
          /* stuck= */ true);
    }

    public boolean ongoing() {
      return state.equals("Ongoing");
    }

    public boolean finished() {
      return Set.of("Empty", "CompleteCommit", "CompleteAbort", "Dead").contains(state);
    }
  }

  /** What tells it from every other transaction. */
  public record Key(TopicPartition id, long producerId, long startOffset) {
    /** The start offset of a transaction that is known only from its coordinator's log. */
    public static final long NO_OFFSET = -1;
  }

  public Key key() {
    return new Key(id, producerId, startOffset);
  }

  /** Whether its coordinator has completed a commit of its producer, and nothing since. */
  public boolean lastCommitted() {
    return coordinated().filter(last -> last.state().equals("CompleteCommit")).isPresent();
  }

  public Optional<Coordinated> coordinated() {
    return coordinator.asOptional().flatMap(found -> found);
  }

  public OpenTransaction with(Observed<Optional<Coordinated>> found) {
    return new OpenTransaction(
        id,
        producerId,
        producerEpoch,
        coordinatorEpoch,
        startOffset,
        lastSequence,
        lastWriteMs,
        found);
  }
}

package dev.kafkarecovery.repair;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.repair.RepairResult.Action;
import java.util.List;

/** One change of a repair. {@link RepairCodec} has its stored and printed form. */
public sealed interface RepairChange {
  Action action();

  /** New replicas for a partition. Both lists are empty if none could be planned. */
  record Move(TopicPartition id, List<Integer> from, List<Integer> to) implements RepairChange {
    @Override
    public Action action() {
      return Action.MOVE;
    }

    /** Written out because changes are map keys, and the generated methods are slow with C1. */
    @Override
    public boolean equals(Object other) {
      return other instanceof Move that
          && id.equals(that.id)
          && from.equals(that.from)
          && to.equals(that.to);
    }

    @Override
    public int hashCode() {
      return id.hashCode();
    }
  }

  /** A group's committed offset goes back. */
  record Reset(String group, TopicPartition id, long from, long to) implements RepairChange {
    @Override
    public Action action() {
      return Action.REWIND;
    }
  }

  /** A partition's high watermark is made to advance. */
  record Advance(TopicPartition id) implements RepairChange {
    @Override
    public Action action() {
      return Action.ADVANCE;
    }
  }

  /** A stuck transactional ID is no longer used. */
  record Abandon(String transactionalId) implements RepairChange {
    @Override
    public Action action() {
      return Action.ABANDON;
    }
  }

  /** A change that is only shown and counted afterwards. */
  record Described(Action action, String subject, String change) implements RepairChange {}
}

package dev.kafkarecovery.journal.repairs;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairResult.Action;
import java.util.List;
import java.util.StringJoiner;

/**
 * One change of a repair. The changes declared here are read back from journals by {@link
 * RepairCodec}; any other is declared beside its repair.
 *
 * <p>Released journals and JSON hold the subject and change strings, so they must not change.
 */
public interface RepairChange {
  Action action();

  /** Such as a partition, a setting or a group. */
  String subject();

  /** Such as {@code 3,4,1 -> 1,2}. */
  String change();

  /** Equal for the same change, also if one of the two was read from a journal. */
  default List<Object> identity() {
    return List.of(action(), subject(), change());
  }

  /** A change as a journal has it. */
  record Journalled(Action action, String subject, String change) implements RepairChange {}

  /** New replicas for a partition. Both lists are empty if none could be planned. */
  record Move(TopicPartition id, List<Integer> from, List<Integer> to) implements RepairChange {
    @Override
    public Action action() {
      return Action.MOVE;
    }

    @Override
    public String subject() {
      return id.toString();
    }

    @Override
    public String change() {
      return to.isEmpty() ? "" : list(from) + " -> " + list(to);
    }

    private static String list(List<Integer> brokers) {
      StringJoiner list = new StringJoiner(",");
      brokers.forEach(broker -> list.add(broker.toString()));
      return list.toString();
    }
  }

  /** A follower is removed from its partition and added again. */
  record Recreate(TopicPartition id, int broker) implements RepairChange {
    @Override
    public Action action() {
      return Action.MOVE;
    }

    @Override
    public String subject() {
      return id + " on broker " + broker;
    }

    @Override
    public String change() {
      return "delete and copy again";
    }
  }

  /** A group gets another committed offset. */
  record Reset(String group, TopicPartition id, long from, long to) implements RepairChange {
    @Override
    public Action action() {
      return Action.REWIND;
    }

    @Override
    public String subject() {
      return "group " + group + " on " + id;
    }

    @Override
    public String change() {
      return from + " -> " + to;
    }
  }

  /** A partition's high watermark is made to advance. */
  record Advance(TopicPartition id) implements RepairChange {
    @Override
    public Action action() {
      return Action.ADVANCE;
    }

    @Override
    public String subject() {
      return id.toString();
    }

    @Override
    public String change() {
      return "advance the high watermark";
    }
  }

  /** A stuck transactional ID is no longer used. */
  record Abandon(String transactionalId) implements RepairChange {
    @Override
    public Action action() {
      return Action.ABANDON;
    }

    @Override
    public String subject() {
      return transactionalId;
    }

    @Override
    public String change() {
      return "no longer used";
    }
  }
}

package dev.kafkarecovery.journal.repairs;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairResult.Action;
import dev.kafkarecovery.journal.repairs.RepairResult.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads changes back from the strings that journals and JSON output have for them. */
final class RepairCodec {
  /** How the detail of a rewind begins if the group committed again first. */
  static final String MOVED_ON = "the group moved on";

  private static final Pattern GROUP = Pattern.compile("(?s)group (.*) on (\\S+)");
  private static final Pattern REPLICA = Pattern.compile("(\\S+) on broker (\\d{1,9})");
  private static final Pattern OFFSETS = Pattern.compile("(\\d{1,18}) -> (\\d{1,18})");

  /** A result as JSON has it. */
  record Stored(Action action, String subject, String change, Status status, String detail) {}

  private RepairCodec() {}

  static Stored encode(RepairResult result) {
    return new Stored(
        result.action(), result.subject(), result.change(), result.status(), result.detail());
  }

  /** A change that no logic reads, or that is not understood, keeps its strings. */
  static RepairResult decode(Stored stored) {
    RepairChange.Journalled text =
        new RepairChange.Journalled(stored.action(), stored.subject(), stored.change());
    RepairChange what =
        typed(text).filter(change -> change.identity().equals(text.identity())).orElse(text);
    return new RepairResult(
        what, stored.status(), stored.detail(), stored.detail().startsWith(MOVED_ON));
  }

  /** Returns the partition in which a change aborts a transaction; empty for any other change. */
  static Optional<TopicPartition> abortsIn(RepairChange change) {
    boolean aborts = change.action() == Action.ABORT || change.action() == Action.FENCE;
    return aborts
        ? TopicPartition.parse(change.subject().substring(change.subject().lastIndexOf(' ') + 1))
        : Optional.empty();
  }

  private static Optional<RepairChange> typed(RepairChange.Journalled text) {
    return switch (text.action()) {
      case MOVE ->
          TopicPartition.parse(text.subject())
              .map(id -> move(id, text.change()))
              .or(() -> match(REPLICA, text.subject()).flatMap(RepairCodec::recreate));
      case REWIND -> match(GROUP, text.subject()).flatMap(group -> reset(group, text.change()));
      case ADVANCE -> TopicPartition.parse(text.subject()).map(RepairChange.Advance::new);
      case ABANDON -> Optional.of(new RepairChange.Abandon(text.subject()));
      default -> Optional.empty();
    };
  }

  private static RepairChange move(TopicPartition id, String change) {
    int arrow = change.indexOf(" -> ");
    return arrow < 0
        ? new RepairChange.Move(id, List.of(), List.of())
        : new RepairChange.Move(
            id,
            brokers(change.substring(0, arrow)),
            brokers(change.substring(arrow + " -> ".length())));
  }

  private static Optional<RepairChange> recreate(Matcher replica) {
    int broker = Integer.parseInt(replica.group(2));
    return TopicPartition.parse(replica.group(1)).map(id -> new RepairChange.Recreate(id, broker));
  }

  private static Optional<RepairChange> reset(Matcher group, String change) {
    Optional<TopicPartition> id = TopicPartition.parse(group.group(2));
    Optional<Matcher> offsets = match(OFFSETS, change);
    if (id.isEmpty() || offsets.isEmpty()) {
      return Optional.empty();
    }
    long from = Long.parseLong(offsets.get().group(1));
    long to = Long.parseLong(offsets.get().group(2));
    return Optional.of(new RepairChange.Reset(group.group(1), id.get(), from, to));
  }

  private static Optional<Matcher> match(Pattern pattern, String text) {
    return Optional.of(pattern.matcher(text)).filter(Matcher::matches);
  }

  /** Empty for anything else, which then fails the comparison in {@link #decode}. */
  private static List<Integer> brokers(String list) {
    List<Integer> brokers = new ArrayList<>();
    try {
      for (String id : list.split(",", -1)) {
        brokers.add(Integer.parseUnsignedInt(id));
      }
      return List.copyOf(brokers);
    } catch (NumberFormatException e) {
      return List.of();
    }
  }
}

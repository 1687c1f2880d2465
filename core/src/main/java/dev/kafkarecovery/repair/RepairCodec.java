package dev.kafkarecovery.repair;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.repair.RepairResult.Action;
import dev.kafkarecovery.repair.RepairResult.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes and reads the strings by which journals and JSON output name repairs. Released journals
 * hold them, so they must not change.
 */
final class RepairCodec {
  /** How the detail of a rewind begins if the group committed again first. */
  static final String MOVED_ON = "the group moved on";

  private static final Pattern GROUP = Pattern.compile("(?s)group (.*) on (\\S+)");
  private static final Pattern OFFSETS = Pattern.compile("(\\d{1,18}) -> (\\d{1,18})");

  /** A result as JSON has it. */
  record Stored(Action action, String subject, String change, Status status, String detail) {}

  private RepairCodec() {}

  static Stored encode(RepairResult result) {
    return new Stored(
        result.action(),
        subject(result.what()),
        change(result.what()),
        result.status(),
        result.detail());
  }

  /** What is not understood keeps its words. */
  static RepairResult decode(Stored stored) {
    RepairChange what =
        typed(stored)
            .filter(
                one -> subject(one).equals(stored.subject()) && change(one).equals(stored.change()))
            .orElseGet(
                () ->
                    new RepairChange.Described(stored.action(), stored.subject(), stored.change()));
    return new RepairResult(
        what, stored.status(), stored.detail(), stored.detail().startsWith(MOVED_ON));
  }

  static String subject(RepairChange what) {
    if (what instanceof RepairChange.Move move) {
      return move.id().toString();
    }
    if (what instanceof RepairChange.Reset reset) {
      return "group " + reset.group() + " on " + reset.id();
    }
    if (what instanceof RepairChange.Advance advance) {
      return advance.id().toString();
    }
    return what instanceof RepairChange.Abandon abandon
        ? abandon.transactionalId()
        : ((RepairChange.Described) what).subject();
  }

  static String change(RepairChange what) {
    if (what instanceof RepairChange.Move move) {
      return move.to().isEmpty() ? "" : list(move.from()) + " -> " + list(move.to());
    }
    if (what instanceof RepairChange.Reset reset) {
      return reset.from() + " -> " + reset.to();
    }
    if (what instanceof RepairChange.Advance) {
      return "advance the high watermark";
    }
    return what instanceof RepairChange.Described described ? described.change() : "no longer used";
  }

  private static Optional<RepairChange> typed(Stored stored) {
    return switch (stored.action()) {
      case MOVE -> TopicPartition.parse(stored.subject()).map(id -> move(id, stored.change()));
      case REWIND -> match(GROUP, stored.subject()).flatMap(group -> reset(group, stored.change()));
      case ADVANCE -> TopicPartition.parse(stored.subject()).map(RepairChange.Advance::new);
      case ABANDON -> Optional.of(new RepairChange.Abandon(stored.subject()));
      case SET, RESTORE_SETTING, KEEP, ABORT, FENCE, DISMISS -> Optional.empty();
    };
  }

  /** Without a pattern, because a journal has thousands. */
  private static RepairChange move(TopicPartition id, String change) {
    int arrow = change.indexOf(" -> ");
    return arrow < 0
        ? new RepairChange.Move(id, List.of(), List.of())
        : new RepairChange.Move(
            id,
            brokers(change.substring(0, arrow)),
            brokers(change.substring(arrow + " -> ".length())));
  }

  private static Optional<RepairChange> reset(Matcher group, String change) {
    return TopicPartition.parse(group.group(2))
        .flatMap(
            id ->
                match(OFFSETS, change)
                    .map(
                        offsets ->
                            new RepairChange.Reset(
                                group.group(1),
                                id,
                                Long.parseLong(offsets.group(1)),
                                Long.parseLong(offsets.group(2)))));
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

  private static String list(List<Integer> brokers) {
    StringJoiner list = new StringJoiner(",");
    brokers.forEach(id -> list.add(id.toString()));
    return list.toString();
  }
}

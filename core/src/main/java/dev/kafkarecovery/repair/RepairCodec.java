package dev.kafkarecovery.repair;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.repair.RepairResult.Action;
import dev.kafkarecovery.repair.RepairResult.Status;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes and reads the strings by which journals and JSON output name repairs. Released journals
 * hold them, so they must not change.
 */
final class RepairCodec {
  /** How the detail of a rewind begins if the group committed again first. */
  static final String MOVED_ON = "the group moved on";

  private static final String ID = "(\\S+)-(\\d{1,10})";
  private static final String BROKERS = "\\d{1,10}(?:,\\d{1,10}){0,99}";
  private static final Pattern PARTITION = Pattern.compile(ID);
  private static final Pattern GROUP = Pattern.compile("(?s)group (.*) on " + ID);
  private static final Pattern REPLICAS = Pattern.compile("(" + BROKERS + ") -> (" + BROKERS + ")");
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
      case MOVE ->
          match(PARTITION, stored.subject()).map(id -> move(partition(id, 1), stored.change()));
      case REWIND ->
          match(GROUP, stored.subject())
              .flatMap(
                  group ->
                      match(OFFSETS, stored.change())
                          .map(
                              offsets ->
                                  new RepairChange.Reset(
                                      group.group(1),
                                      partition(group, 2),
                                      Long.parseLong(offsets.group(1)),
                                      Long.parseLong(offsets.group(2)))));
      case ADVANCE ->
          match(PARTITION, stored.subject()).map(id -> new RepairChange.Advance(partition(id, 1)));
      case ABANDON -> Optional.of(new RepairChange.Abandon(stored.subject()));
      case SET, RESTORE_SETTING, KEEP, ABORT, FENCE, DISMISS -> Optional.empty();
    };
  }

  private static RepairChange move(TopicPartition id, String change) {
    return match(REPLICAS, change)
        .map(sides -> new RepairChange.Move(id, brokers(sides.group(1)), brokers(sides.group(2))))
        .orElseGet(() -> new RepairChange.Move(id, List.of(), List.of()));
  }

  private static Optional<Matcher> match(Pattern pattern, String text) {
    return Optional.of(pattern.matcher(text)).filter(Matcher::matches);
  }

  private static TopicPartition partition(Matcher found, int group) {
    return new TopicPartition(found.group(group), number(found.group(group + 1)));
  }

  private static List<Integer> brokers(String list) {
    return Stream.of(list.split(",", -1)).map(RepairCodec::number).toList();
  }

  private static String list(List<Integer> brokers) {
    return brokers.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  /** One that is too large changes, and so fails the comparison in {@link #decode}. */
  private static int number(String digits) {
    return (int) Math.min(Integer.MAX_VALUE, Long.parseLong(digits));
  }
}

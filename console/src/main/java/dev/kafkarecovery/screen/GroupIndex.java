package dev.kafkarecovery.screen;

import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.text.SituationText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** The partitions with one cause, totalled by topic so that a filter seldom visits each one. */
final class GroupIndex {
  /**
   * Consecutive partitions of one topic.
   *
   * @param prefix what their names start with, in lower case: {@code orders-}
   * @param start the index of the first one in the group
   */
  private record Topic(String prefix, int start, PartitionGroup partitions, boolean anyFailed) {}

  /**
   * A word of the filter, split before its trailing digits. Only these can match a partition
   * number.
   */
  private record Word(String text, String head, String digits, boolean meansFailed) {
    static Word of(String text) {
      int split = text.length();
      while (split > 0 && Character.isDigit(text.charAt(split - 1))) {
        split--;
      }
      return new Word(
          text, text.substring(0, split), text.substring(split), "failed".contains(text));
    }

    boolean reachesNumber(Topic topic) {
      return !digits.isEmpty() && topic.prefix().endsWith(head);
    }

    boolean matchesNumber(String number) {
      return head.isEmpty() ? number.contains(digits) : number.startsWith(digits);
    }
  }

  private final Incident incident;
  private final Situation cause;
  private final List<Topic> topics = new ArrayList<>();
  private final PartitionGroup all;

  /** The number of each partition of the group, as text. */
  private final String[] numbers;

  GroupIndex(Incident incident, Situation cause, List<Decision> decisions) {
    this.incident = incident;
    this.cause = cause;
    numbers = new String[decisions.size()];
    Map<Integer, String> shared = new HashMap<>();
    int end = 0;
    while (end < decisions.size()) {
      int start = end;
      String topic = decisions.get(start).id().topic();
      boolean anyFailed = false;
      while (end < decisions.size() && decisions.get(end).id().topic().equals(topic)) {
        anyFailed |= failed(decisions.get(end));
        numbers[end] = shared.computeIfAbsent(decisions.get(end).id().partition(), String::valueOf);
        end++;
      }
      topics.add(
          new Topic(
              topic.toLowerCase(Locale.ROOT) + "-",
              start,
              PartitionGroup.of(decisions.subList(start, end), incident),
              anyFailed));
    }
    all = PartitionGroup.join(topics.stream().map(Topic::partitions).toList());
  }

  PartitionGroup all() {
    return all;
  }

  /** The partitions whose name, group row or state contains every word of a lower-case filter. */
  PartitionGroup matching(String filter) {
    String common =
        (SituationText.cause(cause)
                + " "
                + SituationText.nextStep(cause, all.decisions().get(0).timeLeft())
                + (all.kind() == Decision.Kind.HAS_LEADER ? "" : " offline"))
            .toLowerCase(Locale.ROOT);
    List<Word> words =
        Stream.of(filter.split(" ", -1))
            .filter(word -> !common.contains(word))
            .map(Word::of)
            .toList();
    if (words.isEmpty()) {
      return all;
    }
    List<PartitionGroup> parts = new ArrayList<>();
    int count = 0;
    for (Topic topic : topics) {
      List<Decision> found = matching(topic, words);
      count += found.size();
      if (found.size() == topic.partitions().decisions().size()) {
        parts.add(topic.partitions());
      } else if (!found.isEmpty()) {
        parts.add(PartitionGroup.of(found, incident));
      }
    }
    return count == all.decisions().size() ? all : PartitionGroup.join(parts);
  }

  private List<Decision> matching(Topic topic, List<Word> words) {
    IntPredicate wanted = null;
    List<Decision> decisions = topic.partitions().decisions();
    for (Word word : words) {
      if (topic.prefix().contains(word.text())) {
        continue;
      }
      IntPredicate test;
      if (word.reachesNumber(topic)) {
        test = i -> word.matchesNumber(numbers[topic.start() + i]);
      } else if (word.meansFailed() && topic.anyFailed()) {
        test = i -> failed(decisions.get(i));
      } else {
        return List.of();
      }
      wanted = wanted == null ? test : wanted.and(test);
    }
    return wanted == null ? decisions : only(decisions, wanted);
  }

  private static List<Decision> only(List<Decision> decisions, IntPredicate wanted) {
    List<Decision> kept = new ArrayList<>();
    for (int i = 0; i < decisions.size(); i++) {
      if (wanted.test(i)) {
        kept.add(decisions.get(i));
      }
    }
    return kept;
  }

  private boolean failed(Decision decision) {
    return incident.failure(decision.id()).isPresent();
  }
}

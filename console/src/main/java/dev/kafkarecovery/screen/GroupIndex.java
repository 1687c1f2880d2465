package dev.kafkarecovery.screen;

import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.text.SituationText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The partitions with one cause, totalled by topic so that a filter seldom visits each one. */
final class GroupIndex {
  /**
   * Consecutive partitions of one topic.
   *
   * @param prefix what their names start with, in lower case: {@code orders-}
   */
  private record Topic(String prefix, PartitionGroup partitions, boolean anyFailed) {}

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

    boolean matchesNumber(int partition) {
      String number = Integer.toString(partition);
      return head.isEmpty() ? number.contains(digits) : number.startsWith(digits);
    }
  }

  private final Incident incident;
  private final Situation cause;
  private final List<Topic> topics = new ArrayList<>();
  private final PartitionGroup all;

  GroupIndex(Incident incident, Situation cause, List<Decision> decisions) {
    this.incident = incident;
    this.cause = cause;
    int end = 0;
    while (end < decisions.size()) {
      int start = end;
      String topic = decisions.get(start).id().topic();
      boolean anyFailed = false;
      while (end < decisions.size() && decisions.get(end).id().topic().equals(topic)) {
        anyFailed |= failed(decisions.get(end));
        end++;
      }
      topics.add(
          new Topic(
              topic.toLowerCase(Locale.ROOT) + "-",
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
    List<Decision> found = topic.partitions().decisions();
    for (Word word : words) {
      if (topic.prefix().contains(word.text())) {
        continue;
      }
      if (word.reachesNumber(topic)) {
        found = only(found, one -> word.matchesNumber(one.id().partition()));
      } else if (word.meansFailed() && topic.anyFailed()) {
        found = only(found, this::failed);
      } else {
        return List.of();
      }
    }
    return found;
  }

  private static List<Decision> only(List<Decision> decisions, Predicate<Decision> wanted) {
    List<Decision> kept = new ArrayList<>(decisions);
    kept.removeIf(wanted.negate());
    return kept;
  }

  private boolean failed(Decision decision) {
    return incident.failure(decision.id()).isPresent();
  }
}

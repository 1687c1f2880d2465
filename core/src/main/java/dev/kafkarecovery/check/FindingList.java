package dev.kafkarecovery.check;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.store.FileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Collects what the checks find, what they cannot tell, and what has to be journalled. */
public final class FindingList {
  private final List<Finding<?>> findings = new ArrayList<>();
  private final List<String> unknown = new ArrayList<>();
  private final List<String> limits = new ArrayList<>();
  private final List<RepairEvent> events = new ArrayList<>();

  /** Adds a finding if there is evidence for it. Only then is its step chosen. */
  public <E> void add(FindingKind<E> kind, List<E> evidence, Function<List<E>, FindingStep> step) {
    if (!evidence.isEmpty()) {
      findings.add(new Finding<>(kind, evidence, step.apply(evidence)));
    }
  }

  /** The same for a finding whose step is always this one, and is no repair. */
  public <E> void add(FindingKind<E> kind, List<E> evidence, FindingAction action) {
    add(kind, evidence, any -> FindingStep.manual(action));
  }

  /** That of an earlier finding; none if it was not found. */
  public <E> List<E> evidence(FindingKind<E> kind) {
    return kind.in(findings).map(Finding::evidence).orElse(List.of());
  }

  /** Something could not be read, and may hide a problem. There is no all-clear then. */
  public void unknown(String sentence) {
    unknown.add(sentence);
  }

  /** The same if there are any such partitions, which end the sentence. */
  public void unknown(String beginning, Collection<TopicPartition> ids) {
    sentence(beginning, ids).ifPresent(unknown::add);
  }

  /** Something was left out that this user cannot check, or that was too much to check. */
  public void limit(String sentence) {
    limits.add(sentence);
  }

  /** The same if there are any such partitions, which end the sentence. */
  public void limit(String beginning, Collection<TopicPartition> ids) {
    sentence(beginning, ids).ifPresent(limits::add);
  }

  private static Optional<String> sentence(String beginning, Collection<TopicPartition> ids) {
    if (ids.isEmpty()) {
      return Optional.empty();
    }
    String more = ids.size() == 1 ? "" : " and %d more".formatted(ids.size() - 1);
    return Optional.of("%s %s%s.".formatted(beginning, ids.iterator().next(), more));
  }

  /** Keeps what a later check could no longer find out. */
  public void journal(List<RepairEvent> learned) {
    events.addAll(learned);
  }

  public void notJournalled(FileException failure) {
    unknown("The findings were not journalled: %s.".formatted(failure.getMessage()));
  }

  /** Those since the last call. */
  public List<RepairEvent> takeEvents() {
    List<RepairEvent> taken = List.copyOf(events);
    events.clear();
    return taken;
  }

  /** Everything so far, in the order of the stages, with one finding for all that is unread. */
  public Findings toFindings(CheckInput evidence, FindingAction ifUnread) {
    ClusterSnapshot cluster = evidence.health().cluster();
    List<UnreadSource> unread = new ArrayList<>();
    // Without a controller, that finding carries the gaps, since most of them follow from it.
    if (!cluster.has(MissingEvidence.Kind.CONTROLLER)) {
      cluster.gaps().forEach(gap -> unread.add(UnreadSource.of(gap)));
    }
    unknown.forEach(what -> unread.add(new UnreadSource(UnreadSource.Source.CHECK, what)));
    for (String what : evidence.incident().unreadable()) {
      unread.add(new UnreadSource(UnreadSource.Source.JOURNAL, what));
    }
    List<Finding<?>> all = new ArrayList<>(findings);
    if (!unread.isEmpty()) {
      all.add(new Finding<>(UnreadSource.UNKNOWN, unread, FindingStep.manual(ifUnread)));
    }
    all.sort(Comparator.comparing(finding -> finding.kind().stage()));
    return new Findings(
        evidence.health(),
        evidence.incident(),
        all,
        evidence.offline(),
        evidence.transactions(),
        evidence.incident().salvage().optionalRecords(),
        List.copyOf(limits),
        evidence.searched());
  }
}

package dev.kafkarecovery.check.applications;

import dev.kafkarecovery.check.Check;
import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.groups.OffsetsRepair;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.ApplicationLedger;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.salvage.topics.LostChanges;
import dev.kafkarecovery.salvage.topics.Recognition;
import dev.kafkarecovery.salvage.topics.TopicApplication;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.salvage.topics.TopicSigns;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the applications that need steps of their own after their topics have lost records. This
 * tool cannot see those steps, so each stays until the operator marks it as done.
 */
public final class ApplicationCheck implements Check {
  public static final FindingKind<Recognition> MUST_WAIT =
      new FindingKind<>(
          "APPLICATIONS_MUST_WAIT",
          Severity.UNKNOWN,
          Stage.STOPPED_APPLICATIONS,
          Recognition::topic);
  public static final FindingKind<TruncatedTopic> TRUNCATED =
      new FindingKind<>(
          "APPLICATION_TOPICS_TRUNCATED",
          Severity.UNKNOWN,
          Stage.APPLICATIONS,
          TruncatedTopic::subject);
  public static final FindingKind<Position> POSITIONS =
      new FindingKind<>(
          "CONNECTOR_POSITIONS", Severity.UNKNOWN, Stage.APPLICATIONS, Position::subject);
  public static final FindingKind<StreamsState> STREAMS =
      new FindingKind<>(
          "STREAMS_STATE", Severity.UNKNOWN, Stage.APPLICATIONS, StreamsState::subject);

  /** The findings that the operator marks as done. */
  public static final List<FindingKind<?>> MARKED_AS_DONE = List.of(TRUNCATED, POSITIONS, STREAMS);

  /**
   * A topic of Connect, a mirror or a schema store that has lost records.
   *
   * @param changes none if nothing was salvaged
   * @param missing whether any lost record is not back, or that is unknown
   * @param restoreFrom set for positions whose records are all back in their topics
   */
  public record TruncatedTopic(
      Recognition topic, LostChanges changes, boolean missing, Optional<Path> restoreFrom) {
    public String subject() {
      return topic.topic();
    }
  }

  /**
   * A source connector or a mirror whose position may lie in records that a topic has lost.
   *
   * @param divergences the first offset that differs, by partition
   */
  public record Position(
      TopicApplication user, SortedMap<TopicPartition, Long> divergences, boolean possiblyResent) {
    public String subject() {
      return "%s %s on %s"
          .formatted(user.mirror() ? "mirror" : "connector", user.name(), user.topic());
    }
  }

  private final RecoveryContext context;
  private final RereadingGroupSearch search;
  private ApplicationTopics topics = ApplicationTopics.empty();

  /** What {@link #topics} was read for. */
  private List<Object> state = List.of();

  public ApplicationCheck(RecoveryContext context) {
    this.context = context;
    search = new RereadingGroupSearch(context);
  }

  /** What can be marked as done. State that still needs a command of this tool has to be named. */
  public static List<String> subjectsToMark(Findings findings, boolean named) {
    List<String> subjects = new ArrayList<>(findings.subjects(TRUNCATED));
    subjects.addAll(findings.subjects(POSITIONS));
    for (StreamsState state : findings.evidence(STREAMS)) {
      if (named
          || state.advice() == StreamsState.Advice.START
          || state.advice() == StreamsState.Advice.REBUILD) {
        subjects.add(state.subject());
      }
    }
    return subjects;
  }

  @Override
  public void run(CheckInput evidence, FindingList found) throws InterruptedException {
    Losses losses = new Losses(evidence);
    if (losses.topics().isEmpty() && losses.diverged(ClusterHealth.OFFSETS).isEmpty()) {
      return;
    }
    readTopics(evidence, losses, found);
    ApplicationLedger ledger = evidence.incident().salvage().applications();
    // Without the topics, it is unknown whose state a skip would make wrong.
    Map<String, RereadingGroupSearch.Repeats> repeats =
        state.isEmpty() ? new TreeMap<>() : search.run(evidence, losses, found);
    List<Recognition> waiting = new ArrayList<>();
    List<TruncatedTopic> truncated = new ArrayList<>();
    for (Recognition topic : topics.recognized().values()) {
      if (topic.kind().steps(/* missing= */ true).isEmpty()) {
        continue;
      }
      if (losses.open(topic.topic())) {
        waiting.add(topic);
      } else if (!ledger.done(topic.topic())) {
        truncated(topic, losses).ifPresent(truncated::add);
      }
    }
    List<StreamsState> streams = new ArrayList<>();
    streamsApplications(evidence, losses)
        .forEach((name, own) -> {
          if (mustWait(name, own, evidence, losses, found)) {
            waiting.addAll(own);
            repeats.remove(name);
            return;
          }
          List<Recognition> cut =
              own.stream()
                  .filter(recognition -> !losses.diverged(recognition.topic()).isEmpty())
                  .toList();
          StreamsState application =
              StreamsState.of(
                  name,
                  cut,
                  used(name, own, evidence),
                  evidence,
                  losses,
                  Optional.ofNullable(repeats.get(name)));
          if (application.advice() != StreamsState.Advice.SKIP_INPUT) {
            // Its state lacks the results of the restored records, so a skip would lose them.
            repeats.remove(name);
          }
          boolean unaffected = cut.isEmpty() && application.advice() == StreamsState.Advice.START;
          if (!unaffected && !ledger.done(application.subject())) {
            streams.add(application);
          }
        });
    List<Position> positions = positions(evidence, losses);
    positions.removeIf(position -> ledger.done(position.subject()));
    List<Rewind> skips =
        repeats.values().stream().flatMap(ofGroup -> ofGroup.skips().stream()).toList();

    found.add(MUST_WAIT, waiting, FindingAction.KEEP_STOPPED);
    found.add(
        TRUNCATED,
        truncated,
        all ->
            FindingStep.manual(
                all.stream().anyMatch(topic -> topic.restoreFrom().isPresent())
                    ? FindingAction.RESTORE_POSITIONS
                    : FindingAction.FOLLOW_AND_MARK));
    found.add(POSITIONS, positions, FindingAction.FOLLOW_AND_MARK);
    found.add(STREAMS, streams, ApplicationCheck::streamsStep);
    found.add(
        GroupCheck.WILL_REPEAT,
        skips,
        all -> skip(FindingAction.SKIP_RESTORED, all.stream().map(Rewind::group).toList()));
  }

  private void readTopics(CheckInput evidence, Losses losses, FindingList found)
      throws InterruptedException {
    Set<String> names = losses.topics();
    List<Object> now =
        List.of(
            names,
            evidence.incident().saves(),
            evidence.history().lastElection(),
            Map.copyOf(evidence.incident().salvage().applications().corrections()),
            evidence.groups().complete(),
            evidence.health().where(PartitionHealth::served).size(),
            names.stream().anyMatch(TopicSigns::needsGroups)
                ? evidence.groups().groups().size()
                : 0);
    if (!now.equals(state)) {
      try (TopicClient client = context.cluster().topicClient(context.settings().checkTimeout())) {
        topics = ApplicationTopics.read(client, evidence, names, context.settings().checkTimeout());
        state = now;
      } catch (TopicClient.Failure e) {
        topics = ApplicationTopics.empty();
        state = List.of();
        found.unknown(
            "What the affected topics are for could not be read: %s.".formatted(e.getMessage()));
      }
    }
    if (!topics.unread().isEmpty()) {
      found.limit(
          "Applications may be missed, because topics such as %s were not read: there are too many, time ran out, or READ or DESCRIBE_CONFIGS is denied."
              .formatted(topics.unread().iterator().next()));
    }
    if (!topics.partlyRead().isEmpty()) {
      found.limit(
          "Only a part of %s was read, so more connectors or schemas may be affected."
              .formatted(String.join(", ", topics.partlyRead())));
    }
  }

  private Optional<TruncatedTopic> truncated(Recognition topic, Losses losses) {
    String name = topic.topic();
    boolean missing = losses.missing(name);
    if (topic.kind().steps(missing).isEmpty()) {
      return Optional.empty();
    }
    // A position is right again only if every record before it is in its topic.
    boolean restorable =
        topic.kind() == TopicKind.CONNECT_OFFSETS
            && losses.onlyWithheld(name)
            && !losses.mayBeIncomplete()
            && losses.topics().stream()
                .allMatch(other ->
                    topics.recognized().containsKey(other)
                        ? isBookkeepingOrWhole(other, losses)
                        : !losses.open(other) && !losses.missing(other));
    LostChanges changes =
        topics
            .changes()
            .getOrDefault(name, LostChanges.of(topic.kind(), List.of(), Optional.empty()));
    return Optional.of(
        new TruncatedTopic(
            topic, changes, missing, restorable ? losses.directory(name) : Optional.empty()));
  }

  /** A Debezium source writes its schema history before the positions that follow it. */
  private boolean isBookkeepingOrWhole(String topic, Losses losses) {
    boolean history =
        Objects.requireNonNull(topics.recognized().get(topic)).kind() == TopicKind.SCHEMA_HISTORY;
    return !history || (!losses.open(topic) && !losses.missing(topic));
  }

  /** The own topics of each application that has lost records, input or commits. */
  private SortedMap<String, List<Recognition>> streamsApplications(
      CheckInput evidence, Losses losses) {
    Set<String> affected = losses.topics();
    SortedMap<String, List<Recognition>> applications = new TreeMap<>();
    for (Recognition topic : topics.ofStreams()) {
      applications
          .computeIfAbsent(topic.group().orElse(topic.topic()), any -> new ArrayList<>())
          .add(topic);
    }
    applications
        .entrySet()
        .removeIf(entry ->
            !StreamsState.commitsLost(entry.getKey(), evidence)
                && Collections.disjoint(
                    affected, used(entry.getKey(), entry.getValue(), evidence)));
    return applications;
  }

  /** Its own topics and its input. */
  private static Set<String> used(String application, List<Recognition> own, CheckInput evidence) {
    Set<String> used = new HashSet<>();
    own.forEach(topic -> used.add(topic.topic()));
    for (ConsumerGroups.Group group : evidence.groups().groups()) {
      if (group.name().equals(application)) {
        group.commits().keySet().forEach(id -> used.add(id.topic()));
      }
    }
    return used;
  }

  private static boolean mustWait(
      String application,
      List<Recognition> own,
      CheckInput evidence,
      Losses losses,
      FindingList found) {
    boolean needsRewind =
        Stream.concat(
                found.evidence(GroupCheck.WILL_SKIP).stream(),
                found.evidence(GroupCheck.UNCERTAIN).stream())
            .anyMatch(rewind -> rewind.group().equals(application));
    return needsRewind || used(application, own, evidence).stream().anyMatch(losses::open);
  }

  private static FindingStep streamsStep(List<StreamsState> applications) {
    if (applications.stream()
        .anyMatch(state -> state.advice() == StreamsState.Advice.RESTORE_STATE)) {
      return FindingStep.manual(FindingAction.RESTORE_STATE);
    }
    List<String> groups =
        applications.stream()
            .filter(state -> state.advice() == StreamsState.Advice.SKIP_INPUT)
            .map(StreamsState::name)
            .toList();
    return groups.isEmpty()
        ? FindingStep.manual(FindingAction.FOLLOW_AND_MARK)
        : skip(FindingAction.SKIP_INPUT, groups);
  }

  private static FindingStep skip(FindingAction step, List<String> groups) {
    return FindingStep.repair(
        step, new OffsetsRepair.ResetRequest(Rewind.Cause.RESTORED, new TreeSet<>(groups)));
  }

  private List<Position> positions(CheckInput evidence, Losses losses) {
    Set<String> groups = new HashSet<>();
    evidence.groups().groups().forEach(group -> groups.add(group.name()));
    List<Position> positions = new ArrayList<>();
    for (TopicApplication user : topics.users()) {
      String topic = user.topic();
      // A sink is a consumer group, and is rewound like any other.
      boolean source = !user.mirror() && !groups.contains("connect-" + user.name());
      boolean affected = user.mirror() || (source && !losses.open(topic) && losses.missing(topic));
      if (affected && !losses.diverged(topic).isEmpty()) {
        SortedMap<TopicPartition, Long> divergences = new TreeMap<>();
        losses
            .diverged(topic)
            .forEach(partition -> divergences.put(partition.id(), losses.divergence(partition)));
        positions.add(new Position(user, divergences, losses.possiblyResent(topic)));
      }
    }
    return positions;
  }
}

package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.EmptiedLog;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.Uptimes;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.ledger.LeaderAnswer;
import dev.kafkarecovery.ledger.LeaderQuestion;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.store.FileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Tests the claims of an incident's totals again: asks the leaders which records they have, and
 * looks for the saved files.
 */
public record LedgerUpdate(RecoveryContext context) {
  /**
   * Returns the history with the news. Blocks.
   *
   * @param searched where this check has looked for elections by others
   */
  public IncidentHistory run(
      IncidentHistory history,
      ClusterHealth health,
      List<ElectionTraces.Searched> searched,
      Consumer<FileException> notJournalled)
      throws InterruptedException {
    Optional<Instant> begun = history.continuedBy(health.cluster());
    // An emptied log can skip records long after its incident.
    Set<TopicPartition> ids = history.observations().hints().flawed().withEmptiedLogs();
    if (begun.isEmpty()) {
      return ids.isEmpty()
          ? history
          : withNews(
              history, answers(history, health, ids, /* electionsListed= */ false), notJournalled);
    }
    ids.addAll(history.concerned());
    boolean electionsListed =
        ElectionTraces.anyCurrentMetadataLog(
            searched.stream()
                .filter(source ->
                    source.since().stream()
                        .noneMatch(first -> first.instant().isAfter(begun.get())))
                .toList());
    List<IncidentEvent> news = history.salvage().testFiles();
    news.addAll(answers(history, health, ids, electionsListed));
    news.addAll(returns(history, health));
    return withNews(history, news, notJournalled);
  }

  /** Unsaved records are at risk only until their broker serves again. */
  private static List<IncidentEvent> returns(IncidentHistory history, ClusterHealth health) {
    Set<IncidentEvent> seen = new LinkedHashSet<>();
    for (LogTail tail : history.unsaved().open()) {
      boolean serves =
          health.hasLoaded(tail.broker(), tail.id()) && !health.silent().contains(tail.broker());
      if (serves && !history.uptimes().serving(tail.broker())) {
        seen.add(
            new IncidentEvent.BrokerSeen(
                new Uptimes.Change(
                    tail.broker(), /* serving= */ true, health.cluster().takenAt())));
      }
    }
    return List.copyOf(seen);
  }

  /** Journals the news, and then the divergences that its answers show. */
  private IncidentHistory withNews(
      IncidentHistory history, List<IncidentEvent> news, Consumer<FileException> notJournalled) {
    IncidentHistory updated = context.withEvents(history, news, notJournalled);
    List<IncidentEvent> divergences = new ArrayList<>();
    List<LeaderAnswer> answers = new ArrayList<>();
    for (IncidentEvent event : news) {
      if (event instanceof IncidentEvent.Answered answered) {
        answers.add(answered.answer());
      }
    }
    updated.salvage().sumUp(answers.stream().map(LeaderAnswer::id).toList());
    for (LeaderAnswer answer : answers) {
      for (Divergence cut : updated.salvage().cutByReturns(answer)) {
        divergences.add(
            new IncidentEvent.Repairs(new RepairEvent.Diverged(cut, Optional.of(true))));
      }
    }
    return context.withEvents(updated, divergences, notJournalled);
  }

  /**
   * Asks only the leaders that were not asked since their outages, for a report that no check
   * precedes.
   */
  IncidentHistory withOpenAnswers(IncidentHistory history) {
    Set<String> topics = new TreeSet<>();
    Map<TopicPartition, Outage> ended = history.outages();
    ended.values().removeIf(outage -> outage.backOnlineAt().isEmpty());
    history.salvage().sumUp(ended.keySet());
    for (TopicPartition id : ended.keySet()) {
      if (history
          .salvage()
          .question(id)
          .filter(question -> question.answeredIn().isEmpty())
          .isPresent()) {
        topics.add(id.topic());
      }
    }
    try {
      if (!topics.isEmpty()) {
        ClusterHealth health =
            context.cluster().repairs().assignments(topics, context.settings().readTimeout());
        return withNews(
            history,
            answers(history, health, history.concerned(), /* electionsListed= */ false),
            failure -> DebugLog.failure("journalling the leaders' answers", failure));
      }
    } catch (ClusterException e) {
      // The report names the topics whose leaders were not asked.
      DebugLog.failure("asking the leaders which records they have", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return history;
  }

  private List<IncidentEvent> answers(
      IncidentHistory history,
      ClusterHealth health,
      Set<TopicPartition> ids,
      boolean electionsListed)
      throws InterruptedException {
    Set<Integer> live = health.liveBrokers();
    Map<TopicPartition, Set<Integer>> epochs = new TreeMap<>();
    Map<TopicPartition, List<Integer>> following = new HashMap<>();
    Map<Integer, Map<TopicPartition, OffsetSet>> toTruncate = new HashMap<>();
    Set<TopicPartition> led = new HashSet<>(ids);
    led.removeIf(id -> health.partition(id).filter(partition -> !partition.offline()).isEmpty());
    history.salvage().sumUp(led);
    for (TopicPartition id : led) {
      PartitionHealth partition = health.partition(id).orElseThrow();
      boolean mayHaveSkipped =
          !history.observations().hints().flawed().emptied(partition).isEmpty();
      if (!mayHaveSkipped && history.salvage().question(id).isEmpty()) {
        continue;
      }
      LeaderQuestion question = question(history, partition);
      // A broker removes a log that was moved away from it, and keeps one in a failed directory.
      Set<Integer> brokers = new TreeSet<>(partition.replicas());
      brokers.addAll(question.stopped());
      brokers.retainAll(live);
      partition.down().forEach(brokers::remove);
      if (mayHaveSkipped || question.dueFor(partition, brokers, electionsListed)) {
        epochs.put(
            id,
            question.epochs().stream()
                .filter(epoch -> epoch <= partition.leaderEpoch())
                .collect(Collectors.toSet()));
        following.put(id, List.copyOf(brokers));
        for (int broker : question.returned(partition, brokers)) {
          toTruncate
              .computeIfAbsent(broker, any -> new HashMap<>())
              .put(id, question.decided().dropped());
        }
      }
    }
    List<IncidentEvent> news = new ArrayList<>();
    Map<TopicPartition, LeaderLog> logs =
        epochs.isEmpty()
            ? Map.of()
            : context.cluster().repairs().logs(health, epochs, context.settings().checkTimeout());
    Map<Integer, Map<TopicPartition, OffsetSet>> notTruncated =
        toTruncate.isEmpty()
            ? Map.of()
            : context
                .cluster()
                .repairs()
                .notTruncated(health, toTruncate, context.settings().checkTimeout());
    DivergedFollowers followers =
        new DivergedFollowers(
            context.cluster(),
            context.ticker().after(context.settings().checkTimeout()),
            health.silent(),
            notTruncated);
    for (Map.Entry<TopicPartition, LeaderLog> entry : new TreeMap<>(logs).entrySet()) {
      TopicPartition id = entry.getKey();
      LeaderLog log = entry.getValue();
      PartitionHealth partition = health.partition(id).orElseThrow();
      LeaderAnswer answer =
          new LeaderAnswer(
              id,
              partition.topicId(),
              partition.leaderEpoch(),
              partition.leader(),
              log.startOffset(),
              new TreeMap<>(log.epochs()),
              following.getOrDefault(id, List.of()),
              electionsListed);
      boolean whole = log.epochs().keySet().containsAll(epochs.getOrDefault(id, Set.of()));
      if (!whole || !history.observations().isNews(answer)) {
        continue;
      }
      news.addAll(compared(history, partition, log, answer, followers));
    }
    return news;
  }

  /**
   * Returns the new flaws of a partition's live replicas, and its leader's answer if that is final.
   * A leader is asked again until its followers are compared, and while it is to be replaced.
   */
  private static List<IncidentEvent> compared(
      IncidentHistory history,
      PartitionHealth partition,
      LeaderLog log,
      LeaderAnswer answer,
      DivergedFollowers followers)
      throws InterruptedException {
    LeaderQuestion question = question(history, partition);
    Set<Long> doubtful = question.doubtfulOffsets(log);
    List<Integer> following = new ArrayList<>(answer.following());
    for (Integer broker : question.returned(partition, answer.following())) {
      Optional<List<Long>> kept = followers.keptDropped(partition, broker);
      if (kept.isPresent() && partition.isr().contains(broker)) {
        doubtful.addAll(kept.get());
      } else if (kept.isEmpty() || (!kept.get().isEmpty() && !log.epochsLost())) {
        // The next check asks again: a broker that has just started may yet truncate them.
        following.remove(/* element */ broker);
      }
    }
    Set<FlawedReplica> diverged = new LinkedHashSet<>();
    List<EmptiedLog> emptied = history.observations().hints().flawed().emptied(partition);
    LeaderLog undeleted = log.startingAt(answer.deletedBefore(emptied));
    List<IncidentEvent> left = new ArrayList<>();
    for (EmptiedLog earlier : emptied) {
      if (!partition.replicas().contains(earlier.broker())) {
        // A log that was moved away can pass nothing on from now.
        left.add(new IncidentEvent.Emptied(earlier, /* left= */ true));
      } else if (following.contains(earlier.broker())) {
        if (followers.compareStart(partition, undeleted, earlier, diverged::add)) {
          doubtful.addAll(question.doubtfulOffsets(undeleted, earlier));
        } else {
          following.remove(Integer.valueOf(earlier.broker()));
        }
      }
    }
    boolean followersRead =
        followers.compare(
            partition,
            following,
            doubtful,
            question.decided(),
            flaw -> diverged.add(history.observations().hints().flawed().bestKnown(flaw)));
    boolean leaderDiverged =
        diverged.stream().anyMatch(flaw -> flaw.broker() == partition.leader());
    boolean leaderRead = true;
    // Replacing this leader would bring nothing back, so its answer is final.
    for (EmptiedLog earlier : emptied) {
      EmptiedLog led =
          electedUncleanly(history, earlier) ? earlier.afterUncleanElection() : earlier;
      led.passedOn(partition, log.startOffset()).ifPresent(diverged::add);
      if (earlier.mayBeLeadersSource(partition) && !leaderDiverged) {
        List<FlawedReplica> kept = new ArrayList<>();
        leaderRead &=
            followers.findPurged(partition, log, earlier, question.outageEnds(), kept::add);
        diverged.addAll(kept);
        boolean hasThoseOffsets = undeleted.startOffset() < earlier.end();
        if (kept.isEmpty() && hasThoseOffsets && !partition.down().isEmpty()) {
          // A replica that is down may have what this leader lacks, so a later check compares them.
          following.remove(Integer.valueOf(earlier.broker()));
        }
      }
    }
    List<IncidentEvent> news = new ArrayList<>();
    for (FlawedReplica flaw : diverged) {
      if (history.observations().hints().flawed().of(flaw.id()).stream()
          .noneMatch(flaw::samePlace)) {
        news.add(new IncidentEvent.ReplicaFlawed(flaw, /* ended= */ false));
      }
    }
    if (!leaderRead) {
      return news;
    }
    news.addAll(left);
    LeaderAnswer confirmed = answer.followedBy(following);
    if (followersRead && !leaderDiverged && history.observations().isNews(confirmed)) {
      news.add(new IncidentEvent.Answered(confirmed));
    }
    return news;
  }

  /** A partition of an earlier incident has no epochs to ask about. */
  private static LeaderQuestion question(IncidentHistory history, PartitionHealth partition) {
    return history
        .salvage()
        .question(partition.id())
        .orElseGet(() -> LeaderQuestion.none(partition.topicId()));
  }

  /** Whether an unclean election has ended the outage in which a log was seen empty. */
  private static boolean electedUncleanly(IncidentHistory history, EmptiedLog log) {
    return history.outages(log.id()).stream()
        .filter(outage -> PartitionState.sameOutage(outage.leaderEpoch(), log.ledIn() - 1))
        .anyMatch(outage -> outage.choice().isPresent() || outage.external().isPresent());
  }
}

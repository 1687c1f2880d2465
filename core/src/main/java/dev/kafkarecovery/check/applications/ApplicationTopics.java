package dev.kafkarecovery.check.applications;

import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.journal.SalvageLedger;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.operation.salvage.TopicRecognizer;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.TopicSamples;
import dev.kafkarecovery.salvage.topics.LostChanges;
import dev.kafkarecovery.salvage.topics.Recognition;
import dev.kafkarecovery.salvage.topics.TopicApplication;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.salvage.topics.TopicRecord;
import dev.kafkarecovery.salvage.topics.TopicSigns;
import dev.kafkarecovery.store.FileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the topics that lost records, or are about to, are for. It is read once for each state of
 * the incident, because it reads records.
 *
 * @param recognized those that are not ordinary, by name
 * @param ofStreams also the intact topics of the applications whose input is affected
 * @param changes what their salvaged records did
 * @param users the connectors and mirrors of any topic
 * @param partlyRead topics with more records than were read
 * @param unread topics whose settings or records could not be read
 */
record ApplicationTopics(
    SortedMap<String, Recognition> recognized,
    List<Recognition> ofStreams,
    Map<String, LostChanges> changes,
    Set<TopicApplication> users,
    Set<String> partlyRead,
    Set<String> unread) {
  /** Of one topic that is known to be an application's. */
  private static final int MAX_RECORDS = 100_000;

  /** Of the topics whose names suggest that they list the users of others. */
  private static final int MAX_LISTS = 20;

  static ApplicationTopics empty() {
    return new ApplicationTopics(
        new TreeMap<>(),
        new ArrayList<>(),
        new HashMap<>(),
        new LinkedHashSet<>(),
        new TreeSet<>(),
        new TreeSet<>());
  }

  /**
   * Reads their settings and some of their records.
   *
   * @param silence once a leader has been silent for this long, no other is asked
   * @throws TopicClient.Failure if the topics cannot be described
   */
  static ApplicationTopics read(
      TopicClient client, CheckInput evidence, Set<String> topics, Duration silence)
      throws InterruptedException {
    ApplicationTopics found = empty();
    SalvageLedger ledger = evidence.incident().salvage();
    TopicRecognizer recognizer =
        new TopicRecognizer(client, salvages(ledger), ledger.applications().corrections());
    List<String> lists = lists(evidence.health());
    int limit = Math.min(MAX_LISTS, lists.size());
    found.unread.addAll(lists.subList(limit, lists.size()));
    Set<String> names = new TreeSet<>(topics);
    names.addAll(lists.subList(0, limit));
    names.addAll(namedAfterReaders(evidence, topics));
    found.unread.removeAll(names);
    Map<String, TopicClient.TopicInfo> infos = names.isEmpty() ? Map.of() : client.describe(names);
    Activity.current().alive();
    boolean stalled = false;
    for (String topic : names) {
      Optional<TopicClient.TopicInfo> info = Optional.ofNullable(infos.get(topic));
      stalled |= Activity.current().silentFor(silence);
      Activity.current().alive();
      if (stalled) {
        found.unread.add(topic);
        // Without partitions, no leader is asked.
        info =
            info.map(known ->
                new TopicClient.TopicInfo(
                    known.topicId(),
                    List.of(),
                    known.config(),
                    known.denied(),
                    known.capsMinIsr()));
      }
      Recognition guess = recognizer.recognize(topic, info, evidence.groups());
      if (info.isPresent()
          && !Collections.disjoint(info.get().denied(), Set.of("READ", "DESCRIBE_CONFIGS"))) {
        found.unread.add(topic);
      }
      if (guess.kind() != TopicKind.ORDINARY && topics.contains(topic)) {
        found.recognized.put(topic, guess);
        found.addChanges(guess, recognizer, client, evidence);
      }
      if (guess.kind().ofStreams()) {
        found.ofStreams.add(guess);
      }
      boolean listsUsers =
          guess.kind() == TopicKind.CONNECT_STATUS || guess.kind() == TopicKind.MIRROR_OFFSET_SYNCS;
      if (listsUsers && info.isPresent()) {
        found.addUsers(guess, recognizer.current(topic, info.get().partitions(), MAX_RECORDS));
        found.addUsers(guess, recognizer.lost(topic, MAX_RECORDS));
      }
    }
    return found;
  }

  /** The topics that may hold the state of a group whose input or commits are affected. */
  private static Set<String> namedAfterReaders(CheckInput evidence, Set<String> affected) {
    List<String> candidates =
        evidence.health().partitions().keySet().stream()
            .filter(id -> id.partition() == 0)
            .map(TopicPartition::topic)
            .filter(TopicSigns::needsGroups)
            .toList();
    Set<String> names = new HashSet<>();
    for (ConsumerGroups.Group group : evidence.groups().groups()) {
      List<String> own =
          candidates.stream().filter(topic -> topic.startsWith(group.name() + "-")).toList();
      if (!own.isEmpty()
          && (StreamsState.commitsLost(group.name(), evidence)
              || group.commits().keySet().stream().anyMatch(id -> affected.contains(id.topic())))) {
        names.addAll(own);
      }
    }
    return names;
  }

  /** Those with a usual name come first. */
  private static List<String> lists(ClusterHealth health) {
    return health.partitions().keySet().stream()
        .filter(id -> id.partition() == 0)
        .map(TopicPartition::topic)
        .filter(TopicApplication::mayBeListedIn)
        .sorted(
            Comparator.comparing((String topic) ->
                    !TopicKind.CONNECT_STATUS.isUsualName(topic)
                        && !TopicKind.MIRROR_OFFSET_SYNCS.isUsualName(topic))
                .thenComparing(Comparator.naturalOrder()))
        .toList();
  }

  private static List<SalvageContents> salvages(SalvageLedger ledger) {
    List<SalvageContents> salvages = new ArrayList<>();
    for (Path directory : ledger.directories()) {
      try {
        salvages.add(SalvageContents.read(directory));
      } catch (SalvageException | FileException e) {
        // The findings then name no connector and no schema.
      }
    }
    return salvages;
  }

  private void addChanges(
      Recognition guess, TopicRecognizer recognizer, TopicClient client, CheckInput evidence)
      throws InterruptedException {
    if (guess.kind().steps(/* missing= */ true).isEmpty()) {
      return;
    }
    TopicSamples lost = recognizer.lost(guess.topic(), MAX_RECORDS);
    if (!lost.complete()) {
      partlyRead.add(guess.topic());
    }
    // A log that is replayed in order has one partition.
    TopicPartition id = new TopicPartition(guess.topic(), 0);
    List<RepairHistory.Election> elections = evidence.history().elections(id);
    Optional<List<TopicRecord>> earlier = Optional.empty();
    if (guess.kind().policy() == TopicKind.Policy.IN_ORDER
        && !lost.records().isEmpty()
        && !elections.isEmpty()) {
      TopicSamples kept = new TopicSamples(MAX_RECORDS);
      kept.addFromLeader(client, id, elections.get(elections.size() - 1).divergence().lowest());
      earlier = kept.complete() ? Optional.of(kept.records()) : Optional.empty();
    }
    changes.put(guess.topic(), LostChanges.of(guess.kind(), lost.records(), earlier));
  }

  private void addUsers(Recognition list, TopicSamples sample) {
    users.addAll(TopicApplication.listedIn(list, sample.records()));
    if (!sample.complete()) {
      partlyRead.add(list.topic());
    }
  }
}

package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicClient.TopicInfo;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.KeyLedger;
import dev.kafkarecovery.journal.SalvageLedger;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.salvage.KnownRecords;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TruncatedRange;
import dev.kafkarecovery.salvage.UnverifiedWrite;
import dev.kafkarecovery.salvage.restore.PartitionReview;
import dev.kafkarecovery.salvage.restore.PartitionReviewer;
import dev.kafkarecovery.salvage.restore.RestoreBlocker;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import dev.kafkarecovery.salvage.restore.RestoreLock;
import dev.kafkarecovery.salvage.restore.RestoreOptions;
import dev.kafkarecovery.salvage.restore.RestoreTask;
import dev.kafkarecovery.salvage.restore.RestoreWorkers;
import dev.kafkarecovery.salvage.restore.RetryingClient;
import dev.kafkarecovery.salvage.restore.TargetScans;
import dev.kafkarecovery.salvage.topics.Recognition;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.salvage.topics.TopicSigns;
import dev.kafkarecovery.store.TextFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Finds out what a restore would write. */
public record RestorePlanner(RecoveryContext context) {
  static final int THREADS = 4;

  /**
   * Reads the files and the target partitions, and writes nothing.
   *
   * @param scans takes what is read of the targets, and has what earlier reviews read
   * @throws SalvageException if the records are of another cluster, or are being restored
   * @throws ClusterException if the topics cannot be described
   */
  public RestoreProposal propose(
      SalvageContents salvage, RestoreOptions options, TargetScans scans, BooleanSupplier stop)
      throws InterruptedException {
    SalvageContents wanted =
        salvage.with(
            salvage.ranges().stream()
                .filter(
                    saved -> options.topic().isPresent() || !saved.range().partition().internal())
                .toList());
    IncidentHistory history = context.log().history();
    Set<SavedRange> dismissed =
        options.topic().isPresent() ? Set.of() : dismissed(wanted, history.salvage());
    List<RestoreTask> tasks = tasks(wanted, dismissed, options, history, stop);
    RestoreLock.check(directories(tasks, history.salvage().keys()), spareLockFolder());
    Queue<PartitionReview> reviews = new ConcurrentLinkedQueue<>();
    try (Activity comparing = Activity.begin("Comparing the saved records")) {
      List<RestoreTask> comparable = new ArrayList<>();
      for (RestoreTask task : tasks) {
        if (options.topic().isEmpty() && leaderIsToBeReplaced(task, history)) {
          reviews.add(
              PartitionReview.closed(
                  task,
                  new RestoreBlocker(
                      Cause.FLAWED_LEADER,
                      "its leader has other records than an in-sync follower")));
        } else {
          comparable.add(task);
        }
      }
      comparing.expect(comparable.size(), "partitions");
      new RestoreWorkers(context.cluster(), THREADS, stop)
          .run(
              comparable,
              task -> task,
              (client, task) -> {
                PartitionReview review =
                    PartitionReviewer.review(
                        client,
                        task,
                        scans,
                        interrupted(task, history.salvage().keys()),
                        context.log().journals().clock());
                reviews.add(review);
                comparing.advance(1);
                return review.blocker();
              },
              (task, blocker) -> reviews.add(PartitionReview.closed(task, blocker)));
    }
    return new RestoreProposal(
        options,
        reviews.stream()
            .sorted(Comparator.comparing(review -> review.task().sources().get(0).id()))
            .toList(),
        salvage.ranges().size() - wanted.ranges().size(),
        !dismissed.isEmpty(),
        history.repairs().affectedGroups(),
        uncheckedGroups(reviews, history.repairs()));
  }

  /**
   * Whether the leader has failed to truncate, and an intact replica is in sync. The records that
   * it has kept would pass for restored, and vanish with its replacement.
   */
  private boolean leaderIsToBeReplaced(RestoreTask task, IncidentHistory history)
      throws InterruptedException {
    String topicId = task.topic().map(TopicInfo::topicId).orElse("");
    Set<Integer> flawed = new HashSet<>();
    boolean leaderDiverged = false;
    for (FlawedReplica flaw : history.observations().hints().flawed().of(task.target())) {
      if (flaw.topicId().equals(topicId)) {
        flawed.add(flaw.broker());
        leaderDiverged |= flaw.ownEpoch().isPresent() && flaw.broker() == task.leader().orElse(-1);
      }
    }
    return leaderDiverged
        && context
            .cluster()
            .topic(task.target().topic(), context.settings().readTimeout())
            .partition(task.target())
            .filter(partition -> !flawed.containsAll(partition.isr()))
            .isPresent();
  }

  /**
   * The ranges that stay out because this restore is the step for keys in doubt. At any other time,
   * an operator who names a dismissed directory wants its records after all.
   */
  private static Set<SavedRange> dismissed(SalvageContents salvage, SalvageLedger ledger) {
    Set<SavedRange> dismissed = new HashSet<>();
    boolean keysInDoubt = false;
    for (SavedRange saved : salvage.ranges()) {
      if (ledger.isDismissed(saved.home(salvage.directory()))) {
        dismissed.add(saved);
        keysInDoubt |= ledger.keys().unverified(saved.range().partition()).isPresent();
      }
    }
    return keysInDoubt ? dismissed : Set.of();
  }

  /** What an earlier restore has left in a task's target, unless its topic was recreated since. */
  static Optional<UnverifiedWrite> interrupted(RestoreTask task, KeyLedger keys) {
    String topicId = task.topic().map(TopicInfo::topicId).orElse("");
    return keys.unverified(task.target()).filter(write -> write.topicId().equals(topicId));
  }

  /** Our own elections journal the commits. After another's, only a check does. */
  private Set<String> uncheckedGroups(Collection<PartitionReview> reviews, RepairHistory history)
      throws InterruptedException {
    Map<TopicPartition, List<RepairHistory.Election>> unchecked = new HashMap<>();
    for (PartitionReview review : reviews) {
      TopicPartition id = review.task().target();
      for (RepairHistory.Election election : history.elections(id)) {
        boolean byOthers = election.origin() != RepairHistory.Origin.JOURNALLED;
        if (byOthers && !election.fullyExamined() && review.records() > 0) {
          unchecked.computeIfAbsent(id, any -> new ArrayList<>()).add(election);
        }
      }
    }
    Set<String> names = new TreeSet<>();
    if (unchecked.isEmpty()) {
      return names;
    }
    for (ConsumerGroups.Group group : groups().groups()) {
      for (var commit : group.commits().entrySet()) {
        for (RepairHistory.Election election : unchecked.getOrDefault(commit.getKey(), List.of())) {
          if (!election.examined(group.name())
              && commit.getValue().offset() > election.divergence().lowest()) {
            names.add(group.name());
          }
        }
      }
    }
    return names;
  }

  private ConsumerGroups groups() throws InterruptedException {
    ClusterRepairs cluster = context.cluster().repairs();
    Duration limit = context.settings().checkTimeout();
    return cluster.groups(cluster.health(limit), limit);
  }

  private List<RestoreTask> tasks(
      SalvageContents salvage,
      Set<SavedRange> dismissed,
      RestoreOptions options,
      IncidentHistory history,
      BooleanSupplier stop)
      throws InterruptedException {
    Map<TopicPartition, List<SavedRange>> ranges =
        salvage.ranges().stream()
            .collect(
                Collectors.groupingBy(
                    saved -> saved.range().partition(),
                    TreeMap::new,
                    Collectors.toCollection(ArrayList::new)));
    for (var own : ranges.entrySet()) {
      boolean neededForKeys =
          dismissed.containsAll(own.getValue())
              && history.salvage().keys().unverified(own.getKey()).isPresent();
      if (!neededForKeys) {
        own.getValue().removeAll(dismissed);
      }
    }
    ranges.values().removeIf(List::isEmpty);
    if (options.broker().isPresent()) {
      int broker = options.broker().orElseThrow();
      ranges
          .values()
          .removeIf(own -> own.stream().noneMatch(saved -> saved.range().broker() == broker));
    }
    Set<String> names =
        ranges.keySet().stream()
            .map(id -> options.topic().orElse(id.topic()))
            .collect(Collectors.toSet());
    Map<String, TopicInfo> topics =
        ask("the target topics cannot be described", client -> client.describe(names), stop);
    Optional<String> codec;
    try (TopicClient client = context.cluster().topicClient()) {
      codec = client.property("compression.type").filter(name -> !name.equals("none"));
    }
    if (options.topic().isEmpty()) {
      checkCluster(salvage, topics);
      checkOrder(ranges, history);
    }
    Map<String, Recognition> purposes =
        options.topic().isPresent()
            ? Map.of()
            : recognize(salvage, names, topics, options, history);
    boolean ownCluster = ofThisCluster(salvage);
    Map<TopicPartition, List<RestoreTask.Source>> byTarget = new TreeMap<>();
    ranges.forEach((id, own) -> {
      String name = options.topic().orElse(id.topic());
      TopicInfo topic = topics.get(name);
      // A source partition that no longer exists is a blocker, and never another partition.
      int partition =
          topic == null || options.topic().isEmpty()
              ? id.partition()
              : id.partition() % topic.partitions().size();
      byTarget
          .computeIfAbsent(new TopicPartition(name, partition), any -> new ArrayList<>())
          .add(
              new RestoreTask.Source(
                  id,
                  salvage.with(own),
                  ownCluster ? history.offlineEpochs(id) : Set.of(),
                  ownCluster ? history.salvage().known(id) : KnownRecords.NONE,
                  history.salvage().restored(id, name),
                  located(history.repairs().elections(id)),
                  dismissed.containsAll(own)));
    });
    List<RestoreTask> tasks = new ArrayList<>();
    // Without headers a run resumes by position, so it must go source by source.
    byTarget.forEach((target, sources) -> {
      Optional<TopicInfo> topic = Optional.ofNullable(topics.get(target.topic()));
      Recognition purpose =
          purposes.getOrDefault(target.topic(), Recognition.ordinary(target.topic()));
      for (List<RestoreTask.Source> chunk :
          Chunks.of(sources, options.plain() ? 1 : sources.size())) {
        tasks.add(new RestoreTask(target, topic, chunk, options, codec, purpose));
      }
    });
    return tasks;
  }

  private static List<Divergence> located(List<RepairHistory.Election> elections) {
    boolean all =
        elections.stream()
            .noneMatch(election -> election.origin() == RepairHistory.Origin.NOT_LOCATED);
    return all ? elections.stream().map(RepairHistory.Election::divergence).toList() : List.of();
  }

  private Map<String, Recognition> recognize(
      SalvageContents salvage,
      Set<String> names,
      Map<String, TopicInfo> topics,
      RestoreOptions options,
      IncidentHistory history)
      throws InterruptedException {
    Map<String, TopicKind> corrections =
        new HashMap<>(history.salvage().applications().corrections());
    corrections.putAll(options.choices().corrections());
    ConsumerGroups groups =
        names.stream().anyMatch(TopicSigns::needsGroups) ? groups() : ConsumerGroups.NONE;
    Map<String, Recognition> purposes = new HashMap<>();
    try (TopicClient client = context.cluster().topicClient()) {
      TopicRecognizer recognizer = new TopicRecognizer(client, List.of(salvage), corrections);
      for (String name : names) {
        purposes.put(
            name, recognizer.recognize(name, Optional.ofNullable(topics.get(name)), groups));
      }
    }
    return purposes;
  }

  /** The target topics that no longer have the ID that the review saw. */
  Set<String> recreatedSince(RestoreProposal proposal, BooleanSupplier stop) {
    Map<String, String> reviewed = new HashMap<>();
    for (PartitionReview review : proposal.partitions()) {
      RestoreTask task = review.task();
      task.topic().ifPresent(topic -> reviewed.put(task.target().topic(), topic.topicId()));
    }
    ask(
            "the target topics cannot be described",
            client -> client.describe(Set.copyOf(reviewed.keySet())),
            stop)
        .forEach((name, now) -> reviewed.remove(name, now.topicId()));
    return reviewed.keySet();
  }

  /** A disk's tail must not be appended before the segments that it continues. */
  private static void checkOrder(
      Map<TopicPartition, List<SavedRange>> ranges, IncidentHistory history) {
    ranges.forEach((id, own) -> {
      long from =
          own.stream()
              .flatMap(saved -> saved.files().stream())
              .mapToLong(SavedRange.SavedFile::firstOffset)
              .min()
              .orElse(0);
      Optional<Path> first = history.salvage().segmentsBefore(id, from);
      if (first.isPresent()) {
        throw new SalvageException(
            "older records of %s, from remote segments, are in %s: restore that directory first, or they would come after these"
                .formatted(id, first.get()));
      }
    });
  }

  private void checkCluster(SalvageContents salvage, Map<String, TopicInfo> topics) {
    String cluster = context.log().clusterId();
    if (salvage.clusterId().isEmpty()) {
      for (SavedRange saved : salvage.ranges()) {
        TruncatedRange range = saved.range();
        TopicInfo topic = topics.get(range.partition().topic());
        if (topic != null && !topic.topicId().equals(range.topicId())) {
          throw new SalvageException(
              ("the manifest has no cluster ID, and the topic %s here does not have the saved"
                      + " topic ID %s: check --bootstrap-server, or specify another topic with --to-topic")
                  .formatted(range.partition().topic(), range.topicId()));
        }
      }
    } else if (!salvage.clusterId().equals(cluster)) {
      throw new SalvageException(
          "the records are of the cluster %s, and this is %s: specify another topic with --to-topic"
              .formatted(salvage.clusterId(), cluster));
    }
  }

  /**
   * Every directory in which this incident's records were saved, or whose restore has left keys
   * unverified, as one; empty if none is readable.
   *
   * @param unreadable told why a directory is left out
   */
  public Optional<SalvageContents> incidentSalvage(Consumer<String> unreadable) {
    List<SalvageContents> parts = new ArrayList<>();
    SalvageLedger ledger = context.log().history().salvage();
    Set<Path> directories = new LinkedHashSet<>(ledger.restorable());
    for (TopicPartition id : ledger.keys().partitions()) {
      ledger
          .keys()
          .unverified(id)
          .filter(write -> write.sourceTopic().isEmpty())
          .ifPresent(write -> directories.add(Path.of(write.directory())));
    }
    for (Path directory : directories) {
      try {
        SalvageContents salvage = SalvageContents.read(directory);
        if (ofThisCluster(salvage)) {
          parts.add(salvage);
        }
      } catch (SalvageException e) {
        unreadable.accept(String.valueOf(e.getMessage()));
      }
    }
    return parts.stream()
        .findFirst()
        .map(first -> SalvageContents.combine(first.directory(), parts));
  }

  private boolean ofThisCluster(SalvageContents salvage) {
    return salvage.clusterId().isEmpty() || salvage.clusterId().equals(context.log().clusterId());
  }

  <T> T ask(String failure, RetryingClient.Attempt<T> request, BooleanSupplier stop) {
    try (TopicClient client = context.cluster().topicClient()) {
      return new RetryingClient(client, context.ticker(), stop).call(request);
    } catch (RestoreBlocker.BlockedException e) {
      throw new ClusterException(
          e.blocker().cause() == Cause.PERMISSION
              ? ClusterException.Kind.AUTHORIZATION
              : ClusterException.Kind.CONNECTION,
          failure + ": " + e.getMessage(),
          e);
    }
  }

  /** Those to lock. A restore whose producer is to be continued must have ended. */
  static Set<Path> directories(List<RestoreTask> tasks, KeyLedger keys) {
    Set<Path> directories = new TreeSet<>();
    for (RestoreTask task : tasks) {
      task.sources().forEach(source -> directories.addAll(source.directories()));
      interrupted(task, keys)
          .map(write -> Path.of(write.directory()))
          .filter(Files::isDirectory)
          .ifPresent(directories::add);
    }
    return directories;
  }

  Path spareLockFolder() {
    JournalStore journals = context.log().journals();
    return TextFile.canCreateIn(journals.folder()) ? journals.folder() : journals.fallback();
  }
}

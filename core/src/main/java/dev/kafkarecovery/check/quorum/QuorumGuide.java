package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.MetadataGap;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PodOwner;
import dev.kafkarecovery.cluster.Quorum;
import dev.kafkarecovery.cluster.Remedy;
import dev.kafkarecovery.cluster.Sightings;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.BackgroundTask;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.host.ShellHost;
import dev.kafkarecovery.host.kubernetes.Pods;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.LastSeenState;
import dev.kafkarecovery.node.DiskDifferences;
import dev.kafkarecovery.node.DiskReplicas;
import dev.kafkarecovery.node.StartInspector;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.MetadataTraces;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.node.disk.StorageDirectory;
import dev.kafkarecovery.operation.salvage.WholeLogs;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.salvage.PrivateFiles;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.InputFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads the cluster and its nodes, and gives the next step for its quorum. It changes neither.
 *
 * @param logs opens the journals of a cluster ID
 * @param journalled whether the journals of a cluster ID may be written
 * @param folders where the files that the steps save for a cluster ID go
 */
public record QuorumGuide(
    BrokerDisks disks,
    StartInspector.Clusters clusters,
    Function<String, IncidentLog> logs,
    Predicate<String> journalled,
    Function<String, Path> folders) {
  private static final Duration LIMIT = Duration.ofSeconds(15);

  /** What was read of the cluster and its nodes. */
  public final class Reading {
    private final QuorumEvidence own;
    private final QuorumChoices choices;
    private final Map<Integer, NodeDisk> read;
    private final Map<Integer, QuorumAdvice.Place> places;
    private final UnsavedRecords unsaved;
    private final QuorumJournal journal;

    private Reading(
        QuorumEvidence own,
        QuorumChoices choices,
        Map<Integer, NodeDisk> read,
        Map<Integer, QuorumAdvice.Place> places,
        UnsavedRecords unsaved,
        QuorumJournal journal) {
      this.own = own;
      this.choices = choices;
      this.read = read;
      this.places = places;
      this.unsaved = unsaved;
      this.journal = journal;
    }

    public boolean clusterAnswers() {
      return own.cluster().isPresent();
    }

    /**
     * Whether the next step only prepares a voter's files, while no node can do harm: none
     * registers without a leader, and no pod starts by itself.
     */
    public boolean onlyPrepares() {
      Set<QuorumStep.Kind> preparing =
          EnumSet.of(
              QuorumStep.Kind.DECLARE,
              QuorumStep.Kind.CORRECT_VOTERS,
              QuorumStep.Kind.PREPARE,
              QuorumStep.Kind.COPY,
              QuorumStep.Kind.FORMAT,
              QuorumStep.Kind.REMOVE_BROKER_ROLE);
      return own.controllers().isEmpty()
          && disks.pods().isEmpty()
          && preparing.contains(QuorumPlanner.plan(own, choices).step().kind());
    }

    /**
     * Gives the next step, and journals it. Blocks.
     *
     * @param advised the advisor's verdicts, by node
     */
    public QuorumAdvice decide(Map<Integer, StartVerdict> advised) {
      QuorumEvidence evidence = own.heeding(advised, choices.lost());
      Path folder = folders.apply(clusterId(evidence, choices));
      QuorumPlanner.Plan plan = QuorumPlanner.plan(evidence, choices);
      Optional<Remedy> remedy = Optional.empty();
      if (plan.state().isPresent()) {
        try {
          remedy = inPod(QuorumRemedies.of(plan.step(), plan.state().get(), read), plan);
          prepareCommands(plan.step(), plan.state().get(), places, folder);
        } catch (IOException | HostException | FileException e) {
          plan =
              new QuorumPlanner.Plan(
                  QuorumStep.refuse(String.valueOf(e.getMessage())),
                  plan.histories(),
                  plan.state());
        }
        journal.record(plan.step(), plan.state().orElseThrow());
      }
      List<NodePod> pods = disks.pods().map(Pods::all).orElse(List.of());
      return new QuorumAdvice(evidence, choices, plan, remedy, places, unsaved, folder, pods);
    }
  }

  /**
   * Blocks.
   *
   * @param named finds the nodes on the bootstrap hosts, if no broker answers
   * @param notJournalled takes the failure, if the journal cannot be written
   */
  public Reading read(
      QuorumChoices choices,
      BackgroundTask.Task<List<Broker>> named,
      Consumer<FileException> notJournalled)
      throws InterruptedException {
    Optional<ClusterHealth> health = health();
    Optional<ClusterSnapshot> cluster = health.map(ClusterHealth::cluster);
    boolean hasLeader = cluster.flatMap(ClusterSnapshot::controllers).isPresent();
    LastSeenState.recall(disks.proofs(), logs);
    NodeReader reader = new NodeReader(disks, choices.configs());
    Set<Integer> running = new HashSet<>();
    cluster.ifPresent(seen -> addNodes(seen, reader, running));
    if (cluster.isEmpty()) {
      named.run().forEach(reader::add);
    }
    choices.lost().forEach(reader::addUnconfirmed);
    choices.keep().ifPresent(reader::addUnconfirmed);

    SortedMap<Integer, Observed<NodeFiles>> files = new TreeMap<>();
    Map<Integer, NodeDisk> read = new TreeMap<>();
    Map<Integer, QuorumAdvice.Place> places = new TreeMap<>();
    for (Map.Entry<Integer, Observed<NodeDisk>> entry : reader.read().entrySet()) {
      int node = entry.getKey();
      Optional<NodeDisk> disk = entry.getValue().asOptional();
      if (disk.isEmpty()) {
        Observed.Unknown<?> why = entry.getValue().why().orElseThrow();
        files.put(node, Observed.unknown(why.reason(), why.detail()));
        continue;
      }
      try {
        NodeFiles found =
            NodeFiles.of(
                disk.get(),
                hasLeader && (disk.get().running() || running.contains(node))
                    ? MetadataTraces.NONE
                    : MetadataTraces.of(disk.get()));
        places.put(node, place(disk.get()));
        files.put(node, Observed.known(found));
        read.put(node, disk.get());
      } catch (IOException | HostException e) {
        files.put(node, Observed.unknown(Observed.Reason.FAILED, String.valueOf(e.getMessage())));
      }
    }
    read.values().stream().filter(NodeDisk::running).forEach(disk -> running.add(disk.node()));

    Map<String, String> served = new HashMap<>();
    if (health.isPresent()) {
      for (PartitionHealth partition : health.get().partitions().values()) {
        served.put(partition.topicId(), partition.id().topic());
      }
    }
    QuorumEvidence seen =
        new QuorumEvidence(
            cluster, served, files, running, Map.of(), Map.of(), DiskDifferences.NONE);
    String clusterId = clusterId(seen, choices);
    Path folder = folders.apply(clusterId);
    Sightings<MetadataGap> gaps = disks.proofs().metadataGaps();

    Map<Integer, StartVerdict> verdicts =
        new QuorumVerdicts(clusters, gaps).of(seen, read, choices.lost());
    QuorumJournal journal = new QuorumJournal(logs, journalled, notJournalled);
    journal.recordGaps(clusterId, gaps);
    UnsavedRecords unsaved = journal.unsaved(clusterId, verdicts);
    verdicts.replaceAll(unsaved::apply);
    QuorumEvidence evidence =
        new QuorumEvidence(
            cluster,
            served,
            files,
            running,
            verdicts,
            WholeLogs.saved(QuorumAdvice.wholeLogs(folder), read.values()),
            hasLeader ? DiskDifferences.NONE : differences(seen, read, health));

    return new Reading(evidence, choices, read, places, unsaved, journal);
  }

  /** A start verdict compares the partitions whose leader still serves. */
  private DiskDifferences differences(
      QuorumEvidence seen, Map<Integer, NodeDisk> read, Optional<ClusterHealth> health)
      throws InterruptedException {
    Set<TopicPartition> led = new HashSet<>();
    if (health.isPresent()) {
      health
          .get()
          .where(partition -> seen.serves(partition.leader()))
          .forEach(partition -> led.add(partition.id()));
    }
    Map<Integer, NodeDisk> brokers = new TreeMap<>(read);
    brokers.keySet().retainAll(seen.brokersRead());
    return new DifferingLogs(logs)
        .unsaved(DiskReplicas.of(brokers.values(), id -> !led.contains(id)).differences());
  }

  /** Writes the list that an election reads, and refuses a copy that would reach the wrong path. */
  private static void prepareCommands(
      QuorumStep step, QuorumState state, Map<Integer, QuorumAdvice.Place> places, Path folder)
      throws IOException {
    if (step.kind() == QuorumStep.Kind.ELECT) {
      PrivateFiles.createDirectories(folder);
      InputFile.write(QuorumAdvice.toElect(folder), state.endangeredBy(step.nodes()));
    }
    if (step.kind() == QuorumStep.Kind.COPY) {
      for (int node : List.of(step.node(), state.source().orElseThrow().node())) {
        QuorumAdvice.Place place = Objects.requireNonNull(places.get(node));
        Path directory = place.metadata().orElseThrow();
        // ssh passes its arguments through a second shell, and kubectl does not.
        if (place.shell().isPresent() && !directory.toString().matches("[\\w./@:+,=-]+")) {
          throw new IOException(
              "the path %s on node %d has characters that a remote shell may change. Copy %s from node %d to node %d by hand, without its %s, and run this again"
                  .formatted(
                      directory,
                      node,
                      MetadataFolder.NAME,
                      state.source().orElseThrow().node(),
                      step.node(),
                      MetadataFolder.QUORUM_STATE));
        }
      }
    }
  }

  private QuorumAdvice.Place place(NodeDisk disk) throws IOException {
    return new QuorumAdvice.Place(
        disk.host() instanceof ShellHost shell ? Optional.of(shell.command()) : Optional.empty(),
        disk.layout().directories(),
        NodeFiles.metadataDirectory(disk).map(StorageDirectory::path),
        disks.podOfFiles(disk.node()));
  }

  /** Refuses with a {@link HostException} what a pod would undo at its next start. */
  private Optional<Remedy> inPod(Optional<Remedy> remedy, QuorumPlanner.Plan plan) {
    Optional<NodePod> pod = remedy.flatMap(any -> disks.podOfFiles(plan.step().node()));
    if (pod.isEmpty()) {
      return remedy;
    }
    if (!plan.state().orElseThrow().active() && pod.get().ownedBy(PodOwner.Kind.STRIMZI)) {
      throw new HostException(
          "Strimzi deletes quorum-state at each start, and a rebuild without a leader depends on that file");
    }
    Optional<Remedy> there = remedy.orElseThrow().in(pod.get());
    if (there.isEmpty() && plan.step().kind() == QuorumStep.Kind.REMOVE_BROKER_ROLE) {
      throw new HostException(
          "node %d has to stay down as a broker, and its pod cannot run as a controller only. %s"
              .formatted(
                  pod.get().node(), plan.state().orElseThrow().wayWithout(pod.get().node())));
    }
    if (there.isEmpty()) {
      throw new HostException(
          "the configuration of node %d would have to change, and its pod generates it at each start"
              .formatted(pod.get().node()));
    }
    return there;
  }

  private Optional<ClusterHealth> health() throws InterruptedException {
    Optional<Cluster> opened = clusters.open(BrokerDisks.none());
    if (opened.isEmpty()) {
      return Optional.empty();
    }
    try (Cluster cluster = opened.get()) {
      return Optional.of(cluster.repairs().health(LIMIT));
    } catch (ClusterException e) {
      if (e.kind() != ClusterException.Kind.CONNECTION) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static void addNodes(ClusterSnapshot cluster, NodeReader reader, Set<Integer> running) {
    for (Broker broker : cluster.brokers()) {
      reader.add(broker);
      if (broker.serving()) {
        running.add(broker.id());
      }
    }
    for (Quorum.Voter voter : cluster.quorum().map(Quorum::known).orElse(List.of())) {
      if (voter.id().isPresent()) {
        reader.add(voter.id().getAsInt(), voter.address());
        if (voter.contact().up()) {
          running.add(voter.id().getAsInt());
        }
      }
    }
    for (Controllers.Member voter :
        cluster.controllers().map(Controllers::members).orElse(List.of())) {
      reader.add(voter.id(), voter.address());
      if (voter.following()) {
        running.add(voter.id());
      }
    }
    for (Controllers.Member observer :
        cluster.controllers().map(Controllers::observers).orElse(List.of())) {
      if (observer.following()) {
        reader.add(observer.id(), "");
      }
    }
  }

  /** That of the history which is kept, as far as that is decided. */
  private static String clusterId(QuorumEvidence evidence, QuorumChoices choices) {
    Optional<String> chosen =
        choices.keep().isPresent()
            ? evidence.log(choices.keep().getAsInt()).map(MetadataCopy::clusterId)
            : Optional.empty();
    Optional<String> first =
        MetadataHistory.of(evidence).stream()
            .flatMap(history -> history.logs().stream())
            .map(MetadataCopy::clusterId)
            .filter(id -> !id.isEmpty())
            .findFirst();
    return chosen
        .or(() -> evidence.cluster().map(ClusterSnapshot::clusterId))
        .or(() -> first)
        .orElse("");
  }
}

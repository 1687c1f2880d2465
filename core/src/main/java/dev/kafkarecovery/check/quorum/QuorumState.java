package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.check.quorum.QuorumStep.Kind;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.disk.MetaProperties;
import dev.kafkarecovery.node.disk.NodeConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What the evidence says about the quorum that is to be kept, and about each node's part in it.
 *
 * @param lost the nodes whose metadata logs the operator has declared lost
 */
public record QuorumState(QuorumEvidence evidence, MetadataHistory history, Set<Integer> lost) {
  public boolean active() {
    return history.active();
  }

  /** The log that a voter gets a copy of. */
  public Optional<MetadataCopy> source() {
    return history.newest();
  }

  /** The directory ID of each voter, which is empty in a static quorum. */
  public Map<Integer, String> voters() {
    if (active()) {
      return evidence.controllers().orElseThrow().voters();
    }
    for (MetadataCopy log : history.logs()) {
      if (!log.voters().isEmpty()) {
        return new TreeMap<>(log.voters());
      }
    }
    Map<Integer, String> configured = new TreeMap<>();
    source()
        .flatMap(log -> config(log.node()))
        .ifPresent(
            config -> config.quorum().voters().keySet().forEach(id -> configured.put(id, "")));
    return configured;
  }

  public int majority() {
    return voters().size() / 2 + 1;
  }

  public String clusterId() {
    if (active()) {
      return evidence.cluster().orElseThrow().clusterId();
    }
    return history.logs().stream()
        .map(MetadataCopy::clusterId)
        .filter(id -> !id.isEmpty())
        .findFirst()
        .orElse("");
  }

  public Optional<NodeConfig> config(int node) {
    return evidence.of(node).flatMap(NodeFiles::config);
  }

  /** Whether the controllers already run from the kept metadata, or are about to elect a leader. */
  public boolean majorityRuns() {
    return active()
        || where(voters().keySet(), node -> running(node) && canVote(node)).size() >= majority();
  }

  boolean running(int node) {
    return evidence.running().contains(node);
  }

  /**
   * Whether the node has a log with which it may vote. A copy must lack nothing that was committed.
   */
  public boolean hasLog(int node) {
    if (!history.has(node)) {
      return false;
    }
    MetadataCopy log = evidence.log(node).orElseThrow();
    if (!evidence.of(node).orElseThrow().copied()) {
      return true;
    }
    if (!active()) {
      return !log.olderThan(source().orElseThrow());
    }
    return isCurrent(log, node);
  }

  /**
   * Whether a log has all that this voter acknowledged, to the present leader or an earlier one.
   */
  boolean isCurrent(MetadataCopy log, int voter) {
    Controllers quorum = evidence.controllers().orElseThrow();
    return log.epoch() >= quorum.epoch()
        && quorum.members().stream()
            .noneMatch(member -> member.id() == voter && member.endOffset() > log.endOffset());
  }

  /**
   * Whether its directories say that it is this voter of this cluster. A fault of another directory
   * of a voter that has voted is a matter for its start verdict.
   */
  public boolean formatted(int node) {
    NodeFiles files = files(node);
    String directoryId = voters().getOrDefault(node, "");
    List<MetaProperties> needed =
        files.copied() ? files.identities() : files.identities().subList(0, 1);
    return files.election().isPresent()
        && needed.stream()
            .allMatch(meta -> meta.nodeId().isPresent() && meta.clusterId().equals(clusterId()))
        && (directoryId.isEmpty() || directoryId.equals(files.identities().get(0).directoryId()));
  }

  public boolean canVote(int node) {
    return hasLog(node) && formatted(node);
  }

  /** Whether its {@code controller.quorum.voters} names other nodes than the quorum has. */
  boolean misconfigured(int node) {
    boolean isStatic = voters().values().stream().allMatch(String::isEmpty);
    return isStatic
        && config(node)
            .filter(config -> !config.quorum().voters().keySet().equals(voters().keySet()))
            .isPresent();
  }

  /**
   * The value of {@code controller.quorum.voters}; empty unless the configurations name every
   * voter.
   */
  Optional<String> votersSetting() {
    Map<Integer, String> entries = new TreeMap<>();
    for (int node : evidence.read()) {
      config(node)
          .ifPresent(config ->
              config
                  .quorum()
                  .voters()
                  .forEach((id, address) -> entries.putIfAbsent(id, id + "@" + address)));
    }
    entries.keySet().retainAll(voters().keySet());
    return entries.size() == voters().size()
        ? Optional.of(String.join(",", entries.values()))
        : Optional.empty();
  }

  /** Whether it would start as a broker without logs that the metadata counts on. */
  boolean emptyBroker(int node) {
    NodeFiles files = files(node);
    Optional<MetadataCopy> metadata = history.has(node) ? files.log() : source();
    return files.broker() && metadata.filter(log -> !files.lacks(node, log).isEmpty()).isPresent();
  }

  /**
   * Whether a voter that is rebuilt has to start as a controller only. Without a leader, nothing
   * can show that its logs are as new as the ISRs claim.
   */
  boolean startsWithoutBroker(int node) {
    NodeFiles files = files(node);
    return emptyBroker(node) || (files.broker() && !active());
  }

  /** The IDs of the topics that the kept metadata has, or is known to have deleted. */
  private Set<String> topicIds() {
    if (!active()) {
      return source().orElseThrow().topicIds();
    }
    return evidence
        .log(evidence.controllers().orElseThrow().leader())
        .map(MetadataCopy::topicIds)
        .orElse(evidence.served().keySet());
  }

  /**
   * Its logs of topics that the kept metadata never had, if its own metadata log is not kept
   * either.
   */
  Set<TopicPartition> logsOfOtherQuorums(int node) {
    Map<TopicPartition, String> logs = new HashMap<>(evidence.of(node).orElseThrow().replicas());
    Set<String> known = topicIds();
    logs.values()
        .removeIf(topicId -> history.has(node) || topicId.isEmpty() || known.contains(topicId));
    return new TreeSet<>(logs.keySet());
  }

  /**
   * The step that saves the node's logs of topics that the kept metadata lacks, unless they are
   * saved.
   */
  Optional<QuorumStep> saveFirst(int node) {
    if (!hasWholeLogsToSave(node)) {
      return Optional.empty();
    }
    return Optional.of(
        running(node)
            ? QuorumStep.of(Kind.STOP, node, "it has logs to save first")
            : QuorumStep.of(Kind.SAVE, node));
  }

  public boolean hasWholeLogsToSave(int node) {
    return !evidence.saved().getOrDefault(node, Set.of()).containsAll(unknownTopics(node).keySet());
  }

  /** The brokers whose replicas were neither compared with the other disks nor declared lost. */
  public Set<Integer> uncompared() {
    Set<Integer> brokers = new TreeSet<>();
    source().ifPresent(log -> log.assignments().values().forEach(brokers::addAll));
    brokers.removeIf(node -> evidence.of(node).isPresent() || lost.contains(node));
    brokers.addAll(evidence.differences().unread());
    return brokers;
  }

  /** The partitions whose other replicas would truncate to these nodes. */
  public Set<TopicPartition> endangeredBy(List<Integer> nodes) {
    Set<TopicPartition> partitions = new TreeSet<>();
    for (int node : nodes) {
      for (StartRisk risk : evidence.verdict(node).risks()) {
        if (risk.kind() == StartRisk.Kind.TRUNCATES_OTHERS) {
          partitions.addAll(risk.partitions());
        }
      }
    }
    return partitions;
  }

  /**
   * The brokers that are down and declared lost, unless a disk shows that they still have records.
   */
  public List<Integer> brokersWithoutRecords() {
    List<Integer> nodes = new ArrayList<>();
    for (int node : new TreeSet<>(lost)) {
      boolean down =
          evidence
              .cluster()
              .flatMap(seen -> seen.broker(node))
              .filter(broker -> !broker.live())
              .isPresent();
      if (down && evidence.of(node).map(files -> files.topics().isEmpty()).orElse(true)) {
        nodes.add(node);
      }
    }
    return nodes;
  }

  /** The topics with records on this node that the kept metadata never had, by ID. */
  public Map<String, String> unknownTopics(int node) {
    Map<String, String> topics =
        new HashMap<>(evidence.of(node).map(NodeFiles::topics).orElse(Map.of()));
    topics.keySet().removeAll(topicIds());
    return topics;
  }

  /** The topics that the brokers list, and that the newest log which was read does not have. */
  public Set<String> servedOnly() {
    Map<String, String> topics = new HashMap<>(evidence.served());
    topics.keySet().removeAll(topicIds());
    return new TreeSet<>(topics.values());
  }

  /** The topics on the nodes' disks that the kept metadata lacks. */
  public Set<String> lostTopics() {
    Set<String> topics = new TreeSet<>();
    evidence.read().forEach(node -> topics.addAll(unknownTopics(node).values()));
    return topics;
  }

  public List<Integer> unread() {
    return evidence.files().keySet().stream().filter(node -> evidence.of(node).isEmpty()).toList();
  }

  /**
   * The stopped nodes, other than voters, that have lost logs or have another quorum's metadata.
   */
  public List<Integer> keepDown() {
    List<Integer> nodes = new ArrayList<>();
    for (int node : evidence.read()) {
      boolean external = !history.has(node) && evidence.log(node).isPresent();
      if (!voters().containsKey(node) && !running(node) && (external || emptyBroker(node))) {
        nodes.add(node);
      }
    }
    return nodes;
  }

  NodeFiles files(int node) {
    return evidence.of(node).orElseThrow();
  }

  static List<Integer> where(Collection<Integer> nodes, Predicate<Integer> wanted) {
    return nodes.stream().filter(wanted).collect(Collectors.toCollection(ArrayList::new));
  }

  /**
   * What is left if the quorum needs a voter that must not start: sentences without the last full
   * stop.
   */
  public String wayWithout(int node) {
    List<String> others =
        voters().keySet().stream()
            .filter(voter -> voter != node && !running(voter) && !lost.contains(voter))
            .map(String::valueOf)
            .toList();
    String lastResort =
        "copy the volumes of all brokers, also the running ones, and start node %d at the cost that a check names for it"
            .formatted(node);
    return others.isEmpty()
        ? "No other voter is left, so " + lastResort
        : "Bring back voter %s instead, but not before its own verdict: keep it from starting (a check prints the hold of a pod), make its disk readable, and run this again. Only if no other voter can return, %s"
            .formatted(String.join(" or ", others), lastResort);
  }
}

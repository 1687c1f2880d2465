package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.node.DiskDifferences;
import dev.kafkarecovery.node.disk.NodeConfig;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All that the next step for a quorum is decided by.
 *
 * @param cluster empty if no broker answers
 * @param served the name of each topic ID that the brokers list
 * @param files of every node that is known; unknown where they could not be read
 * @param running the nodes that answer, or on whose directories a process runs
 * @param verdicts on the start of each stopped node that has a metadata log. A node whose broker
 *     role is removed is judged with that role, also while it runs
 * @param saved for each node, the IDs of the topics whose whole logs are in the salvage directory
 * @param differences those that are not saved, of partitions that no broker serves; none while the
 *     quorum has a leader
 */
public record QuorumEvidence(
    Optional<ClusterSnapshot> cluster,
    Map<String, String> served,
    SortedMap<Integer, Observed<NodeFiles>> files,
    Set<Integer> running,
    Map<Integer, StartVerdict> verdicts,
    Map<Integer, Set<String>> saved,
    DiskDifferences differences) {
  public Optional<Controllers> controllers() {
    return cluster.flatMap(ClusterSnapshot::controllers);
  }

  public Optional<NodeFiles> of(int node) {
    return Optional.ofNullable(files.get(node)).flatMap(Observed::asOptional);
  }

  public Optional<MetadataCopy> log(int node) {
    return of(node).flatMap(NodeFiles::log);
  }

  public StartVerdict verdict(int node) {
    return Objects.requireNonNull(verdicts.get(node));
  }

  /**
   * This evidence, with the advisor's objections added to the verdict on each stopped broker. The
   * advisor also reads the nodes' logs, their pods and the logs that earlier runs saw.
   */
  public QuorumEvidence heeding(Map<Integer, StartVerdict> advised, Set<Integer> lost) {
    Map<Integer, StartVerdict> joined = new TreeMap<>(verdicts);
    advised.forEach(
        (node, theirs) -> {
          StartVerdict own = verdicts.get(node);
          boolean broker = of(node).flatMap(NodeFiles::config).map(NodeConfig::broker).orElse(true);
          if (own != null && broker) {
            List<StartRisk> more =
                theirs.risks().stream()
                    .filter(risk -> !own.has(risk.kind()) && objects(risk, node, lost))
                    .toList();
            joined.put(
                node,
                own.with(more)
                    .withUnsaved(own.unsaved().isEmpty() ? theirs.unsaved() : own.unsaved()));
          }
        });
    return new QuorumEvidence(cluster, served, files, running, joined, saved, differences);
  }

  /**
   * Whether a risk that the advisor sees still stands. The guide knows the lost nodes, and finds
   * directories that the advisor may lack, so what only comes from their absence does not.
   */
  private boolean objects(StartRisk risk, int node, Set<Integer> lost) {
    return switch (risk.kind()) {
      case DATA_MISSING, HARMS_QUORUM -> false;
      case TRUNCATES_STOPPED ->
          risk.brokers().stream().anyMatch(other -> !lost.contains(other) && of(other).isEmpty());
      case REPAIR_NOT_VISIBLE -> !lost.contains(node);
      case JOURNAL_UNREAD -> true;
      default -> risk.kind().verdict() == StartVerdict.Kind.KEEP_DOWN;
    };
  }

  /** The nodes whose files were read. */
  List<Integer> read() {
    return files.keySet().stream().filter(node -> of(node).isPresent()).toList();
  }

  /** The nodes whose logs are compared with each other while the quorum has no leader. */
  public List<Integer> brokersRead() {
    return QuorumState.where(
        read(),
        node ->
            of(node)
                .filter(
                    found ->
                        !found.replicas().isEmpty() || (found.broker() && found.log().isPresent()))
                .isPresent());
  }

  boolean serves(int node) {
    return cluster.flatMap(seen -> seen.broker(node)).filter(Broker::serving).isPresent();
  }
}

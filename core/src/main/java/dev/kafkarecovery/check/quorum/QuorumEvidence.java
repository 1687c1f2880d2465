package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.node.DiskDifferences;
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

  /** Whether the node runs, and its configuration gives it no broker role. */
  public boolean runsAsController(int node) {
    return running.contains(node) && controllerOnly(node);
  }

  private boolean controllerOnly(int node) {
    return of(node).flatMap(NodeFiles::config).filter(config -> !config.broker()).isPresent();
  }

  /**
   * Returns this evidence with the advisor's verdict joined to that on each node whose broker may
   * start. The advisor also reads the nodes' logs, their pods and the logs that earlier runs saw.
   */
  public QuorumEvidence heeding(Map<Integer, StartVerdict> advised, Set<Integer> lost) {
    Map<Integer, StartVerdict> joined = new TreeMap<>(verdicts);
    advised.forEach((node, theirs) -> {
      StartVerdict own = verdicts.get(node);
      if (own != null && of(node).filter(NodeFiles::judgedAsBroker).isPresent()) {
        List<StartRisk> more =
            theirs.risks().stream()
                .filter(risk -> !own.has(risk.kind()) && !settles(risk, node, lost))
                .toList();
        joined.put(
            node,
            own.with(more).withUnsaved(own.unsaved().isEmpty() ? theirs.unsaved() : own.unsaved()));
      }
    });
    return new QuorumEvidence(cluster, served, files, running, joined, saved, differences);
  }

  /**
   * Whether the guide's own reading answers a risk that the advisor sees. Every other one stands.
   */
  private boolean settles(StartRisk risk, int node, Set<Integer> lost) {
    return switch (risk.kind()) {
      // The guide has read and compared directories that the advisor may lack.
      case DISK_NOT_READ,
          SAVED_EARLIER,
          ELECTED_UNREAD,
          ELECTION_SUSPECTED,
          NOT_COMPARED,
          DATA_MISSING,
          LOGS_NOT_FOUND,
          LEADS_EMPTY,
          REPLICAS_UNREAD,
          HOLE_BESIDE_UNREAD ->
          true;
      // The planner has its own steps for the quorum, and for a node that runs.
      case HARMS_QUORUM, NO_CLUSTER, RUNNING, CONTROLLER_ONLY, STUCK -> true;
      // The advisor may lack the metadata directory of a rebuilt voter, which the quorum needs.
      case NOT_REPAIRED -> controllerOnly(node);
      // A configuration confirms the directories, unless the doubt is about that very file.
      case DIRECTORIES_UNCONFIRMED ->
          controllerOnly(node)
              || of(node)
                  .flatMap(NodeFiles::config)
                  .filter(config -> !risk.config().equals(Optional.of(config.file().toString())))
                  .isPresent();
      case TRUNCATES_STOPPED, BETTER_LOG_STOPPED ->
          risk.brokers().stream().allMatch(other -> lost.contains(other) || of(other).isPresent());
      case REPAIR_NOT_VISIBLE -> lost.contains(node);
      // Without a leader the advisor only remembers it, and a rebuild has to start some broker.
      case METADATA_OLDER -> controllers().isEmpty();
      default -> risk.kind().verdict() == StartVerdict.Kind.SAFE;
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
                .filter(found ->
                    !found.replicas().isEmpty() || (found.broker() && found.log().isPresent()))
                .isPresent());
  }

  boolean serves(int node) {
    return cluster.flatMap(seen -> seen.broker(node)).filter(Broker::serving).isPresent();
  }
}

package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Remedy;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.plan.UnsavedRecords;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The next step, with all that its commands need.
 *
 * @param remedy the script of a step that changes files on a node
 * @param places of the nodes that were read
 * @param folder takes the backup of the metadata log, and the salvaged records
 * @param pods also those of the nodes that were not read
 */
public record QuorumAdvice(
    QuorumEvidence evidence,
    QuorumChoices choices,
    QuorumPlanner.Plan plan,
    Optional<Remedy> remedy,
    Map<Integer, Place> places,
    UnsavedRecords unsaved,
    Path folder,
    List<NodePod> pods) {
  /**
   * Where a node's files are.
   *
   * @param shell empty if they are on this machine
   * @param directories those that exist
   * @param metadata the one for its metadata log; empty if it does not exist
   * @param pod through which the files are read; empty if the node has a shell of its own
   */
  public record Place(
      Optional<ShellCommand> shell,
      List<Path> directories,
      Optional<Path> metadata,
      Optional<NodePod> pod) {}

  public Optional<NodePod> pod(int node) {
    return pods.stream().filter(pod -> pod.node() == node).findFirst();
  }

  /** Whether a pod can only be read once it has a reader. */
  public boolean needReaders() {
    return pods.stream().anyMatch(NodePod::needsReader);
  }

  public Place place(int node) {
    return Objects.requireNonNull(places.get(node));
  }

  /** The salvage directory for the whole logs of topics that the metadata lacks. */
  public Path wholeLogs() {
    return wholeLogs(folder);
  }

  static Path wholeLogs(Path folder) {
    return folder.resolve("whole-logs");
  }

  /** The file that names the partitions of an election. */
  public Path toElect() {
    return toElect(folder);
  }

  static Path toElect(Path folder) {
    return folder.resolve("elect.json");
  }
}

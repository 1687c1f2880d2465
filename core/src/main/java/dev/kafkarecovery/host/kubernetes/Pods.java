package dev.kafkarecovery.host.kubernetes;

import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.host.ShellHost;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The nodes' pods, through which their disks and logs are read without a command of the user's. */
public interface Pods {
  /** As last seen; empty if the node has none. Does not block. */
  Optional<NodePod> of(int node);

  /** The brokers, and the controllers that are not ready. */
  Set<Integer> shown();

  /** As last seen. */
  default List<NodePod> all() {
    return nodes().stream().flatMap(node -> of(node).stream()).toList();
  }

  /** Takes the brokers that serve, which outweighs any probe; empty if Kafka does not answer. */
  void serving(Optional<Set<Integer>> brokers);

  /** All nodes that have a pod. */
  Set<Integer> nodes();

  /** Its reads throw a {@link HostException} while no container can be entered. */
  ShellHost host(int node);

  /** The command that prints its log now. Throws a {@link HostException} if it has no pod. */
  ShellCommand log(int node);
}

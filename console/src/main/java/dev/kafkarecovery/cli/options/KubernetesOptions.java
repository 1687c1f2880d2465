package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.host.PortForwards;
import dev.kafkarecovery.host.Tunnel;
import dev.kafkarecovery.host.kubernetes.KubernetesCluster;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that find a cluster on Kubernetes: a picocli mixin. */
final class KubernetesOptions {
  @Option(
      names = "--kubernetes",
      paramLabel = "<namespace[/cluster]>",
      description = "Find and reach the brokers, their logs and their disks with kubectl.")
  private String place = "";

  @Option(
      names = "--kube-context",
      paramLabel = "<name>",
      description = "The context of kubectl. Default: the current one.")
  private String context = "";

  @Option(
      names = "--kube-selector",
      paramLabel = "<labels>",
      description = "The pods, unless they are Strimzi's, Bitnami's or Confluent's.")
  private String selector = "";

  private @Nullable KubernetesCluster cluster;
  private @Nullable Tunnel tunnel;

  boolean given() {
    return !place.isEmpty();
  }

  /** Asks kubectl at the first call. Empty without {@code --kubernetes}. */
  synchronized Optional<KubernetesCluster> cluster() {
    if (cluster == null && given()) {
      try {
        cluster = KubernetesCluster.find(place, context, selector);
      } catch (IllegalArgumentException e) {
        throw new UsageException("--kubernetes: " + e.getMessage(), e);
      }
    }
    return Optional.ofNullable(cluster);
  }

  synchronized Optional<Tunnel> tunnel() {
    if (tunnel == null && cluster().isPresent()) {
      tunnel = new Tunnel(new PortForwards(cluster().get()));
    }
    return Optional.ofNullable(tunnel);
  }

  /** Such as {@code kafka/my-cluster in prod}; empty without {@code --kubernetes}. */
  String name() {
    return cluster()
        .map(pods -> pods.place() + (pods.context().isEmpty() ? "" : " in " + pods.context()))
        .orElse("");
  }

  /** Such as {@code " in prod"}, where the options leave the context to the kubeconfig. */
  String currentContext() {
    return cluster()
        .filter(pods -> context.isEmpty() && !pods.context().isEmpty())
        .map(pods -> " in " + pods.context())
        .orElse("");
  }

  /** The options that lead to the same pods, whatever the current context is by then. */
  List<String> asTyped() {
    List<String> options = new ArrayList<>();
    if (cluster().isPresent()) {
      options.add("--kubernetes " + Words.shell(cluster().get().place()));
      if (!cluster().get().context().isEmpty()) {
        options.add("--kube-context " + Words.shell(cluster().get().context()));
      }
      if (!selector.isEmpty()) {
        options.add("--kube-selector " + Words.shell(selector));
      }
    }
    return options;
  }
}

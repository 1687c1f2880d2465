package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.host.kubernetes.KubernetesCluster;
import dev.kafkarecovery.host.kubernetes.PodStatus;
import dev.kafkarecovery.journal.file.FileJournal;
import dev.kafkarecovery.journal.file.JournalStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Adds a container that reads a pod's volumes while Kafka's does not run, or ends such readers.
 * Kubernetes keeps an ended one in the pod's status until the pod is replaced.
 */
public final class DebugContainerOperation
    implements Operation<Void, DebugContainerOperation.Readers> {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** What to do. */
  public enum Action {
    ADD,
    STOP
  }

  /**
   * What became of one pod's reader.
   *
   * @param problem empty if it was done, or in a dry run can be
   */
  public record Result(NodePod pod, String problem) {}

  /** A result for each pod. */
  public record Readers(List<Result> results) implements Outcome {
    @Override
    public boolean complete() {
      return results.stream().allMatch(result -> result.problem().isEmpty());
    }
  }

  private final KubernetesCluster cluster;
  private final Action action;
  private final JournalStore journals;
  private final Optional<String> readOnly;
  private final List<NodePod> pods = new ArrayList<>();
  private final String name;

  /**
   * Chooses the pods that need it. It works without a cluster ID, since no broker may answer.
   *
   * @param readOnly why nothing may be changed; empty if it may
   */
  public DebugContainerOperation(
      KubernetesCluster cluster, Action action, JournalStore journals, Optional<String> readOnly) {
    this.cluster = cluster;
    this.action = action;
    this.journals = journals;
    this.readOnly = readOnly;
    name = PodStatus.READER + journals.clock().instant().getEpochSecond();
    cluster.refresh();
    for (int node : cluster.nodes()) {
      cluster
          .of(node)
          .filter(pod -> action == Action.STOP ? !pod.reader().isEmpty() : pod.needsReader())
          .ifPresent(pods::add);
    }
  }

  public Action action() {
    return action;
  }

  public List<NodePod> pods() {
    return List.copyOf(pods);
  }

  /**
   * The arguments of kubectl that do it for one pod. A new reader's settings come on standard
   * input.
   */
  public List<String> arguments(NodePod pod) {
    if (action == Action.STOP) {
      return stopping(pod.name(), pod.reader());
    }
    List<String> arguments = new ArrayList<>(pod.debug(name));
    arguments.addAll(List.of("--", "sh", "-c", NodePod.Helper.WHILE_NEEDED));
    return arguments;
  }

  private static List<String> stopping(String pod, String container) {
    return List.of("exec", pod, "--container=" + container, "--", "sh", "-c", NodePod.Helper.STOP);
  }

  @Override
  public Consent consent() {
    return pods.isEmpty() ? Consent.NONE : Consent.YES;
  }

  @Override
  public Readers dryRun() {
    return new Readers(pods.stream().map(pod -> new Result(pod, "")).toList());
  }

  @Override
  public Readers apply(Consumer<Void> progress, BooleanSupplier stop) throws InterruptedException {
    if (readOnly.isPresent()) {
      throw new NotStartedException(
          new ClusterException(ClusterException.Kind.CONFIGURATION, readOnly.get()));
    }
    if (pods.isEmpty()) {
      return dryRun();
    }
    try (FileJournal journal = NotStartedException.guarding(journals)) {
      Map<NodePod, String> refusals = new LinkedHashMap<>();
      for (NodePod pod : pods) {
        refusals.put(pod, stop.getAsBoolean() ? "it was stopped" : send(journal, pod));
      }
      Deadline.after(LIMIT)
          .poll(new Backoff(300, 1_000), () -> stop.getAsBoolean() || settled(refusals));
      List<Result> results = new ArrayList<>();
      refusals.forEach((pod, refusal) -> {
        String late = "Kubernetes has not done it yet: see kubectl describe pod " + pod.name();
        String problem = done(pod) ? "" : refusal.isEmpty() ? late : refusal;
        journal.write(
            "reader-answered", Map.of("pod", pod.name(), "action", action, "problem", problem));
        results.add(new Result(pod, problem));
      });
      return new Readers(results);
    }
  }

  /** Gives the refusal, if there is one. */
  private String send(FileJournal journal, NodePod pod) {
    journalSent(journal, pod, action, action == Action.ADD ? name : pod.reader());
    try {
      var unused =
          cluster
              .kubectl()
              .run(action == Action.ADD ? pod.helper().readOnly() : "", arguments(pod));
      return "";
    } catch (HostException e) {
      // The command that ends a container can be ended with it.
      boolean endedWithIt = action == Action.STOP && e.silent();
      return endedWithIt ? "" : String.valueOf(e.getMessage());
    }
  }

  private void journalSent(FileJournal journal, NodePod pod, Action sent, String container) {
    journal.write(
        "reader-sent",
        Map.of(
            "pod",
            pod.name(),
            "action",
            sent,
            "place",
            cluster.place(),
            "context",
            cluster.context(),
            "container",
            container));
  }

  private boolean settled(Map<NodePod, String> refusals) {
    try {
      cluster.refresh();
    } catch (HostException e) {
      DebugLog.failure("looking at the readers", e);
    }
    return refusals.entrySet().stream()
        .allMatch(entry -> !entry.getValue().isEmpty() || done(entry.getKey()));
  }

  private boolean done(NodePod pod) {
    return cluster
        .of(pod.node())
        .filter(now -> now.reader().isEmpty() == (action == Action.STOP))
        .isPresent();
  }

  /** Ends the readers that this has added, and no others. One that it misses ends by itself. */
  public void cleanUp() {
    List<NodePod> own = new ArrayList<>(pods);
    own.removeIf(pod -> cluster.of(pod.node()).filter(now -> now.reader().equals(name)).isEmpty());
    if (own.isEmpty()) {
      return;
    }
    try (FileJournal journal = journals.get()) {
      for (NodePod pod : own) {
        journalSent(journal, pod, Action.STOP, name);
        try {
          var unused = cluster.kubectl().run("", stopping(pod.name(), name));
        } catch (HostException e) {
          DebugLog.failure("ending a reader", e);
        }
      }
    }
  }
}

package dev.kafkarecovery.host.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.host.PortForwards;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.host.ShellHost;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The pods of one Kafka cluster, which are looked at again every few seconds. Thread-safe. */
public final class KubernetesCluster implements Pods, PortForwards.Targets {
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /** While every pod is ready. */
  private static final Duration CALM_INTERVAL = Duration.ofSeconds(5);

  /** An older look no longer shows that Kafka does not run. */
  private static final Duration CURRENT = Duration.ofSeconds(30);

  private static final String LOG_LINES = "--tail=100000";
  private static final Pattern NAME = Pattern.compile("[a-z\\d](?:[a-z\\d.-]{0,251}[a-z\\d])?");

  private record PodListing(
      Map<Integer, PodSpec> specs, Map<Integer, NodePod> pods, Deadline current) {}

  private final Kubectl kubectl;
  private final String namespace;
  private final Distribution distribution;
  private final Map<Integer, ShellHost> hosts = new ConcurrentHashMap<>();
  private volatile PodListing look;
  private volatile String failure = "";
  private volatile Optional<Set<Integer>> serving = Optional.empty();

  KubernetesCluster(
      Kubectl kubectl, String namespace, Distribution distribution, List<PodSpec> pods) {
    this.kubectl = kubectl;
    this.namespace = namespace;
    this.distribution = distribution;
    look = read(pods);
  }

  /**
   * Finds the cluster, and begins to follow its pods.
   *
   * @param place {@code NAMESPACE} or {@code NAMESPACE/CLUSTER}
   * @param context empty for the current one
   * @param selector empty for the distributions that are known
   * @throws IllegalArgumentException with a clause, if these do not lead to one cluster
   * @throws HostException if kubectl fails
   */
  public static KubernetesCluster find(String place, String context, String selector) {
    List<String> parts = List.of(place.split("/", -1));
    if (parts.size() > 2 || !parts.stream().allMatch(NAME.asMatchPredicate())) {
      throw new IllegalArgumentException(
          "write NAMESPACE or NAMESPACE/CLUSTER, such as kafka/my-cluster");
    }
    Kubectl kubectl = Kubectl.of(context, parts.get(0));
    List<PodSpec> pods = pods(kubectl, selector);
    if (pods.isEmpty() && selector.isEmpty()) {
      throw new IllegalArgumentException(
          "the namespace %s has no pod, or does not exist%s. kubectl get pods --all-namespaces shows where Kafka runs"
              .formatted(
                  parts.get(0),
                  kubectl.context().isEmpty() ? "" : " in the context " + kubectl.context()));
    }
    List<Distribution> found =
        selector.isEmpty()
            ? Distribution.of(pods, kubectl)
            : List.of(
                Distribution.Selected.of(
                    parts.size() == 2 ? parts.get(1) : "", selector, pods, kubectl));
    KubernetesCluster cluster =
        new KubernetesCluster(kubectl, parts.get(0), choose(found, parts), pods);
    if (cluster.nodes().isEmpty()) {
      throw new IllegalArgumentException(
          "no pod in %s matches, and has a node ID: a number at the end of its name, or in KAFKA_NODE_ID"
              .formatted(parts.get(0)));
    }
    Thread follower = new Thread(cluster::follow, "pods");
    follower.setDaemon(true);
    follower.start();
    return cluster;
  }

  static Distribution choose(List<Distribution> found, List<String> place) {
    if (found.isEmpty()) {
      throw new IllegalArgumentException(
          "the namespace %s has no Kafka pod of Strimzi, Bitnami or Confluent. Check it and --kube-context, or select the pods with --kube-selector app=kafka"
              .formatted(place.get(0)));
    }
    List<Distribution> wanted = new ArrayList<>(found);
    wanted.removeIf(distribution -> place.size() == 2 && !distribution.name().equals(place.get(1)));
    if (wanted.size() != 1) {
      throw new IllegalArgumentException(
          (wanted.isEmpty() ? "there is no cluster %s.".formatted(place.get(1)) : "which cluster?")
              + " Name one of "
              + found.stream()
                  .map(distribution -> place.get(0) + "/" + distribution.name())
                  .sorted()
                  .collect(Collectors.joining(", ")));
    }
    return wanted.get(0);
  }

  private static List<PodSpec> pods(Kubectl kubectl, String selector) {
    return kubectl.items("pods", "--selector=" + selector).stream().map(PodSpec::new).toList();
  }

  private void follow() {
    try {
      while (true) {
        Thread.sleep((allReady(all()) ? CALM_INTERVAL : INTERVAL).toMillis());
        readAgain();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean allReady(Collection<NodePod> pods) {
    return !pods.isEmpty() && pods.stream().allMatch(pod -> pod.state() == NodePod.State.READY);
  }

  /** Looks at the pods now. Throws a {@link HostException}. */
  public synchronized void refresh() {
    look = read(pods(kubectl, distribution.selector()));
    failure = "";
    hosts.forEach((node, host) -> {
      if (of(node).filter(pod -> pod.state() == NodePod.State.READY).isPresent()) {
        host.logOut();
      }
    });
  }

  private PodListing read(List<PodSpec> all) {
    Map<Integer, PodSpec> specs = new TreeMap<>();
    for (PodSpec pod : all) {
      OptionalInt node = distribution.node(pod);
      PodSpec twin = node.isEmpty() ? null : specs.put(node.getAsInt(), pod);
      if (twin != null) {
        throw new IllegalArgumentException(
            "the pods %s and %s both seem to be node %d: select fewer with --kube-selector"
                .formatted(twin.name(), pod.name(), node.getAsInt()));
      }
    }
    Deadline current = Deadline.after(CURRENT);
    PodOwners owners = new PodOwners(kubectl, specs.values());
    Instant now = Instant.now();
    List<PodStatus> plain =
        specs.values().stream().map(pod -> new PodStatus(pod, List.of(), now)).toList();
    List<JsonNode> events =
        plain.stream().allMatch(status -> status.state() == NodePod.State.READY || status.held())
            ? List.of()
            : events();
    long held = plain.stream().filter(PodStatus::held).count();
    Map<Integer, NodePod> pods = new TreeMap<>();
    specs.forEach((node, pod) -> {
      JsonNode uid = pod.json().at("/metadata/uid");
      PodStatus status =
          new PodStatus(
              pod,
              events.stream().filter(event -> event.at("/involvedObject/uid").equals(uid)).toList(),
              now);
      String image = pod.container().path("image").asText();
      pods.put(
          node,
          new NodePod(
              node,
              pod.name(),
              kubectl.words(),
              pod.role(),
              pod.container().path("name").asText(),
              status.held() ? image.substring(0, image.length() - NodePod.HELD.length()) : image,
              status.state(),
              status.history(),
              pod.claims(),
              status.stranded() ? "" : status.reader(),
              pod.helper(status.stranded()),
              status.hold(),
              owners.of(pod),
              held > (status.held() ? 1 : 0)));
    });
    return new PodListing(specs, pods, current);
  }

  /** They only add detail, so a Role without them will do. */
  private List<JsonNode> events() {
    try {
      return kubectl.items("events", "--field-selector=involvedObject.kind=Pod");
    } catch (HostException e) {
      DebugLog.failure("reading the pods' events", e);
      return List.of();
    }
  }

  @Override
  public void serving(Optional<Set<Integer>> brokers) {
    serving = brokers;
  }

  /** Blocks. Looks at the pods and their owners now, as far as it can. */
  public void readAgain() {
    try {
      refresh();
    } catch (HostException | IllegalArgumentException e) {
      failure = String.valueOf(e.getMessage());
    }
  }

  /** As {@code --kubernetes} takes it. */
  public String place() {
    return distribution.name().isEmpty() ? namespace : namespace + "/" + distribution.name();
  }

  /** Empty in a pod. */
  public String context() {
    return kubectl.context();
  }

  public Kubectl kubectl() {
    return kubectl;
  }

  /**
   * The brokers' addresses, as {@code bootstrap.servers}. Empty if no pod has a port for clients.
   */
  public String bootstrapServers(boolean tls) {
    List<String> addresses = new ArrayList<>();
    for (PodSpec pod : look.specs().values()) {
      pod.clientPort(tls).ifPresent(port -> addresses.add(pod.host() + ":" + port));
    }
    return String.join(",", addresses);
  }

  @Override
  public Optional<NodePod> of(int node) {
    PodListing last = look;
    NodePod pod = last.pods().get(node);
    if (pod == null || last.current().passed()) {
      return Optional.empty();
    }
    Optional<Set<Integer>> byKafka = serving;
    if (byKafka.isEmpty() || !pod.broker() || !pod.runs() || pod.hold() != NodePod.Hold.NONE) {
      return Optional.of(pod);
    }
    return Optional.of(
        pod.with(byKafka.get().contains(node) ? NodePod.State.READY : NodePod.State.RUNNING));
  }

  private NodePod require(int node) {
    if (look.current().passed()) {
      throw new HostException("its pod is not known now: " + failure);
    }
    return of(node)
        .orElseThrow(() ->
            new HostException(
                "it has no pod in %s: it was deleted or scaled away".formatted(place())));
  }

  @Override
  public Set<Integer> nodes() {
    return look.pods().keySet();
  }

  @Override
  public Set<Integer> shown() {
    Set<Integer> shown = new TreeSet<>();
    for (NodePod pod : look.pods().values()) {
      if (pod.broker() || pod.state() != NodePod.State.READY) {
        shown.add(pod.node());
      }
    }
    return shown;
  }

  @Override
  public ShellHost host(int node) {
    return hosts.computeIfAbsent(
        node, any -> new ShellHost(() -> shell(require(node)), () -> require(node).runs()));
  }

  /** A reader outlasts the restarts of a pod that is not ready. */
  private ShellCommand shell(NodePod pod) {
    boolean inReader = !pod.reader().isEmpty() && pod.state() != NodePod.State.READY;
    if (!inReader && !pod.runs()) {
      throw new HostException(
          pod.needsReader()
              ? "its container does not run, and it has no reader"
              : pod.helper().refusal());
    }
    return kubectl.command(
        List.of(
            "exec",
            "--stdin",
            pod.name(),
            "--container=" + (inReader ? pod.reader() : pod.container()),
            "--"));
  }

  /**
   * The log of a container that runs does not say how the run before it ended. In a crash loop the
   * next run may have begun since the pod was looked at.
   */
  @Override
  public ShellCommand log(int node) {
    NodePod pod = require(node);
    ShellCommand log =
        kubectl.command(
            List.of(
                "logs", pod.name(), "--container=" + pod.container(), "--timestamps", LOG_LINES));
    String previous =
        pod.crashLoops() || (pod.state() == NodePod.State.RUNNING && pod.history().restarts() > 0)
            ? "\"$@\" --previous 2>/dev/null; "
            : "";
    List<String> words =
        new ArrayList<>(List.of("sh", "-c", previous + "exec \"$@\" --follow", "sh"));
    words.addAll(log.words());
    return new ShellCommand(words, log.typed());
  }

  @Override
  public ShellCommand forward(String host, int port) {
    PodListing last = look;
    String target = "service/" + host.split("\\.", 2)[0];
    for (Map.Entry<Integer, PodSpec> entry : last.specs().entrySet()) {
      if (entry.getValue().hasAddress(host)) {
        if (of(entry.getKey()).filter(pod -> !pod.runs()).isPresent()) {
          throw HostException.refused("its container does not run");
        }
        target = "pod/" + entry.getValue().name();
      }
    }
    if (target.matches("service/[\\d:].*")) {
      throw new HostException("no pod of %s has this address".formatted(place()));
    }
    return kubectl.command(
        List.of(
            "port-forward", "--address=127.0.0.1", "--pod-running-timeout=5s", target, ":" + port));
  }

  @Override
  public String loginHint() {
    return "if the listener needs a login or TLS, write a file for --command-config from "
        + distribution.logins();
  }
}

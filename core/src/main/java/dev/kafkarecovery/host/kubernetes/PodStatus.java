package dev.kafkarecovery.host.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kafkarecovery.cluster.NodePod;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What Kubernetes says of a pod's Kafka container.
 *
 * @param events the warnings and kills of this pod, oldest first
 */
public record PodStatus(PodSpec pod, List<JsonNode> events, Instant now) {
  public static final String READER = "kafka-recovery-reader-";

  private static final Pattern BACK_OFF = Pattern.compile("back-off (?:(\\d{1,4})m)?(\\d{1,4})s");
  private static final long FIRST_BACK_OFF_S = 10;
  private static final long LONGEST_BACK_OFF_S = 300;
  private static final int LONGEST_MESSAGE = 400;

  private static final Duration OVERDUE = Duration.ofMinutes(1);
  private static final String STRANDED =
      "Its node does not report, so it is unknown whether Kafka runs. A hold ends with this pod. Before you force its deletion, cordon the nodes that could take its replacement, and hold that one while it is pending.";

  /** The reasons for which a container waits in any start. */
  private static final Set<String> ORDINARY =
      Set.of("", "CrashLoopBackOff", "ContainerCreating", "PodInitializing");

  /** An event counts for a run that ended within this time after it. */
  private static final Duration GRACE = Duration.ofMinutes(3);

  private JsonNode container() {
    return PodSpec.named(
            pod.json().at("/status/containerStatuses"), pod.container().path("name").asText())
        .orElse(MissingNode.getInstance());
  }

  boolean held() {
    return pod.container().path("image").asText().endsWith(NodePod.HELD);
  }

  /** What its containers last did stays in the status of a pod whose node is gone. */
  boolean stranded() {
    boolean deletionOverdue =
        time(pod.json().at("/metadata/deletionTimestamp"))
            .filter(due -> due.plus(OVERDUE).isBefore(now))
            .isPresent();
    boolean gated = !pod.json().at("/spec/readinessGates").isEmpty();
    return deletionOverdue || (!gated && is("Ready", "False") && is("ContainersReady", "True"));
  }

  private boolean is(String type, String status) {
    return condition(type).path("status").asText().equals(status);
  }

  private JsonNode condition(String type) {
    for (JsonNode condition : pod.json().at("/status/conditions")) {
      if (condition.path("type").asText().equals(type)) {
        return condition;
      }
    }
    return MissingNode.getInstance();
  }

  NodePod.State state() {
    if (stranded()) {
      return NodePod.State.WAITING;
    }
    JsonNode state = container().path("state");
    if (state.has("running")) {
      return container().path("ready").asBoolean() && !held() && !mayFailAgain()
          ? NodePod.State.READY
          : NodePod.State.RUNNING;
    }
    if (held()) {
      return NodePod.State.HELD;
    }
    boolean released = state.at("/waiting/message").asText().contains(NodePod.HELD);
    return !released && !lastEnd().isMissingNode() && blocker().isEmpty()
        ? NodePod.State.RESTARTING
        : NodePod.State.WAITING;
  }

  /**
   * A pod can pass its probe in each run of a crash loop. A combined node does so by its
   * controller's port, before it loads any log.
   */
  private boolean mayFailAgain() {
    NodePod.History history = history();
    return pod.role() == NodePod.Role.COMBINED ? history.mayEndAgain() : history.failsRepeatedly();
  }

  private Optional<Duration> lastRun() {
    Optional<Instant> began = time(lastEnd().path("startedAt"));
    Optional<Instant> ended = time(lastEnd().path("finishedAt"));
    return began.isPresent() && ended.isPresent()
        ? Optional.of(Duration.between(began.get(), ended.get()))
        : Optional.empty();
  }

  /** A pod that is being deleted takes its hold with it. */
  NodePod.Hold hold() {
    if (!held()) {
      return NodePod.Hold.NONE;
    }
    return pod.json().path("metadata").has("deletionTimestamp")
        ? NodePod.Hold.ENDING
        : NodePod.Hold.SET;
  }

  private JsonNode lastEnd() {
    JsonNode ended = container().at("/state/terminated");
    return ended.isMissingNode() ? container().at("/lastState/terminated") : ended;
  }

  NodePod.History history() {
    JsonNode end = lastEnd();
    boolean runs = container().path("state").has("running");
    String ownBlocker = held() || runs ? "" : cut(blocker());
    return new NodePod.History(
        container().path("restartCount").asInt(),
        end.has("exitCode") ? OptionalInt.of(end.path("exitCode").asInt()) : OptionalInt.empty(),
        end.path("reason").asText(),
        lastRun(),
        time(container().at("/state/running/startedAt")).map(began -> Duration.between(began, now)),
        !runs && state() == NodePod.State.RESTARTING ? restartIn() : Optional.empty(),
        probe(),
        stranded() ? STRANDED : ownBlocker);
  }

  /** The pause doubles with each restart. Kubernetes names it only while it waits. */
  private Optional<Duration> restartIn() {
    Matcher named = BACK_OFF.matcher(container().at("/state/waiting/message").asText());
    int doublings = Math.min(5, Math.max(0, container().path("restartCount").asInt() - 1));
    long pause =
        named.find()
            ? 60 * Long.parseLong(Objects.requireNonNullElse(named.group(1), "0"))
                + Long.parseLong(named.group(2))
            : Math.min(LONGEST_BACK_OFF_S, FIRST_BACK_OFF_S << doublings);
    return time(lastEnd().path("finishedAt"))
        .map(ended -> Duration.between(now, ended.plusSeconds(pause)))
        .map(left -> left.isNegative() ? Duration.ZERO : left);
  }

  /** A probe also fails for a process that is ending by itself, so only a kill counts. */
  private String probe() {
    Optional<Instant> began = time(lastEnd().path("startedAt"));
    Optional<Instant> ended = time(lastEnd().path("finishedAt"));
    if (began.isEmpty() || ended.isEmpty()) {
      return "";
    }
    for (JsonNode event : events) {
      Instant at = time(event.path("lastTimestamp")).orElse(Instant.EPOCH);
      boolean inLastRun =
          at.isAfter(began.get())
              && !at.isAfter(ended.get())
              && at.plus(GRACE).isAfter(ended.get());
      // The kubelet drops a pod's events after some restarts, so the last kill may have none.
      boolean repeats =
          event.path("count").asInt() > 1
              && NodePod.History.SIGNALLED.contains(lastEnd().path("exitCode").asInt());
      if ((inLastRun || repeats)
          && event.path("reason").asText().equals("Killing")
          && event.path("message").asText().contains("probe")) {
        return cut(event.path("message").asText());
      }
    }
    return "";
  }

  private String blocker() {
    if (is("PodScheduled", "False")) {
      return condition("PodScheduled").path("message").asText();
    }
    for (JsonNode init : pod.json().at("/status/initContainerStatuses")) {
      if (init.at("/state/terminated/exitCode").asInt() != 0
          || !ORDINARY.contains(init.at("/state/waiting/reason").asText())
          || init.at("/state/waiting/reason").asText().equals("CrashLoopBackOff")) {
        return "Its init container %1$s fails: kubectl logs %2$s -c %1$s says why"
            .formatted(init.path("name").asText(), pod.name());
      }
    }
    JsonNode waiting = container().at("/state/waiting");
    String reason = waiting.path("reason").asText();
    // For some seconds after its release, a pod still shows its hold.
    if (!ORDINARY.contains(reason) && !waiting.path("message").asText().contains(NodePod.HELD)) {
      return reason + ": " + waiting.path("message").asText();
    }
    boolean mounted = is("PodReadyToStartContainers", "True");
    String volume = "";
    for (JsonNode event : events) {
      if (!mounted
          && lastEnd().isMissingNode()
          && event.path("reason").asText().matches("Failed(?:Mount|AttachVolume)")) {
        volume = event.path("message").asText();
      }
    }
    return volume;
  }

  /** The running reader; empty if there is none. */
  String reader() {
    for (JsonNode json : pod.json().at("/status/ephemeralContainerStatuses")) {
      if (json.path("name").asText().startsWith(READER) && json.path("state").has("running")) {
        return json.path("name").asText();
      }
    }
    return "";
  }

  private static String cut(String message) {
    return message.substring(0, Math.min(message.length(), LONGEST_MESSAGE));
  }

  private static Optional<Instant> time(JsonNode text) {
    try {
      return Optional.of(Instant.parse(text.asText()));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}

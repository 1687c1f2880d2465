package dev.kafkarecovery.host.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kafkarecovery.cluster.PodOwner;
import dev.kafkarecovery.cluster.PodOwner.Kind;
import dev.kafkarecovery.cluster.PodOwner.State;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.HostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the operators and StatefulSets of one listing of pods, each once. */
final class PodOwners {
  private static final String MANAGER = "--field-manager=" + PodOwner.MANAGER;

  private static final String REVISION = "controller-revision-hash";

  /** On a StatefulSet whose rollout a printed command has paused: its partition before that. */
  private static final String FORMER_PARTITION = "kafka-recovery/former-partition";

  private final Kubectl kubectl;
  private final Collection<PodSpec> pods;
  private final Map<String, JsonNode> resources = new HashMap<>();

  PodOwners(Kubectl kubectl, Collection<PodSpec> pods) {
    this.kubectl = kubectl;
    this.pods = pods;
  }

  /** Goes by the pod's labels, since {@code --kube-selector} keeps no operator away. Blocks. */
  List<PodOwner> of(PodSpec pod) {
    List<PodOwner> owners = new ArrayList<>();
    if (pod.ofStrimzi()) {
      String resource = "kafkas.kafka.strimzi.io/" + pod.label("strimzi.io/cluster");
      owners.add(operator(Kind.STRIMZI, resource, "strimzi.io/pause-reconciliation"));
    } else if (!pod.confluentType().isEmpty()) {
      String resource = pod.confluentType() + Distribution.Confluent.GROUP + "/" + pod.label("app");
      owners.add(operator(Kind.CONFLUENT, resource, "platform.confluent.io/block-reconcile"));
    }
    if (!pod.label(REVISION).isEmpty() && pod.ordinal().isPresent()) {
      owners.add(statefulSet(pod));
    }
    return List.copyOf(owners);
  }

  private PodOwner operator(Kind kind, String resource, String annotation) {
    JsonNode json = resources.computeIfAbsent(resource, this::read);
    List<String> pause =
        List.of("annotate", "--overwrite", MANAGER, resource, annotation + "=true");
    if (!json.at("/metadata/annotations").path(annotation).asText().equals("true")) {
      return new PodOwner(
          kind, resource, json.has("metadata") ? State.ACTIVE : State.UNKNOWN, pause, List.of());
    }
    // Confluent's operator is not known to confirm a pause.
    boolean confirmed = kind == Kind.CONFLUENT;
    for (JsonNode condition : json.at("/status/conditions")) {
      confirmed |=
          condition.path("type").asText().equals(PodOwner.PAUSE_CONFIRMED)
              && condition.path("status").asText().equals("True")
              && !pausedSinceStatus(json);
    }
    return new PodOwner(
        kind,
        resource,
        confirmed ? State.IDLE : State.PAUSING,
        pause,
        List.of("annotate", resource, annotation + "-"));
  }

  /**
   * The confirmation of an earlier pause stays while the operator works. Both times are the API
   * server's, and sort as text.
   */
  private static boolean pausedSinceStatus(JsonNode resource) {
    String paused = "";
    String status = "";
    for (JsonNode change : resource.at("/metadata/managedFields")) {
      String time = change.path("time").asText();
      if (change.path("subresource").asText().equals("status")) {
        status = Collections.max(List.of(status, time));
      } else if (change.path("manager").asText().equals(PodOwner.MANAGER)) {
        paused = time;
      }
    }
    return paused.compareTo(status) > 0;
  }

  /** A rolling update deletes each pod of an old revision from its partition on, held or not. */
  private PodOwner statefulSet(PodSpec pod) {
    String resource = "statefulsets.apps/" + pod.group();
    JsonNode json = resources.computeIfAbsent(resource, this::read);
    String newest = json.at("/status/updateRevision").asText();
    boolean current = json.at("/status/observedGeneration").equals(json.at("/metadata/generation"));
    if (newest.isEmpty() || !current) {
      return new PodOwner(Kind.STATEFUL_SET, resource, State.UNKNOWN, List.of(), List.of());
    }
    int firstOrdinal = json.at("/spec/ordinals/start").asInt();
    int partition = json.at("/spec/updateStrategy/rollingUpdate/partition").asInt();
    JsonNode former = json.at("/metadata/annotations").path(FORMER_PARTITION);
    boolean rolls = !json.at("/spec/updateStrategy/type").asText().equals("OnDelete");
    List<String> resume =
        rolls && partition > former.asInt(partition)
            ? patch(resource, former.asInt(), "null")
            : List.of();
    boolean pending =
        rolls
            && !pod.label(REVISION).equals(newest)
            && pod.ordinal().orElseThrow() - firstOrdinal >= partition;
    if (!pending) {
      return new PodOwner(Kind.STATEFUL_SET, resource, State.IDLE, List.of(), resume);
    }
    // No higher than needed: below the partition, a deleted pod returns with the old revision.
    int highestOld = 0;
    for (PodSpec other : pods) {
      if (other.group().equals(pod.group()) && !other.label(REVISION).equals(newest)) {
        highestOld = Math.max(highestOld, other.ordinal().orElse(0) - firstOrdinal);
      }
    }
    List<String> pause = patch(resource, highestOld + 1, "\"" + former.asInt(partition) + "\"");
    return new PodOwner(Kind.STATEFUL_SET, resource, State.ACTIVE, pause, resume);
  }

  private static List<String> patch(String resource, int partition, String formerAsJson) {
    String patch =
        """
        {"metadata":{"annotations":{"%s":%s}},"spec":{"updateStrategy":{"rollingUpdate":{"partition":%d}}}}\
        """
            .formatted(FORMER_PARTITION, formerAsJson, partition);
    return List.of("patch", MANAGER, resource, "--type=merge", "--patch=" + patch);
  }

  private JsonNode read(String resource) {
    try {
      return kubectl.get(resource, "--show-managed-fields");
    } catch (HostException e) {
      DebugLog.failure("reading " + resource, e);
      return MissingNode.getInstance();
    }
  }
}

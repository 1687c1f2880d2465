package dev.kafkarecovery.host.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.HostException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How one kind of installation labels and numbers the pods of a Kafka cluster. */
sealed interface Distribution {
  /** The cluster's name, as in {@code --kubernetes NAMESPACE/NAME}. */
  String name();

  /** A label selector that matches at least its pods. */
  String selector();

  /** Empty if the pod is no node of this cluster. */
  OptionalInt node(PodSpec pod);

  /** Where its clients' logins are kept. No Secret is read for this. */
  default String logins() {
    return "its clients' settings";
  }

  /** The clusters that these pods belong to. */
  static List<Distribution> of(List<PodSpec> pods, Kubectl kubectl) {
    Set<Distribution> found = new LinkedHashSet<>();
    for (PodSpec pod : pods) {
      Distribution strimzi = new Strimzi(pod.label("strimzi.io/cluster"));
      Distribution bitnami = new Bitnami(pod.label(Bitnami.INSTANCE));
      if (strimzi.node(pod).isPresent()) {
        found.add(strimzi);
      } else if (bitnami.node(pod).isPresent()) {
        found.add(bitnami);
      }
    }
    if (pods.stream().anyMatch(pod -> pod.confluentType().equals("kafka"))) {
      found.addAll(Confluent.all(kubectl));
    }
    return List.copyOf(found);
  }

  private static OptionalInt plus(OptionalInt ordinal, int first) {
    return ordinal.isEmpty() ? ordinal : OptionalInt.of(ordinal.getAsInt() + first);
  }

  /** Its pods are {@code CLUSTER-POOL-ID}. */
  record Strimzi(String name) implements Distribution {
    @Override
    public String selector() {
      return "strimzi.io/name=%s-kafka".formatted(name);
    }

    @Override
    public OptionalInt node(PodSpec pod) {
      boolean own = pod.ofStrimzi() && pod.label("strimzi.io/name").equals(name + "-kafka");
      return own ? pod.ordinal() : OptionalInt.empty();
    }

    @Override
    public String logins() {
      return "a KafkaUser's Secret, and for TLS the CA in the Secret %s-cluster-ca-cert"
          .formatted(name);
    }
  }

  /**
   * A release of Bitnami's chart, whose pods are {@code RELEASE-controller-N} and {@code
   * RELEASE-broker-N}.
   */
  record Bitnami(String name) implements Distribution {
    private static final String INSTANCE = "app.kubernetes.io/instance";

    @Override
    public String selector() {
      return INSTANCE + "=" + name;
    }

    @Override
    public OptionalInt node(PodSpec pod) {
      boolean kafka =
          pod.label("app.kubernetes.io/part-of").equals("kafka")
              || pod.label("app.kubernetes.io/name").equals("kafka");
      boolean node =
          Set.of("broker", "controller-eligible", "kafka")
              .contains(pod.label("app.kubernetes.io/component"));
      boolean own = kafka && node && !name.isEmpty() && pod.label(INSTANCE).equals(name);
      return own ? plus(pod.ordinal(), pod.number("KAFKA_MIN_ID").orElse(0)) : OptionalInt.empty();
    }

    @Override
    public String logins() {
      return "the release's Secret *-user-passwords: by default SASL_PLAINTEXT and PLAIN, as user1 with its client-passwords";
    }
  }

  /**
   * Confluent for Kubernetes, where brokers and controllers are two resources.
   *
   * @param firstIds by the type and name of each, as in {@code kafka/NAME}
   */
  record Confluent(String name, Map<String, Integer> firstIds) implements Distribution {
    static final String TYPE = "platform.confluent.io/type";
    static final String GROUP = "s.platform.confluent.io";
    private static final int FIRST_CONTROLLER = 9990;

    static List<Distribution> all(Kubectl kubectl) {
      List<Distribution> all = new ArrayList<>();
      for (JsonNode kafka : kubectl.items("kafka" + GROUP)) {
        String name = kafka.at("/metadata/name").asText();
        Map<String, Integer> firstIds = new TreeMap<>(Map.of("kafka/" + name, firstId(kafka, 0)));
        JsonNode reference = kafka.at("/spec/dependencies/kRaftController/clusterRef");
        String namespace = kafka.at("/metadata/namespace").asText();
        if (reference.has("name")
            && reference.path("namespace").asText(namespace).equals(namespace)) {
          for (JsonNode controllers :
              kubectl.items(
                  "kraftcontroller" + GROUP,
                  "--field-selector=metadata.name=" + reference.path("name").asText())) {
            firstIds.put(
                "kraftcontroller/" + reference.path("name").asText(),
                firstId(controllers, FIRST_CONTROLLER));
          }
        }
        all.add(new Confluent(name, firstIds));
      }
      return all;
    }

    private static int firstId(JsonNode resource, int otherwise) {
      return resource
          .at("/metadata/annotations")
          .path("platform.confluent.io/broker-id-offset")
          .asInt(otherwise);
    }

    @Override
    public String selector() {
      return TYPE + " in (kafka,kraftcontroller)";
    }

    @Override
    public OptionalInt node(PodSpec pod) {
      Integer first = firstIds.get(pod.confluentType() + "/" + pod.label("app"));
      return first == null ? OptionalInt.empty() : plus(pod.ordinal(), first);
    }

    @Override
    public String logins() {
      return "the Secret that the internal listener of the Kafka resource names";
    }
  }

  /**
   * Any pods that the user has selected.
   *
   * @param firstIds by the name that pods share before their ordinal
   */
  record Selected(String name, String selector, Map<String, Integer> firstIds)
      implements Distribution {
    private static final Pattern ID =
        Pattern.compile("\\[(?:Broker|Controller|Kafka)Server id=(\\d{1,9})]");

    /** Asks the logs how the pods are numbered: a wrong guess would hold another node's pod. */
    static Selected of(String name, String selector, List<PodSpec> pods, Kubectl kubectl) {
      Map<String, Integer> firstIds = new TreeMap<>();
      for (PodSpec pod : pods) {
        if (pod.ordinal().isPresent()
            && given(pod).isEmpty()
            && !firstIds.containsKey(pod.group())) {
          Matcher id = ID.matcher(startOfLog(pod, kubectl));
          if (id.find()) {
            firstIds.put(pod.group(), Integer.parseInt(id.group(1)) - pod.ordinal().getAsInt());
          }
        }
      }
      return new Selected(name, selector, firstIds);
    }

    private static String startOfLog(PodSpec pod, Kubectl kubectl) {
      try {
        return kubectl.run(
            "",
            List.of(
                "logs",
                pod.name(),
                "--container=" + pod.container().path("name").asText(),
                "--limit-bytes=500000"));
      } catch (HostException e) {
        DebugLog.failure("reading a pod's node ID", e);
        return "";
      }
    }

    private static OptionalInt given(PodSpec pod) {
      return pod.number(
          "KAFKA_NODE_ID", "KAFKA_BROKER_ID", "KAFKA_CFG_NODE_ID", "KAFKA_CFG_BROKER_ID");
    }

    @Override
    public OptionalInt node(PodSpec pod) {
      return given(pod).isPresent()
          ? given(pod)
          : plus(pod.ordinal(), firstIds.getOrDefault(pod.group(), 0));
    }
  }
}

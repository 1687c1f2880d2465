package dev.kafkarecovery.lab;

import java.util.Map;

/**
 * The names, labels, ports and paths that three projects give their pods. Their operators and
 * images are not run.
 */
public enum PodModel {
  STRIMZI("/var/lib/kafka/data-0", "/opt/kafka/custom-config/server.config", 9092, 9090),
  BITNAMI("/bitnami/kafka", "/opt/bitnami/kafka/config/server.properties", 9092, 9093),
  CONFLUENT("/mnt/data/data0", "/opt/confluentinc/etc/kafka/kafka.properties", 9071, 9074),
  /** The chart's default: three nodes that are both broker and voter, with a login. */
  BITNAMI_COMBINED(BITNAMI.volume, BITNAMI.config, 9092, 9093);

  final String volume;
  final String config;
  private final int clientPort;
  private final int controllerPort;

  PodModel(String volume, String config, int clientPort, int controllerPort) {
    this.volume = volume;
    this.config = config;
    this.clientPort = clientPort;
    this.controllerPort = controllerPort;
  }

  /** Whether the brokers vote, in place of a dedicated controller. */
  public boolean combined() {
    return this == BITNAMI_COMBINED;
  }

  static boolean isController(int node) {
    return node == Lab.CONTROLLER_ID;
  }

  /** What the pods of this node's role have in common. */
  String group(int node) {
    boolean controller = isController(node);
    return switch (this) {
      case STRIMZI -> controller ? "my-cluster-controller" : "my-cluster-broker";
      case BITNAMI -> controller ? "kafka-controller" : "kafka-broker";
      case BITNAMI_COMBINED -> "kafka-controller";
      case CONFLUENT -> controller ? "kraftcontroller" : "kafka";
    };
  }

  /** The ID of the pod with the ordinal 0. Strimzi's ordinals are the IDs. */
  int firstId(int node) {
    return this == STRIMZI ? 0 : isController(node) ? node : 1;
  }

  /** The name of a node's pod. */
  public String pod(int node) {
    return group(node) + "-" + (node - firstId(node));
  }

  String service(int node) {
    return switch (this) {
      case STRIMZI -> "my-cluster-kafka-brokers";
      case BITNAMI, BITNAMI_COMBINED -> group(node) + "-headless";
      case CONFLUENT -> group(node);
    };
  }

  int port(int node) {
    return isController(node) ? controllerPort : clientPort;
  }

  /** A node's advertised address, which only the pods can resolve. */
  public String address(int node) {
    return host(node) + ":" + port(node);
  }

  String host(int node) {
    return "%s.%s.%s.svc".formatted(pod(node), service(node), KubernetesLab.NAMESPACE);
  }

  /** Its ports, each as the name and the number. */
  Map<String, Integer> ports(int node) {
    boolean controller = isController(node);
    return switch (this) {
      case STRIMZI ->
          controller
              ? Map.of("tcp-ctrlplane", 9090, "tcp-kafkaagent", 8443)
              : Map.of(
                  "tcp-replication",
                  9091,
                  "tcp-clients",
                  9092,
                  "tcp-clientstls",
                  9093,
                  "tcp-kafkaagent",
                  8443);
      case BITNAMI ->
          controller ? Map.of("controller", 9093) : Map.of("client", 9092, "interbroker", 9094);
      case BITNAMI_COMBINED -> Map.of("controller", 9093, "client", 9092, "interbroker", 9094);
      case CONFLUENT ->
          controller
              ? Map.of("controller", 9074, "jolokia", 7777)
              : Map.of("external", 9092, "internal", 9071, "replication", 9072, "jolokia", 7777);
    };
  }

  Map<String, String> labels(int node) {
    boolean controller = isController(node);
    return switch (this) {
      case STRIMZI ->
          Map.of(
              "strimzi.io/cluster",
              "my-cluster",
              "strimzi.io/kind",
              "Kafka",
              "strimzi.io/name",
              "my-cluster-kafka",
              "strimzi.io/broker-role",
              "" + !controller,
              "strimzi.io/controller-role",
              "" + controller,
              "app.kubernetes.io/name",
              "kafka",
              "app.kubernetes.io/instance",
              "my-cluster");
      case BITNAMI, BITNAMI_COMBINED ->
          Map.of(
              "app.kubernetes.io/name",
              "kafka",
              "app.kubernetes.io/instance",
              "kafka",
              "app.kubernetes.io/part-of",
              "kafka",
              "app.kubernetes.io/component",
              controller || combined() ? "controller-eligible" : "broker");
      case CONFLUENT ->
          Map.of(
              "app",
              group(node),
              "confluent-platform",
              "true",
              "platform.confluent.io/type",
              group(node));
    };
  }

  String container(int node) {
    return this == CONFLUENT ? group(node) : "kafka";
  }

  String claimPrefix() {
    return switch (this) {
      case STRIMZI -> "data-0";
      case BITNAMI, BITNAMI_COMBINED -> "data";
      case CONFLUENT -> "data0";
    };
  }

  /** The folder of its logs in its volume. */
  String logs(int node) {
    return switch (this) {
      case STRIMZI -> "kafka-log" + node;
      case BITNAMI, BITNAMI_COMBINED -> "data";
      case CONFLUENT -> "logs";
    };
  }
}

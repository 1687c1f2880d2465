package dev.kafkarecovery.lab;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The objects that run a lab's nodes as pods.
 *
 * @param folder has the jars, the shared files and the volumes
 * @param settings the server.properties of each node
 */
record PodManifests(PodModel model, Path folder, SortedMap<Integer, String> settings) {
  static final String IMAGE = "lab.invalid/kafka:1";
  static final int USER = 1001;

  private static final String CONFLUENT = "platform.confluent.io";
  private static final Map<String, Object> ONE_NODE =
      Map.of(
          "accessModes",
          List.of("ReadWriteOnce"),
          "resources",
          Map.of("requests", Map.of("storage", "1Gi")));

  /** The namespace and the operators' kinds, which must exist before the rest. */
  List<Object> definitions() {
    return List.of(
        object("v1", "Namespace", KubernetesLab.NAMESPACE, Map.of()),
        object("v1", "ServiceAccount", "kafka", Map.of()),
        definition("kafka.strimzi.io", "Kafka"),
        definition(CONFLUENT, "Kafka"),
        definition(CONFLUENT, "KRaftController"));
  }

  private static Object definition(String group, String kind) {
    String plural = kind.toLowerCase(Locale.ROOT) + "s";
    Object anything =
        Map.of(
            "openAPIV3Schema",
            Map.of("type", "object", "x-kubernetes-preserve-unknown-fields", true));
    Object version =
        Map.of(
            "name",
            "v1",
            "served",
            true,
            "storage",
            true,
            "schema",
            anything,
            "subresources",
            Map.of("status", Map.of()));
    return object(
        "apiextensions.k8s.io/v1",
        "CustomResourceDefinition",
        plural + "." + group,
        Map.of(
            "spec",
            Map.of(
                "group",
                group,
                "scope",
                "Namespaced",
                "names",
                Map.of("kind", kind, "plural", plural),
                "versions",
                List.of(version))));
  }

  List<Object> objects() throws IOException {
    List<Object> objects = new ArrayList<>();
    for (int node : settings.keySet()) {
      objects.add(volume(node));
    }
    if (model == PodModel.STRIMZI) {
      objects.add(object("kafka.strimzi.io/v1", "Kafka", "my-cluster", Map.of()));
      // Strimzi's own controller makes single pods.
      for (int node : settings.keySet()) {
        objects.add(
            object(
                "v1",
                "ConfigMap",
                model.pod(node),
                Map.of(
                    "data", Map.of("server.config", Objects.requireNonNull(settings.get(node))))));
        objects.add(object("v1", "PersistentVolumeClaim", claim(node), Map.of("spec", ONE_NODE)));
        objects.add(
            object(
                "v1",
                "Pod",
                model.pod(node),
                Map.of(
                    "metadata",
                    Map.of("name", model.pod(node), "labels", model.labels(node)),
                    "spec",
                    pod(node))));
      }
      return objects;
    }
    Map<String, String> files = new TreeMap<>();
    settings.forEach((node, text) -> files.put(model.pod(node), text));
    objects.add(object("v1", "ConfigMap", "settings", Map.of("data", files)));
    if (model.combined()) {
      Object passwords = Map.of("client-passwords", CombinedPods.PASSWORD);
      objects.add(object("v1", "Secret", "kafka-user-passwords", Map.of("stringData", passwords)));
      objects.add(statefulSet(1, settings.size()));
      return objects;
    }
    objects.add(statefulSet(Lab.CONTROLLER_ID, 1));
    objects.add(statefulSet(1, settings.size() - 1));
    if (model == PodModel.CONFLUENT) {
      Object controllers =
          Map.of(
              "kRaftController",
              Map.of("clusterRef", Map.of("name", model.group(Lab.CONTROLLER_ID))));
      objects.add(confluent("Kafka", 1, Map.of("dependencies", controllers)));
      objects.add(confluent("KRaftController", Lab.CONTROLLER_ID, Map.of()));
    }
    return objects;
  }

  private Object confluent(String kind, int node, Map<String, Object> spec) {
    Object metadata =
        Map.of(
            "name",
            model.group(node),
            "annotations",
            Map.of(CONFLUENT + "/broker-id-offset", "" + node));
    return object(
        CONFLUENT + "/v1", kind, model.group(node), Map.of("metadata", metadata, "spec", spec));
  }

  private static Object object(String version, String kind, String name, Map<String, Object> rest) {
    Map<String, Object> object =
        new TreeMap<>(
            Map.of("apiVersion", version, "kind", kind, "metadata", Map.of("name", name)));
    object.putAll(rest);
    return object;
  }

  private String claim(int node) {
    return model.claimPrefix() + "-" + model.pod(node);
  }

  private Object volume(int node) {
    return object(
        "v1",
        "PersistentVolume",
        "node-" + node,
        Map.of(
            "spec",
            Map.of(
                "accessModes",
                List.of("ReadWriteOnce"),
                "capacity",
                Map.of("storage", "1Gi"),
                "hostPath",
                Map.of("path", folder.resolve("volume-" + node).toString()),
                "claimRef",
                Map.of("namespace", KubernetesLab.NAMESPACE, "name", claim(node)))));
  }

  private Object statefulSet(int first, int replicas) throws IOException {
    return object(
        "apps/v1",
        "StatefulSet",
        model.group(first),
        Map.of(
            "spec",
            Map.of(
                "replicas",
                replicas,
                "serviceName",
                model.service(first),
                "podManagementPolicy",
                "Parallel",
                "selector",
                Map.of("matchLabels", model.labels(first)),
                "template",
                Map.of("metadata", Map.of("labels", model.labels(first)), "spec", pod(first)),
                "volumeClaimTemplates",
                List.of(
                    Map.of("metadata", Map.of("name", model.claimPrefix()), "spec", ONE_NODE)))));
  }

  private Object pod(int node) throws IOException {
    List<Object> volumes = new ArrayList<>();
    List<Object> mounts = new ArrayList<>(List.of(mount(model.claimPrefix(), model.volume)));
    for (Map.Entry<String, Path> one : fromThisMachine().entrySet()) {
      String name = "host-" + volumes.size();
      volumes.add(Map.of("name", name, "hostPath", Map.of("path", one.getValue().toString())));
      mounts.add(
          Map.of(
              "name",
              name,
              "mountPath",
              one.getKey(),
              "readOnly",
              !one.getKey().equals("/shared")));
    }
    Map<String, Object> pod =
        new TreeMap<>(Map.of("serviceAccountName", "kafka", "terminationGracePeriodSeconds", 20));
    if (model == PodModel.STRIMZI) {
      pod.putAll(Map.of("hostname", model.pod(node), "subdomain", model.service(node)));
      volumes.add(
          Map.of(
              "name",
              model.claimPrefix(),
              "persistentVolumeClaim",
              Map.of("claimName", claim(node))));
      volumes.add(Map.of("name", "config", "configMap", Map.of("name", model.pod(node))));
      mounts.add(mount("config", "/opt/kafka/custom-config/"));
    } else {
      volumes.add(Map.of("name", "settings", "configMap", Map.of("name", "settings")));
      volumes.add(Map.of("name", "kafka-config", "emptyDir", Map.of()));
      boolean singleFile = model != PodModel.CONFLUENT;
      String file = singleFile ? "server.properties" : "etc/kafka/kafka.properties";
      mounts.add(
          singleFile
              ? Map.of("name", "kafka-config", "mountPath", model.config, "subPath", file)
              : mount("kafka-config", "/opt/confluentinc"));
      String prepare = "mkdir -p /config/etc/kafka && cp /settings/$POD /config/" + file;
      pod.put(
          "initContainers",
          List.of(
              container(
                  "prepare-config",
                  node,
                  List.of("sh", "-c", prepare),
                  List.of(mount("settings", "/settings"), mount("kafka-config", "/config")))));
    }
    Map<String, Object> kafka =
        container(
            model.container(node), node, List.of("sh", "/kafka/start.sh", model.config), mounts);
    List<Object> ports = new ArrayList<>();
    new TreeMap<>(model.ports(node))
        .forEach((name, port) -> ports.add(Map.of("name", name, "containerPort", port)));
    kafka.put("ports", ports);
    kafka.putAll(probes(node));
    pod.putAll(Map.of("containers", List.of(kafka), "volumes", volumes));
    return pod;
  }

  private Map<String, Object> probes(int node) {
    if (!model.combined()) {
      return Map.of(
          "readinessProbe",
          Map.of("tcpSocket", Map.of("port", model.port(node)), "periodSeconds", 2));
    }
    Object port = Map.of("port", "controller");
    Object process = Map.of("command", List.of("pgrep", "-f", "kafka"));
    return Map.of(
        "readinessProbe",
        Map.of(
            "tcpSocket",
            port,
            "initialDelaySeconds",
            5,
            "timeoutSeconds",
            5,
            "failureThreshold",
            6),
        "livenessProbe",
        Map.of("exec", process, "initialDelaySeconds", 10, "timeoutSeconds", 5));
  }

  private Map<String, Object> container(
      String name, int node, List<String> command, List<Object> mounts) throws IOException {
    List<Object> variables =
        List.of(
            Map.of(
                "name",
                "JAVA",
                "value",
                Path.of(System.getProperty("java.home"), "bin", "java").toRealPath().toString()),
            Map.of("name", "SERVICE", "value", model.service(node)),
            Map.of("name", "KAFKA_MIN_ID", "value", "" + model.firstId(node)),
            Map.of(
                "name",
                "POD",
                "valueFrom",
                Map.of("fieldRef", Map.of("fieldPath", "metadata.name"))),
            Map.of(
                "name",
                "POD_IP",
                "valueFrom",
                Map.of("fieldRef", Map.of("fieldPath", "status.podIP"))));
    return new TreeMap<>(
        Map.of(
            "name",
            name,
            "image",
            IMAGE,
            "imagePullPolicy",
            "Never",
            "command",
            command,
            "env",
            variables,
            "volumeMounts",
            mounts,
            "securityContext",
            Map.of("runAsUser", USER, "runAsNonRoot", true, "allowPrivilegeEscalation", false)));
  }

  private static Object mount(String name, String path) {
    return Map.of("name", name, "mountPath", path);
  }

  /** By their paths in a pod: Java with its libraries and settings, Kafka, and the shared files. */
  private Map<String, Path> fromThisMachine() throws IOException {
    Map<String, Path> paths =
        new TreeMap<>(
            Map.of("/kafka", folder.resolve("kafka"), "/shared", folder.resolve("shared")));
    List<Path> system =
        new ArrayList<>(
            List.of(
                Path.of("/usr"),
                Path.of("/lib"),
                Path.of("/lib64"),
                Path.of(System.getProperty("java.home")).toRealPath()));
    try (DirectoryStream<Path> settingsOfJava =
        Files.newDirectoryStream(Path.of("/etc"), "java-*")) {
      settingsOfJava.forEach(system::add);
    }
    for (Path path : system) {
      if (Files.exists(path)) {
        paths.put(path.toString(), path.toRealPath());
      }
    }
    return paths;
  }
}

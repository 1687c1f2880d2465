package dev.kafkarecovery.host.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.store.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A pod's JSON, and what is the same in it for every distribution. */
record PodSpec(JsonNode json) {
  private static final Pattern ORDINAL = Pattern.compile(".*-(\\d{1,9})");
  private static final Pattern NOT_FOR_CLIENTS =
      Pattern.compile(
          "repl|ctrl|controller|agent|prometheus|metrics|jmx|jolokia|broker|http|rest|mds|token");
  private static final Pattern TLS = Pattern.compile("tls|ssl");

  /** Words in the names of client ports, the likeliest first. */
  private static final List<String> FOR_CLIENTS = List.of("client", "plain", "internal");

  /** Strimzi reserves these. Its other ports are listeners, under any name that the user chose. */
  private static final Set<Integer> STRIMZI_PORTS = Set.of(8080, 8443, 9090, 9091, 9404, 9999);

  private static final int DEFAULT_PORT = 9092;

  String name() {
    return json.at("/metadata/name").asText();
  }

  String label(String key) {
    return json.at("/metadata/labels").path(key).asText();
  }

  OptionalInt ordinal() {
    Matcher found = ORDINAL.matcher(name());
    return found.matches() ? OptionalInt.of(Integer.parseInt(found.group(1))) : OptionalInt.empty();
  }

  /** What its name shares with the other pods of its set. */
  String group() {
    return name().replaceFirst("-\\d+$", "");
  }

  boolean ofStrimzi() {
    return label("strimzi.io/kind").equals("Kafka");
  }

  /** Empty unless Confluent's operator made it. */
  String confluentType() {
    return label(Distribution.Confluent.TYPE);
  }

  NodePod.Role role() {
    boolean broker =
        label("strimzi.io/broker-role").equals("true") || clientPort(/* tls= */ false).isPresent();
    if (!broker) {
      return NodePod.Role.CONTROLLER;
    }
    // An operator may declare the controller's port on every pod.
    boolean controller =
        ofStrimzi()
            ? label("strimzi.io/controller-role").equals("true")
            : confluentType().isEmpty()
                && named(container().path("ports"), "controller").isPresent();
    return controller ? NodePod.Role.COMBINED : NodePod.Role.BROKER;
  }

  /** The one named kafka, or else the pod's default container. */
  JsonNode container() {
    String preferred =
        json.at("/metadata/annotations").path("kubectl.kubernetes.io/default-container").asText();
    JsonNode all = json.at("/spec/containers");
    return named(all, "kafka").or(() -> named(all, preferred)).orElse(all.path(0));
  }

  static Optional<JsonNode> named(JsonNode list, String name) {
    for (JsonNode json : list) {
      if (json.path("name").asText().equals(name)) {
        return Optional.of(json);
      }
    }
    return Optional.empty();
  }

  /** A number that the pod's own text gives to one of these variables. Nothing is looked up. */
  OptionalInt number(String... variables) {
    List<JsonNode> containers = new ArrayList<>(List.of(container()));
    json.at("/spec/initContainers").forEach(containers::add);
    for (JsonNode container : containers) {
      for (String variable : variables) {
        String value =
            named(container.path("env"), variable)
                .map(json -> json.path("value").asText())
                .orElse("");
        if (value.matches("\\d{1,9}")) {
          return OptionalInt.of(Integer.parseInt(value));
        }
      }
    }
    return OptionalInt.empty();
  }

  /** Its name in the cluster's DNS, which its certificate usually has. */
  String host() {
    String subdomain = json.at("/spec/subdomain").asText();
    return subdomain.isEmpty()
        ? name()
        : "%s.%s.%s.svc".formatted(name(), subdomain, json.at("/metadata/namespace").asText());
  }

  boolean hasAddress(String host) {
    boolean ownAddress =
        !json.at("/spec/hostNetwork").asBoolean() && host.equals(json.at("/status/podIP").asText());
    return ownAddress || (host + ".").startsWith(name() + ".");
  }

  /** Empty if it declares only ports for other uses, as a dedicated controller does. */
  OptionalInt clientPort(boolean tls) {
    List<JsonNode> ports = new ArrayList<>();
    container().path("ports").forEach(ports::add);
    if (ports.isEmpty()) {
      return OptionalInt.of(DEFAULT_PORT);
    }
    ports.removeIf(port -> !forClients(port));
    ports.sort(
        Comparator.comparing(
                (JsonNode port) -> TLS.matcher(port.path("name").asText()).find() != tls)
            .thenComparing(
                port -> tls && port.path("name").asText().matches(".*plain.*|tcp-clients"))
            .thenComparingInt(PodSpec::rank));
    return ports.stream().mapToInt(port -> port.path("containerPort").asInt()).findFirst();
  }

  private boolean forClients(JsonNode port) {
    if (ofStrimzi()) {
      return !STRIMZI_PORTS.contains(port.path("containerPort").asInt());
    }
    String name = port.path("name").asText();
    return name.matches("(?:tcp-)?broker") || !NOT_FOR_CLIENTS.matcher(name).find();
  }

  private static int rank(JsonNode port) {
    int rank = 0;
    while (rank < FOR_CLIENTS.size()
        && !port.path("name").asText().contains(FOR_CLIENTS.get(rank))) {
      rank++;
    }
    return rank;
  }

  /** The claims of its Kafka container, by the path at which each is mounted. */
  Map<Path, String> claims() {
    Map<Path, String> claims = new TreeMap<>();
    for (JsonNode mount : container().path("volumeMounts")) {
      String claim = volume(mount).at("/persistentVolumeClaim/claimName").asText();
      if (!claim.isEmpty()) {
        claims.put(Path.of(mount.path("mountPath").asText()), claim);
      }
    }
    return claims;
  }

  private JsonNode volume(JsonNode mount) {
    return named(json.at("/spec/volumes"), mount.path("name").asText())
        .orElse(MissingNode.getInstance());
  }

  /** A container with the user and the volumes of Kafka's, except those of the type Secret. */
  NodePod.Helper helper(boolean stranded) {
    String refusal = stranded ? "its node does not report" : "";
    for (JsonNode mount : container().path("volumeMounts")) {
      if (isPart(mount) && volume(mount).has("persistentVolumeClaim")) {
        refusal = "its claim is mounted with subPath, which no added container may do";
      }
    }
    if (json.at("/spec/nodeName").asText().isEmpty()) {
      refusal = "its pod is not scheduled, so no volume is attached";
    }
    JsonNode user = container().path("securityContext");
    JsonNode root = Json.tree(new TreeMap<>(Map.of("runAsUser", 0, "runAsNonRoot", false)));
    return new NodePod.Helper(
        settings(user, /* writes= */ false),
        settings(user, /* writes= */ true),
        settings(root, /* writes= */ true),
        refusal);
  }

  /**
   * The port for clients, which opens last, or else all ports of a controller. See {@link
   * NodePod.Helper#PORTS}.
   */
  private String servingPorts() {
    OptionalInt client = clientPort(/* tls= */ false);
    List<Integer> ports =
        client.isPresent()
            ? List.of(client.getAsInt())
            : container().findValues("containerPort").stream().map(JsonNode::asInt).toList();
    return ports.stream().map(port -> "%04X".formatted(port)).collect(Collectors.joining("|"));
  }

  private static boolean isPart(JsonNode mount) {
    return mount.has("subPath") || mount.has("subPathExpr");
  }

  private String settings(JsonNode securityContext, boolean writes) {
    ObjectNode settings =
        JsonNodeFactory.instance.objectNode().put("imagePullPolicy", "IfNotPresent");
    if (securityContext.isObject()) {
      settings.set("securityContext", securityContext);
    }
    if (!writes) {
      settings
          .putArray("env")
          .addObject()
          .put("name", NodePod.Helper.PORTS)
          .put("value", servingPorts());
    }
    ArrayNode mounts = settings.putArray("volumeMounts");
    Set<String> paths = new HashSet<>();
    for (JsonNode mount : container().path("volumeMounts")) {
      JsonNode volume = volume(mount);
      boolean claim = volume.has("persistentVolumeClaim");
      boolean plainFiles =
          Stream.of("configMap", "emptyDir", "hostPath", "ephemeral").anyMatch(volume::has);
      String name = mount.path("name").asText();
      String path = isPart(mount) ? "/recovery/" + name : mount.path("mountPath").asText();
      if ((claim || (plainFiles && !writes)) && paths.add(path)) {
        mounts.addObject().put("name", name).put("mountPath", path).put("readOnly", !writes);
      }
    }
    return settings.toString();
  }
}

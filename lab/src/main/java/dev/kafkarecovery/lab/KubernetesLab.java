package dev.kafkarecovery.lab;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/**
 * A lab whose nodes have moved into pods, with their disks. The pod of a broker that was down is
 * held, with an invalid image. Closing the {@link Lab} ends it; the lab's other methods no longer
 * apply.
 */
public final class KubernetesLab {
  public static final String NAMESPACE = "kafka";

  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final Lab lab;
  private final PodModel model;
  private final KubernetesNode node;

  private KubernetesLab(Lab lab, PodModel model) {
    this.lab = lab;
    this.model = model;
    node = new KubernetesNode(lab.dir());
  }

  /** Refuses, before a lab is started, a machine or a lab that cannot do this. */
  public static void check(LabSpec spec) {
    if (spec.secured()
        || spec.addOn()
        || spec.tieredStorage()
        || spec.kafkaVersion().endsWith("zookeeper")) {
      throw new LabException.Usage(
          "--kubernetes: the pods have no ZooKeeper, login, add-on or tiered storage.");
    }
    var unused = KubernetesNode.programs();
  }

  /**
   * Stops the lab's nodes, and returns when those that ran serve in their pods.
   *
   * @param alsoStarted brokers that are started too, and not waited for
   */
  public static KubernetesLab of(
      Lab lab, PodModel model, Set<Integer> alsoStarted, Progress progress) {

    KubernetesLab moved = new KubernetesLab(lab, model);
    try {
      moved.move(alsoStarted, progress);
      return moved;
    } catch (IOException e) {
      throw new LabException("Cannot move the lab into pods: " + e + ".", e);
    }
  }

  private void move(Set<Integer> alsoStarted, Progress progress) throws IOException {
    List<Integer> all = new ArrayList<>(lab.brokerIds());
    if (!model.combined()) {
      all.add(Lab.CONTROLLER_ID);
    }
    List<Integer> serving =
        all.stream().filter(id -> lab.isRunning(id) && !alsoStarted.contains(id)).toList();
    // A stop would let one that is loading its logs finish.
    alsoStarted.stream().filter(lab::isRunning).forEach(lab::killBroker);
    lab.closeClient();
    lab.stopAll();
    progress.say("Starting Kubernetes ...");
    Files.setPosixFilePermissions(lab.dir(), PosixFilePermissions.fromString("rwxr-xr-x"));
    node.start(new Nodes(lab.dir()));

    progress.say("Starting the pods ...");
    Path gate = layFiles();
    SortedMap<Integer, String> settings = new TreeMap<>();
    for (int id : all) {
      settings.put(id, moveDisks(id));
    }
    PodManifests manifests = new PodManifests(model, node.folder(), settings);
    apply(manifests.definitions());
    var unused = kubectl("wait", "crd", "--all", "--for=condition=Established");
    apply(manifests.objects());
    for (int id : all) {
      awaitPod(id, "create");
      if (!serving.contains(id) && !alsoStarted.contains(id)) {
        unused =
            kubectl(
                "set",
                "image",
                "pod/" + model.pod(id),
                model.container(id) + "=" + PodManifests.IMAGE + "+held");
        awaitPod(
            id, "jsonpath={.status.containerStatuses[0].state.waiting.reason}=InvalidImageName");
      }
    }
    Files.delete(gate);
    serving.forEach(this::awaitServing);
  }

  /** Waits for Kafka too: a combined pod is ready before its broker has loaded its logs. */
  public void awaitServing(int id) {
    awaitPod(id, "condition=Ready");
    Await.until(
        "node " + id + " to serve",
        LIMIT,
        () -> {
          LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
          return kubectl("logs", model.pod(id)).contains("Kafka Server started");
        });
  }

  /** Gives the file that keeps the pods from starting Kafka. */
  private Path layFiles() throws IOException {
    Path kafka = Files.createDirectories(node.folder().resolve("kafka"));
    Path jars = LabFile.load(lab.dir()).jars();
    copyJars(jars, kafka);
    copyJars(KafkaDistribution.logging(jars), KafkaDistribution.logging(kafka));
    for (String resource : List.of("start.sh", "log4j.properties", "log4j2.properties")) {
      KubernetesNode.copy(resource, kafka);
    }
    Path meta = lab.metadataLog(Lab.CONTROLLER_ID).resolveSibling("meta.properties");
    String clusterId = load(meta).getProperty("cluster.id");
    Files.writeString(kafka.resolve("cluster.id"), clusterId);
    if (model.combined()) {
      Files.writeString(kafka.resolve("voters"), CombinedPods.promote(lab, clusterId));
      Files.writeString(clientProperties().orElseThrow(), CombinedPods.CLIENT);
    }
    Path shared = Files.createDirectories(node.folder().resolve("shared"));
    Files.writeString(hosts(), "127.0.0.1 localhost\n");
    giveToPods(shared);
    return Files.createFile(shared.resolve("closed"));
  }

  private static void copyJars(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (DirectoryStream<Path> all = Files.newDirectoryStream(from, "*.jar")) {
      for (Path jar : all) {
        Files.copy(jar, to.resolve(jar.getFileName()));
      }
    }
  }

  /** Gives the node's settings in its pod. */
  private String moveDisks(int id) throws IOException {
    Path volume = Files.createDirectories(volume(id));
    Properties settings = load(NodeFolder.of(lab.dir(), id).serverProperties());
    List<String> logDirs = new ArrayList<>();
    for (String directory : settings.getProperty("log.dirs").split(",", -1)) {
      String name = model.logs(id) + (logDirs.isEmpty() ? "" : "-" + logDirs.size());
      if (Files.exists(Path.of(directory))) {
        Files.move(Path.of(directory), volume.resolve(name));
      }
      logDirs.add(model.volume + "/" + name);
    }
    Path metadata = Path.of(settings.getProperty("metadata.log.dir"));
    if (Files.exists(metadata) && !model.combined()) {
      Files.move(metadata, volume.resolve("metadata"));
    }
    giveToPods(volume);
    if (model.combined()) {
      CombinedPods.configure(settings, id, lab.brokerIds());
      return text(settings);
    }

    String listener = PodModel.isController(id) ? "CONTROLLER://" : "PLAINTEXT://";
    settings.setProperty("log.dirs", String.join(",", logDirs));
    settings.setProperty("metadata.log.dir", model.volume + "/metadata");
    settings.setProperty("listeners", listener + ":" + model.port(id));
    settings.setProperty(
        "controller.quorum.voters", Lab.CONTROLLER_ID + "@" + model.address(Lab.CONTROLLER_ID));
    if (!PodModel.isController(id)) {
      settings.setProperty("advertised.listeners", listener + model.address(id));
    }
    return text(settings);
  }

  static String text(Properties settings) {
    StringBuilder text = new StringBuilder();
    new TreeMap<>(settings)
        .forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
    return text.toString();
  }

  static Properties load(Path file) throws IOException {
    Properties properties = new Properties();
    properties.load(new StringReader(Files.readString(file)));
    return properties;
  }

  private void giveToPods(Path path) {
    String owner =
        "%d:%d".formatted(KubernetesNode.FIRST_USER + PodManifests.USER, KubernetesNode.FIRST_USER);
    Command.succeed(
        new ProcessBuilder("chown", "-R", owner, path.toString()), node.folder(), LIMIT);
  }

  private void apply(List<Object> objects) throws IOException {
    Path file = node.folder().resolve("objects.json");
    new ObjectMapper()
        .writeValue(file.toFile(), Map.of("apiVersion", "v1", "kind", "List", "items", objects));
    var unused = kubectl("apply", "--filename=" + file);
  }

  /** Waits for a condition of {@code kubectl wait --for}. */
  public void awaitPod(int id, String condition) {
    var unused = kubectl("wait", "pod/" + model.pod(id), "--timeout=170s", "--for=" + condition);
  }

  /** Runs kubectl in the pods' namespace, and gives what it printed. Throws if it fails. */
  public String kubectl(String... arguments) {
    ToolResult result = node.kubectl(List.of(arguments));
    if (result.status() != 0) {
      throw new LabException(
          "kubectl " + arguments[0] + " failed: " + Folders.tail(result.stderr()) + ".");
    }
    return result.stdout();
  }

  /** The script that runs a command in the cluster's network, with its kubeconfig. */
  public Path run() {
    return node.run();
  }

  /** The pods' addresses, for {@code -Djdk.net.hosts.file}. */
  public Path hosts() {
    return node.folder().resolve("shared/hosts");
  }

  /** The file with a client's login; empty if the pods ask for none. */
  public Optional<Path> clientProperties() {
    return model.combined()
        ? Optional.of(node.folder().resolve("client.properties"))
        : Optional.empty();
  }

  /** A node's volume, as this machine sees it. */
  public Path volume(int id) {
    return node.folder().resolve("volume-" + id);
  }

  public PodModel model() {
    return model;
  }
}

package dev.kafkarecovery.lab;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * A real KRaft cluster on this machine: one controller and a few brokers of a released Kafka, each
 * a process of its own, all listening on 127.0.0.1 only. Its state is in {@code lab.properties} in
 * its folder; several labs can live side by side.
 *
 * <p>Methods throw {@link LabException} with one sentence when something cannot be done.
 */
public final class Lab implements AutoCloseable {

  /** The controller's node id. What can be done to a broker can be done to it. */
  public static final int CONTROLLER_ID = 100;

  private static final Duration SERVING_LIMIT = Duration.ofMinutes(2);
  private static final Duration FENCED_LIMIT = Duration.ofSeconds(60);
  private static final Duration TOOL_LIMIT = Duration.ofMinutes(3);

  private final Path dir;

  /** Ports and folders do not change; processes do. */
  private final LabFile laidOut;

  private final Nodes nodes;
  private final boolean owner;
  private @Nullable Admin admin;
  private @Nullable Thread hook;

  private Lab(Path dir, LabFile laidOut, boolean owner) {
    this.dir = dir;
    this.laidOut = laidOut;
    this.owner = owner;
    nodes = new Nodes(dir);
  }

  /**
   * Starts a healthy cluster and returns once all its brokers serve. On failure nothing is left
   * behind; a lab that is still open when this JVM ends is closed then.
   *
   * @throws LabException when the folder is taken, Maven has no such release, or a node fails
   */
  public static Lab start(LabSpec spec, Progress progress) {
    Lab lab = prepare(spec, progress);
    lab.closeWithJvm();
    try {
      lab.boot(progress);
      return lab;
    } catch (RuntimeException e) {
      lab.close();
      throw e;
    }
  }

  /**
   * The same after an incident, which is brought about the first time that a lab wants it; later
   * labs start on the disks that it left.
   *
   * @throws LabException also when the incident is not what it should be
   */
  public static Lab start(LabSpec spec, Incident incident, Progress progress) {
    List<Lab> started = new ArrayList<>();
    try {
      return new SavedIncident(spec, incident)
          .start(
              false,
              lab -> {
                started.add(lab);
                lab.closeWithJvm();
              },
              progress);
    } catch (RuntimeException e) {
      started.forEach(Lab::close);
      throw e;
    }
  }

  /** The same for one of the lab's scenarios, in its default size. */
  public static Lab start(LabSpec spec, Scenario scenario, Progress progress) {
    return start(spec, scenario.incident(), progress);
  }

  /**
   * Takes up a lab that somebody else started. Closing it leaves the cluster as it is.
   *
   * @throws LabException when there is no lab in the folder
   */
  public static Lab attach(Path dir) {
    Path absolute = dir.toAbsolutePath().normalize();
    return new Lab(absolute, LabFile.load(absolute), false);
  }

  /** Whether a folder is that of a lab, whose nodes may run or not. */
  public static boolean existsIn(Path dir) {
    return LabFile.existsIn(dir);
  }

  /** Lays out the folder of a new lab, with no process yet. */
  static Lab prepare(LabSpec spec, Progress progress) {
    Path jars = KafkaDistribution.resolve(spec.kafkaVersion(), progress);
    Path dir = LabLayout.claim(spec.dir());
    try {
      Lab lab = new Lab(dir, LabLayout.lay(spec, dir, jars), true);
      if (spec.oneJvm()) {
        lab.nodes.shareJvm();
      }
      return lab;
    } catch (RuntimeException e) {
      Folders.delete(dir);
      throw e;
    }
  }

  /** Gives these brokers of a prepared lab a JVM each. */
  void separate(Set<Integer> brokers) {
    nodes.separate(brokers);
  }

  /** Formats and starts all nodes of a prepared lab. */
  void boot(Progress progress) {
    List<Integer> ids = brokerIds();
    String clusterId = Uuid.randomUuid().toString();
    if (laidOut.combined()) {
      progress.say(
          "Starting Kafka %s: %d combined nodes ...".formatted(kafkaVersion(), ids.size()));
      CombinedNodes.format(dir, laidOut, toolLog(), clusterId, TOOL_LIMIT);
      dateFormatsBack();
      ids.forEach(this::startBroker);
      awaitServing(ids.stream().filter(id -> !isControllerOnly(id)).toList());
      return;
    }
    String brokers = ids.size() == 1 ? "a broker" : ids.size() + " brokers";
    progress.say(
        "Starting Kafka " + laidOut.kafkaVersion() + ": a controller and " + brokers + " ...");
    layKeys();
    if (!laidOut.zooKeeper()) {
      for (LabNode broker : laidOut.brokers()) {
        NodeFolder.of(dir, broker.id()).format(broker, clusterId, kafkaVersion());
      }
      dateFormatsBack();
    }
    // They wait for the controller, and need longer than it.
    ids.forEach(this::startBroker);
    if (!laidOut.zooKeeper()) {
      Path settings = NodeFolder.of(dir, CONTROLLER_ID).serverProperties();
      Command.succeed(Jvm.format(laidOut.jars(), toolLog(), clusterId, settings), dir, TOOL_LIMIT);
    }
    startBroker(CONTROLLER_ID);
    awaitServing(ids);
  }

  private void dateFormatsBack() {
    for (LabNode broker : laidOut.brokers()) {
      NodeFolder.of(dir, broker.id()).dateFormatBack(broker);
    }
  }

  /** Starts the nodes of a lab on the disks of an incident, where these brokers ran. */
  void resume(List<Integer> running) {
    layKeys();
    startBroker(CONTROLLER_ID);
    if (running.isEmpty()) {
      return;
    }
    running.forEach(this::startBroker);
    awaitServing(running);
    new Topics(admin()).awaitSettled(running);
  }

  private void layKeys() {
    if (secured().isPresent()) {
      Secured.layKeys(dir);
    }
  }

  private void awaitServing(List<Integer> brokers) {
    brokers.forEach(this::awaitServing);
    secured().ifPresent(access -> Secured.admit(admin()));
  }

  /** Ends all nodes as for a planned stop of the whole cluster. */
  void stopAll() {
    nodes.stopAll();
  }

  /** All brokers' addresses, dead or alive, as {@code host:port,...}. */
  public String bootstrapServers() {
    return laidOut.bootstrapServers();
  }

  /** How to get into a secured lab; empty for one that is not. */
  public Optional<SecuredAccess> secured() {
    return Optional.of(laidOut.securedServers())
        .filter(servers -> !servers.isEmpty())
        .map(servers -> new SecuredAccess(servers, dir.resolve(Secured.FOLDER)));
  }

  /**
   * Puts the lab behind an OpenSSH server with throw-away keys, which listens on no port, and notes
   * the commands in {@code lab.properties}. Later calls give the same.
   *
   * @throws LabException when OpenSSH is missing or the login fails
   */
  public SshAccess ssh() {
    SshAccess access = SshServer.lay(dir);
    note(access);
    return access;
  }

  /**
   * The line that all later logins through {@link #ssh} cross. The first call sets it up, without a
   * delay or a limit.
   */
  public SshLine line() {
    SshLine line = SshLine.in(dir);
    note(line.access());
    return line;
  }

  private void note(SshAccess access) {
    nodes.note(Map.of("broker.shell", access.brokerShell(), "connect.via", access.connectVia()));
  }

  /** The release of the brokers. */
  public String kafkaVersion() {
    return laidOut.kafkaVersion();
  }

  /** The lab's folder. */
  public Path dir() {
    return dir;
  }

  /** The node ids of all brokers, ascending. */
  public List<Integer> brokerIds() {
    return laidOut.brokers().stream().map(LabNode::id).toList();
  }

  /** The JMX port of a broker on 127.0.0.1, the same across restarts. */
  public int jmxPort(int brokerId) {
    return laidOut.node(brokerId).jmxPort();
  }

  /** The port of the add-on in a broker on 127.0.0.1, the same across restarts; 0 without it. */
  public int addOnPort(int brokerId) {
    return laidOut.node(brokerId).addOnPort();
  }

  /** A broker's address as {@code host:port}, the same across restarts. */
  public String address(int brokerId) {
    return laidOut.node(brokerId).address();
  }

  /** All ports of the lab, of living and dead nodes. */
  List<Integer> ports() {
    return laidOut.lines().entrySet().stream()
        .filter(line -> line.getKey().endsWith(".port"))
        .map(line -> Integer.valueOf(line.getValue()))
        .filter(port -> port != 0)
        .toList();
  }

  /** The truth about the incident that was brought about; see {@link Expected#load}. */
  public Expected expected() {
    return Expected.load(dir);
  }

  /** Every record that was acknowledged in the scenario {@code production}. */
  public List<AcknowledgedRecord> acknowledged() {
    return AcknowledgedRecord.load(dir);
  }

  /** A node's copy of the KRaft metadata log. With ZooKeeper the folder does not exist. */
  public Path metadataLog(int id) {
    return NodeFolder.of(dir, id).metadataLog();
  }

  /** The log directories of a broker. */
  public List<Path> logDirs(int brokerId) {
    return laidOut.node(brokerId).logDirs();
  }

  /** A node's server.log. Nodes that share a JVM all write to the controller's instead. */
  public Path serverLog(int id) {
    return NodeFolder.of(dir, id).serverLog();
  }

  /** Whether a node's server.properties gives it the controller role alone. */
  public boolean isControllerOnly(int id) {
    return NodeFolder.of(dir, id).setting("process.roles").equals("controller");
  }

  /** The process id of a broker, or empty when it is not running. */
  public Optional<Long> pid(int brokerId) {
    return LabFile.load(dir).node(brokerId).find().map(ProcessHandle::pid);
  }

  /** A replica's log as the broker's files tell it, or empty when the broker has none. */
  public Optional<ReplicaLog> replicaLog(int brokerId, String topic, int partition) {
    return ReplicaLog.read(logDirs(brokerId), topic, partition);
  }

  /** The batches of a replica's log as the broker's files hold them; none when it has no log. */
  public List<LogBatch> replicaBatches(int brokerId, String topic, int partition) {
    return ReplicaLog.batches(logDirs(brokerId), topic, partition);
  }

  /** The lab's own admin client; closed with the lab. */
  public synchronized Admin admin() {
    Admin current = admin;
    if (current == null) {
      current = admin(bootstrapServers(), 30_000);
      admin = current;
    }
    return current;
  }

  private static Admin admin(String servers, int timeoutMillis) {
    return Admin.create(
        Map.of(
            AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG,
            servers,
            AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG,
            Math.min(timeoutMillis, 10_000),
            AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG,
            timeoutMillis,
            AdminClientConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG,
            200));
  }

  /** Starts a broker; returns at once, see {@link #awaitServing}. */
  public void startBroker(int id) {
    nodes.launch(id);
  }

  /** Waits until a broker is registered, unfenced, answers, and knows it and its topics. */
  public void awaitServing(int id) {
    try (Admin own = admin(address(id), 5_000)) {
      Topics topics = new Topics(own);
      Await.until(
          "broker " + id + " to serve",
          SERVING_LIMIT,
          () -> {
            nodes.checkAlive(id);
            return topics.living().filter(ids -> ids.contains(id)).isPresent()
                // With ZooKeeper a broker answers before it knows any.
                && topics.names().filter(all -> !all.isEmpty() || !hasReplicas(id)).isPresent();
          });
    }
  }

  private boolean hasReplicas(int id) {
    return logDirs(id).stream()
        .map(dir -> dir.toFile().listFiles(File::isDirectory))
        .anyMatch(folders -> folders != null && folders.length > 0);
  }

  /** Waits until the other brokers no longer count a dead or silent one among the living. */
  public void awaitFenced(int id) {
    Await.until(
        "broker " + id + " to be fenced",
        FENCED_LIMIT,
        () -> new Topics(admin()).living().filter(ids -> !ids.contains(id)).isPresent());
  }

  /** Ends a broker with SIGTERM, a controlled shutdown, and waits until it is gone. */
  public void stopBroker(int id) {
    nodes.stop(id);
  }

  /** Ends a broker with SIGKILL and waits until it is gone. */
  public void killBroker(int id) {
    nodes.kill(id);
  }

  /**
   * Slows a broker that was just started, or changes by how much: waits until it begins to load its
   * logs, then lets it run only one of {@code factor} parts of the time until they are loaded. JMX
   * answers meanwhile, slowly. {@link #releaseBroker}, and whatever ends or suspends the broker or
   * the lab, ends it before.
   *
   * @param factor 2 to 100
   */
  public void slowBroker(int id, int factor) {
    nodes.slow(id, factor);
  }

  /** Lets a slowed broker run at full speed; fine for one that is not slowed. */
  public void releaseBroker(int id) {
    nodes.release(id);
  }

  /** Tells whether a broker is slowed; no longer once its logs are loaded. */
  public boolean isSlowed(int brokerId) {
    return nodes.isSlowed(brokerId);
  }

  /** Freezes a broker with SIGSTOP: its connections stay open and answer nothing. */
  public void suspendBroker(int id) {
    nodes.release(id);
    nodes.signal(id, "STOP");
  }

  /** Lets a frozen broker go on. */
  public void resumeBroker(int id) {
    nodes.signal(id, "CONT");
  }

  /** Starts the controller; returns at once. */
  public void startController() {
    startBroker(CONTROLLER_ID);
  }

  /** Ends the controller with SIGKILL. */
  public void killController() {
    killBroker(CONTROLLER_ID);
  }

  /** Freezes the controller with SIGSTOP. */
  public void suspendController() {
    suspendBroker(CONTROLLER_ID);
  }

  /** Resumes a frozen controller. */
  public void resumeController() {
    resumeBroker(CONTROLLER_ID);
  }

  /** Tells whether a broker's process runs, frozen or not. */
  public boolean isRunning(int brokerId) {
    return nodes.isRunning(brokerId);
  }

  /** Tells whether any node's process runs. */
  public boolean isRunning() {
    return LabFile.load(dir).nodes().stream()
        .anyMatch(node -> node.find().or(node::findKubernetes).isPresent());
  }

  /** Runs one of Kafka's own tools of the brokers' release, by its main class, and waits for it. */
  public ToolResult runKafkaTool(String mainClass, String... args) {
    return Command.run(
        Jvm.kafka(laidOut.jars(), toolLog(), "OFF", List.of(), mainClass, args), dir, TOOL_LIMIT);
  }

  private Path toolLog() {
    return dir.resolve("tools.log");
  }

  /** Lets the cluster run on without this object; closing it afterwards changes nothing. */
  public void closeClient() {
    Admin current;
    synchronized (this) {
      current = admin;
      admin = null;
    }
    Optional.ofNullable(current).ifPresent(client -> client.close(Duration.ZERO));
  }

  private void closeWithJvm() {
    Thread started = new Thread(this::close, "lab-close");
    hook = started;
    Runtime.getRuntime().addShutdownHook(started);
  }

  /** Kills all processes of the lab and deletes its folder, whoever started it. */
  public void destroy() {
    Companion.relay(dir).kill();
    Companion.traffic(dir).kill();
    nodes.end();
    closeClient();
    Folders.delete(dir);
    Optional.ofNullable(hook).ifPresent(Folders::removeHook);
  }

  /**
   * Kills every process that belongs to the lab and deletes its folder; for an attached lab, only
   * lets go of it. Closing twice is fine.
   */
  @Override
  public void close() {
    if (owner) {
      destroy();
    } else {
      closeClient();
    }
  }
}

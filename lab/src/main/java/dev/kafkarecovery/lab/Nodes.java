package dev.kafkarecovery.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The processes of a lab: starts them, signals them, and ends them all when told to. */
final class Nodes {

  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int FIRST_WITH_OWN_JVM = 4;

  private final Path dir;
  private final Map<Integer, Long> logsBefore = new ConcurrentHashMap<>();
  private @Nullable SharedJvm shared;
  private Set<Integer> ownJvms = Set.of();
  private boolean ended;

  Nodes(Path dir) {
    this.dir = dir;
  }

  /**
   * Runs nodes in one JVM from now on, which saves most of the time of their starts. Broker 4 keeps
   * its own, so that it can be killed while others live; another one can be killed only when it is
   * the last.
   */
  void shareJvm() {
    shared = new SharedJvm(LabFile.load(dir).jars(), folder(Lab.CONTROLLER_ID));
  }

  /** Keeps further brokers out of the shared JVM; to be called before they start. */
  void separate(Set<Integer> brokers) {
    ownJvms = brokers;
  }

  /** The JVM that a node shares with others; empty for one that has its own. */
  private Optional<SharedJvm> sharedBy(int id) {
    return Optional.ofNullable(shared)
        .filter(jvm -> !ownJvms.contains(id))
        .filter(jvm -> id < FIRST_WITH_OWN_JVM || id == Lab.CONTROLLER_ID);
  }

  private NodeFolder folder(int id) {
    return NodeFolder.of(dir, id);
  }

  /** Starts a node whose folder is formatted; returns at once. */
  synchronized void launch(int id) {
    checkNotEnded();
    LabFile state = LabFile.load(dir);
    LabNode node = state.node(id);
    if (node.find().isPresent()) {
      throw new LabException.Usage("Node " + id + " is running already.");
    }
    try {
      logsBefore.put(id, folder(id).serverLog().toFile().length());
      Optional<SharedJvm> jvm = sharedBy(id);
      ProcessHandle started =
          jvm.isPresent()
              ? jvm.get().start(folder(id).serverProperties())
              : start(state, node, folder(id));
      state.with(LabNode.name(id), started).store(dir);
    } catch (IOException e) {
      throw new LabException("Cannot start node " + id + ": " + e.getMessage() + ".", e);
    }
  }

  private static ProcessHandle start(LabFile state, LabNode node, NodeFolder folder)
      throws IOException {
    List<String> agents = new ArrayList<>();
    if (node.jmxPort() != 0) {
      agents.addAll(JmxAgent.options(folder.path(), node.jmxPort()));
    }
    if (node.addOnPort() != 0) {
      agents.add(AddOnAgent.option(folder.path(), node.addOnPort()));
    }
    boolean zooKeeper = state.zooKeeper() && node.id() == Lab.CONTROLLER_ID;
    String main = zooKeeper ? NodeHost.ZOOKEEPER : "kafka.Kafka";
    String settings = folder.serverProperties().toString();
    ProcessBuilder builder =
        Jvm.kafka(state.jars(), folder.serverLog(), "INFO", agents, main, settings);
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(folder.output().toFile()));
    return Jvm.inOwnSession(builder).start().toHandle();
  }

  /** Ends a node with SIGTERM and waits until it is gone. */
  void stop(int id) {
    ProcessHandle process = running(id);
    Optional<SharedJvm> jvm = sharedBy(id);
    if (jvm.isPresent()) {
      jvm.get().stop(folder(id).serverProperties());
      note(LabNode.name(id), null);
    } else {
      release(id);
      // A frozen process would keep the other signal for later.
      signal(id, "CONT");
      process.destroy();
      awaitGone(id, process);
    }
  }

  /**
   * Ends all nodes as SIGTERM does. The first broker is the last of them, and so leads again what
   * it can when all come back.
   */
  void stopAll() {
    LabFile.load(dir).brokers().stream()
        .map(LabNode::id)
        .filter(this::isRunning)
        .sorted(Comparator.reverseOrder())
        .forEach(this::stop);
    ProcessHandle last = running(Lab.CONTROLLER_ID);
    stop(Lab.CONTROLLER_ID);
    // A JVM that they share would wait for more to do.
    last.destroyForcibly();
  }

  /** Ends a node with SIGKILL and waits until it is gone. */
  void kill(int id) {
    ProcessHandle process = running(id);
    release(id);
    boolean isShared = sharedBy(id).isPresent();
    if (isShared
        && LabFile.load(dir).brokers().stream()
            .map(LabNode::id)
            .anyMatch(other -> other != id && sharedBy(other).isPresent() && isRunning(other))) {
      throw new LabException("Broker " + id + " shares its JVM with others that run.");
    }
    process.destroyForcibly();
    awaitGone(id, process);
    if (isShared) {
      launch(Lab.CONTROLLER_ID);
    }
  }

  /** Sends SIGSTOP or SIGCONT, by the name that kill(1) gives it. */
  void signal(int id, String name) {
    String kill = "kill -" + name + " " + running(id).pid();
    Command.succeed(new ProcessBuilder("sh", "-c", kill), dir, LIMIT);
  }

  /** Waits until a broker loads its logs, and slows it for as long as it does. */
  void slow(int id, int factor) {
    if (factor < 2 || factor > Brake.STRONGEST) {
      throw new LabException.Usage(
          "A broker can be slowed by a factor of 2 to %d, not %d."
              .formatted(Brake.STRONGEST, factor));
    }
    Path serverLog = folder(id).serverLog();
    long before = logsBefore.getOrDefault(id, 0L);
    Await.until(
        "broker " + id + " to load its logs",
        LIMIT,
        () -> {
          checkAlive(id);
          return Folders.textFrom(serverLog, before).contains(Brake.BEGINS);
        });
    synchronized (this) {
      checkNotEnded();
      release(id);
      try {
        note(LabNode.brakeOf(id), Brake.start(running(id).pid(), serverLog, factor));
      } catch (IOException e) {
        throw new LabException("Cannot slow broker " + id + ": " + e.getMessage() + ".", e);
      }
    }
  }

  /** Ends what slows a broker and lets it go on; nothing to do when nothing slows it. */
  synchronized void release(int id) {
    LabNode node = LabFile.load(dir).node(id);
    node.findBrake()
        .ifPresent(shell -> {
          shell.destroyForcibly();
          awaitGone(shell);
          node.find().ifPresent(broker -> signal(id, "CONT"));
          note(LabNode.brakeOf(id), null);
        });
  }

  /** Tells whether something slows a broker. */
  boolean isSlowed(int id) {
    return LabFile.load(dir).node(id).findBrake().isPresent();
  }

  boolean isRunning(int id) {
    return LabFile.load(dir).node(id).find().isPresent();
  }

  /** Throws when a node's process is gone though nobody ended it. */
  void checkAlive(int id) {
    if (!isRunning(id)) {
      Path log = sharedBy(id).map(SharedJvm::output).orElseGet(folder(id)::lastWords);
      String why = Folders.tail(Folders.textFrom(log, 0));
      throw new LabException("Node " + id + " ended on its own: " + why + ".");
    }
  }

  /** Kills whatever still runs; nothing can be started afterwards. */
  void end() {
    List<ProcessHandle> left = new ArrayList<>();
    synchronized (this) {
      ended = true;
      if (LabFile.existsIn(dir)) {
        List<LabNode> nodes = LabFile.load(dir).nodes();
        // Brakes first, or they could signal a stranger that got a broker's pid.
        nodes.forEach(node -> node.findBrake().ifPresent(left::add));
        nodes.forEach(node -> node.find().ifPresent(left::add));
        nodes.get(0).findKubernetes().ifPresent(left::add);
      }
    }
    left.forEach(ProcessHandle::destroyForcibly);
    left.forEach(Nodes::awaitGone);
  }

  private void checkNotEnded() {
    if (ended) {
      throw new LabException("The lab in " + dir + " is closed.");
    }
  }

  private ProcessHandle running(int id) {
    Optional<ProcessHandle> process = LabFile.load(dir).node(id).find();
    return process.orElseThrow(() -> new LabException.Usage("Node " + id + " is not running."));
  }

  private synchronized void note(String name, @Nullable ProcessHandle process) {
    if (!ended) {
      LabFile.load(dir).with(name, process).store(dir);
    }
  }

  /** Adds lines to lab.properties. */
  synchronized void note(Map<String, String> more) {
    checkNotEnded();
    Map<String, String> lines = new TreeMap<>(LabFile.load(dir).lines());
    lines.putAll(more);
    new LabFile(lines).store(dir);
  }

  private void awaitGone(int id, ProcessHandle process) {
    if (!awaitGone(process)) {
      throw new LabException("Node " + id + " did not end within " + LIMIT.toSeconds() + " s.");
    }
    note(LabNode.name(id), null);
  }

  private static boolean awaitGone(ProcessHandle process) {
    try {
      process.onExit().get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException | TimeoutException e) {
      return !process.isAlive();
    }
  }
}

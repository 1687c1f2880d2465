package dev.kafkarecovery.lab;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One broker or the controller of a lab.
 *
 * @param id the node id
 * @param lines what lab.properties has; those of the node begin with its name
 */
record LabNode(int id, Map<String, String> lines) {

  /** The kernel's clock of process starts can shift by a second between two readings. */
  private static final long TOLERANCE_MILLIS = 3_000;

  static String name(int id) {
    return id == Lab.CONTROLLER_ID ? "controller" : "broker." + id;
  }

  /** The name of the process that slows a broker. */
  static String brakeOf(int id) {
    return name(id) + ".brake";
  }

  private int number(String key) {
    return Integer.parseInt(lines.getOrDefault(name(id) + key, "0"));
  }

  /** The port of its listener on 127.0.0.1. All ports are the same across restarts. */
  int port() {
    return number(".port");
  }

  /** The port of its JMX; 0 for the controller, which has none. */
  int jmxPort() {
    return number(".jmx.port");
  }

  /** The port of the add-on in it; 0 without the add-on. */
  int addOnPort() {
    return number(".addon.port");
  }

  /** The port of its secured listener; 0 without one. */
  int securedPort() {
    return number(".secured.port");
  }

  String address() {
    return "127.0.0.1:" + port();
  }

  /** The port of a combined node's controller listener; 0 for other nodes. */
  int voterPort() {
    return number(".controller.port");
  }

  String voterAddress() {
    return "127.0.0.1:" + voterPort();
  }

  List<Path> logDirs() {
    return Arrays.stream(lines.getOrDefault(name(id) + ".log.dirs", "").split(",", -1))
        .map(Path::of)
        .toList();
  }

  /** Its live process. */
  Optional<ProcessHandle> find() {
    return find(name(id));
  }

  /** The live process that slows it. */
  Optional<ProcessHandle> findBrake() {
    return find(brakeOf(id));
  }

  /** The process that holds the lab's Kubernetes. */
  Optional<ProcessHandle> findKubernetes() {
    return find(KubernetesNode.NAME);
  }

  private Optional<ProcessHandle> find(String name) {
    String pid = lines.getOrDefault(name + ".pid", "");
    if (pid.isEmpty()) {
      return Optional.empty();
    }
    long started = Long.parseLong(lines.getOrDefault(name + ".started", "0"));
    return find(Long.parseLong(pid), started);
  }

  /** A later process with the same pid is told by the time of its start. */
  static Optional<ProcessHandle> find(long pid, long started) {
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .filter(now -> Math.abs(Long.parseLong(started(now)) - started) <= TOLERANCE_MILLIS);
  }

  /** When a process started, in milliseconds since the epoch. */
  static String started(ProcessHandle process) {
    return "" + process.info().startInstant().orElseGet(Instant::now).toEpochMilli();
  }
}

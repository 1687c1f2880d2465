package dev.kafkarecovery.node.log;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The logs in one input. {@code docker compose logs} and {@code kubectl logs --prefix} join those
 * of several containers, and begin each line with the container's name.
 */
public final class NodeLogs {
  private static final int MOST_CONTAINERS = 200;
  private static final Pattern PREFIX =
      Pattern.compile(
          "(?!(?:TRACE|DEBUG|INFO|WARN|ERROR|FATAL|STATUS)\\b)([A-Za-z][\\w.@-]{0,99}+) ++\\| ?|\\[pod/([\\w./-]{1,200})] ");
  private static final Pattern EXITED =
      Pattern.compile(
          "(?:dependency failed to start: container )?([\\w.-]{1,100}) exited (?:with code |\\()\\d");
  private static final Pattern NODE_NAME = Pattern.compile("(?i)kafka|broker|controller");
  private static final Pattern OTHER_NAME =
      Pattern.compile(
          "(?i)zookeeper|connect|schema|exporter|proxy|init|setup|manager|producer|consumer|client|topic|tool|(?<![a-z])(?:zk|ui|rest)(?![a-z])");

  /** By container. Lines without a prefix are under the empty name. */
  private final Map<String, ServerLog> logs = new LinkedHashMap<>();

  private LogText text = new LogText(this::take);
  private double arrival;

  /** The log of the last line with a prefix, which an indented line continues. */
  private String last = "";

  /**
   * Takes the next bytes. A line counts once it has ended.
   *
   * @param second the time of the lines if the log has none
   */
  void add(ByteBuffer bytes, double second) {
    arrival = second;
    text.add(bytes);
    logs.values().forEach(ServerLog::noteTime);
  }

  /** Lets the last line count although it has no newline. */
  void flush() {
    text.flush();
    logs.values().forEach(ServerLog::noteTime);
  }

  /** Notes that the process which wrote the last lines is gone, whatever they say. */
  void containerEnded() {
    logs.values().forEach(ServerLog::containerEnded);
  }

  /** What follows is another file, which may have another encoding. */
  void nextFile() {
    flush();
    text = new LogText(this::take);
  }

  private void take(String line) {
    Matcher prefix = PREFIX.matcher(line);
    String name = "";
    String rest = line;
    if (prefix.lookingAt()) {
      name = Objects.requireNonNullElse(prefix.group(1), prefix.group(2));
      rest = line.substring(prefix.end());
      last = name;
    } else if (!last.isEmpty()) {
      Matcher exited = EXITED.matcher(line);
      if (exited.lookingAt()) {
        name = containerOf(exited.group(1));
      } else if (line.startsWith("\t") || line.startsWith(" ")) {
        name = last;
      }
    }
    if (logs.containsKey(name) || logs.size() < MOST_CONTAINERS) {
      logs.computeIfAbsent(name, any -> new ServerLog()).take(rest, arrival);
    }
  }

  /** Compose may put its project's name before that of a container that has exited. */
  private String containerOf(String exited) {
    if (logs.containsKey(exited)) {
      return exited;
    }
    List<String> names = new ArrayList<>(logs.keySet());
    names.removeIf(name -> !exited.endsWith("_" + name) && !exited.endsWith("-" + name));
    return names.size() == 1 && !OTHER_NAME.matcher(exited).find() ? names.get(0) : exited;
  }

  /** Those of Kafka nodes, by container. If none is recognized, the only log. */
  private Map<String, ServerLog> ofNodes() {
    Map<String, ServerLog> nodes = new LinkedHashMap<>();
    logs.forEach((name, log) -> {
      boolean likely = NODE_NAME.matcher(name).find() || log.whole() || log.gaveUp();
      if ((likely && !OTHER_NAME.matcher(name).find())
          || log.launched()
          || !log.probableNodes().isEmpty()) {
        nodes.put(name, log);
      }
    });
    if (nodes.isEmpty()) {
      nodes.putAll(logs);
      if (nodes.size() > 1) {
        nodes.remove("");
      }
    }
    return nodes;
  }

  /**
   * The IDs of the nodes, with {@link ServerLogSources#UNNAMED} if a log that matters names none.
   */
  Set<Integer> nodes() {
    Set<Integer> nodes = new TreeSet<>();
    for (ServerLog log : ofNodes().values()) {
      nodes.addAll(log.probableNodes());
    }
    if (nodes.isEmpty() || unnamedFailure().isPresent()) {
      nodes.add(ServerLogSources.UNNAMED);
    }
    return nodes;
  }

  private Optional<ServerLog> unnamedFailure() {
    return unnamedFailures().stream().findFirst().map(logs::get);
  }

  /** The containers that have failed before they named their node. */
  List<String> unnamedFailures() {
    List<String> names = new ArrayList<>();
    ofNodes()
        .forEach((name, log) -> {
          if (log.probableNodes().isEmpty() && log.endsInError()) {
            names.add(name);
          }
        });
    return names;
  }

  /** Whether a start of each node was seen. */
  boolean whole() {
    return !logs.isEmpty() && ofNodes().values().stream().allMatch(ServerLog::whole);
  }

  /** Whether a program has logged a line at level INFO, as no failing command does. */
  boolean logged() {
    return logs.values().stream().anyMatch(ServerLog::logged);
  }

  boolean recognized() {
    return logs.values().stream().anyMatch(ServerLog::recognized);
  }

  /** The time of the newest line. */
  Optional<LogTime> lastTime() {
    return logs.values().stream()
        .flatMap(log -> log.lastTime().stream())
        .max(Comparator.comparingDouble(LogTime::second));
  }

  /** Unknown if there are several logs, and not exactly one is this node's. */
  public Observed<ServerLog> of(int node) {
    Map<String, ServerLog> nodes = ofNodes();
    ServerLog first = nodes.values().stream().findFirst().orElseGet(ServerLog::new);
    if (node == ServerLogSources.UNNAMED) {
      return Observed.known(unnamedFailure().orElse(first));
    }
    List<ServerLog> own =
        nodes.values().stream().filter(log -> log.probableNodes().contains(node)).toList();
    if (nodes.size() <= 1 || own.size() == 1) {
      return Observed.known(own.isEmpty() ? first : own.get(0));
    }
    return Observed.unknown(
        Reason.FAILED,
        "%d of the %d containers in its log name node %d: supply its container's lines alone"
            .formatted(own.size(), nodes.size(), node));
  }
}

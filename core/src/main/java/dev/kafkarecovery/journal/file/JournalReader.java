package dev.kafkarecovery.journal.file;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.OrderChange;
import dev.kafkarecovery.store.FileContent;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.FileKind;
import dev.kafkarecovery.store.Json;
import dev.kafkarecovery.store.v1.JournalV1;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the replica orders that runs left changed, from what {@link FileJournal} wrote. A line that
 * was cut short counts as not written. Any other line that is not understood is reported.
 */
public final class JournalReader {
  /** The name of the events that the incident report is computed from. */
  public static final String HISTORY = "incident";

  /** The name of the events that hold what was last seen and chosen. */
  public static final String MEMORY = "memory";

  /** The events about the requests of repairs. Only people read them. */
  public static final Set<String> REASSIGNMENTS =
      Set.of("replicas-sent", "replicas-answered", "cancel-sent", "cancel-answered");

  private static final int VERSION = 2;

  private static final Set<String> NO_ORDER_CHANGE =
      Set.of(
          "election-sent", "election-answered", "reader-sent", "reader-answered", HISTORY, MEMORY);

  /**
   * What a journal says.
   *
   * @param unfinished oldest first
   * @param warning names the first line that was not understood; more orders may be changed then
   */
  public record Findings(List<UnfinishedRun> unfinished, Optional<String> warning) {}

  private static final class Run {
    private final String clusterId;
    private final Map<TopicPartition, OrderChange> orders = new TreeMap<>();
    private final Map<TopicPartition, List<Integer>> restoring = new HashMap<>();

    Run(String clusterId) {
      this.clusterId = clusterId;
    }
  }

  private final Path file;
  private final List<Run> runs = new ArrayList<>(List.of(new Run("")));
  private final Map<String, Run> runsById = new HashMap<>();
  private boolean hasEvents;
  private int tornLine;
  private Optional<String> warning = Optional.empty();

  /** Begins a journal, for a caller that parses the lines and hands them to {@link #accept}. */
  public JournalReader(Path file) {
    this.file = file;
  }

  /**
   * Reads a journal of any release.
   *
   * @throws FileException if it cannot be read, or is no journal
   */
  public static Findings read(Path file) {
    JournalReader reader = new JournalReader(file);
    FileContent.of(file, FileKind.JOURNAL).forEachLine(reader::takeLine);
    if (!reader.hasEvents) {
      throw reader.notAJournal();
    }
    return new Findings(reader.unfinished(), reader.warning);
  }

  /** The runs so far that left orders changed, oldest first. */
  public List<UnfinishedRun> unfinished() {
    return runs.stream()
        .filter(run -> !run.orders.isEmpty())
        .map(run -> new UnfinishedRun(file, run.clusterId, run.orders))
        .toList();
  }

  /**
   * Takes the next line.
   *
   * @throws IllegalArgumentException if it is not understood
   */
  public void accept(JsonNode line) {
    checkVersion(file, line);
    JournalV1.convert(line).ifPresent(this::take);
  }

  /**
   * The unfinished runs of a journal, oldest first.
   *
   * @throws FileException unless every line is understood
   */
  public static List<UnfinishedRun> unfinished(Path file) {
    Findings findings = read(file);
    if (findings.warning().isPresent()) {
      throw new FileException(findings.warning().get());
    }
    return findings.unfinished();
  }

  /** Throws a {@link FileException} for a line that a newer release wrote. */
  private static void checkVersion(Path file, JsonNode line) {
    if (line.has("version") && !line.path("partitions").isArray()) {
      FileKind.JOURNAL.checkVersion(file, line.path("version").asText(), VERSION);
    }
  }

  private FileException notAJournal() {
    return new FileException("%s is not a journal of this tool".formatted(file));
  }

  private void takeLine(String text, int number) {
    try {
      Optional<JsonNode> parsed = Json.parse(text);
      if (parsed.isEmpty()) {
        tornLine = number;
        return;
      }
      JsonNode line = parsed.get();
      hasEvents |= line.has("event");
      // Only the first line of another process can follow a line whose writer died.
      if (tornLine > 0 && !line.has("user") && !line.path("event").asText().equals("run-started")) {
        warn(tornLine, "it is truncated");
      }
      tornLine = 0;
      accept(line);
    } catch (IllegalArgumentException e) {
      if (!hasEvents && number > 1_000) {
        throw notAJournal();
      }
      warn(number, String.valueOf(e.getMessage()));
    }
  }

  private void warn(int number, String why) {
    if (warning.isEmpty()) {
      warning =
          Optional.of(
              ("Line %d of %s is not understood (%s). Replica orders may still be changed:"
                      + " use the release that wrote it, or compare it with kafka-topics.sh --describe.")
                  .formatted(number, file, why));
    }
  }

  private void take(JsonNode line) {
    String event = line.path("event").asText();
    String runId = line.path("run").asText();
    // What only puts orders back begins no run of its own.
    Run run = runsById.getOrDefault(runId, runs.get(runs.size() - 1));
    switch (event) {
      case "run-started" -> {
        Run started = new Run(line.path("clusterId").asText());
        runs.add(started);
        runsById.put(runId, started);
      }
      case "order-sent" ->
          partitions(line)
              .forEach((id, node) -> run.orders.merge(id, change(node), OrderChange::then));
      case "order-answered" -> {
        if (!run.orders.keySet().containsAll(partitions(line).keySet())) {
          throw new IllegalArgumentException("it answers a request that is not in the journal");
        }
      }
      case "restore-order-sent" ->
          partitions(line)
              .forEach(
                  (id, node) -> run.restoring.put(id, Json.value(node, OrderChange.class).set()));
      case "restore-order-answered" ->
          partitions(line)
              .forEach((id, answer) -> {
                if (Answer.errorIn(answer.asText()).equals(Answer.DONE.error())) {
                  restored(id, run);
                }
              });
      case "order-left" ->
          partitions(line)
              .keySet()
              .forEach(id -> sameCluster(run).forEach(related -> related.orders.remove(id)));
      // The end names the orders that stay changed.
      case "run-ended" -> run.orders.keySet().retainAll(partitions(line).keySet());
      default -> {
        if (!NO_ORDER_CHANGE.contains(event) && !REASSIGNMENTS.contains(event)) {
          throw new IllegalArgumentException("unknown event '%.60s'".formatted(event));
        }
      }
    }
  }

  /** Settles the change that began at the restored order, and all changes made on top of it. */
  private void restored(TopicPartition id, Run by) {
    List<Integer> order = by.restoring.remove(id);
    if (order == null) {
      return;
    }
    boolean undone = false;
    for (Run run : sameCluster(by)) {
      OrderChange change = run.orders.get(id);
      // The restored order omits unregistered brokers and replicas that are being removed.
      undone |=
          change != null && (change.before().equals(order) || change.restored().equals(order));
      if (undone) {
        run.orders.remove(id);
      }
    }
  }

  /** A run of a hand-written plan may have no cluster ID. */
  private List<Run> sameCluster(Run run) {
    return runs.stream()
        .filter(other ->
            other.clusterId.isEmpty()
                || run.clusterId.isEmpty()
                || other.clusterId.equals(run.clusterId))
        .toList();
  }

  /** Restoring a damaged order could drop replicas. */
  private static OrderChange change(JsonNode node) {
    OrderChange change = Json.value(node, OrderChange.class);
    if (change.before().isEmpty() || !change.before().containsAll(change.set())) {
      throw new IllegalArgumentException("the two orders name different brokers");
    }
    return change;
  }

  private static Map<TopicPartition, JsonNode> partitions(JsonNode line) {
    return byPartition(line.path("partitions"));
  }

  /**
   * The entries of an object whose keys are partition names.
   *
   * @throws IllegalArgumentException if it is something else
   */
  public static Map<TopicPartition, JsonNode> byPartition(JsonNode named) {
    if (!named.isObject()) {
      throw new IllegalArgumentException("its partitions are missing");
    }
    Map<TopicPartition, JsonNode> partitions = new HashMap<>();
    for (Map.Entry<String, JsonNode> entry : named.properties()) {
      partitions.put(partition(entry.getKey()), entry.getValue());
    }
    return partitions;
  }

  /**
   * A partition by its name.
   *
   * @throws IllegalArgumentException if it is none
   */
  public static TopicPartition partition(String text) {
    return TopicPartition.parse(text)
        .orElseThrow(
            () -> new IllegalArgumentException("'%.60s' is not a partition".formatted(text)));
  }
}

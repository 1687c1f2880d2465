package dev.kafkarecovery.history;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.files.FileContent;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.files.FileKind;
import dev.kafkarecovery.files.JournalReader;
import dev.kafkarecovery.files.Json;
import dev.kafkarecovery.history.IncidentEvent.Decided;
import dev.kafkarecovery.history.IncidentEvent.Offline;
import dev.kafkarecovery.history.IncidentEvent.Settled;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.ResultCode;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads one cluster's events from a journal. Runs of release 0.2.0 have none, so theirs are derived
 * from their requests and results.
 */
final class HistoryReader {
  /**
   * What a line of a journal adds to the history.
   *
   * @param by {@code user@host}
   * @param sent partitions whose election was sent
   * @param accepted partitions whose election the controller reported as done
   */
  record Line(
      Path journal,
      Instant at,
      String by,
      List<IncidentEvent> events,
      Set<TopicPartition> sent,
      Set<TopicPartition> accepted) {}

  private static final class Run {
    String clusterId = "";
    String by = "";
    boolean hasEvents;
    boolean emptyReplicas;
    final Map<TopicPartition, Integer> leaders = new HashMap<>();
  }

  private final Path journal;
  private final String clusterId;
  private final Map<String, Run> runs = new HashMap<>();
  private final List<Line> lines = new ArrayList<>();
  private Optional<String> fault = Optional.empty();

  private long size = -1;
  private int parsed;

  HistoryReader(Path journal, String clusterId) {
    this.journal = journal;
    this.clusterId = clusterId;
  }

  /**
   * Parses the lines that were appended since the last call, and gives all.
   *
   * @param unread told of the first thing in the journal that is left out
   */
  List<Line> read(Consumer<String> unread) {
    long now = journal.toFile().length();
    if (now != size) {
      // An incomplete line may have been completed since.
      if (now < size || fault.isPresent()) {
        runs.clear();
        lines.clear();
        fault = Optional.empty();
        parsed = 0;
      }
      try {
        FileContent.of(journal, FileKind.JOURNAL)
            .forEachLine(
                (text, number) -> {
                  if (number > parsed) {
                    takeLine(text, number);
                    parsed = number;
                  }
                });
        size = now;
      } catch (FileException e) {
        unread.accept(String.valueOf(e.getMessage()));
      }
    }
    fault.ifPresent(unread);
    return lines;
  }

  private void takeLine(String text, int number) {
    try {
      List<IncidentEvent> events = new ArrayList<>();
      Optional<JsonNode> outline =
          Json.outline(text, "events", IncidentEvent.class, events::add)
              .filter(this::ofRunWithEvents);
      if (outline.isPresent()) {
        take(outline.get(), events);
        return;
      }
      Optional<JsonNode> line = Json.parse(text);
      if (line.isEmpty()) {
        throw new IllegalArgumentException("it is incomplete");
      }
      take(line.get(), new ArrayList<>());
    } catch (IllegalArgumentException | DateTimeException e) {
      fault =
          fault.or(() -> Optional.of("%s, line %d: %s".formatted(journal, number, e.getMessage())));
    }
  }

  /** Of such a run's requests, only the partition names and the answers are needed. */
  private boolean ofRunWithEvents(JsonNode line) {
    Run run = runs.get(line.path("run").asText());
    return line.path("event").asText().equals(JournalReader.HISTORY)
        || (run != null && run.hasEvents);
  }

  private void take(JsonNode line, List<IncidentEvent> events) {
    JournalReader.checkVersion(journal, line);
    Run run = runs.computeIfAbsent(line.path("run").asText(), id -> new Run());
    run.clusterId = line.path("clusterId").asText(run.clusterId);
    if (line.has("user")) {
      String host = line.path("host").asText();
      run.by = line.path("user").asText() + (host.isEmpty() ? "" : "@" + host);
    }
    if (!run.clusterId.equals(clusterId)) {
      return;
    }
    Instant at = Instant.parse(line.path("at").asText());
    Set<TopicPartition> sent = Set.of();
    Set<TopicPartition> accepted = new HashSet<>();
    switch (line.path("event").asText()) {
      case JournalReader.HISTORY -> {
        run.hasEvents = true;
        line.path("events").forEach(event -> events.add(Json.value(event, IncidentEvent.class)));
      }
      case "run-started" -> run.emptyReplicas = line.has("emptyReplicas");
      case "election-sent" -> {
        Map<TopicPartition, JsonNode> elections =
            JournalReader.byPartition(line.path("partitions"));
        sent = Set.copyOf(elections.keySet());
        if (!run.hasEvents) {
          elections
              .values()
              .forEach(
                  node -> events.addAll(decided(Json.value(node, PlannedElection.class), run, at)));
        }
      }
      case "election-answered" ->
          JournalReader.byPartition(line.path("partitions"))
              .forEach(
                  (id, answer) -> {
                    if (Answer.errorIn(answer.asText()).equals(Answer.DONE.error())) {
                      accepted.add(id);
                    }
                  });
      case "run-ended" -> {
        if (!run.hasEvents) {
          events.addAll(settled(line, run, at));
        }
      }
      case "elect-sent" ->
          throw new IllegalArgumentException(
              "the first release did not record what its elections lost");
      default -> {
        // Other requests add nothing to the history.
      }
    }
    if (!events.isEmpty() || !sent.isEmpty() || !accepted.isEmpty()) {
      lines.add(new Line(journal, at, run.by, events, sent, accepted));
    }
  }

  private static List<IncidentEvent> decided(PlannedElection election, Run run, Instant at) {
    run.leaders.put(election.id(), election.leader());
    return List.of(
        new Offline(
            election.id(), election.basis().map(PlannedElection.Basis::leaderEpoch).orElse(-1), at),
        new Decided(
            election.id(),
            election.leader(),
            OptionalInt.empty(),
            election.note(),
            run.emptyReplicas,
            Impact.of(election.loss())));
  }

  private static List<IncidentEvent> settled(JsonNode line, Run run, Instant at) {
    List<IncidentEvent> events = new ArrayList<>();
    run.leaders.forEach(
        (id, leader) -> {
          boolean served = run.emptyReplicas && !line.path("notServed").has(id.toString());
          ResultCode code =
              served
                  ? ResultCode.ELECTED
                  : ResultCode.valueOf(
                      line.path("results")
                          .path(id.toString())
                          .asText(ResultCode.NO_LEADER_YET.name()));
          events.add(
              new Settled(
                  id,
                  at,
                  code,
                  code == ResultCode.ELECTED ? OptionalInt.of(leader) : OptionalInt.empty(),
                  "",
                  Optional.empty()));
        });
    run.leaders.clear();
    return events;
  }
}

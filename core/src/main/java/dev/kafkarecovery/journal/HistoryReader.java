package dev.kafkarecovery.journal;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.file.JournalFolder;
import dev.kafkarecovery.journal.file.JournalReader;
import dev.kafkarecovery.journal.file.JournalSeal;
import dev.kafkarecovery.journal.file.UnfinishedRun;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.store.FileContent;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.FileKind;
import dev.kafkarecovery.store.Json;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Reads one cluster's events from a journal of any release, and finds what is wrong with it. */
final class HistoryReader {
  /** A file with so many bad lines and no good one is not read to its end. */
  private static final int HOPELESS = 1_000;

  /** A line that another process is writing is complete within this time. */
  private static final Duration WRITING = Duration.ofMillis(200);

  /**
   * What a line of a journal adds to the history.
   *
   * @param by {@code user@host}
   * @param hash of its text, by which a copy of it is known
   * @param sent partitions whose election was sent
   * @param accepted partitions whose election the controller reported as done
   */
  record Line(
      Path journal,
      Instant at,
      String by,
      int hash,
      List<IncidentEvent> events,
      Set<TopicPartition> sent,
      Set<TopicPartition> accepted) {
    Line(Path journal, Instant at, String by, List<IncidentEvent> events) {
      this(journal, at, by, 0, events, Set.of(), Set.of());
    }
  }

  private static final class Run {
    String clusterId = "";
    String by = "";
    boolean hasEvents;
    LegacyRunEvents early = new LegacyRunEvents(/* emptyReplicas= */ false);
  }

  private final Path journal;
  private final String clusterId;
  private final Instant skipUntil;
  private Optional<JournalDigest.Stamp> stamp = Optional.empty();
  private final Map<String, Run> runs = new HashMap<>();
  private final List<Line> lines = new ArrayList<>();
  private final List<Instant> times = new ArrayList<>();
  private final Set<String> clusters = new HashSet<>();
  private final JournalSeal seal = new JournalSeal();
  private final JournalReader orders;
  private final NavigableMap<Integer, String> faults = new TreeMap<>();
  private Optional<String> failure = Optional.empty();
  private boolean memory;
  private boolean torn;
  private boolean cut;

  /** Whether an intact line names another cluster. */
  private boolean otherCluster;

  private int parsed;
  private int lastHash;

  /**
   * @param skipUntil the events until then are not needed
   */
  HistoryReader(Path journal, String clusterId, Instant skipUntil) {
    this.journal = journal;
    this.clusterId = clusterId;
    this.skipUntil = skipUntil;
    orders = new JournalReader(journal);
  }

  /** Gives a reader that is up to date: this one, if the journal was only appended to. */
  HistoryReader read() {
    JournalDigest.Stamp now = JournalDigest.Stamp.of(journal);
    if (stamp.equals(Optional.of(now)) && failure.isEmpty() && !cut) {
      return this;
    }
    boolean appended =
        stamp.stream().allMatch(before -> before.size() < now.size())
            && !torn
            && !cut
            && failure.isEmpty();
    HistoryReader reader = appended && parse(now) ? this : restarted();
    if (reader.torn
        && Math.abs(System.currentTimeMillis() - now.modifiedMs()) < WRITING.toMillis()) {
      LockSupport.parkNanos(WRITING.toNanos());
    }
    return reader.torn && !reader.stamp().equals(JournalDigest.Stamp.of(journal))
        ? restarted()
        : reader;
  }

  private HistoryReader restarted() {
    HistoryReader reader = new HistoryReader(journal, clusterId, skipUntil);
    var unused = reader.parse(JournalDigest.Stamp.of(journal));
    return reader;
  }

  /** Parses the new lines; false if the last one that was parsed before is another now. */
  private boolean parse(JournalDigest.Stamp now) {
    stamp = Optional.of(now);
    String end = JournalSeal.end(journal);
    AtomicBoolean same = new AtomicBoolean(parsed == 0);
    int before = parsed;
    try {
      FileContent.of(journal, FileKind.JOURNAL)
          .forEachLine((text, number) -> {
            if (number == before) {
              same.set(text.hashCode() == lastHash);
            } else if (number > before && same.get()) {
              takeLine(text, number);
            }
          });
      cut = !seal.reached(end) && !faults.containsKey(parsed);
    } catch (FileException e) {
      // A journal that a run opened and did not need is deleted again.
      boolean exists = Files.exists(journal, LinkOption.NOFOLLOW_LINKS);
      failure = exists ? Optional.of(String.valueOf(e.getMessage())) : Optional.empty();
    }
    return same.get();
  }

  private void takeLine(String text, int number) {
    parsed = number;
    lastHash = text.hashCode();
    torn = false;
    Optional<String> broken = seal.verify(text);
    broken.ifPresent(why -> faults.put(number, why));
    try {
      Optional<LineHead> head = LineHead.of(text);
      head.ifPresent(known -> times.add(known.at()));
      if (head.isEmpty()
          || broken.isPresent()
          || !JournalSeal.isSealed(text)
          || !skips(head.get(), text)) {
        parse(text, head.map(LineHead::event).orElse(""));
      }
      otherCluster |=
          broken.isEmpty()
              && head.flatMap(LineHead::clusterId).filter(id -> !id.equals(clusterId)).isPresent();
    } catch (IllegalArgumentException | DateTimeException e) {
      faults.put(number, String.valueOf(e.getMessage()));
      if (clusters.isEmpty() && faults.size() > HOPELESS) {
        throw new FileException("%s is not a journal of this tool".formatted(journal), e);
      }
    }
  }

  /** Whether a line that is known to be intact need not be parsed. */
  private boolean skips(LineHead head, String text) {
    head.clusterId().ifPresent(clusters::add);
    boolean own =
        head.clusterId().stream().allMatch(clusterId::equals) && head.at().isAfter(skipUntil);
    if (head.event().equals(JournalReader.MEMORY)) {
      memory |= own;
      return true;
    }
    if (JournalReader.REASSIGNMENTS.contains(head.event())) {
      // The first line of a run names its user.
      return !text.contains("\"user\":");
    }
    return !own && head.event().equals(JournalReader.HISTORY);
  }

  private void parse(String text, String event) {
    List<IncidentEvent> events = new ArrayList<>();
    Optional<JsonNode> outline =
        event.endsWith("order-sent")
            ? Optional.empty()
            : Json.outline(
                    text, JournalSeal.isSealed(text), "events", IncidentEvent.class, events::add)
                .filter(this::ofRunWithEvents);
    if (outline.isEmpty()) {
      events.clear();
    }
    Optional<JsonNode> line = outline.or(() -> Json.parse(text));
    if (line.isEmpty()) {
      torn = true;
      throw new IllegalArgumentException("it is incomplete");
    }
    orders.accept(line.get());
    take(line.get(), events);
  }

  /** Of such a run's requests, only the partition names and the answers are needed. */
  private boolean ofRunWithEvents(JsonNode line) {
    Run run = runs.get(line.path("run").asText());
    return line.path("event").asText().equals(JournalReader.HISTORY)
        || (run != null && run.hasEvents);
  }

  private void take(JsonNode line, List<IncidentEvent> events) {
    String event = line.path("event").asText();
    Run run = runs.computeIfAbsent(line.path("run").asText(), id -> new Run());
    if (line.has("clusterId")) {
      run.clusterId = line.path("clusterId").asText();
      clusters.add(run.clusterId);
    }
    if (line.has("user")) {
      String host = line.path("host").asText();
      run.by = line.path("user").asText() + (host.isEmpty() ? "" : "@" + host);
    }
    if (!line.has("at")) {
      throw new IllegalArgumentException("its time is missing");
    }
    Instant at = Instant.parse(line.path("at").asText());
    if (!run.clusterId.equals(clusterId) || !at.isAfter(skipUntil)) {
      return;
    }
    Set<TopicPartition> sent = Set.of();
    Set<TopicPartition> accepted = Set.of();
    switch (event) {
      case JournalReader.HISTORY -> {
        run.hasEvents = true;
        line.path("events").forEach(json -> events.add(Json.value(json, IncidentEvent.class)));
      }
      case JournalReader.MEMORY -> memory = true;
      case "run-started" -> run.early = new LegacyRunEvents(line.has("emptyReplicas"));
      case "salvage-begun" -> run.early.salvaging(line);
      case "elect-sent" -> {
        sent = Set.copyOf(JournalReader.byPartition(line.path("designatedLeaders")).keySet());
        events.addAll(run.early.decided(line, at));
      }
      case "election-sent" -> {
        Map<TopicPartition, JsonNode> elections =
            JournalReader.byPartition(line.path("partitions"));
        sent = Set.copyOf(elections.keySet());
        if (!run.hasEvents) {
          for (var node : elections.values()) {
            events.addAll(run.early.decided(Json.value(node, PlannedElection.class), at));
          }
        }
      }
      case "elect-answered" -> accepted = done(line.path("answers"));
      case "election-answered" -> accepted = done(line.path("partitions"));
      case "run-ended" -> events.addAll(run.hasEvents ? List.of() : run.early.settled(line, at));
      default -> {
        // Other requests add nothing to the history.
      }
    }
    if (!events.isEmpty() || !sent.isEmpty() || !accepted.isEmpty()) {
      lines.add(new Line(journal, at, run.by, lastHash, events, sent, accepted));
    }
  }

  private static Set<TopicPartition> done(JsonNode answers) {
    Map<TopicPartition, JsonNode> all = JournalReader.byPartition(answers);
    all.values().removeIf(answer -> !Answer.errorIn(answer.asText()).equals(Answer.DONE.error()));
    return Set.copyOf(all.keySet());
  }

  Path journal() {
    return journal;
  }

  JournalDigest.Stamp stamp() {
    return stamp.orElseThrow();
  }

  /** Every cluster that it names. */
  Set<String> clusters() {
    return clusters;
  }

  List<Line> lines() {
    return lines;
  }

  /** Whether it has {@link ResumeEvent}s. */
  boolean hasResumeEvents() {
    return memory;
  }

  /** How many lines of any cluster it has until then. */
  int linesUntil(Instant time) {
    return (int) times.stream().filter(at -> !at.isAfter(time)).count();
  }

  /** Whether it tells nothing of this cluster after that time. */
  boolean endsBy(Instant time) {
    return unfinished().isEmpty()
        && unread().isEmpty()
        && (!clusters.contains(clusterId) || linesUntil(time) == times.size());
  }

  /** The runs on this cluster that left replica orders changed. */
  List<UnfinishedRun> unfinished() {
    return orders.unfinished().stream()
        .filter(run -> run.clusterId().isEmpty() || run.clusterId().equals(clusterId))
        .toList();
  }

  /**
   * What could not be read. One process writes about one cluster, so its faults concern no other.
   */
  List<String> unread() {
    if (JournalFolder.ofOneProcess(journal) && otherCluster && !clusters.contains(clusterId)) {
      return List.of();
    }
    // A cut end keeps its name when more is appended, so that its dismissal holds.
    NavigableMap<Integer, String> all = new TreeMap<>(faults);
    if (cut) {
      all.put(parsed + 1, JournalSeal.GAP);
    }
    return Stream.concat(
            Stream.ofNullable(all.firstEntry())
                .map(first ->
                    "%s, line %d: %s%s"
                        .formatted(
                            journal.toAbsolutePath().normalize(),
                            first.getKey(),
                            first.getValue(),
                            all.size() == 1
                                ? ""
                                : " (%d lines are damaged)".formatted(all.size()))),
            failure.stream())
        .toList();
  }
}

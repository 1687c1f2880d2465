package dev.kafkarecovery.text.findings;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.applications.ApplicationCheck;
import dev.kafkarecovery.check.applications.StreamsState;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.salvage.topics.LostChanges;
import dev.kafkarecovery.salvage.topics.Recognition;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.FindingTexts.Description;
import dev.kafkarecovery.text.findings.FindingTexts.Dismissal;
import dev.kafkarecovery.text.findings.FindingTexts.KindText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The words for the steps that applications need. */
public final class ApplicationFindingText {
  private static final int NAMES = 50;
  private static final String EXPORT_CONNECTORS =
      "export the connectors from each running worker, whose memory may hold the only copy (GET /connectors?expand=info, and /connectors/NAME/offsets if it answers)";
  private static final String EXPORT_SCHEMAS =
      "export the schemas with their IDs from each running instance, whose memory may hold the only copy (GET /schemas?deleted=true)";
  private static final String CORRECTION =
      " If a topic is no application's, restore it with --treat-as TOPIC=ordinary (in the console: ^g in the review).";
  private static final Optional<Dismissal> MARK =
      Optional.of(new Dismissal("When the steps are done", Unfinished.APPLICATIONS));

  private ApplicationFindingText() {}

  static List<KindText<?>> findings() {
    return List.of(
        new KindText<>(
            ApplicationCheck.MUST_WAIT,
            "application topic",
            "not ready for use",
            "An election, a rewind or a restore is still to come for an [application](salvage.md#applications-topics), which must not write until then.",
            ApplicationFindingText::waiting),
        new KindText<>(
            ApplicationCheck.TRUNCATED,
            "application topic",
            "truncated",
            "A topic of Kafka Connect, MirrorMaker, a schema registry or Debezium has lost records, and needs [steps in that application](salvage.md#steps).",
            ApplicationFindingText::truncated),
        new KindText<>(
            ApplicationCheck.POSITIONS,
            "connector position",
            "in doubt",
            "A source connector's or a mirror's position may lie past records that a topic has lost.",
            ApplicationFindingText::positions),
        new KindText<>(
            ApplicationCheck.STREAMS,
            "Streams application",
            "with state in doubt",
            "A Kafka Streams application's state [may not fit its commits](salvage.md#kafka-streams).",
            ApplicationFindingText::streams),
        new KindText<>(
            GroupCheck.WILL_REPEAT,
            "group",
            "that would reread restored records",
            "A stopped group would read restored records a second time, and [can be moved past them](salvage.md#records-that-groups-had-read).",
            ApplicationFindingText::repeats));
  }

  /** For the review of a move past restored records. */
  public static String skip(String group, List<Rewind> own) {
    return "%s moves past %s of restored records that it had read before the election, and skips no other record. What it wrote from them is not written again."
        .formatted(group, Words.count(-own.stream().mapToLong(Rewind::distance).sum(), "offset"));
  }

  public static String restorePositions(Findings all) {
    ApplicationCheck.TruncatedTopic first =
        all.evidence(ApplicationCheck.TRUNCATED).stream()
            .filter(topic -> topic.restoreFrom().isPresent())
            .findFirst()
            .orElseThrow();
    return produce(first.restoreFrom().orElseThrow(), List.of(first.subject()));
  }

  public static String restoreState(Findings all) {
    StreamsState first =
        all.evidence(ApplicationCheck.STREAMS).stream()
            .filter(state -> state.directory().isPresent())
            .findFirst()
            .orElseThrow();
    return produce(first.directory().orElseThrow(), first.withheld());
  }

  private static String produce(Path directory, List<String> topics) {
    StringBuilder command = new StringBuilder(UnfinishedFindingText.produce(directory));
    topics.forEach(topic -> command.append(" --topic=").append(Words.shell(topic)));
    return command.toString();
  }

  public static String stops(List<Recognition> topics) {
    Set<String> stops = new LinkedHashSet<>();
    topics.forEach(topic -> stops.add(stop(topic)));
    return String.join("; ", stops.stream().limit(6).toList())
        + (stops.size() > 6 ? "; and so on" : "");
  }

  private static String stop(Recognition topic) {
    return switch (topic.kind()) {
      case CONNECT_CONFIGS, CONNECT_OFFSETS, CONNECT_STATUS ->
          EXPORT_CONNECTORS + ", then stop all Kafka Connect workers";
      case STREAMS_CHANGELOG, STREAMS_REPARTITION ->
          "stop the Streams application " + topic.group().orElse("of " + topic.topic());
      case MIRROR_OFFSET_SYNCS, MIRROR_CHECKPOINTS, MIRROR_HEARTBEATS -> "stop MirrorMaker";
      case SCHEMA_REGISTRY ->
          EXPORT_SCHEMAS + ", then stop the schema registry, and register no schema";
      case SCHEMA_HISTORY -> "stop the Debezium connector of " + topic.topic();
      case ORDINARY -> "stop the producers of " + topic.topic();
    };
  }

  private static Description waiting(Finding<Recognition> finding, Findings all) {
    return new Description(
        "writes can prevent a restore",
        "What these applications write now rests on an incomplete log, and older records cannot be put before it."
            + CORRECTION,
        finding.evidence().stream()
            .map(recognition ->
                "%s: %s.".formatted(ApplicationText.guess(recognition), stop(recognition)))
            .toList());
  }

  private static Description truncated(
      Finding<ApplicationCheck.TruncatedTopic> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    Set<String> said = new HashSet<>();
    for (ApplicationCheck.TruncatedTopic topic : finding.evidence()) {
      lines.add(
          ApplicationText.guess(topic.topic())
              + (topic.missing() ? ". It lacks records, or may." : ". Its records are back."));
      for (TopicKind.OwnerTask step : topic.topic().kind().steps(topic.missing())) {
        String words = step(step, topic);
        if (said.add(words)) {
          lines.add("- " + words);
        }
      }
    }
    return new Description(
        "may skip or repeat records",
        "These applications keep their topics in memory, and do not notice a truncation."
            + CORRECTION,
        lines,
        MARK);
  }

  private static String step(TopicKind.OwnerTask step, ApplicationCheck.TruncatedTopic topic) {
    LostChanges changes = topic.changes();
    return switch (step) {
      case RESTART_WORKERS ->
          "First %s. Stop all workers of that Connect cluster, and start them after the last restore. In a rolling restart, old and new workers can disagree and rebalance without end."
              .formatted(EXPORT_CONNECTORS);
      case REPEAT_CONNECTOR_CHANGES ->
          changes.connectors().isEmpty()
              ? "Then compare GET /connectors?expand=info with what should run, and repeat the lost changes."
              : "Then repeat these lost changes through the REST API, and compare GET /connectors with what should run: %s."
                  .formatted(connectors(changes));
      case EXPECT_RESENDS -> resends(topic);
      case RESTART_MIRROR ->
          "Restart MirrorMaker. Until it has written new checkpoints, a group that fails over may repeat more records than usual.";
      case RESTART_REGISTRY ->
          "First %s. Restart all instances of the registry, so that they read the log again."
              .formatted(EXPORT_SCHEMAS);
      case REGISTER_SCHEMAS_AGAIN ->
          (changes.schemaIds().isEmpty()
                  ? "The IDs of the lost schemas may be given to other schemas."
                  : "These schema IDs may be given to other schemas, or already are: %s."
                      .formatted(
                          Words.few(
                              changes.schemaIds().stream().map(String::valueOf).toList(), NAMES)))
              + " Records that carry them would be decoded wrongly. Before any new registration, import the lost schemas under their old IDs where those are free, and restart the clients, which cache IDs.";
      case RECOVER_SCHEMA_HISTORY ->
          "If a connector names this topic as its history, it may decode changes with an old table definition. Keep this topic and a copy of the connector's position. Have it rebuild the history in a new topic by Debezium's procedure (snapshot.mode=recovery), or take a new snapshot if a table has changed since its position.";
    };
  }

  private static String resends(ApplicationCheck.TruncatedTopic topic) {
    Set<String> names = topic.changes().connectors().keySet();
    String sources = names.isEmpty() ? "" : ": " + Words.few(names, NAMES);
    return "Source connectors resume from older positions, and send records again%s. "
            .formatted(sources)
        + (topic.restoreFrom().isPresent()
            ? "All records before the lost positions are in their topics, so restore this topic by name (in the console: ^w in the restore review) before the workers start, and nothing is sent twice."
            : "That can repeat records. Do not restore the positions while records are or may be missing: the sources would skip those.");
  }

  private static String connectors(LostChanges changes) {
    List<String> parts = new ArrayList<>();
    for (var connector : changes.connectors().entrySet()) {
      String change =
          switch (connector.getValue()) {
            case CREATED -> " was created";
            case CHANGED -> " was changed";
            case CREATED_OR_CHANGED -> " was created or changed";
            case DELETED -> " was deleted";
            case STATE -> " was paused, stopped or resumed";
            case POSITION -> " moved on";
          };
      parts.add(connector.getKey() + change);
    }
    return Words.few(parts, NAMES);
  }

  private static Description positions(Finding<ApplicationCheck.Position> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (ApplicationCheck.Position position : finding.evidence()) {
      List<String> places = new ArrayList<>();
      position.divergences().forEach((id, offset) -> places.add(id + " from offset " + offset));
      String from = Words.few(places, NAMES);
      if (position.user().mirror()) {
        lines.add(
            "The mirror between this cluster and %s copies %s. If this cluster is its source, its position may lie in the lost part of %s. After a restart it then skips new records below that position, or copies the partition again if the log is shorter."
                .formatted(position.user().name(), position.user().topic(), from));
        lines.add(
            "- Stop its MirrorSourceConnector, note its positions, set each such position to the offset before the one above, and resume it. The target keeps the lost records, so it gets restored ones twice.");
      } else if (position.possiblyResent()) {
        lines.add(
            "The source connector %s has probably sent its lost records again: the topic has equal ones for %s."
                .formatted(position.user().name(), from));
        lines.add(
            "- Move it back only if those are not the same records. It would send all later ones again.");
      } else {
        lines.add(
            "The source connector %s writes to a topic that lacks records, or may: %s."
                .formatted(position.user().name(), from));
        lines.add(
            "- Read its position with GET /connectors/NAME/offsets. If that is past the first missing record, move it back: PUT /connectors/NAME/stop, PATCH /connectors/NAME/offsets, PUT /connectors/NAME/resume. It then sends all later records again.");
      }
    }
    return new Description(
        "may skip records",
        "A connector does not notice that records which it has copied were truncated.",
        lines,
        MARK);
  }

  private static Description streams(Finding<StreamsState> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (StreamsState state : finding.evidence()) {
      state.topics().forEach(topic -> lines.add(ApplicationText.guess(topic) + "."));
      String local =
          "move its local state aside on every instance (the folder %s, out of state.dir)"
              .formatted(state.name());
      lines.add(
          "- If %s is a Streams application: ".formatted(state.name())
              + switch (state.advice()) {
                case RESTORE_STATE ->
                    "keep it stopped, restore %s by name (in the console: ^w in the restore review), and check again. Without these records its state may lack results."
                        .formatted(Words.few(state.withheld(), NAMES));
                case SKIP_INPUT ->
                    "keep it stopped, and move its group past the restored records. Its state has their results, so it would count them twice.";
                case START -> "its state fits its commits. Now %s, and start it.".formatted(local);
                case REBUILD ->
                    "its state may lack results or have some twice, and a restore is not known to correct that. Stop it, and %s: that may be the only copy of the lost results, and a start can wipe it. Its owners decide whether to compute the results again from its input. Do not reset it on this finding, which rests on names: a reset deletes the topics with such names."
                        .formatted(local);
              });
    }
    return new Description(
        "results may be wrong",
        "State must hold the results of exactly the input before the group's commits. Local state does not notice a truncated changelog."
            + CORRECTION,
        lines,
        MARK);
  }

  private static Description repeats(Finding<Rewind> finding, Findings all) {
    return new Description(
        "duplicates",
        "These stopped groups had read the restored records before the election. Moving them skips no other record. Leave a group where it is if what it wrote from them was lost too.",
        finding.evidence().stream()
            .map(rewind -> rewind.planned().subject() + ": " + rewind.planned().change())
            .toList());
  }
}

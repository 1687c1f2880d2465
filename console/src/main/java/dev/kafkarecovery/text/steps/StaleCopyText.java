package dev.kafkarecovery.text.steps;

import dev.kafkarecovery.check.quorum.MetadataCopy;
import dev.kafkarecovery.check.quorum.QuorumAdvice;
import dev.kafkarecovery.check.quorum.QuorumState;
import dev.kafkarecovery.check.quorum.QuorumStep;
import dev.kafkarecovery.check.quorum.StaleCopy;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.QuorumText;
import dev.kafkarecovery.text.records.RestoreText;
import dev.kafkarecovery.text.shell.QuorumCommands;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Why no quorum may run from the newest metadata log, and the way into a new cluster. */
record StaleCopyText(QuorumAdvice advice, QuorumCommands printed) {
  List<AdviceLine> lines() {
    QuorumStep step = advice.plan().step();
    QuorumState state = advice.plan().state().orElseThrow();
    List<AdviceLine> lines = new ArrayList<>();
    lines.add(
        AdviceLine.warning(
            "%s: %s."
                .formatted(
                    state.majorityRuns()
                        ? "Start no broker under these controllers"
                        : "Do not rebuild or start this quorum",
                    step.reason())));
    Map<StaleCopy.Kind, List<String>> places = new EnumMap<>(StaleCopy.Kind.class);
    for (StaleCopy.Sign sign : StaleCopy.signs(state)) {
      places.computeIfAbsent(sign.kind(), any -> new ArrayList<>()).add(place(sign));
    }
    places.forEach(
        (kind, where) -> lines.add(AdviceLine.detail(sentence(kind, Words.few(where, 10), state))));
    String unread =
        state.unread().isEmpty()
            ? ""
            : " Not read: %s.".formatted(QuorumText.nodes(state.unread()));
    lines.add(
        AdviceLine.of(
            "If another node or a backup has a newer metadata log, name it with --log-dirs."
                + unread));
    if (state.majorityRuns()) {
      lines.add(
          AdviceLine.detail(
              "Controllers that have run from a backup outrank a newer log. To rebuild from that log, first stop all nodes, and move aside the metadata logs of those that have run since the backup was restored."));
    }
    List<Integer> running =
        step.nodes().stream().filter(advice.evidence().running()::contains).toList();
    lines.add(
        AdviceLine.of(
            "Otherwise %ssave the whole logs, in a folder with room for every replica:"
                .formatted(
                    running.isEmpty()
                        ? ""
                        : "stop %s, and ".formatted(QuorumText.nodes(running)))));
    String folder = Words.path(advice.wholeLogs());
    lines.add(
        AdviceLine.command(
            Verb.SAVE.command(
                "%s --whole-logs %s".formatted(folder, printed.withAllDirectories(step.nodes())))));
    lines.add(
        AdviceLine.of(
            "Then set up a new cluster on other disks, create each topic with all its partitions, and restore it:"));
    lines.add(AdviceLine.next(RestoreText.wholeLog(folder, "--bootstrap-server NEW_HOST:PORT")));
    lines.add(
        AdviceLine.detail(
            "Settings, ACLs and the groups' offsets are not restored. See docs/incident/lost-quorum.md."));
    return lines;
  }

  private String place(StaleCopy.Sign sign) {
    if (sign.partition().isPresent()) {
      return "%s on node %d".formatted(sign.partition().get(), sign.node());
    }
    if (sign.kind() == StaleCopy.Kind.LONGER_LOG || sign.kind() == StaleCopy.Kind.LOST_RECORDS) {
      return "node %d (end offset %s)"
          .formatted(
              sign.node(),
              Words.number(advice.evidence().log(sign.node()).orElseThrow().endOffset()));
    }
    Instant lastWrite =
        advice.evidence().of(sign.node()).orElseThrow().traces().lastWrite().orElseThrow();
    return "node %d (last write %s)".formatted(sign.node(), Words.moment(lastWrite));
  }

  private static String sentence(StaleCopy.Kind kind, String where, QuorumState state) {
    return switch (kind) {
      case TOPIC -> "It lacks the topics of %s. Kafka would set those logs aside.".formatted(where);
      case PARTITION ->
          "It lacks the partitions %s. Kafka would set those logs aside.".formatted(where);
      case REPLICA ->
          "It does not assign the replicas %s. Kafka would set those logs aside.".formatted(where);
      case LEADER_EPOCH ->
          "It lacks leader epochs of %s. Epochs would go backwards, and consumers stall."
              .formatted(where);
      case PRODUCER_ID ->
          "It lacks producer IDs of %s. New producers would get them again, and their acknowledged writes be dropped as duplicates."
              .formatted(where);
      case LONGER_LOG ->
          "It ends before the metadata log of %s. Unless the controllers were restored or rebuilt, those records were never committed, and this passes as they write on."
              .formatted(where);
      case LOST_RECORDS ->
          "It lacks a part of the metadata log of %s. Waiting does not change that."
              .formatted(where);
      case MAJORITY_RAN_ON ->
          "A majority of the voters wrote data after it ends: %s. That is so if their metadata was restored from a backup. If it was not, because they only could not reach each other or you copied their disks without the file times, save what differs with kafka-recovery save --differences, and start them as they are."
              .formatted(where);
      case LATER_RUN ->
          "It ends at %s, and the quorum may have gone on: the data of %s have outlived the metadata log there."
              .formatted(
                  state
                      .source()
                      .flatMap(MetadataCopy::lastAppend)
                      .map(Words::moment)
                      .orElse("an unknown time"),
                  where);
    };
  }
}

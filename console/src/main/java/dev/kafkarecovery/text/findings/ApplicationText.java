package dev.kafkarecovery.text.findings;

import dev.kafkarecovery.operation.salvage.RestoreProposal;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.topics.Recognition;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What applications' topics were taken for, and what a restore does with them. */
public final class ApplicationText {
  private ApplicationText() {}

  /** The values that correct a guess. */
  public static String kinds() {
    return String.join(", ", Stream.of(TopicKind.values()).map(TopicKind::code).toList());
  }

  static String kind(TopicKind kind) {
    return switch (kind) {
      case ORDINARY -> "an ordinary topic";
      case CONNECT_CONFIGS -> "Kafka Connect's config topic";
      case CONNECT_OFFSETS -> "Kafka Connect's offsets topic";
      case CONNECT_STATUS -> "Kafka Connect's status topic";
      case STREAMS_CHANGELOG -> "a Kafka Streams changelog";
      case STREAMS_REPARTITION -> "a Kafka Streams repartition topic";
      case MIRROR_OFFSET_SYNCS -> "MirrorMaker's offset syncs";
      case MIRROR_CHECKPOINTS -> "MirrorMaker's checkpoints";
      case MIRROR_HEARTBEATS -> "MirrorMaker's heartbeats";
      case SCHEMA_REGISTRY -> "a schema registry's log";
      case SCHEMA_HISTORY -> "a Debezium schema history";
    };
  }

  /** {@code _schemas is taken for a schema registry's log (by its records, name)}. */
  static String guess(Recognition guess) {
    List<String> signs = new ArrayList<>();
    for (Recognition.Sign sign : guess.signs()) {
      signs.add(
          switch (sign) {
            case OPERATOR -> "an operator's choice";
            case RECORDS -> "its records";
            case NAME -> "its name";
            case SETTINGS -> "its settings";
            case GROUP -> "the group " + guess.group().orElse("");
          });
    }
    return "%s is taken for %s (by %s)"
        .formatted(guess.topic(), kind(guess.kind()), String.join(", ", signs));
  }

  /**
   * The part of a restore's review about applications and groups.
   *
   * @param naming how to restore a withheld topic
   * @param correcting how to correct a guess
   */
  public static List<String> review(RestoreProposal proposal, String naming, String correcting) {
    List<String> lines = new ArrayList<>();
    for (Recognition guess : proposal.recognized()) {
      boolean named = proposal.options().choices().named().contains(guess.topic());
      lines.add(
          guess(guess)
              + switch (guess.kind().policy()) {
                case RESTORE -> ".";
                case IN_ORDER ->
                    outOfOrder(proposal, guess.topic())
                        ? ": it is left out, because it has been written to since the election."
                        : ": it is restored first, and only if nothing was written to it since the election.";
                case WITHHOLD ->
                    named ? ": it is restored because you named it." : ": it is left out.";
              });
    }
    if (proposal.skipped().containsKey(RecordStatus.APPLICATION_STATE)) {
      lines.add(
          "Old positions and state can make an application skip records or count them twice. The next check says where they are safe; %s then restores them."
              .formatted(naming));
    }
    if (!lines.isEmpty()) {
      lines.add("If a guess is wrong, correct it with %s.".formatted(correcting));
    }
    if (!proposal.repeatingGroups().isEmpty()) {
      lines.add(
          "Groups that had read truncated records, or may have, and would receive them twice: %s. So may any group that ran through the election."
              .formatted(Words.few(proposal.repeatingGroups(), 20)));
    }
    return lines;
  }

  /** The harm of restoring each named topic that holds an application's positions or state. */
  public static List<String> harms(RestoreProposal proposal) {
    Set<String> written = proposal.topics();
    return proposal.recognized().stream()
        .filter(guess -> guess.kind().policy() == TopicKind.Policy.WITHHOLD)
        .filter(guess -> written.contains(guess.topic()))
        .map(guess ->
            "%s holds an application's state, and gets old records. %s"
                .formatted(guess.topic(), risk(guess.kind())))
        .toList();
  }

  private static boolean outOfOrder(RestoreProposal proposal, String topic) {
    return proposal.partitions().stream()
        .anyMatch(partition ->
            partition.task().target().topic().equals(topic)
                && partition.skipped().containsKey(RecordStatus.OUT_OF_ORDER));
  }

  private static String risk(TopicKind kind) {
    if (kind.ofStreams()) {
      return "The application may count its restored input twice: keep it stopped, and check again before it starts.";
    }
    return kind == TopicKind.CONNECT_OFFSETS
        ? "Sources will not send records before these positions again, even if those are still missing."
        : "The application may act on outdated positions or statuses until it has written them again.";
  }
}

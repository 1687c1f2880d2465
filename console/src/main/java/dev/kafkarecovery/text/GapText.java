package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Gap;
import java.util.ArrayList;
import java.util.List;

/** What a snapshot does not show, as sentences. */
public final class GapText {
  private GapText() {}

  /** Why there may be more offline partitions than are seen, in a few words; empty if not. */
  public static String unseenPartitions(ClusterSnapshot snapshot) {
    List<String> why = new ArrayList<>();
    if (snapshot.has(Gap.Kind.CONTROLLER)) {
      why.add("no controller");
    }
    if (snapshot.has(Gap.Kind.HIDDEN_TOPICS)) {
      why.add("hidden topics");
    }
    return String.join(", ", why);
  }

  public static String sentence(Gap gap) {
    String detail = gap.detail().isEmpty() ? "" : " (%s)".formatted(gap.detail());
    return switch (gap.kind()) {
      case OTHER -> "The snapshot notes a problem with %s%s.".formatted(gap.subject(), detail);
      case BROKER_LOGS ->
          "Broker %s did not report its log offsets%s.".formatted(gap.subject(), detail);
      case TOPIC ->
          "Missing DESCRIBE permission on topic %s: its partitions are not shown."
              .formatted(gap.subject());
      case HIDDEN_TOPICS ->
          "There may be offline partitions hidden from this user%s.".formatted(detail);
      case CONTROLLER ->
          ("No controller is responding%s. Nothing can be elected, and this view may be"
                      + " stale: bring the")
                  .formatted(detail)
              + " controllers back first.";
      case LOG_DIRS ->
          "The disk of broker %s could not be read in full%s.".formatted(gap.subject(), detail);
      case LOG_FILE ->
          "The disk of broker %s has a bad file%s. Its records can be read here, but repair the file before you start the broker (docs/disks.md)."
              .formatted(gap.subject(), detail);
      case KEEP_DOWN ->
          "Keep broker %s down: it lost records of offline partitions that are not listed here%s. Bring those online first."
              .formatted(gap.subject(), detail);
      case PROGRESS -> "Log recovery of broker %s is unknown%s.".formatted(gap.subject(), detail);
    };
  }
}

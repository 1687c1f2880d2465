package dev.kafkarecovery.text.nodes;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.text.ComputedList;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.List;

/** What a snapshot does not show, as sentences. */
public final class MissingEvidenceText {
  private static final int PARTITIONS_NAMED = 10;

  private MissingEvidenceText() {}

  /** Why there may be more offline partitions than are seen, in a few words; empty if not. */
  public static String unseenPartitions(ClusterSnapshot snapshot) {
    List<String> why = new ArrayList<>();
    if (snapshot.has(MissingEvidence.Kind.CONTROLLER)) {
      why.add(
          snapshot.quorum().filter(quorum -> quorum.confirmedLost(snapshot.brokers())).isPresent()
              ? "quorum lost"
              : "no controller");
    }
    if (snapshot.bootstrapOnly()) {
      why.add("brokers unreachable");
    }
    if (snapshot.has(MissingEvidence.Kind.HIDDEN_TOPICS)) {
      why.add("hidden topics");
    }
    return String.join(", ", why);
  }

  /** Everything that the snapshot could not see, with the cause and the next step. */
  public static List<String> sentences(ClusterSnapshot snapshot) {
    return sentences(snapshot, /* complete= */ false);
  }

  /** The same; if {@code complete}, with every affected partition and connection error. */
  public static List<String> sentences(ClusterSnapshot snapshot, boolean complete) {
    int named = complete ? Integer.MAX_VALUE : PARTITIONS_NAMED;
    List<String> lines = new ArrayList<>();
    snapshot
        .quorum()
        .ifPresent(quorum -> lines.addAll(QuorumText.sentences(quorum, snapshot.brokers(), named)));
    for (MissingEvidence gap : snapshot.gaps()) {
      boolean saidAbove =
          snapshot.quorum().isPresent()
              && (gap.kind() == MissingEvidence.Kind.CONTROLLER
                  || (!complete
                      && gap.kind() == MissingEvidence.Kind.UNREACHABLE
                      && !gap.subject().isEmpty()));
      if (!saidAbove) {
        lines.add(sentence(gap));
      }
    }
    if (snapshot.bootstrapOnly()) {
      snapshot.brokers().stream()
          .flatMap(broker ->
              broker
                  .unreachable()
                  .map(why -> "Broker %d: %s.".formatted(broker.id(), why.detail()))
                  .stream())
          .limit(complete ? Integer.MAX_VALUE : 1)
          .forEach(lines::add);
    } else if (snapshot.quorum().isEmpty()) {
      lines.addAll(unreachableLeaders(snapshot.brokers(), named));
    }
    boolean zooKeeper = snapshot.controllers().filter(Controllers::zooKeeper).isPresent();
    if (zooKeeper
        && !snapshot.bootstrapOnly()
        && (snapshot.has(MissingEvidence.Kind.CONTROLLER)
            || !snapshot.silentInZooKeeper().isEmpty())) {
      lines.addAll(QuorumText.zooKeeper(snapshot.silentInZooKeeper()));
    }
    return lines.stream().distinct().toList();
  }

  static List<String> unreachableLeaders(List<Broker> brokers, int named) {
    List<String> lines = new ArrayList<>();
    for (Broker broker : brokers) {
      List<TopicPartition> leads =
          broker.unreachable().map(Broker.Unreachable::leads).orElse(List.of());
      if (!leads.isEmpty()) {
        String names = Words.few(ComputedList.of(leads, TopicPartition::toString), named);
        lines.add(
            "Broker %d does not answer but is still the leader of %s: %s."
                .formatted(broker.id(), Words.count(leads.size(), "partition"), names));
      }
    }
    return lines;
  }

  public static String sentence(MissingEvidence gap) {
    String detail = gap.detail().isEmpty() ? "" : " (%s)".formatted(gap.detail());
    return switch (gap.kind()) {
      case OTHER -> "The snapshot notes a problem with %s%s.".formatted(gap.subject(), detail);
      case BROKER_LOGS ->
          "Broker %s did not report its log offsets%s.".formatted(gap.subject(), detail);
      case UNREACHABLE ->
          gap.subject().isEmpty()
              ? "The bootstrap address answers, but no advertised broker address does%s. No replica log can be read. If this is a port-forward, add --connect-via 'kubectl exec -i POD --' or --connect-via 'ssh HOST', or use another listener."
                  .formatted(detail)
              : "Broker %s is live in the metadata but does not answer from here%s."
                  .formatted(gap.subject(), detail);
      case TOPIC ->
          "Missing DESCRIBE permission on topic %s: its partitions are not shown."
              .formatted(gap.subject());
      case HIDDEN_TOPICS ->
          "There may be offline partitions hidden from this user%s.".formatted(detail);
      case CONTROLLER ->
          !gap.subject().isEmpty()
              ? "The controller, broker %s, is unreachable from here%s. Nothing can be elected."
                  .formatted(gap.subject(), detail)
              : ("No controller is responding%s. Nothing can be elected, and this view may be"
                          + " stale: bring the")
                      .formatted(detail)
                  + " controllers back first.";
      case LOG_DIRS ->
          "The disk of broker %s %s%s."
              .formatted(
                  gap.subject(),
                  gap.isDiskOfLiveBroker() ? "is not read" : "cannot be read in full now",
                  detail);
      case GUESSED_LOG_DIRS ->
          "The disk of broker %s was guessed or remembered%s. If the broker has moved to other log.dirs, more can be lost than is shown: name them with --log-dirs %s=DIR."
              .formatted(gap.subject(), detail, gap.subject());
      case LOG_FILE ->
          "The disk of broker %s has a bad file%s. Its records can be read here, and a check says whether it needs a repair before a start. Do not delete or edit it."
              .formatted(gap.subject(), detail);
      case KEEP_DOWN ->
          "Keep broker %s down: it lacks records of offline partitions that are not listed here%s. Bring those online first."
              .formatted(gap.subject(), detail);
      case UNCLEAN_ELECTION ->
          gap.subject().isEmpty()
              ? "Kafka will elect a stale replica by itself, within 5 minutes: unclean.leader.election.enable is true%s. Set it to false to decide yourself."
                  .formatted(detail)
              : "Broker %s must not serve first: it is stale, and Kafka would elect it by itself, since unclean.leader.election.enable is true%s. Start the last in-sync broker first, or set that to false."
                  .formatted(gap.subject(), detail);
      case PROGRESS -> "Log recovery of broker %s is unknown%s.".formatted(gap.subject(), detail);
    };
  }
}

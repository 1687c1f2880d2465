package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MetadataLog;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Quorum;
import dev.kafkarecovery.cluster.Quorum.Contact;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Snapshots;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** Snapshots of clusters that cannot be seen whole. */
public final class DiagnosisScenes {
  private DiagnosisScenes() {}

  private static Broker live(int id) {
    return new Broker(id, "kafka-" + id, 9092, "", Broker.State.LIVE);
  }

  private static Broker unreachable(int id) {
    return live(id)
        .with(
            new Broker.Unreachable(
                "no response within 2 s", List.of(new TopicPartition("foo", id))));
  }

  /** Brokers 2 and 3 do not answer. Node 2 has the log of a new, empty quorum. */
  public static ClusterSnapshot withoutController(Contact... contacts) {
    List<Quorum.Voter> voters =
        IntStream.rangeClosed(1, contacts.length)
            .mapToObj(id ->
                new Quorum.Voter(OptionalInt.of(id), "kafka-" + id + ":9093", contacts[id - 1]))
            .toList();
    List<MetadataLog> logs =
        List.of(
            new MetadataLog(2, "/b", Observed.known(new MetadataLog.Content(9, 900, 0, Map.of()))),
            new MetadataLog(
                1, "/a", Observed.known(new MetadataLog.Content(5, 800, 1, Map.of(1, "id")))));
    return new ClusterSnapshot(
        "c",
        Instant.EPOCH,
        List.of(live(1), unreachable(2), unreachable(3)),
        6,
        List.of(),
        List.of(new MissingEvidence(MissingEvidence.Kind.CONTROLLER, "", "")),
        Optional.of(new Quorum(Observed.known(voters), false, logs)),
        Optional.empty(),
        Optional.empty());
  }

  public static ClusterSnapshot lostQuorum() {
    return withoutController(Contact.ANSWERS, Contact.REFUSES_CONNECTIONS, Contact.NO_RESPONSE);
  }

  public static ClusterSnapshot portForward() {
    return Snapshots.of(
        "c",
        Instant.EPOCH,
        List.of(unreachable(1)),
        6,
        List.of(),
        List.of(
            new MissingEvidence(MissingEvidence.Kind.UNREACHABLE, "", "broker 1 at kafka-1:9092")));
  }
}

package dev.kafkarecovery.text.nodes;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Quorum;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.QuorumLedger;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** The diagnosis of controllers that are in trouble. */
public final class QuorumText {
  public static final String NEW_QUORUM =
      "If the controllers were formatted again, or controller.quorum.voters was changed, they have formed a new, empty quorum, and this disk may have the only copy of the metadata.";

  private QuorumText() {}

  /** The cause, the effect and the next step, most urgent first. */
  static List<String> sentences(Quorum quorum, List<Broker> brokers, int partitionsNamed) {
    List<String> lines = new ArrayList<>(List.of(cause(quorum, brokers)));
    lines.add(
        "Do not start voters with empty disks: they can form a new quorum without topics, and surviving replicas can lose all records.");
    for (Quorum.Voter voter : quorum.known()) {
      lines.add(
          "- voter %sat %s %s"
              .formatted(
                  voter.id().isPresent() ? voter.id().getAsInt() + " " : "",
                  voter.address(),
                  contact(voter.contact())));
    }

    lines.add(
        "%s, or Q in the console, reads the nodes and gives the steps%s."
            .formatted(
                Verb.QUORUM.command(),
                quorum.lost() ? "" : ". Check the controllers' logs and their network too"));
    if (brokers.stream().anyMatch(Broker::serving)) {
      lines.addAll(MissingEvidenceText.unreachableLeaders(brokers, partitionsNamed));
    }
    if (quorum.dynamic() && quorum.identified()) {
      lines.add(
          "The quorum is dynamic: these are the known controllers, and the voter set in the metadata log may differ.");
    }
    if (!quorum.logs().isEmpty()) {
      lines.addAll(MetadataLogText.lines(quorum.logs()));
    }
    return lines;
  }

  private static String cause(Quorum quorum, List<Broker> brokers) {
    String count =
        "%d of %s %s up"
            .formatted(
                quorum.up(), Words.count(quorum.known().size(), "voter"), Words.are(quorum.up()));
    if (quorum.confirmedLost(brokers)) {
      return "The KRaft quorum is lost: %s, and at least %d more must return. The metadata is stale, and nothing can be elected."
          .formatted(count, quorum.majority() - quorum.up());
    }
    if (quorum.lost()) {
      return "No controller is responding, and the KRaft quorum is probably lost: as seen from here, %s, so at least %d more must return. The metadata may be stale, and nothing can be elected."
          .formatted(count, quorum.majority() - quorum.up());
    }
    String voters;
    if (quorum.voters() instanceof Observed.Unknown<?> why) {
      voters = "The voters are unknown (%s).".formatted(why.detail());
    } else if (!quorum.identified()) {
      voters =
          "The quorum may be lost: it needs a majority of the voters, of which only the bootstrap addresses are known.";
    } else if (quorum.up() == 0) {
      voters =
          "No voter answers from here: they are down or behind a firewall. The quorum needs %d of %d."
              .formatted(quorum.majority(), quorum.known().size());
    } else {
      voters = count + whyNoLeader(quorum);
    }
    return "No controller is responding. The metadata may be stale, and nothing can be elected. "
        + voters;
  }

  private static String whyNoLeader(Quorum quorum) {
    return quorum.dynamic()
        ? ", but that need not be a majority: a controller with a new disk runs and cannot vote."
        : ", which is a majority: the controller may be overloaded, or cut off from the others.";
  }

  /** Who leads, who can vote, and how many more may fail. */
  public static String summary(Controllers controllers) {
    List<Integer> voting =
        controllers.members().stream()
            .filter(Controllers.Member::following)
            .map(Controllers.Member::id)
            .toList();
    return "Controller %d leads. %d of %d voters can vote (%s): %s."
        .formatted(
            controllers.leader(),
            voting.size(),
            controllers.members().size(),
            Words.ids(voting),
            spare(controllers));
  }

  /** The same for one row of the console; empty unless a controller is in trouble. */
  public static Optional<String> row(ClusterSnapshot snapshot) {
    if (!snapshot.silentInZooKeeper().isEmpty()) {
      return Optional.of(
          "A silent broker is still registered: if it is dead, check ZooKeeper (d).");
    }
    Controllers quorum = snapshot.controllers().orElse(null);
    if (quorum == null || quorum.missing().isEmpty()) {
      return Optional.empty();
    }
    List<Integer> voting =
        quorum.members().stream()
            .filter(Controllers.Member::following)
            .map(Controllers.Member::id)
            .toList();
    List<Integer> missing = quorum.missing().stream().map(Controllers.Member::id).toList();
    return Optional.of(
        "Controllers: %d leads; %s can vote, %s cannot; %s (Q)."
            .formatted(quorum.leader(), Words.ids(voting), Words.ids(missing), spare(quorum)));
  }

  public static String spare(Controllers controllers) {
    return controllers.spare() == 0 ? "no more may fail" : controllers.spare() + " more may fail";
  }

  /** Why each of these voters cannot vote. */
  public static List<String> missing(Controllers controllers, List<Controllers.Member> voters) {
    List<String> lines = new ArrayList<>();
    for (Controllers.Member voter : voters) {
      lines.add(
          (controllers.replaced().contains(voter)
                  ? "Node %d runs with a new directory ID, so it is an observer and cannot vote."
                  : "Voter %d does not fetch from the leader.")
              .formatted(voter.id()));
    }
    return lines;
  }

  /** The suspicion, then the way to check ZooKeeper and the controller. */
  public static List<String> zooKeeper(List<Broker> silent) {
    String cause =
        silent.isEmpty()
            ? "ZooKeeper may be down, or the controller stuck."
            : "ZooKeeper still lists %s as live. It drops a dead broker after zookeeper.session.timeout.ms (18 s by default): if that does not happen, suspect ZooKeeper or the controller."
                .formatted(Words.brokers(silent.stream().map(Broker::id).toList()));
    return List.of(
        cause,
        "To check ZooKeeper, ask each server of zookeeper.connect: echo srvr | nc HOST 2181. One must say Mode: leader or standalone.",
        "To check the controller, find it: zookeeper-shell.sh HOST:2181 get /controller. Then read that broker's controller.log.");
  }

  private static String contact(Quorum.Contact contact) {
    return switch (contact) {
      case ANSWERS -> "answers";
      case ACCEPTS_CONNECTIONS -> "accepts connections";
      case BROKER_ANSWERS -> "is unreachable from here, but its broker answers";
      case CANNOT_VOTE -> "runs, but had a new directory ID and cannot vote";
      case REFUSES_CONNECTIONS -> "refuses connections";
      case NO_RESPONSE -> "does not respond";
      case UNKNOWN_HOST -> "has a host name that cannot be resolved";
    };
  }

  /** The outages of the quorum, and what its rebuild lost. */
  public static List<String> report(QuorumLedger.Summary quorum, Instant day) {
    List<String> lines = new ArrayList<>();
    for (QuorumLedger.Outage outage : quorum.outages()) {
      lines.add(
          "The KRaft quorum had no leader from %s or earlier%s."
              .formatted(
                  Words.time(outage.since(), day),
                  outage
                      .until()
                      .map(at -> ", and was seen with one at " + Words.time(at, day))
                      .orElse(", and WAS NOT SEEN WITH ONE SINCE")));
    }
    if (quorum.rebuilt().isPresent()) {
      IncidentEvent.QuorumRebuilt copy = quorum.rebuilt().get();
      lines.add(
          "Steps were given to rebuild it from the metadata log of node %d (epoch %d, end offset %s). Any later change of topics, settings, ACLs and ISRs is lost."
                  .formatted(copy.source(), copy.epoch(), Words.number(copy.endOffset()))
              + (copy.unread().isEmpty()
                  ? ""
                  : " Not read, and possibly newer: %s.".formatted(nodes(copy.unread())))
              + (copy.lostTopics().isEmpty()
                  ? " The copy has every topic on the disks that were read."
                  : " Topics that the copy lacks: %s."
                      .formatted(Words.few(copy.lostTopics(), 50))));
    }
    if (!quorum.voters().isEmpty()) {
      lines.add(
          "Steps were given to rebuild %s. They leave backups beside the changed files, and archives of the metadata log, with the cluster's secrets, in the quorum folder beside the journals."
              .formatted(nodes(new TreeSet<>(quorum.voters()))));
    }
    return lines;
  }

  public static String nodes(Collection<Integer> ids) {
    return (ids.size() == 1 ? "node " : "nodes ") + Words.ids(ids);
  }
}

package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Quorum;
import java.util.ArrayList;
import java.util.List;

/** The diagnosis of a KRaft cluster in which no controller responds. */
final class QuorumText {
  private QuorumText() {}

  /** The cause, the effect and the next step, most urgent first. */
  static List<String> sentences(Quorum quorum, List<Broker> brokers, int partitionsNamed) {
    List<String> lines = new ArrayList<>(List.of(cause(quorum, brokers)));
    for (Quorum.Voter voter : quorum.known()) {
      lines.add(
          "- voter %sat %s %s"
              .formatted(
                  voter.id().isPresent() ? voter.id().getAsInt() + " " : "",
                  voter.address(),
                  contact(voter.contact())));
    }
    lines.add(
        "Do not start voters with empty disks: they can form a new quorum without topics, and surviving replicas can lose all records.");
    lines.add(
        (quorum.lost()
                ? "Bring the missing voters back on their own disks; with --log-dirs or --broker-shell, each gets a start verdict. If those disks are lost,"
                : "Check the controllers' logs and their network. If their disks are lost,")
            + " follow docs/incident/lost-quorum.md.");
    if (brokers.stream().anyMatch(Broker::serving)) {
      lines.addAll(GapText.unreachableLeaders(brokers, partitionsNamed));
    }
    if (quorum.dynamic() && quorum.identified()) {
      lines.add(
          "The quorum is dynamic: these are the known controllers, and the voter set in the metadata log may differ.");
    }
    lines.addAll(
        quorum.logs().isEmpty()
            ? List.of(
                "To find the newest metadata log, pass each node's metadata.log.dir to --log-dirs.")
            : MetadataLogText.lines(quorum.logs()));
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
    String voters =
        quorum
            .voters()
            .why()
            .map(why -> "The voters are unknown (%s).".formatted(why.detail()))
            .orElseGet(
                () ->
                    !quorum.identified()
                        ? "The quorum may be lost: it needs a majority of the voters, of which only the bootstrap addresses are known."
                        : quorum.up() == 0
                            ? "No voter answers from here: they are down or behind a firewall. The quorum needs %d of %d."
                                .formatted(quorum.majority(), quorum.known().size())
                            : count
                                + ", which is a majority: the controller may be overloaded, or cut off from the others.");
    return "No controller is responding. The metadata may be stale, and nothing can be elected. "
        + voters;
  }

  private static String contact(Quorum.Contact contact) {
    return switch (contact) {
      case ANSWERS -> "answers";
      case ACCEPTS_CONNECTIONS -> "accepts connections";
      case BROKER_ANSWERS -> "is unreachable from here, but its broker answers";
      case REFUSES_CONNECTIONS -> "refuses connections";
      case NO_RESPONSE -> "does not respond";
      case UNKNOWN_HOST -> "has a host name that cannot be resolved";
    };
  }
}

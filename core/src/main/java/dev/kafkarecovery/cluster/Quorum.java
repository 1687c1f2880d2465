package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What can be seen of a KRaft quorum while no controller responds through the brokers.
 *
 * @param dynamic the voter set is stored in the metadata log (KIP-853), so {@code voters} are the
 *     registered or configured controllers and may differ from it
 * @param logs the metadata logs in the supplied directories, newest first
 */
public record Quorum(Observed<List<Voter>> voters, boolean dynamic, List<MetadataLog> logs) {
  public Quorum {
    logs = List.copyOf(logs);
  }

  /**
   * A voter and its controller listener.
   *
   * @param id empty if only its address is known
   */
  public record Voter(OptionalInt id, String address, Contact contact) {}

  /** The result of contacting a voter from here. */
  public enum Contact {
    ANSWERS,
    /** A TLS listener accepted the connection. No request was sent. */
    ACCEPTS_CONNECTIONS,
    /** Its controller listener is unreachable, but the broker in the same process answers. */
    BROKER_ANSWERS,
    /** It runs, but was last seen with a new directory ID, with which it cannot vote. */
    CANNOT_VOTE,
    REFUSES_CONNECTIONS,
    NO_RESPONSE,
    UNKNOWN_HOST;

    public boolean up() {
      return this == ANSWERS || this == ACCEPTS_CONNECTIONS || this == BROKER_ANSWERS;
    }
  }

  public List<Voter> known() {
    return voters.asOptional().orElse(List.of());
  }

  public int majority() {
    return known().size() / 2 + 1;
  }

  public int up() {
    return (int) known().stream().filter(voter -> voter.contact().up()).count();
  }

  /**
   * Whether too few voters seem to be up. Silence from all of them proves nothing: it may be a
   * firewall.
   */
  public boolean lost() {
    return identified()
        && up() < majority()
        && (up() > 0
            || known().stream().allMatch(voter -> voter.contact() == Contact.REFUSES_CONNECTIONS));
  }

  /** False if only bootstrap addresses are known, which need not be one per voter. */
  public boolean identified() {
    return !known().isEmpty() && known().stream().allMatch(voter -> voter.id().isPresent());
  }

  /**
   * Whether {@link #lost} has more evidence than silence: the missing voters' brokers are gone too,
   * or their ports are closed while another voter's is open.
   */
  public boolean confirmedLost(List<Broker> brokers) {
    Set<Integer> gone =
        brokers.stream()
            .filter(broker -> !broker.serving())
            .map(Broker::id)
            .collect(Collectors.toSet());
    long down =
        known().stream()
            .filter(voter -> !voter.contact().up())
            .filter(voter ->
                gone.contains(voter.id().orElse(-1))
                    || voter.contact() == Contact.CANNOT_VOTE
                    || (!dynamic && up() > 0 && voter.contact() == Contact.REFUSES_CONNECTIONS))
            .count();
    return lost() && known().size() - down < majority();
  }
}

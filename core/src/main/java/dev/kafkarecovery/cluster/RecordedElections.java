package dev.kafkarecovery.cluster;

import dev.kafkarecovery.cluster.ElectionTraces.Elected;
import dev.kafkarecovery.cluster.ElectionTraces.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Collects the unclean elections of one log, and tells which of them nobody chose.
 *
 * <p>A crashed broker leaves the ELR when it registers. If it was the last member, the controller
 * elects the last known leader in the same change. Only the registration, which follows at once,
 * tells that from an election on request.
 */
public final class RecordedElections {
  private static final Duration AT_ONCE = Duration.ofSeconds(2);

  private final List<Elected> elections = new ArrayList<>();

  /** The elections of last known leaders since the last registration, by partition. */
  private final Map<TopicPartition, Elected> ofLastLeaders = new HashMap<>();

  /** Takes an election, with the last known ELR from before it. */
  public void add(Elected election, List<Integer> lastKnownElr) {
    elections.add(election);
    if (lastKnownElr.equals(List.of(election.leader()))) {
      ofLastLeaders.put(election.id(), election);
    }
  }

  /** Takes the registration of a broker that has started. */
  public void registered(int broker, Optional<Time> at) {
    if (at.isPresent() && !ofLastLeaders.isEmpty()) {
      Instant since = at.get().instant().minus(AT_ONCE);
      elections.replaceAll(election -> {
        boolean byThisStart =
            election.equals(ofLastLeaders.get(election.id()))
                && election.lastInSync().equals(List.of(broker))
                && election.at().filter(time -> time.instant().isAfter(since)).isPresent();
        return byThisStart ? election.asReturn() : election;
      });
    }
    ofLastLeaders.clear();
  }

  /** Drops the elections of a partition whose topic was created again. */
  public void forget(TopicPartition id) {
    elections.removeIf(election -> election.id().equals(id));
  }

  public int size() {
    return elections.size();
  }

  public List<Elected> toList() {
    return List.copyOf(elections);
  }
}

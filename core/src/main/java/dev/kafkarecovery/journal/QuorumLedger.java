package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Quorum;
import dev.kafkarecovery.journal.IncidentEvent.QuorumRebuilt;
import dev.kafkarecovery.journal.IncidentEvent.QuorumSeen;
import dev.kafkarecovery.journal.IncidentEvent.VoterRebuilt;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What the journals say about the KRaft quorum during an incident. */
public final class QuorumLedger {
  /** From when the quorum was first seen without a leader until it was seen with one. */
  public record Outage(Instant since, Optional<Instant> until) {}

  /**
   * What a report says of the quorum.
   *
   * @param voters those that were rebuilt
   */
  public record Summary(
      List<Outage> outages, Optional<QuorumRebuilt> rebuilt, Set<Integer> voters) {
    public static final Summary NONE = new Summary(List.of(), Optional.empty(), Set.of());
  }

  private final List<Outage> outages = new ArrayList<>();
  private final Set<Integer> voters = new TreeSet<>();
  private Optional<QuorumRebuilt> rebuilt = Optional.empty();

  void take(IncidentEvent event, Instant at) {
    if (event instanceof QuorumRebuilt step) {
      rebuilt = Optional.of(merged(step));
    } else if (event instanceof VoterRebuilt voter) {
      voters.add(voter.node());
    } else if (event instanceof QuorumSeen seen && seen.active() && lost()) {
      outages.add(new Outage(outages.remove(outages.size() - 1).since(), Optional.of(at)));
    } else if (event instanceof QuorumSeen seen && !seen.active() && !lost()) {
      outages.add(new Outage(at, Optional.empty()));
    }
  }

  /** A later step no longer sees what the earlier ones have replaced. */
  private QuorumRebuilt merged(QuorumRebuilt later) {
    QuorumRebuilt earlier = rebuilt.orElse(later);
    boolean sameCopy = earlier.epoch() == later.epoch() && earlier.endOffset() == later.endOffset();
    Set<String> topics = new TreeSet<>(earlier.lostTopics());
    topics.addAll(later.lostTopics());
    return new QuorumRebuilt(
        sameCopy ? earlier.source() : later.source(),
        later.epoch(),
        later.endOffset(),
        topics,
        later.unread());
  }

  private boolean lost() {
    return !outages.isEmpty() && outages.get(outages.size() - 1).until().isEmpty();
  }

  /** What this snapshot adds to the journal. A controller that is only slow is no outage. */
  public List<IncidentEvent> news(ClusterSnapshot seen) {
    if (seen.quorum().filter(Quorum::lost).isPresent()) {
      return news(/* active= */ false);
    }
    return seen.controllers().isPresent() ? news(/* active= */ true) : List.of();
  }

  public List<IncidentEvent> news(boolean active) {
    return active == lost() ? List.of(new QuorumSeen(active)) : List.of();
  }

  /** The step, unless it tells nothing new. */
  public List<IncidentEvent> news(QuorumRebuilt step) {
    return rebuilt.equals(Optional.of(merged(step))) ? List.of() : List.of(step);
  }

  public List<IncidentEvent> news(VoterRebuilt step) {
    return voters.contains(step.node()) ? List.of() : List.of(step);
  }

  public Summary summary() {
    return new Summary(List.copyOf(outages), rebuilt, Set.copyOf(voters));
  }
}

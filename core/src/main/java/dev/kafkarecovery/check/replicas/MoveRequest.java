package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairInput;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.UnreadSource;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Moves the replicas of lost brokers, follows earlier moves, and restores their settings.
 *
 * @param throttle bytes per second for each broker
 */
public record MoveRequest(
    Set<Integer> lost, boolean internalOnly, boolean lowerReplicationFactor, OptionalLong throttle)
    implements RepairRequest {
  /** Begins no new move. */
  public static final MoveRequest CONTINUE =
      new MoveRequest(
          Set.of(),
          /* internalOnly= */ false,
          /* lowerReplicationFactor= */ false,
          OptionalLong.empty());

  public MoveRequest withLost(Set<Integer> brokers) {
    return new MoveRequest(brokers, internalOnly, lowerReplicationFactor, throttle);
  }

  public MoveRequest ofAllTopics() {
    return new MoveRequest(lost, /* internalOnly= */ false, lowerReplicationFactor, throttle);
  }

  public MoveRequest lowering(boolean allowed) {
    return new MoveRequest(lost, internalOnly, allowed, throttle);
  }

  public MoveRequest throttled(OptionalLong rate) {
    return new MoveRequest(lost, internalOnly, lowerReplicationFactor, rate);
  }

  @Override
  public Repair propose(RepairInput input) throws InterruptedException {
    return MoveRepair.propose(input, this);
  }

  @Override
  public Arguments arguments() {
    StringBuilder words = new StringBuilder("replicas");
    if (!lost.isEmpty()) {
      words.append(" --lost-brokers ");
      words.append(lost.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }
    if (internalOnly) {
      words.append(" --internal-only");
    }
    if (lowerReplicationFactor) {
      words.append(" --lower-replication-factor");
    }
    throttle.ifPresent(rate -> words.append(" --throttle ").append(rate));
    return new Arguments(words.toString());
  }

  /**
   * Whoever scripts a recovery has given up the brokers that are down (docs/reference/commands.md).
   */
  @Override
  public Optional<RepairRequest> unattended() {
    return Optional.of(this);
  }

  /** A damaged journal may hide a move or a throttle. What is unknown about clients cannot. */
  @Override
  public boolean mayMissWork(Findings findings) {
    return !findings.health().cluster().gaps().isEmpty()
        || !findings.unread(UnreadSource.Source.JOURNAL).isEmpty();
  }
}

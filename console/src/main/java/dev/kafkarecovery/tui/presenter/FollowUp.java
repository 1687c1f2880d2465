package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.groups.OffsetsRepair;
import dev.kafkarecovery.check.replicas.MoveRepair;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.journal.repairs.Rewind;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The second part of a change that was confirmed as a whole. It is proposed again when its turn has
 * come, and sent only if that review covers it. Otherwise its step asks again.
 *
 * @param kind the finding that it repairs
 * @param stands whether what the consent rests on still holds. Once it does not, it has ended
 * @param due whether nothing has to come first any more
 * @param covered whether the review has shown all that this proposal changes
 */
record FollowUp(
    FindingKind<?> kind,
    RepairRequest request,
    Predicate<Advice> stands,
    Predicate<Advice> due,
    Predicate<Repair> covered) {

  /** Producers resume with it, so it waits for the rewinds, and for all that can hide one. */
  static FollowUp restOf(MoveRepair move) {
    Set<Integer> down = move.findings().health().downBrokers();
    return new FollowUp(
        ReplicaCheck.BELOW_MIN_ISR,
        move.request(),
        advice ->
            advice.lost().containsAll(move.lostBrokers())
                && advice
                    .findings()
                    .map(found ->
                        !found.health().downBrokers().isEmpty()
                            && down.containsAll(found.health().downBrokers()))
                    .orElse(true),
        advice -> advice.movesNext(move.request()),
        later -> later instanceof MoveRepair rest && move.covers(rest));
  }

  /** Moves these groups past the restored records that they had read. */
  static FollowUp skip(Set<String> groups) {
    return new FollowUp(
        GroupCheck.WILL_REPEAT,
        new OffsetsRepair.ResetRequest(Rewind.Cause.RESTORED, groups),
        advice -> true,
        advice -> true,
        later -> true);
  }
}

package dev.kafkarecovery.text.reviews;

import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.replicas.MoveRepair;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.results.RepairText;
import java.util.List;

/**
 * What the operator reads before agreeing to a repair.
 *
 * @param warnings what it risks
 * @param remarks what else it does
 */
public record RepairReview(
    Repair repair, String action, List<String> warnings, List<String> remarks) {
  public static RepairReview of(Repair repair) {
    return RepairReviewText.of(repair);
  }

  /** For a move whose other topics wait for the rewinds. */
  public static RepairReview inTwoParts(MoveRepair move, MoveRepair internal) {
    return MoveReview.inTwoParts(move, internal);
  }

  /** As both front ends show it. */
  public Review on(String cluster) {
    List<String> problems = RepairText.problems(repair.changes());
    if (repair.planned() == 0) {
      // The warnings of a move say why it has nothing to send.
      List<String> reasons = repair instanceof MoveRepair ? warnings : List.of();
      return new Review(
          "Nothing to send", reasons, List.of(), problems, Review.Layout.SENTENCES, List.of());
    }
    return new Review(
            action,
            warnings,
            remarks,
            problems,
            Review.Layout.SENTENCES,
            RepairText.planned(repair.changes()))
        .on(cluster);
  }
}

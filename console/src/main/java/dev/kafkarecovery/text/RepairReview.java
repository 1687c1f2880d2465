package dev.kafkarecovery.text;

import dev.kafkarecovery.finding.Repair;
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
    return Families.review(repair);
  }
}

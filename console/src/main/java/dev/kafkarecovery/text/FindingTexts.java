package dev.kafkarecovery.text;

import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.NextStep;
import dev.kafkarecovery.check.Repair;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Looks up the words for a finding, a next step or a repair in the family that has them. */
public final class FindingTexts {
  private static final List<FamilyText<?>> ALL =
      List.of(
          new GroupFindingText(),
          new TransactionFindingText(),
          new ControllerFindingText(),
          new BrokerFindingText(),
          new ReplicaFindingText(),
          new ElectionFindingText(),
          new ApplicationFindingText(),
          new UnfinishedFindingText());

  private static final List<FamilyText.Entry<?>> ENTRIES = entries();

  private FindingTexts() {}

  private static List<FamilyText.Entry<?>> entries() {
    List<FamilyText.Entry<?>> entries = new ArrayList<>();
    ALL.forEach(family -> entries.addAll(family.findings()));
    entries.sort(Comparator.comparing(entry -> entry.kind().stage()));
    return List.copyOf(entries);
  }

  /** Every kind of finding, in the order in which a check lists them. */
  public static List<FindingKind<?>> kinds() {
    return ENTRIES.stream().<FindingKind<?>>map(FamilyText.Entry::kind).toList();
  }

  /** Empty for a code that a later release has journalled. */
  static Optional<FamilyText.Entry<?>> entry(String code) {
    return ENTRIES.stream().filter(entry -> entry.kind().code().equals(code)).findFirst();
  }

  static FamilyText.StepWords words(NextStep step, Findings all) {
    for (FamilyText<?> family : ALL) {
      if (family.steps().isInstance(step.action())) {
        return words(family, step, all);
      }
    }
    throw new IllegalStateException("no family has words for " + step.action());
  }

  private static <A extends NextStep.Action> FamilyText.StepWords words(
      FamilyText<A> family, NextStep step, Findings all) {
    return family.words(family.steps().cast(step.action()), step, all);
  }

  static RepairReview review(Repair repair) {
    for (FamilyText<?> family : ALL) {
      for (FamilyText.Review<?> review : family.reviews()) {
        if (review.type().isInstance(repair)) {
          return review.of(repair);
        }
      }
    }
    throw new IllegalStateException("no family reviews " + repair.getClass().getSimpleName());
  }
}

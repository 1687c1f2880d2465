package dev.kafkarecovery.text;

import dev.kafkarecovery.finding.Findings;
import dev.kafkarecovery.plan.StartAdvice;
import java.util.ArrayList;
import java.util.List;

/** Where the offline replicas are, and what brings them back. */
record OfflineReplicaText(Findings all) {
  /** {@code broker 4 and log directory /data2 of broker 3}. */
  String down() {
    List<String> places = new ArrayList<>(failedDirs());
    if (!stopped().isEmpty()) {
      places.add(0, Words.brokers(stopped()));
    }
    return String.join(" and ", places);
  }

  /** The lead of the step that moves the replicas. */
  String beforeMove() {
    return (restarts().isEmpty()
            ? "Next, since %s will not come back"
            : "Next, if %s will not come back")
        .formatted(down());
  }

  /** The ways to get the replicas back. A broker that was declared lost is not to be started. */
  String remedy() {
    List<Integer> lost = stopped().stream().filter(all.offline().lost()::contains).toList();
    List<String> sentences = new ArrayList<>();
    if (!lost.isEmpty()) {
      sentences.add(
          "%s %s declared lost, so move the replicas to live brokers."
              .formatted(
                  DecisionText.capital(Words.brokers(lost)), lost.size() == 1 ? "was" : "were"));
    }
    List<String> restarts = restarts();
    if (!restarts.isEmpty()) {
      sentences.add(
          DecisionText.capital(String.join(", ", restarts))
              + ", or move the replicas if the data is lost for good.");
    }
    return String.join(" ", sentences);
  }

  private List<String> restarts() {
    List<String> steps = new ArrayList<>();
    for (int broker : stopped()) {
      if (all.offline().lost().contains(broker)) {
        continue;
      }
      StartAdvice advice = all.offline().starts().get(broker);
      steps.add(
          VerdictText.clause(broker, advice == null ? StartAdvice.Step.CHECK : advice.step()));
    }
    for (String directory : failedDirs()) {
      steps.add("repair the failed %s and restart that broker".formatted(directory));
    }
    return steps;
  }

  private List<Integer> stopped() {
    return all.health().downBrokers().stream()
        .filter(id -> !all.offline().failedDirs().containsKey(id))
        .toList();
  }

  private List<String> failedDirs() {
    List<String> names = new ArrayList<>();
    for (int broker : all.health().downBrokers()) {
      List<String> directories = all.offline().failedDirs().get(broker);
      if (directories != null) {
        names.add(
            "log directory %s of broker %d".formatted(String.join(", ", directories), broker));
      }
    }
    return names;
  }
}

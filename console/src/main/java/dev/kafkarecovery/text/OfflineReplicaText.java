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

  String restart() {
    List<String> steps = new ArrayList<>();
    for (int broker : stopped()) {
      StartAdvice advice = all.offline().starts().get(broker);
      steps.add(
          VerdictText.clause(broker, advice == null ? StartAdvice.Step.CHECK : advice.step()));
    }
    for (String directory : failedDirs()) {
      steps.add("repair the failed %s and restart that broker".formatted(directory));
    }
    return DecisionText.capital(String.join(", ", steps));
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

package dev.kafkarecovery.text;

import java.nio.file.Path;

/** Messages about writing a plan file. */
public final class PlanFileText {

  private PlanFileText() {}

  public static String dryRun(int partitions) {
    return "Dry run: the plan of %s is not written."
        .formatted(Words.count(partitions, "partition"));
  }

  public static String written(int partitions, Path planFile) {
    return "plan of %s: %s".formatted(Words.count(partitions, "partition"), planFile);
  }

  public static String nextStep(String connectionOptions, Path planFile) {
    return "Review it, then: bin/kafka-elect-leaders.sh %s --path-to-json-file %s"
        .formatted(connectionOptions, Words.path(planFile));
  }
}

package dev.kafkarecovery.lab;

import java.util.Locale;

/**
 * The incidents that come with the lab. {@link Lab#start(LabSpec, Scenario, Progress)} reuses saved
 * disks, and so is faster than {@link #run}.
 */
public enum Scenario {
  NONE,
  LOST_ISR,
  WIDE,
  SLOW_RECOVERY,
  DIVERGED,
  PRODUCTION,
  LOST_QUORUM,
  WILL_NOT_START,
  POWER_CUT,
  ALREADY_ELECTED,
  BUSY;

  /** The name on the command line, such as {@code lost-isr}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** How many partitions go offline by default. */
  public int defaultPartitions() {
    return incident().partitions();
  }

  /** The scenario with this label; throws a {@link LabException} that lists the labels. */
  public static Scenario named(String label) {
    return valueOf(incident(label).name().toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /** Adds the settings that the scenario needs. */
  public LabSpec fit(LabSpec wanted) {
    return incident().fit(wanted);
  }

  /** Produces the incident with its default number of partitions. */
  public Expected run(Lab lab, Progress progress) {
    return run(lab, progress, defaultPartitions());
  }

  /** Produces the incident on a healthy lab whose spec went through {@link #fit}. */
  public Expected run(Lab lab, Progress progress, int partitions) {
    dev.kafkarecovery.lab.incident.Scenario sized = incident().with(partitions);
    sized.bringAbout(lab, progress);
    sized.goOn(lab, progress);
    return lab.expected();
  }

  dev.kafkarecovery.lab.incident.Scenario incident() {
    return incident(label());
  }

  private static dev.kafkarecovery.lab.incident.Scenario incident(String label) {
    return dev.kafkarecovery.lab.incident.Scenario.named(label);
  }
}

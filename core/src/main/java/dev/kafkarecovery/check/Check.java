package dev.kafkarecovery.check;

/** Finds the findings of one family. It never changes the cluster. */
public interface Check {
  /**
   * Adds what it finds.
   *
   * @param found already has the findings of the checks that ran earlier
   */
  void run(CheckInput evidence, FindingList found) throws InterruptedException;
}

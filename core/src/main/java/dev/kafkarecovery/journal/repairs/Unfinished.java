package dev.kafkarecovery.journal.repairs;

/** What stays among the findings until it is done or dismissed. */
public enum Unfinished {
  /** Salvaged records that are not restored; named by their directory. */
  RECORDS,
  /** Records that a stopped broker would remove when it starts, and that are not saved. */
  UNSAVED,
  /** Folders that a save of whole logs did not save; named by their path and broker. */
  FOLDERS,
  /** A temporary setting. */
  SETTINGS,
  /** What could not be read of a journal. */
  JOURNALS,
  /**
   * Steps in an application, which this tool cannot see; named by topic, application or connector.
   */
  APPLICATIONS,
  /** Keys whose newer value a restore may have replaced; named by their partition. */
  KEYS
}

package dev.kafkarecovery.journal;

/** A log's folder that a save of whole logs did not save. */
public record UnsavedFolder(int broker, String path, String reason) {
  /** The name of a folder in findings and journals. */
  public static String subject(int broker, String path) {
    return "%s on broker %d".formatted(path, broker);
  }

  public String subject() {
    return subject(broker, path);
  }

  public String withReason() {
    return subject() + ": " + reason;
  }
}

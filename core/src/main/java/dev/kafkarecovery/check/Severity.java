package dev.kafkarecovery.check;

/** What a finding means for applications. */
public enum Severity {
  BLOCKING,
  UNKNOWN,
  /** Applications work, but the recovery is not finished. */
  PENDING,
  /** Worth knowing. Nothing is shown to be stuck. */
  NOTICE
}

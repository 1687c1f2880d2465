package dev.kafkarecovery.check.groups;

/** What to do with commits that may belong to either history, and with unchecked groups. */
public enum UncertainCommitPolicy {
  SKIP,
  REWIND,
  KEEP
}

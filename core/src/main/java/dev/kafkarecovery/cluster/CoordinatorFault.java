package dev.kafkarecovery.cluster;

/** Why a partition of an internal topic has no working coordinator. */
public enum CoordinatorFault {
  /** Its leader says that it is loading it. */
  LOADING,
  /** Its leader denies being its coordinator: the load has failed, or has not begun. */
  NOT_LOADED,
  /** It has missed an advance of its high watermark, and shows old commits until its next write. */
  BEHIND,
  /** It has no leader that answers, or the answer tells nothing. */
  NO_ANSWER
}

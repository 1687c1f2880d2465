package dev.kafkarecovery.operation;

/** How an operation ended, or would end. */
public interface Outcome {
  /** Whether everything was done or was not needed. The exit status follows from it. */
  boolean complete();
}

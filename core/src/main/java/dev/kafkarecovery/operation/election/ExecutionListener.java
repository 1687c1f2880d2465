package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.plan.ElectionResult;

/** Told how a run goes, on the thread that runs it. */
public interface ExecutionListener {
  /** The steps of an election. */
  enum Phase {
    CHECKING,
    SAVING_RECORDS,
    ELECTING,
    VERIFYING,
    /** For brokers that are starting; the other partitions are done. */
    WAITING
  }

  ExecutionListener NONE =
      new ExecutionListener() {
        @Override
        public void onStep(Phase step) {}

        @Override
        public void onResult(ElectionResult result) {}
      };

  void onStep(Phase step);

  void onResult(ElectionResult result);
}

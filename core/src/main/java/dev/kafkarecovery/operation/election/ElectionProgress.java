package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.plan.ElectionResult;
import java.nio.file.Path;

/** What elections tell while they run. */
public sealed interface ElectionProgress {
  /** The journal is open. From now on requests may be sent. */
  record Begun(Path journal) implements ElectionProgress {}

  /** A step begins. */
  record Reached(ExecutionListener.Phase step) implements ElectionProgress {}

  /** One partition has its result. */
  record Decided(ElectionResult result) implements ElectionProgress {}
}

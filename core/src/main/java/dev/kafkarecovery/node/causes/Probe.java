package dev.kafkarecovery.node.causes;

import java.io.IOException;
import java.util.List;

/** Looks for one cause on a node's disk. */
public interface Probe {
  List<DiskFault> find(ProbeInput evidence) throws IOException;

  /** Whether finding nothing shows that the fault of an earlier start is repaired. */
  default boolean conclusive(ProbeInput evidence) {
    return true;
  }
}

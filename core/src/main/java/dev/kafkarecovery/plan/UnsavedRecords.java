package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.StartVerdict;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the journals and the salvage directories say about the records that stopped brokers would
 * remove.
 *
 * @param open seen now or earlier, and neither saved nor dismissed
 * @param settled seen now, but saved or dismissed
 * @param directory a new salvage directory that could take them; empty if none is known
 */
public record UnsavedRecords(List<LogTail> open, Set<LogTail> settled, Optional<Path> directory) {
  public static final UnsavedRecords NONE =
      new UnsavedRecords(List.of(), Set.of(), Optional.empty());

  public UnsavedRecords {
    open = List.copyOf(open);
    settled = Set.copyOf(settled);
  }

  List<LogTail> of(int broker) {
    return open.stream().filter(tail -> tail.broker() == broker).toList();
  }

  StartVerdict apply(StartVerdict verdict) {
    return verdict.withUnsaved(
        verdict.unsaved().stream().filter(tail -> !settled.contains(tail)).toList());
  }
}

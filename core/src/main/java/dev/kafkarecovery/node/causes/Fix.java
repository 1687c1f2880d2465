package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.FileOperation;
import java.util.List;

/**
 * The remedy for one fault, before its rehearsal.
 *
 * @param operations empty if it is not clear what would be right
 * @param advice what they do, or what is unclear and how to find out
 * @param cost of the operations; may be empty
 */
public record Fix(List<FileOperation> operations, List<String> advice, String cost) {
  static Fix of(FileOperation operation, String advice, String cost) {
    return new Fix(List.of(operation), List.of(advice), cost);
  }

  static Fix unclear(String... advice) {
    return new Fix(List.of(), List.of(advice), "");
  }
}

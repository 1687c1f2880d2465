package dev.kafkarecovery.text;

import java.util.ArrayList;
import java.util.List;

/**
 * What the operator reads before an operation, in the tools and in the console.
 *
 * @param title such as {@code Restore 3 records}
 * @param warnings what it risks
 * @param remarks what it does
 * @param problems what it cannot do
 * @param rows what it changes, in this layout
 */
public record Review(
    String title,
    List<String> warnings,
    List<String> remarks,
    List<String> problems,
    Layout layout,
    List<String> rows) {
  /** What the rows are. */
  public enum Layout {
    SENTENCES,
    /** The first row has the column heads. */
    TABLE,
    COMMANDS
  }

  /** With the cluster's name in its title. */
  public Review on(String cluster) {
    return new Review(title + " on " + cluster, warnings, remarks, problems, layout, rows);
  }

  public Review titled(String other) {
    return new Review(other, warnings, remarks, problems, layout, rows);
  }

  /** With these warnings before its own. */
  public Review warning(List<String> first) {
    List<String> all = new ArrayList<>(first);
    all.addAll(warnings);
    return new Review(title, all, remarks, problems, layout, rows);
  }

  /** With this remark before its own. */
  public Review remarking(String first) {
    List<String> all = new ArrayList<>(List.of(first));
    all.addAll(remarks);
    return new Review(title, warnings, all, problems, layout, rows);
  }
}

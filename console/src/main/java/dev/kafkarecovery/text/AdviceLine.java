package dev.kafkarecovery.text;

import java.util.List;

/** A line of advice. Its kind decides how it is indented, coloured and broken. */
public record AdviceLine(Kind kind, String text) {
  /** The indentation of a line that the operator runs. */
  public static final String COMMAND = "    ";

  /** What a line is. */
  public enum Kind {
    TEXT(""),
    /** A fault, or a verdict against starting. */
    WARNING(""),
    DETAIL("  "),
    /** A step with a command of these tools. */
    NEXT("  "),
    /** For a shell. It is broken only with backslashes. */
    COMMAND(AdviceLine.COMMAND),
    /** The same behind a #, since it is not to be run now. */
    COMMENTED(AdviceLine.COMMAND);

    private final String indent;

    Kind(String indent) {
      this.indent = indent;
    }

    public String indent() {
      return indent;
    }
  }

  public static AdviceLine of(String text) {
    return new AdviceLine(Kind.TEXT, text);
  }

  public static AdviceLine warning(String text) {
    return new AdviceLine(Kind.WARNING, text);
  }

  public static AdviceLine next(String text) {
    return new AdviceLine(Kind.NEXT, text);
  }

  public static AdviceLine detail(String text) {
    return new AdviceLine(Kind.DETAIL, text);
  }

  public static AdviceLine command(String text) {
    return new AdviceLine(Kind.COMMAND, text);
  }

  public static AdviceLine commented(String command) {
    return new AdviceLine(Kind.COMMENTED, "# " + command);
  }

  /** The commands among these that are to be run now. */
  public static List<String> commands(List<AdviceLine> lines) {
    return lines.stream().filter(line -> line.kind == Kind.COMMAND).map(AdviceLine::text).toList();
  }

  /** As the tools print them. */
  public static List<String> plain(List<AdviceLine> lines) {
    return lines.stream().map(line -> line.kind.indent + line.text).toList();
  }

  public static List<AdviceLine> withDetail(String step, String detail) {
    return List.of(of(step), detail(detail));
  }
}

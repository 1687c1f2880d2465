package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.StartFault;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One reason why a node does not start: its signs in the log, its advice, and for a cause that the
 * disk shows, the probe that finds it there and knows the remedy. {@link Causes} lists them all.
 */
public final class Cause {
  /** How a cause relates to others in the same log, and to a start. */
  public enum Trait {
    /** It makes reading any file fail, so the file is not to blame. */
    BREAKS_READING,
    /** It blames a file that could not be read. */
    BLAMES_FILE,
    /** It is reported only if there is no other cause. */
    SIDE_EFFECT,
    /** The process can end of it without another word. */
    ENDS_SILENTLY,
    /** A start before it is repaired can destroy records. */
    HARMFUL_START,
    /** Its sign names no path, so the log directory that failed stands for it. */
    OF_DIRECTORY,
    /** Its sign comes from a start script or the JVM, and ends a start before Kafka runs. */
    BEFORE_KAFKA,
    /** Its sign is ordinary on a node that is no controller. */
    OF_CONTROLLER,
    /** A healthy node fails like this while the controllers or ZooKeeper are down. */
    NEEDS_CONTROLLER
  }

  /** When a sign counts as the cause of a process's end. */
  public enum Weight {
    /** Unless the process has outlived it for minutes. */
    LASTING,
    /** The broker tries again, so only once it has given up. */
    RETRIED,
    /** Healthy brokers log it too, so only as part of the error that ended the process. */
    INCIDENTAL
  }

  /**
   * A line that shows the cause.
   *
   * @param pattern its first group is the path, which may be empty
   * @param suffix is appended to the path
   */
  private record Sign(String keyword, Pattern pattern, String suffix, Weight weight) {}

  /** Matches any line, with an empty path. */
  static final Pattern NO_PATH = Pattern.compile("()");

  private final String code;
  private final String clause;
  private final List<Sign> signs = new ArrayList<>();
  private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
  private String withPath = "";
  private String advice = "";
  private String warning = "";
  private String remedy = "";
  private Optional<Probe> probe = Optional.empty();

  /**
   * @param code names its sample log and its section of the manual
   * @param clause such as {@code its volume is full}
   */
  Cause(String code, String clause) {
    this.code = code;
    this.clause = clause;
  }

  /** The clause where the path is known, such as {@code %s is full}. */
  Cause withPath(String format) {
    withPath = format;
    return this;
  }

  Cause sign(String keyword) {
    return sign(keyword, NO_PATH, Weight.LASTING);
  }

  Cause sign(String keyword, String pattern) {
    return sign(keyword, pattern, "");
  }

  Cause sign(String keyword, String pattern, String suffix) {
    signs.add(new Sign(keyword, Pattern.compile(pattern), suffix, Weight.LASTING));
    return this;
  }

  Cause sign(String keyword, Pattern pattern, Weight weight) {
    signs.add(new Sign(keyword, pattern, "", weight));
    return this;
  }

  Cause traits(Trait... more) {
    traits.addAll(List.of(more));
    return this;
  }

  /** What to do when only the log shows it. */
  Cause advice(String sentences) {
    advice = sentences;
    return this;
  }

  Cause warning(String sentences) {
    warning = sentences;
    return this;
  }

  /**
   * @param summary of its remedy, for the manual
   */
  Cause onDisk(Probe finder, String summary) {
    probe = Optional.of(finder);
    remedy = summary;
    return this;
  }

  public String code() {
    return code;
  }

  public boolean is(Trait trait) {
    return traits.contains(trait);
  }

  public Optional<Probe> probe() {
    return probe;
  }

  /** The words by which its lines in a log are found. */
  public List<String> keywords() {
    return signs.stream().map(Sign::keyword).distinct().toList();
  }

  /** A summary of its remedy; empty if it has only advice. */
  public String remedy() {
    return remedy;
  }

  /**
   * The sign of this cause in a line.
   *
   * @param line whole, as the broker wrote it
   * @param contains whether the line has a keyword
   * @param shown gives the part of a line that may be shown
   */
  public Optional<LoggedFault> in(
      String line, Predicate<String> contains, UnaryOperator<String> shown) {
    for (Sign sign : signs) {
      if (!contains.test(sign.keyword())) {
        continue;
      }
      Matcher found = sign.pattern().matcher(line);
      if (found.find()) {
        return Optional.of(
            new LoggedFault(
                this, found.group(1) + sign.suffix(), shown.apply(line), sign.weight()));
      }
    }
    return Optional.empty();
  }

  /** A fault that only the log shows. The path may be empty. */
  public StartFault fault(String path) {
    List<String> sentences = new ArrayList<>();
    if (!advice.isEmpty()) {
      sentences.add(advice);
    }
    return fault(path, "", sentences);
  }

  public StartFault fault(String path, String finding, List<String> sentences) {
    String said = path.isEmpty() || withPath.isEmpty() ? clause : withPath.formatted(path);
    return new StartFault(code, path, said, finding, "", sentences, warning);
  }

  @Override
  public String toString() {
    return code;
  }
}

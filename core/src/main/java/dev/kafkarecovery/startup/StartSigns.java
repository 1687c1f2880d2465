package dev.kafkarecovery.startup;

import dev.kafkarecovery.startup.causes.Cause;
import dev.kafkarecovery.startup.causes.Cause.Trait;
import dev.kafkarecovery.startup.causes.Causes;
import dev.kafkarecovery.startup.causes.LoggedFault;
import dev.kafkarecovery.startup.causes.MissingTopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the {@link Causes} in the lines of a broker's log. */
final class StartSigns {
  private static final int LONGEST = 400;

  /** Kafka and the JVM quote the values that they refuse. */
  private static final Pattern SECRET =
      Pattern.compile(
          "(?i)password|passwd|secret|jaas|token|credential|\\.key\\b|LoginModule|BEGIN [A-Z ]*KEY|://\\S*@");

  private static final Pattern ERROR_CLASS = Pattern.compile("[\\w.$]+(Exception|Error)\\b");
  private static final Pattern SETTING = Pattern.compile("for configuration ([a-z][\\w.-]*\\w)");

  private StartSigns() {}

  static Optional<LoggedFault> in(String line) {
    for (Cause cause : Causes.ALL) {
      Optional<LoggedFault> found = cause.in(line, StartSigns::shown);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /** Without those that the broker outlived by trying again, or that only follow from others. */
  static List<LoggedFault> causes(Collection<LoggedFault> signs) {
    Set<Cause> seen = new HashSet<>();
    Set<Cause> withPath = new HashSet<>();
    for (LoggedFault sign : signs) {
      seen.add(sign.cause());
      if (!sign.path().isEmpty()) {
        withPath.add(sign.cause());
      }
    }
    boolean gaveUpRetrying = seen.contains(Causes.NO_QUORUM);
    boolean readingBroken = seen.stream().anyMatch(cause -> cause.is(Trait.BREAKS_READING));
    List<LoggedFault> causes = new ArrayList<>();
    for (LoggedFault sign : signs) {
      boolean outlived = sign.retried() && !gaveUpRetrying;
      // The controller gets as far as failing only once the last session has expired.
      boolean expired = sign.cause().equals(Causes.ID_IN_USE) && seen.contains(Causes.REGISTRATION);
      boolean notToBlame = readingBroken && sign.cause().is(Trait.BLAMES_FILE);
      boolean lessPrecise = sign.path().isEmpty() && withPath.contains(sign.cause());
      if (!outlived && !expired && !notToBlame && !lessPrecise) {
        causes.add(sign);
      }
    }
    if (causes.stream().map(LoggedFault::cause).distinct().count() > 1) {
      causes.removeIf(sign -> sign.cause().is(Trait.SIDE_EFFECT));
    }
    causes.sort(Comparator.comparing(sign -> Causes.ALL.indexOf(sign.cause())));
    return causes;
  }

  /** For a log that could not be loaded because its partition.metadata ends too early. */
  static LoggedFault shortPartitionMetadata(String folder, String line) {
    return new LoggedFault(
        MissingTopicId.CAUSE, folder.isEmpty() ? "" : folder + "/partition.metadata", shown(line));
  }

  /** The start of a line. Of one that may hold a secret, only the kind of error and the setting. */
  static String shown(String line) {
    String text = line.strip();
    if (SECRET.matcher(text).find()) {
      Matcher error = ERROR_CLASS.matcher(text);
      Matcher setting = SETTING.matcher(text);
      return (error.find() ? error.group() : "An error")
          + (setting.find() ? " about " + setting.group(1) : "")
          + " (the rest is withheld, as it may hold a secret)";
    }
    int frames = text.indexOf("\n\tat ");
    text = frames < 0 ? text : text.substring(0, frames);
    return text.length() > LONGEST ? text.substring(0, LONGEST) + "..." : text;
  }
}

package dev.kafkarecovery.incident;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What an operator can follow in the output of {@code kafka-recovery check}, for one stopped
 * broker.
 *
 * @param commands those of the printed steps that save its records, or elect while it stays down
 * @param verdict the first one that is printed for the broker
 */
record PrintedAdvice(
    List<Script> scripts, List<Setting> settings, List<String> commands, Verdict verdict) {

  private static final Pattern HEADING = Pattern.compile("  On (?:its host|.+, as user (.+)):");
  private static final Pattern SETTING =
      Pattern.compile("\\bSet ([a-z.]+)=(\\S+) in (?:its )?(\\S*[^\\s.,:;])");
  private static final Pattern SUBJECT = Pattern.compile("^(?:Repair broker|Broker) (\\d+) ");
  private static final String SCRIPT = "    ";

  private static final Pattern COMMAND =
      Pattern.compile(": (bin/kafka-recovery (?:save(?! segments)|elect(?!.* --create-empty)) .*)");

  /** A remedy, and the user that its heading names. */
  record Script(Optional<String> user, String text) {}

  record Setting(String key, String value, String file) {}

  /** A verdict by its headline. With a remedy, it is the one that holds afterwards. */
  enum Verdict {
    AT_A_RISK("^(Then start|Start) broker #, at a risk:"),
    // The last two forms are those of release 0.4.0.
    SAFE(
        "^Broker # was declared lost. If it can come back after all, it is safe to start|"
            + "^Start broker #:|^Then start broker #\\b|^Broker #: Start it:|Start broker #, or move"),
    UNKNOWN("^It is unknown whether broker # is safe to start:"),
    SAVE_FIRST("^Save first: broker #\\b"),
    KEEP_DOWN("^Keep broker # down:"),
    NONE("^$");

    private final String headline;

    Verdict(String headline) {
      this.headline = headline;
    }

    private static Verdict of(String line, int broker) {
      for (Verdict verdict : values()) {
        String headline = verdict.headline.replace("#", Integer.toString(broker));
        if (Pattern.compile(headline).matcher(line).find()) {
          return verdict;
        }
      }
      return NONE;
    }
  }

  static PrintedAdvice parse(String output, int broker) {
    List<String> lines = output.lines().toList();
    List<Script> scripts = new ArrayList<>();
    List<Setting> settings = new ArrayList<>();
    List<String> commands = new ArrayList<>();
    Verdict first = Verdict.NONE;
    boolean ownFaults = true;
    for (int index = 0; index < lines.size(); index++) {
      String line = lines.get(index);
      Matcher heading = HEADING.matcher(line);
      Matcher setting = SETTING.matcher(line);
      Matcher subject = SUBJECT.matcher(line);
      if (subject.find()) {
        ownFaults = Integer.parseInt(subject.group(1)) == broker;
      }
      Verdict verdict = Verdict.of(line, broker);
      if (first == Verdict.NONE) {
        first = verdict;
      }
      if (ownFaults && setting.find()) {
        settings.add(new Setting(setting.group(1), setting.group(2), setting.group(3)));
      }
      if (ownFaults && heading.matches()) {
        String text = String.join("\n", below(lines, index, SCRIPT)).stripIndent();
        scripts.add(new Script(Optional.ofNullable(heading.group(1)), text));
      } else if (commands.isEmpty()
          && line.matches("(Next|Then): .*")
          && helps(line, broker, first)) {
        for (String detail : below(lines, index, "  ")) {
          COMMAND.matcher(detail).results().forEach(command -> commands.add(command.group(1)));
        }
      }
    }
    return new PrintedAdvice(scripts, settings, commands, first);
  }

  private static boolean helps(String step, int broker, Verdict verdict) {
    return names(step, broker) || (verdict == Verdict.KEEP_DOWN && step.contains(": elect "));
  }

  private static boolean names(String step, int broker) {
    return Pattern.compile("^\\w+: [^:]*brokers? (\\d+(, | and ))*" + broker + "\\b")
        .matcher(step)
        .find();
  }

  /** Whether the next step is about this broker. */
  static boolean isNext(String output, int broker) {
    return output.lines().anyMatch(line -> line.startsWith("Next: ") && names(line, broker));
  }

  /** The lines right after one that have at least this indentation. */
  private static List<String> below(List<String> lines, int index, String indentation) {
    int end = index + 1;
    while (end < lines.size() && lines.get(end).startsWith(indentation)) {
      end++;
    }
    return lines.subList(index + 1, end);
  }

  boolean start() {
    return verdict == Verdict.SAFE || verdict == Verdict.AT_A_RISK;
  }

  boolean hasSteps() {
    return start() || !scripts.isEmpty() || !settings.isEmpty() || !commands.isEmpty();
  }
}

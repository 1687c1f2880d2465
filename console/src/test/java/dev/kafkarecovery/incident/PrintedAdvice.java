package dev.kafkarecovery.incident;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What an operator can follow in the output of {@code kafka-repair check}, for one stopped broker.
 *
 * @param commands the next commands under a verdict to save first or to keep the broker down
 * @param start whether the first verdict is to start the broker
 */
record PrintedAdvice(
    List<Script> scripts, List<Setting> settings, List<String> commands, boolean start) {

  private static final Pattern HEADING = Pattern.compile("  On (?:its host|.+, as user (.+)):");
  private static final Pattern SETTING =
      Pattern.compile("\\bSet ([a-z.]+)=(\\S+) in (?:its )?(\\S*[^\\s.,:;])");
  private static final String SCRIPT = "    ";
  private static final String NEXT = "  Next: ";

  /** A remedy, and the user that its heading names. */
  record Script(Optional<String> user, String text) {}

  record Setting(String key, String value, String file) {}

  static PrintedAdvice parse(String output, int broker) {
    // The last two forms are those of release 0.4.0.
    Pattern start =
        Pattern.compile(
            "^Start broker %1$d:|^Then start broker %1$d\\b|^Broker %1$d: Start it:|Start broker %1$d, or move"
                .formatted(broker));
    Pattern hold =
        Pattern.compile("^Save first: broker %1$d\\b|^Keep broker %1$d down:".formatted(broker));
    String unknown = "It is unknown whether broker %d is safe to start:".formatted(broker);
    List<String> lines = output.lines().toList();
    List<Script> scripts = new ArrayList<>();
    List<Setting> settings = new ArrayList<>();
    List<String> commands = new ArrayList<>();
    List<Boolean> verdicts = new ArrayList<>();
    for (int index = 0; index < lines.size(); index++) {
      String line = lines.get(index);
      Matcher heading = HEADING.matcher(line);
      Matcher setting = SETTING.matcher(line);
      if (setting.find()) {
        settings.add(new Setting(setting.group(1), setting.group(2), setting.group(3)));
      }
      if (heading.matches()) {
        String text = String.join("\n", below(lines, index, SCRIPT)).stripIndent();
        scripts.add(new Script(Optional.ofNullable(heading.group(1)), text));
      } else if (hold.matcher(line).find()) {
        verdicts.add(false);
        for (String detail : below(lines, index, "  ")) {
          if (detail.startsWith(NEXT + "bin/kafka-")) {
            commands.add(detail.substring(NEXT.length()));
          }
        }
      } else if (line.startsWith(unknown)) {
        verdicts.add(false);
      } else if (start.matcher(line).find()) {
        verdicts.add(true);
      }
    }
    return new PrintedAdvice(scripts, settings, commands, !verdicts.isEmpty() && verdicts.get(0));
  }

  /** The lines right after one that have at least this indentation. */
  private static List<String> below(List<String> lines, int index, String indentation) {
    int end = index + 1;
    while (end < lines.size() && lines.get(end).startsWith(indentation)) {
      end++;
    }
    return lines.subList(index + 1, end);
  }

  boolean hasSteps() {
    return start || !scripts.isEmpty() || !settings.isEmpty() || !commands.isEmpty();
  }
}

package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Values as short text. What is unknown is {@link #UNKNOWN}, never 0. */
public final class Words {
  public static final String UNKNOWN = "?";

  private static final int FEW = 5;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final DateTimeFormatter DATE_TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB"};

  private Words() {}

  /** With separators: {@code 8,812,004}. */
  public static String number(long number) {
    // String.format took half the time of a frame.
    StringBuilder text = new StringBuilder(Long.toString(number));
    for (int comma = text.length() - 3; comma > (number < 0 ? 1 : 0); comma -= 3) {
      text.insert(comma, ',');
    }
    return text.toString();
  }

  /** {@code 1 partition}, {@code 1,204 partitions}. */
  public static String count(long count, String noun) {
    return number(count) + " " + noun + (count == 1 ? "" : "s");
  }

  /** {@code 3}, {@code 3 and 4}, {@code 3, 4 and 5}. */
  public static String ids(Collection<Integer> brokers) {
    if (brokers.size() == 1) {
      return String.valueOf(brokers.iterator().next());
    }
    List<String> ids = brokers.stream().sorted().map(String::valueOf).toList();
    return ids.size() < 2
        ? String.join("", ids)
        : String.join(", ", ids.subList(0, ids.size() - 1)) + " and " + ids.get(ids.size() - 1);
  }

  /** {@code broker 3}, {@code brokers 3 and 4}. */
  public static String brokers(Collection<Integer> brokers) {
    return (brokers.size() == 1 ? "broker " : "brokers ") + ids(brokers);
  }

  /** {@code {3,4}}, as Kafka's tools write an ISR. */
  public static String set(Collection<Integer> brokers) {
    return brokers.stream().map(String::valueOf).collect(Collectors.joining(",", "{", "}"));
  }

  /** The first names, then how many more there are. */
  public static String few(Collection<String> names) {
    return few(names, FEW);
  }

  /** The same with so many names at most. */
  public static String few(Collection<String> names, int most) {
    String first = names.stream().limit(most).collect(Collectors.joining(", "));
    return names.size() <= most ? first : first + " and " + number(names.size() - most) + " more";
  }

  /** A moment in UTC, with its date unless it is that of {@code now}. */
  public static String time(Instant moment, Instant now) {
    boolean today = moment.truncatedTo(ChronoUnit.DAYS).equals(now.truncatedTo(ChronoUnit.DAYS));
    return (today ? TIME : DATE_TIME).format(moment);
  }

  /** {@code 2026-11-29 12:04:31Z}. */
  public static String moment(Instant moment) {
    return DATE_TIME.format(moment) + "Z";
  }

  /** {@code 512 B}, {@code 1.5 GiB}. */
  public static String size(long bytes) {
    double value = bytes;
    int unit = 0;
    while (value >= 1024 && unit < UNITS.length - 1) {
      value /= 1024;
      unit++;
    }
    long tenths = Math.round(value * 10);
    return unit == 0 ? bytes + " B" : tenths / 10 + "." + tenths % 10 + " " + UNITS[unit];
  }

  /** Short, and still good for a shell: {@code ~/plan.json}. */
  public static String path(Path path) {
    String text = (belowHome(path) ? home().relativize(path) : path).toString();
    return (belowHome(path) ? "~/" : "")
        + ShellWord.quote(text.startsWith("-") ? "./" + text : text, ShellWord.SYSTEM);
  }

  /** The same for a sentence, in which letters outside ASCII stay readable. */
  public static String place(Path path) {
    if (path.toString().chars().allMatch(letter -> letter <= '~')) {
      return path(path);
    }
    return belowHome(path) ? "~/" + home().relativize(path) : path.toString();
  }

  private static Path home() {
    return Path.of(System.getProperty("user.home", "/"));
  }

  /** The shell takes ~ from HOME, which under sudo or in a container is not Java's user.home. */
  private static boolean belowHome(Path path) {
    Path home = home();
    return home.getNameCount() > 0
        && home.toString().equals(System.getenv("HOME"))
        && path.startsWith(home);
  }

  /** One word of a shell command, quoted where the shell would split or expand it. */
  public static String shell(String word) {
    return ShellWord.quote(word, StandardCharsets.UTF_8);
  }

  /** The same for a word of another program, in which leading dashes make an option. */
  public static String option(String word) {
    String rest = word.replaceFirst("^-+", "");
    return word.substring(0, word.length() - rest.length()) + (rest.isEmpty() ? "" : shell(rest));
  }

  /** The path as Java takes it: {@code ~/} is known to shells only. */
  public static String withHome(String path) {
    String home = System.getenv().getOrDefault("HOME", home().toString());
    return path.startsWith("~/") ? home + path.substring(1) : path;
  }

  /** The verb behind such a {@link #count}. */
  public static String are(long count) {
    return count == 1 ? "is" : "are";
  }

  /** A time that nobody knows to the second: {@code ~20 s}, {@code ~6 min}, {@code ~1 h 10 min}. */
  public static String about(Duration duration) {
    return "~" + duration(duration);
  }

  /** {@code 20 s}, {@code 6 min}, {@code 1 h 10 min}. */
  public static String duration(Duration duration) {
    long seconds = Math.max(1, Math.round(duration.toMillis() / 1000.0));
    if (seconds < 90) {
      return "%d s".formatted(seconds);
    }
    long minutes = Math.round(seconds / 60.0);
    return minutes < 90
        ? "%d min".formatted(minutes)
        : "%d h %02d min".formatted(minutes / 60, minutes % 60);
  }

  /** {@code once}, {@code twice}, {@code 3 times}. */
  public static String times(int count) {
    return count == 1 ? "once" : count == 2 ? "twice" : count + " times";
  }

  /** All of them, with each topic named once: {@code audit-0; orders: 1, 3}. */
  public static String partitions(Collection<TopicPartition> ids) {
    return String.join("; ", byTopic(ids));
  }

  public static List<String> byTopic(Collection<TopicPartition> ids) {
    Map<String, List<String>> topics = new LinkedHashMap<>();
    ids.stream()
        .sorted()
        .forEach(id ->
            topics
                .computeIfAbsent(id.topic(), any -> new ArrayList<>())
                .add(String.valueOf(id.partition())));
    return topics.entrySet().stream()
        .map(entry ->
            entry.getKey()
                + (entry.getValue().size() == 1 ? "-" : ": ")
                + String.join(", ", entry.getValue()))
        .toList();
  }

  /** A shell variable stands for a pipe, which cannot be read a second time. */
  public static String clientProperties(Path file) {
    boolean pipe =
        file.startsWith("/dev/fd") || file.startsWith("/dev/stdin") || file.startsWith("/proc");
    return pipe ? "\"${COMMAND_CONFIG:?set it to a file with your --command-config}\"" : path(file);
  }

  public static String capital(String text) {
    return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
  }
}

package dev.kafkarecovery.kafka;

import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AdminClientConfig;

/** The keys that a message may name. Any other key could be a piece of a password. */
public final class SettingNames {
  public static final SettingNames CLIENT = new SettingNames(Set.of());

  private static final Pattern SECRET_KEY =
      Pattern.compile("(?i)password|secret|token|credential|jaas|user\\.info|\\.key$");
  private static final Pattern SECRET_SETTING =
      Pattern.compile("(?i)(password(\\.[^\\s=]*)?|secret|token|user\\.info)\\s*=");
  private static final Pattern VARIABLE_OR_QUERY = Pattern.compile("\\$\\{[^}]*+}|\\?\\S*+");
  private static final Pattern QUOTED =
      Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'");
  private static final Pattern SEPARATOR = Pattern.compile("[\\s=:]");

  private final Set<String> names = new HashSet<>(AdminClientConfig.configNames());

  /** Those of Kafka's client, and these. */
  public SettingNames(Set<String> more) {
    names.addAll(more);
  }

  static boolean secret(String key) {
    return SECRET_KEY.matcher(key).find();
  }

  /** The known key, without a prefix such as that of a listener. */
  Optional<String> of(String key) {
    return key.matches("config\\.providers\\.\\w+\\.class")
        ? Optional.of(key)
        : names.stream()
            .filter(name -> key.equals(name) || key.endsWith("." + name))
            .max(Comparator.comparingInt(String::length));
  }

  /** Says which value has swallowed another setting, if one has. */
  public Optional<String> joinedLines(Properties settings) {
    for (String key : new TreeSet<>(settings.stringPropertyNames())) {
      Optional<String> swallowed = swallowed(key, settings.getProperty(key));
      if (swallowed.isPresent()) {
        return Optional.of(
            ("the value of %s contains %s, so lines were probably joined: put each setting on its"
                    + " own line, without a backslash at its end (in YAML, use | instead of >)")
                .formatted(of(key).orElse("one setting"), swallowed.get()));
      }
    }
    return Optional.empty();
  }

  private Optional<String> swallowed(String key, String value) {
    // The options of a login module may have the names of settings.
    String text =
        key.endsWith("jaas.config")
            ? QUOTED.matcher(value).replaceAll("").replaceFirst("^[^;]*", "")
            : VARIABLE_OR_QUERY.matcher(value).replaceAll("");
    Optional<String> named =
        names.stream()
            .filter(name -> name.contains(".") && assigns(text, name))
            .min(Comparator.comparingInt(text::indexOf));
    if (named.isEmpty() && !secret(key) && SECRET_SETTING.matcher(text).find()) {
      return Optional.of("a setting with a secret");
    }
    return named.map(name -> "the setting " + name);
  }

  private static boolean assigns(String text, String name) {
    int at = text.indexOf(name);
    return at >= 0 && SEPARATOR.matcher(text).region(at + name.length(), text.length()).lookingAt();
  }
}

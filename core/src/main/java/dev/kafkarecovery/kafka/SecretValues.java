package dev.kafkarecovery.kafka;

import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.security.UnrecoverableKeyException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.login.LoginException;
import org.apache.kafka.common.KafkaException;

/**
 * Replaces the values of settings in Kafka's messages by their keys. In a damaged file a password
 * can be part of any value, so only Kafka's own words, numbers and addresses stay.
 */
public final class SecretValues {
  private static final Pattern VOCABULARY =
      Pattern.compile(
          "(?i)true|false|(sasl_)?(ssl|plaintext)|tls(v1\\.\\d)?|plain|scram-sha-(256|512)|gssapi"
              + "|oauthbearer|aws_msk_iam|jks|pkcs12|pem|https?|file|kafka|required|username"
              + "|password|[\\w.]+LoginModule|\\p{Punct}{0,2}");
  private static final Pattern NUMBER_OR_ADDRESSES =
      Pattern.compile("-?\\d{1,5}|(?:(?:\\w+://)?(?:[\\w.-]*+|\\[[\\w:.%]++]):\\d{1,5}[, ]*+)++");

  /** Kafka quotes elements of lists, options of JAAS and parts of URLs and variables as well. */
  private static final Pattern DELIMITER = Pattern.compile("[\\s\\p{Cntrl},;=:\"'{}?&@]+");

  private static final Pattern COMMENT = Pattern.compile("(^|\\s)#");
  private static final int MAX_CAUSES = 20;

  /** Of all instances, since a process has one log. */
  private static final Map<String, String> LOGGED = new ConcurrentHashMap<>();

  private final Map<String, String> labels = new HashMap<>();
  private final Set<String> commented = new TreeSet<>();

  public SecretValues(Map<?, ?> settings, SettingNames names) {
    settings.forEach((key, value) -> add(key.toString(), value.toString().strip(), names));
    LOGGED.putAll(labels);
  }

  private void add(String key, String value, SettingNames names) {
    if (!SettingNames.secret(key) && NUMBER_OR_ADDRESSES.matcher(value).matches()) {
      return;
    }
    String label = "<" + names.of(key).orElse("a value") + ">";
    Stream.concat(Stream.of(value), DELIMITER.splitAsStream(value))
        // Java prints a path without repeated and trailing slashes.
        .flatMap(piece -> Stream.of(piece, piece.replaceAll("/(?=/|$)", "")))
        .filter(piece -> !VOCABULARY.matcher(piece).matches())
        .forEach(piece -> labels.putIfAbsent(piece, label));
    labels.replace(value, label);
    if (COMMENT.matcher(value).find()) {
      names.of(key).ifPresent(commented::add);
    }
  }

  /** Hides the values of all settings that this process has used. */
  public static String hideInLog(String text) {
    return hide(text, LOGGED);
  }

  String hide(String text) {
    return hide(text, labels);
  }

  private static String hide(String text, Map<String, String> labels) {
    Map<String, String> found = new HashMap<>();
    String lower = text.toLowerCase(Locale.ROOT);
    labels.forEach((piece, label) -> {
      if (lower.contains(piece.toLowerCase(Locale.ROOT))) {
        found.put(piece.toLowerCase(Locale.ROOT), label);
        // The lower case of a letter can be two characters, which no longer match it.
        found.put(piece, label);
      }
    });
    if (found.isEmpty()) {
      return text;
    }
    String pieces =
        found.keySet().stream()
            .sorted(Comparator.comparingInt(String::length).reversed())
            .map(Pattern::quote)
            .collect(Collectors.joining("|"));
    return Pattern.compile("(?iu)(?<!\\p{Alnum})(?:" + pieces + ")(?!\\p{Alnum})")
        .matcher(text)
        .replaceAll(piece ->
            Matcher.quoteReplacement(
                found.getOrDefault(piece.group().toLowerCase(Locale.ROOT), "<a value>")));
  }

  /** A copy for stack traces. */
  Throwable hide(Throwable failure) {
    Throwable copy = null;
    List<Throwable> chain = chain(failure);
    for (int i = chain.size() - 1; i >= 0; i--) {
      Throwable original = chain.get(i);
      copy =
          new Throwable(
              original.getClass().getName() + ": " + hide(String.valueOf(original.getMessage())),
              copy);
      copy.setStackTrace(original.getStackTrace());
    }
    return Objects.requireNonNull(copy);
  }

  private static List<Throwable> chain(Throwable failure) {
    List<Throwable> chain = new ArrayList<>();
    for (Throwable cause = failure;
        cause != null && chain.size() < MAX_CAUSES;
        cause = cause.getCause()) {
      chain.add(cause);
    }
    return chain;
  }

  /** Why Kafka refused the settings. */
  public String explain(RuntimeException failure) {
    Throwable kafka = failure;
    while (kafka.getCause() instanceof KafkaException deeper) {
      kafka = deeper;
    }
    String said = hide(String.valueOf(kafka.getMessage()));
    Throwable cause = kafka.getCause();
    if (cause instanceof LoginException) {
      // The whole stack trace is in its message.
      said =
          "login failed: "
              + said.lines().findFirst().orElse("").replaceAll("^(\\S+Exception: )+", "");
      if (said.contains("Krb5LoginModule")) {
        said += "; Kerberos needs the Java modules jdk.security.auth and jdk.security.jgss";
      }
    } else if (cause instanceof NoSuchFileException) {
      said += ": the file does not exist";
    } else if (cause instanceof AccessDeniedException) {
      said += ": permission denied";
    } else if (chain(kafka).stream().anyMatch(UnrecoverableKeyException.class::isInstance)) {
      said += ": its password is wrong";
    } else if (cause != null && cause.getMessage() != null) {
      String why = hide(cause.getMessage());
      said += said.contains(why) ? "" : ": " + why;
    }
    return said + commentHint();
  }

  /** A clause to append to a failure; empty if no value seems to end in a comment. */
  String commentHint() {
    return commented.isEmpty()
        ? ""
        : "; the # in %s is part of the value: put comments on their own lines"
            .formatted(String.join(", ", commented));
  }
}

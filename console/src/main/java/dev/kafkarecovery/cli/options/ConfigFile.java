package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.store.SettingsFile;
import dev.kafkarecovery.store.SettingsFile.Setting;
import dev.kafkarecovery.store.SettingsWriter;
import dev.kafkarecovery.text.ShellWord;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Values of options in {@code $XDG_CONFIG_HOME/kafka-recovery-console/config.properties}: {@code
 * theme=light} for all clusters, {@code cluster.prod-eu-1.bootstrap-server=b1:9092} for one that
 * {@code --cluster prod-eu-1} names. The command line goes before the file. Name, theme, read-only
 * and the sources of progress can also be set by cluster ID.
 */
public final class ConfigFile implements IDefaultValueProvider {
  private static final String CLUSTER = "--cluster";
  public static final String CURRENT = "current-cluster";
  public static final String VARIABLE = "KAFKA_RECOVERY_CLUSTER";

  /** With one of these, the command line says what to work on, and no current cluster applies. */
  private static final List<String> OTHER_TARGETS =
      List.of("--bootstrap-server", "--kubernetes", "--snapshot");

  private static final String PREFIX = "cluster.";
  private static final Set<String> SWITCHES = Set.of("jmx-tls", "read-only");
  private static final Set<String> PATHS =
      Set.of(
          "addon-config",
          "broker-log",
          "command-config",
          "dump-folder",
          "journal",
          "progress-password-file",
          "salvage-dir",
          "theme");
  private static final Set<String> OTHERS =
      Set.of(
          "addon",
          "addon-keys",
          "bootstrap-server",
          "broker-log-command",
          "broker-shell",
          "connect-via",
          "jmx",
          "json-version",
          "kube-context",
          "kube-selector",
          "kubernetes",
          "metrics-names",
          "metrics-url",
          "progress-user",
          "refresh-interval-ms",
          "rpc-keys");
  private static final List<String> SETTINGS =
      Stream.of(SWITCHES, PATHS, OTHERS).flatMap(Set::stream).sorted().toList();

  /** Any other line may be the rest of a value, and so hold a secret. */
  private static final Pattern ASSIGNMENT = Pattern.compile("\\s*[\\w.-]+\\s*=\\s*[^\\s=]");

  private static final Pattern KEY = Pattern.compile("\\s*(?:[^\\s=:\\\\]|\\\\.)*+\\s*[=:]?\\s*");
  private static final Pattern COMMENT = Pattern.compile("(^|\\s)#");

  /** A name such as {@code Payments #2} stays. */
  private static final Pattern COMMENT_IN_NAME = Pattern.compile("(^|\\s)#(\\s|$)");

  private static final Pattern SWALLOWED =
      Pattern.compile(
          "(^|\\s)(cluster\\.\\S+\\.name|(cluster\\.\\S+\\.)?(%s|[\\w.-]*(password|secret|token)))\\s*(=|:\\s)|metrics-url[\\s=:]"
              .formatted(String.join("|", SETTINGS)));

  private final Path file;
  private final Map<String, String> variables;
  private final List<String> arguments;
  private final Map<String, String> values = new TreeMap<>();
  private final Set<String> clusters = new TreeSet<>();
  private final String cluster;
  private final List<String> warnings = new ArrayList<>();

  /** The keys whose values the running command took. */
  private final Set<String> used = new TreeSet<>();

  /**
   * Reads the file, if there is one.
   *
   * @throws UsageException for a setting or a cluster that does not exist
   */
  public ConfigFile(Map<String, String> variables, String... arguments) {
    this(variables, List.of(arguments), /* choosing= */ true);
  }

  /** The file alone, whichever cluster is the current one. */
  public static ConfigFile withoutCluster(Map<String, String> variables) {
    return new ConfigFile(variables, List.of(), /* choosing= */ false);
  }

  private ConfigFile(Map<String, String> variables, List<String> arguments, boolean choosing) {
    this.variables = variables;
    this.arguments = arguments;
    file = Environment.folder(variables, "XDG_CONFIG_HOME", ".config").resolve("config.properties");
    if (Files.exists(file)) {
      read();
    }
    Optional<String> named = named(arguments).map(ShellWord::read);
    boolean ownTarget = OTHER_TARGETS.stream().anyMatch(this::typed);
    cluster = named.orElse(choosing && !ownTarget ? current() : "");
    // With an address of its own on the command line, it is only a name to show.
    if (!cluster.isEmpty()
        && !clusters.contains(cluster)
        && !typed("--bootstrap-server")
        && !typed("--kubernetes")) {
      throw new UsageException(
          "%s: %s has no cluster %s%s"
              .formatted(
                  named.isPresent() ? CLUSTER : currentByVariable() ? VARIABLE : CURRENT,
                  file,
                  cluster,
                  clusters.isEmpty()
                      ? ""
                      : "; configured clusters: " + String.join(", ", clusters)));
    }
  }

  /** The configuration that a running command was given. */
  public static ConfigFile of(@Nullable CommandSpec command) {
    return (ConfigFile) Objects.requireNonNull(command).defaultValueProvider();
  }

  /** The cluster for commands that name none; empty if there is none. */
  public String current() {
    return currentByVariable()
        ? variables.getOrDefault(VARIABLE, "").strip()
        : values.getOrDefault(CURRENT, "");
  }

  public boolean currentByVariable() {
    return !variables.getOrDefault(VARIABLE, "").isBlank();
  }

  /** Where each cluster is that can be chosen by its name. */
  public Map<String, String> places() {
    Map<String, String> places = byCluster("bootstrap-server");
    Map<String, String> contexts = byCluster("kube-context");
    String otherwise = values.getOrDefault("kube-context", "that is current");
    byCluster("kubernetes")
        .forEach((name, place) ->
            places.put(
                name,
                "Kubernetes %s, in the context %s"
                    .formatted(place, contexts.getOrDefault(name, otherwise))));
    return places;
  }

  /** About lines that have no effect. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  private void read() {
    Map<String, Deque<Setting>> lastFirst = new TreeMap<>();
    for (Setting line : SettingsFile.settings(file)) {
      lastFirst.computeIfAbsent(line.key(), key -> new ArrayDeque<>()).push(line);
    }
    for (Deque<Setting> lines : lastFirst.values()) {
      Setting last = lines.pop();
      take(last);
      for (Setting earlier : lines) {
        if (!earlier.value().equals(last.value()) && !combine(earlier)) {
          warnings.add(
              "%s, line %d is ignored: line %d sets %s again"
                  .formatted(file, earlier.line(), last.line(), last.key()));
        }
      }
    }
  }

  /** Adds an earlier line for other brokers, as a repeated option does. False if it is not one. */
  private boolean combine(Setting earlier) {
    if (!earlier.quoted() && ambiguity(earlier).isPresent()) {
      return false;
    }
    Optional<String> both =
        HostOptions.combined(
            setting(earlier.key()), earlier.value(), values.getOrDefault(earlier.key(), ""));
    both.ifPresent(value -> values.put(earlier.key(), value));
    return both.isPresent();
  }

  private void take(Setting given) {
    String key = given.key();
    String value = given.value();
    String setting = setting(key);
    boolean ofCluster = key.startsWith(PREFIX) && key.lastIndexOf('.') > PREFIX.length();
    if (ofCluster
        ? !SETTINGS.contains(setting) && !setting.equals("name")
        : !SETTINGS.contains(key) && !key.equals(CURRENT)) {
      throw new UsageException(
          ("%s, line %d: unknown setting%s; valid settings are %s, optionally prefixed with"
                  + " cluster.NAME.")
              .formatted(
                  file,
                  given.line(),
                  ASSIGNMENT.matcher(given.written()).lookingAt() ? " " + key : "",
                  String.join(", ", SETTINGS)));
    }
    if (PATHS.contains(setting) && (value.equals("~") || value.startsWith("~/"))) {
      value = variables.getOrDefault("HOME", System.getProperty("user.home")) + value.substring(1);
    }
    // A path that exists is meant as it is written.
    if (!given.quoted() && !(PATHS.contains(setting) && new File(value).exists())) {
      Optional<String> ambiguity = ambiguity(given);
      if (ambiguity.isPresent()) {
        throw new UsageException(ambiguity.get());
      }
    }
    if (ofCluster) {
      clusters.add(key.substring(PREFIX.length(), key.lastIndexOf('.')));
    }
    values.put(key, SWITCHES.contains(setting) ? String.valueOf(isOn(key, value)) : value);
  }

  /** Why the line may not mean what it says. */
  private Optional<String> ambiguity(Setting given) {
    Matcher key = KEY.matcher(given.written());
    String written = key.lookingAt() ? given.written().substring(key.end()) : given.written();
    String place = "%s, line %d: the value of %s".formatted(file, given.line(), given.key());
    if ((setting(given.key()).equals("name") ? COMMENT_IN_NAME : COMMENT).matcher(written).find()) {
      return Optional.of(
          place
              + " is ambiguous, since # starts a comment only at the start of a line: move the"
              + " comment to its own line, or put the value in quotes if the # is part of it");
    }
    if (SWALLOWED.matcher(written).find()) {
      return Optional.of(
          place
              + " contains another setting, so lines were probably joined: put each setting on its"
              + " own line, without a backslash at its end, or put the value in quotes");
    }
    return Optional.empty();
  }

  private static String setting(String key) {
    return key.substring(key.lastIndexOf('.') + 1);
  }

  /** A key without a value is on, like a flag on the command line. */
  private boolean isOn(String key, String value) {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "", "true", "yes", "on", "1" -> true;
      case "false", "no", "off", "0" -> false;
      default -> throw new UsageException("%s: %s must be true or false".formatted(file, key));
    };
  }

  private static Optional<String> named(List<String> arguments) {
    int at = arguments.indexOf(CLUSTER);
    return at >= 0 && at + 1 < arguments.size()
        ? Optional.of(arguments.get(at + 1))
        : arguments.stream()
            .filter(argument -> argument.startsWith(CLUSTER + "="))
            .map(argument -> argument.substring(CLUSTER.length() + 1))
            .findFirst();
  }

  /** Whether the command line has this option. */
  public boolean typed(String option) {
    return arguments.stream()
        .anyMatch(argument -> argument.equals(option) || argument.startsWith(option + "="));
  }

  /** The value of {@code cluster.X.setting} for each X that has one. */
  public Map<String, String> byCluster(String setting) {
    Map<String, String> found = new TreeMap<>();
    for (String id : clusters) {
      String value = values.getOrDefault(PREFIX + id + "." + setting, "");
      if (!value.isEmpty()) {
        found.put(id, value);
      }
    }
    return found;
  }

  /** The value set for this cluster ID, unless the command line or {@code --cluster} has one. */
  Optional<String> byId(String clusterId, String setting) {
    if (typed("--" + setting) || values.containsKey(PREFIX + cluster + "." + setting)) {
      return Optional.empty();
    }
    String key = PREFIX + clusterId + "." + setting;
    Optional<String> value = Optional.ofNullable(values.get(key));
    if (value.isPresent()) {
      used.add(key);
    }
    return value;
  }

  /**
   * The IDs that the settings give the chosen cluster's name, and that name if it is among these
   * IDs.
   */
  public Set<String> idsOfCluster(Collection<String> known) {
    Map<String, String> names = byCluster("name");
    names.values().removeIf(name -> !name.equals(cluster));
    Set<String> ids = new TreeSet<>(names.keySet());
    ids.remove(cluster);
    if (known.contains(cluster)) {
      ids.add(cluster);
    }
    return ids;
  }

  /** Whether any cluster has a shell of its own, which applies once its ID is known. */
  public boolean anyClusterHasShell() {
    return values.keySet().stream()
        .anyMatch(key -> key.startsWith(PREFIX) && key.endsWith(".broker-shell"));
  }

  /** Saves a setting under the name given by {@code --cluster}, or else under the cluster ID. */
  public void save(String clusterId, String setting, String value) {
    // Unescaped, such a value would be refused as two joined lines.
    String special = SWALLOWED.matcher(value).find() ? "=: " : "";
    SettingsWriter.set(
        file, PREFIX + (cluster.isEmpty() ? clusterId : cluster) + "." + setting, value, special);
  }

  /** The keys whose values the running command has taken so far. */
  public List<String> usedKeys() {
    return List.copyOf(used);
  }

  public Path file() {
    return file;
  }

  /** Names a cluster's key and this file, for messages. */
  public String place(String clusterId, String setting) {
    return "%s%s.%s in %s".formatted(PREFIX, clusterId, setting, file);
  }

  /** The key that makes the cluster with this ID read-only, if there is one. */
  Optional<String> readOnly(String clusterId) {
    return "true".equals(byCluster("read-only").get(clusterId))
        ? Optional.of(place(clusterId, "read-only"))
        : Optional.empty();
  }

  /** Adds the key and the file to an error about an option or path that came from here. */
  public String explain(String error) {
    Set<String> words = Set.copyOf(List.of(error.split("[\\s':;,()]+", -1)));
    for (String key : used) {
      String value = values.getOrDefault(key, "");
      if (words.contains("--" + setting(key))
          || (value.contains("/") && PATHS.contains(setting(key)) && error.contains(value))) {
        return "%s (set by %s in %s)".formatted(error, key, file);
      }
    }
    return error;
  }

  @Override
  public @Nullable String defaultValue(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option)
        || Stream.of(option.names()).anyMatch(this::typed)) {
      return null;
    }
    String name = option.names()[0].replaceAll("^--", "");
    if (name.equals("cluster")) {
      return cluster.isEmpty() ? null : cluster;
    }
    // A typed address or namespace must not be mixed with the other of the file's default cluster.
    boolean otherTarget =
        name.equals("kubernetes")
            ? typed("--bootstrap-server") || typed("--snapshot")
            : name.equals("bootstrap-server") && typed("--kubernetes");
    boolean ownTarget =
        (name.equals("kubernetes") || name.equals("bootstrap-server"))
            && places().containsKey(cluster);
    if ((otherTarget || ownTarget) && !values.containsKey(PREFIX + cluster + "." + name)) {
      return null;
    }
    if (name.equals("json-version")
        && !variables.getOrDefault(JsonVersion.VARIABLE, "").isBlank()) {
      return variables.get(JsonVersion.VARIABLE);
    }
    return value(name).orElse(null);
  }

  /** The value of a setting for the chosen cluster, or else for all clusters. */
  Optional<String> value(String name) {
    String own = PREFIX + cluster + "." + name;
    String key = values.containsKey(own) ? own : name;
    String value = values.getOrDefault(key, "");
    if (value.isEmpty()) {
      return Optional.empty();
    }
    used.add(key);
    return Optional.of(value);
  }
}

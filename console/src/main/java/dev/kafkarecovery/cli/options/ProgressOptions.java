package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.host.Tunnel;
import dev.kafkarecovery.node.progress.JmxSource;
import dev.kafkarecovery.node.progress.PrometheusSource;
import dev.kafkarecovery.node.progress.RecoverySource;
import dev.kafkarecovery.node.progress.SourceAddresses;
import dev.kafkarecovery.text.Words;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** The JMX and exporter options: a picocli mixin. Every command accepts them. */
public final class ProgressOptions {
  /** The password of {@code --progress-user}, where no file has it. */
  public static final String PASSWORD_VARIABLE = "KAFKA_RECOVERY_PROGRESS_PASSWORD";

  @Option(
      names = "--jmx",
      paramLabel = "<addresses>",
      hidden = true,
      description =
          "Read log recovery progress over JMX: a port such as 9999, or ID=HOST:PORT,... per broker.")
  private String jmx = "";

  // Without the fallback, the flag would turn off what the configuration turns on.
  @Option(
      names = "--jmx-tls",
      fallbackValue = "true",
      hidden = true,
      description = "Use TLS for JMX, with the stores of --command-config.")
  private boolean jmxTls;

  @Option(
      names = "--metrics-url",
      paramLabel = "<addresses>",
      hidden = true,
      description =
          "Read log recovery progress from a Prometheus exporter: a URL such as http://{host}:9404/metrics.")
  private String metricsUrl = "";

  @Option(
      names = "--metrics-names",
      paramLabel = "<meaning=name,...>",
      hidden = true,
      description = "Custom metric names (docs/reference/stopped-brokers.md).")
  private String metricsNames = "";

  @Option(
      names = "--progress-user",
      paramLabel = "<user>",
      hidden = true,
      description = "User name for JMX or the exporter.")
  private String user = "";

  @Option(
      names = "--progress-password-file",
      paramLabel = "<file>",
      hidden = true,
      description = "File with that user's password. Alternatively, set " + PASSWORD_VARIABLE + ".")
  private @Nullable Path passwordFile;

  /** Each file is read once, since it may be a pipe. */
  private final Map<Path, String> passwords = new ConcurrentHashMap<>();

  /** Lists the options in the help of a command that shows log recovery. */
  public static final class Listed implements IModelTransformer {
    @Override
    public CommandSpec transform(CommandSpec command) {
      for (String name :
          List.of(
              "--jmx",
              "--jmx-tls",
              "--metrics-url",
              "--metrics-names",
              "--progress-user",
              "--progress-password-file",
              "--addon",
              "--addon-config")) {
        OptionSpec option = command.findOption(name);
        command.remove(option).addOption(option.toBuilder().hidden(false).build());
      }
      return command;
    }
  }

  /** Takes the settings of this cluster ID; true if the configuration has any. */
  public boolean select(ConfigFile config, String clusterId) {
    Map<String, Consumer<String>> setters =
        Map.of(
            "jmx",
            value -> jmx = value,
            "jmx-tls",
            value -> jmxTls = Boolean.parseBoolean(value),
            "metrics-url",
            value -> metricsUrl = value,
            "metrics-names",
            value -> metricsNames = value,
            "progress-user",
            value -> user = value,
            "progress-password-file",
            value -> passwordFile = value.isEmpty() ? null : Path.of(value));
    setters.forEach((setting, setter) -> config.byId(clusterId, setting).ifPresent(setter));
    return setters.keySet().stream()
        .anyMatch(setting -> config.byId(clusterId, setting).isPresent());
  }

  /** In the order in which they are asked. */
  List<SourceAddresses> configured() {
    return Stream.of(
            new SourceAddresses(SourceAddresses.Kind.JMX, jmx),
            new SourceAddresses(SourceAddresses.Kind.EXPORTER, metricsUrl))
        .filter(source -> !source.text().isEmpty())
        .toList();
  }

  /** Replaces the addresses of that kind. */
  void use(SourceAddresses addresses) {
    if (addresses.kind() == SourceAddresses.Kind.JMX) {
      jmx = addresses.text();
    } else {
      metricsUrl = addresses.text();
    }
  }

  /** These options, without the addresses that may hold a secret. */
  String asTyped() {
    StringBuilder options = new StringBuilder();
    for (SourceAddresses source : configured()) {
      boolean plain = source.text().replaceAll("https?://|/metrics", "").matches("[\\w.:=,{}-]+");
      if (plain) {
        options.append(" --%s %s".formatted(source.kind().setting(), Words.shell(source.text())));
      }
    }
    if (options.isEmpty()) {
      return "";
    }
    options.append(jmxTls ? " --jmx-tls" : "");
    options.append(metricsNames.isEmpty() ? "" : " --metrics-names " + Words.shell(metricsNames));
    options.append(hasLogin() ? " --progress-user " + Words.shell(user) : "");
    options.append(
        passwordFile == null ? "" : " --progress-password-file " + Words.path(passwordFile));
    // A pipe cannot be read a second time.
    return passwordFile == null || Files.isRegularFile(passwordFile) ? options.toString() : "";
  }

  boolean hasLogin() {
    return !user.isEmpty();
  }

  /** Prepares a source with the configured login, and the TLS stores of the client properties. */
  RecoverySource source(
      SourceAddresses addresses,
      Properties client,
      Map<String, String> variables,
      PrometheusSource.Routes routes) {
    if (addresses.kind() == SourceAddresses.Kind.JMX && Tunnel.of(client).isPresent()) {
      return (broker, timeLimit) ->
          Observed.unknown(
              Observed.Reason.UNSUPPORTED,
              "JMX does not work through --connect-via or --kubernetes; use --broker-shell, --broker-log-command or --metrics-url");
    }
    if (jmxTls || addresses.text().contains("https:")) {
      TrustStore.hand(client);
    }
    String password =
        passwordFile == null
            ? variables.getOrDefault(PASSWORD_VARIABLE, "")
            : passwords.computeIfAbsent(
                passwordFile, file -> ClientProperties.firstLine(file, "--progress-password-file"));
    return addresses.kind() == SourceAddresses.Kind.JMX
        ? new JmxSource(addresses.text(), user, password, jmxTls)
        : new PrometheusSource(addresses.text(), metricsNames, user, password, routes);
  }
}

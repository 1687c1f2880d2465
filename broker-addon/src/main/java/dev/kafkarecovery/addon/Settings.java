package dev.kafkarecovery.addon;

import dev.kafkarecovery.kafka.SecretValues;
import dev.kafkarecovery.kafka.SettingNames;
import dev.kafkarecovery.kafka.rpc.RpcCodes;
import dev.kafkarecovery.store.FileContent;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.FileKind;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;

/** The settings file. Names are Kafka's own; those that Kafka lacks begin with {@code addon.}. */
final class Settings {
  private static final String OWN = "addon.";
  private static final String JOURNAL = "addon.journal";
  private static final String SLOW_CLIENT = "addon.slow.client.ms";
  private static final String MAX_CONNECTIONS = "max.connections";
  private static final String MAX_IDLE = "connections.max.idle.ms";
  private static final String MAX_REQUEST = "socket.request.max.bytes";
  private static final String ALLOW_ANYBODY = "addon.allow.unauthenticated.non.loopback";
  private static final String READERS = "addon.read.principals";
  private static final String ELECTORS = "addon.elect.principals";
  private static final String CLIENT_CONFIG = "addon.client.config";
  private static final String ELECT_KEY = "addon.api.key.elect.leaders";

  /** The users of SCRAM, one a setting. */
  private static final String SCRAM_PASSWORD = "addon.scram.password.";

  /** A comma separates only before the next principal: a certificate's name has commas too. */
  private static final Pattern PRINCIPAL_SEPARATOR =
      Pattern.compile("\\s*(?:;|(?<!\\\\),(?=\\s*(?:\\w+:|\\*\\s*(?:,|$)|$)))\\s*");

  private static final String ANYBODY = "*";

  private static final ConfigDef DEFINITION = definition();
  private static final SettingNames NAMES = new SettingNames(DEFINITION.names());

  private final AbstractConfig config;
  private final SecretValues secrets;
  private final Map<String, String> scramPasswords = new HashMap<>();
  private final List<Listener> listeners;

  private static ConfigDef definition() {
    ConfigDef definition = new ConfigDef(BrokerSecurityConfigs.CONFIG_DEF);
    define(definition, JOURNAL, ConfigDef.Type.STRING, "");
    defineLimit(definition, SLOW_CLIENT, ConfigDef.Type.LONG, 10_000L, Range.atLeast(100));
    defineLimit(definition, MAX_CONNECTIONS, ConfigDef.Type.INT, 20, Range.between(1, 10_000));
    defineLimit(definition, MAX_IDLE, ConfigDef.Type.LONG, 600_000L, Range.atLeast(1));
    // An election of 1,000 topics with the longest names takes half of the default.
    defineLimit(
        definition,
        MAX_REQUEST,
        ConfigDef.Type.INT,
        512 * 1024,
        Range.between(1_024, 16 * 1024 * 1024));
    define(definition, Listener.PROTOCOL_MAP, ConfigDef.Type.LIST, "");
    define(definition, Listener.SETTING, ConfigDef.Type.LIST, "PLAINTEXT://127.0.0.1:9095");
    define(definition, ALLOW_ANYBODY, ConfigDef.Type.BOOLEAN, false);
    define(definition, READERS, ConfigDef.Type.STRING, ANYBODY);
    define(definition, ELECTORS, ConfigDef.Type.STRING, "");
    define(definition, CLIENT_CONFIG, ConfigDef.Type.STRING, "");
    define(
        definition, RpcCodes.LOG_INFO_SETTING, ConfigDef.Type.SHORT, RpcCodes.GET_REPLICA_LOG_INFO);
    define(
        definition,
        RpcCodes.RECOVERY_SETTING,
        ConfigDef.Type.SHORT,
        RpcCodes.DESCRIBE_LOG_RECOVERY);
    define(definition, ELECT_KEY, ConfigDef.Type.SHORT, RpcCodes.ELECT_LEADERS);
    return definition;
  }

  Settings(Properties properties) {
    secrets = new SecretValues(properties, NAMES);
    for (String name : properties.stringPropertyNames()) {
      if (name.startsWith(SCRAM_PASSWORD)) {
        scramPasswords.put(name.substring(SCRAM_PASSWORD.length()), properties.getProperty(name));
      } else if (name.startsWith(OWN) && !DEFINITION.names().contains(name)) {
        // A slip in the name of a right must not go unnoticed.
        throw new AddOnException(
            "there is no setting " + withoutPassword(name) + "; see docs/reference/addon.md");
      } else if (name.startsWith(OWN) && properties.getProperty(name).matches("(.*\\s)?#.*")) {
        BrokerLog.say(
            "the # in " + name + " is part of the value: put comments on their own lines");
      }
    }
    try {
      config = new AbstractConfig(DEFINITION, properties, /* doLog= */ false);
      Map<String, String> protocols = Listener.protocols(config.getList(Listener.PROTOCOL_MAP));
      listeners =
          config.getList(Listener.SETTING).stream()
              .map(text -> Listener.parse(text, protocols))
              .toList();
    } catch (KafkaException | IllegalArgumentException e) {
      throw new AddOnException("settings: " + secrets.explain(e));
    }
    if (listeners.isEmpty()
        || listeners.stream().map(Listener::name).distinct().count() < listeners.size()) {
      throw new AddOnException("listeners must name at least one listener, and each only once");
    }
    listeners.forEach(this::checkAccess);
  }

  /** Where the equals sign is missing, the password is part of the name. */
  private static String withoutPassword(String name) {
    return name.replaceFirst("(?s)(scram|pass).+", "$1...");
  }

  private void checkAccess(Listener listener) {
    if (!listener.address().getAddress().isLoopbackAddress()
        && !authenticates(listener)
        && !config.getBoolean(ALLOW_ANYBODY)) {
      throw new AddOnException(
          ("%s would answer anybody who reaches it: use SASL_SSL, or SSL with"
                  + " ssl.client.auth=required, or listen on 127.0.0.1, or set %s=true")
              .formatted("the listener " + listener.name().value(), ALLOW_ANYBODY));
    }
  }

  private static void define(ConfigDef definition, String name, ConfigDef.Type type, Object value) {
    definition.define(name, type, value, Importance.MEDIUM, "");
  }

  private static void defineLimit(
      ConfigDef definition, String name, ConfigDef.Type type, Object value, Range range) {
    definition.define(name, type, value, range, Importance.MEDIUM, "");
  }

  private boolean authenticates(Listener listener) {
    return switch (listener.protocol()) {
      case PLAINTEXT -> false;
      case SASL_PLAINTEXT, SASL_SSL -> true;
      case SSL ->
          "required"
              .equals(
                  config
                      .valuesWithPrefixOverride(listener.name().configPrefix())
                      .get(BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG));
    };
  }

  /**
   * Reads the settings.
   *
   * @param file empty for the defaults
   */
  static Settings load(String file) {
    return new Settings(file.isEmpty() ? new Properties() : properties(file));
  }

  private static Properties properties(String file) {
    Properties properties = new Properties();
    try {
      byte[] bytes = FileContent.of(Path.of(file), FileKind.SETTINGS).bytes();
      // A byte order mark would hide the first setting.
      properties.load(
          new StringReader(
              StandardCharsets.UTF_8
                  .newDecoder()
                  .decode(ByteBuffer.wrap(bytes))
                  .toString()
                  .replaceFirst("^\ufeff", "")));
      Optional<String> joined = NAMES.joinedLines(properties);
      if (joined.isPresent()) {
        throw new AddOnException("in %s, %s".formatted(file, joined.get()));
      }
      return properties;
    } catch (FileException e) {
      throw new AddOnException(String.valueOf(e.getMessage()));
    } catch (IOException | IllegalArgumentException e) {
      throw new AddOnException(file + " cannot be read: " + e.getClass().getSimpleName());
    }
  }

  /** What Kafka's classes read: {@code ssl.*}, {@code sasl.*}, {@code listener.name.*}. */
  AbstractConfig kafka() {
    return config;
  }

  /** Why Kafka refused these settings, without their values. */
  String explain(KafkaException failure) {
    return secrets.explain(failure);
  }

  List<Listener> listeners() {
    return listeners;
  }

  int maxConnections() {
    return config.getInt(MAX_CONNECTIONS);
  }

  int maxRequestBytes() {
    return config.getInt(MAX_REQUEST);
  }

  long maxIdleMs() {
    return config.getLong(MAX_IDLE);
  }

  long slowClientMs() {
    return config.getLong(SLOW_CLIENT);
  }

  /** The journal of elections; empty for the broker's log. */
  Optional<Path> journal() {
    return Optional.of(config.getString(JOURNAL)).filter(file -> !file.isEmpty()).map(Path::of);
  }

  Map<String, String> scramPasswords() {
    return scramPasswords;
  }

  boolean mayRead(String principal) {
    return allows(READERS, principal);
  }

  boolean mayElect(String principal) {
    return allows(ELECTORS, principal);
  }

  private boolean allows(String setting, String principal) {
    List<String> allowed = List.of(PRINCIPAL_SEPARATOR.split(config.getString(setting), -1));
    return allowed.contains(principal) || allowed.contains(ANYBODY);
  }

  /** The client properties to elect with. Read each time: a new password needs no restart. */
  Properties clientProperties() {
    String file = config.getString(CLIENT_CONFIG);
    if (file.isEmpty()) {
      throw new AddOnException("this add-on has no " + CLIENT_CONFIG + " to elect with");
    }
    if (!new File(file).canRead()) {
      throw new AddOnException(CLIENT_CONFIG + " must name a readable file");
    }
    return properties(file);
  }

  short logInfoKey() {
    return config.getShort(RpcCodes.LOG_INFO_SETTING);
  }

  short recoveryKey() {
    return config.getShort(RpcCodes.RECOVERY_SETTING);
  }

  short electKey() {
    return config.getShort(ELECT_KEY);
  }
}

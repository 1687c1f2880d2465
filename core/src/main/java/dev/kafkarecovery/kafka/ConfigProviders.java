package dev.kafkarecovery.kafka;

import java.util.Properties;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/** Applies {@code config.providers} for settings that are used outside Kafka's client. */
public final class ConfigProviders {
  private ConfigProviders() {}

  /**
   * The properties with variables such as {@code ${file:/path:key}} replaced.
   *
   * @throws ClusterException if a provider fails
   */
  public static Properties resolve(Properties given) {
    if (!given.containsKey(AbstractConfig.CONFIG_PROVIDERS_CONFIG)) {
      return given;
    }
    SecretValues secrets = new SecretValues(given, SettingNames.CLIENT);
    try {
      Properties resolved = new Properties();
      resolved.putAll(new AbstractConfig(new ConfigDef(), given, /* doLog= */ false).originals());
      return resolved;
    } catch (RuntimeException e) {
      throw ClientSettings.unusable(e, secrets);
    }
  }
}

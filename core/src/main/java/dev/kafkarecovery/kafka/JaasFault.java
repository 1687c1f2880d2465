package dev.kafkarecovery.kafka;

import java.io.File;
import java.util.Properties;

/** Explains an unusable JAAS configuration without quoting it, since it may hold a password. */
final class JaasFault {
  private static final String FILE_PROPERTY = "java.security.auth.login.config";

  private JaasFault() {}

  static String clause(Properties client, RuntimeException failure) {
    String message = String.valueOf(failure.getMessage());
    if (message.contains(" is not allowed") && message.contains("login.modules")) {
      return "the JAAS login module is not allowed; see the JVM property org.apache.kafka.allowed.login.modules";
    }
    if (client.containsKey("sasl.jaas.config")) {
      return "sasl.jaas.config is malformed";
    }
    String file = System.getProperty(FILE_PROPERTY, "");
    if (file.isEmpty()) {
      return "SASL needs a login: set sasl.jaas.config, or add -D%s=FILE to KAFKA_OPTS or KAFKA_RECOVERY_OPTS"
          .formatted(FILE_PROPERTY);
    }
    String problem =
        failure instanceof IllegalArgumentException
            ? "has no KafkaClient section"
            : new File(file).canRead() ? "is malformed" : "does not exist or is not readable";
    return "the JAAS file %s (%s) %s".formatted(file, FILE_PROPERTY, problem);
  }
}

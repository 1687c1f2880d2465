package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Test;

final class LoginFaultTest {
  @Test
  void refusal_does_not_repeat_what_was_sent() {
    SecretValues secrets =
        new SecretValues(
            Map.of("sasl.jaas.config", "a.PlainLoginModule required password=\"zq7x\";"),
            SettingNames.CLIENT);
    assertThat(LoginFault.clause(new SaslAuthenticationException("Bad token zq7x."), secrets))
        .endsWith("Bad token <sasl.jaas.config>.");
  }
}

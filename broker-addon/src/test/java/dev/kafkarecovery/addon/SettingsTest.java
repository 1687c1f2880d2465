package dev.kafkarecovery.addon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings of every release keep their meaning. */
final class SettingsTest {
  @ParameterizedTest
  @ValueSource(strings = {",", ", ", ";", " ; "})
  void principals_are_separated_by_commas_or_semicolons(String separator) {
    Settings settings =
        new Settings(
            Rig.properties(
                "addon.elect.principals="
                    + String.join(separator, "User:a", "User:CN=b,O=Acme", "User:c")));
    assertThat(List.of("User:a", "User:CN=b,O=Acme", "User:c")).allMatch(settings::mayElect);
    assertThat(List.of("User:CN=b", "O=Acme", "User:d")).noneMatch(settings::mayElect);
  }

  @Test
  void listeners_can_be_several_and_have_names() {
    Settings settings =
        new Settings(
            Rig.properties(
                "listeners=PLAINTEXT://127.0.0.1:1, ops://127.0.0.1:2",
                "listener.security.protocol.map=OPS:SASL_SSL",
                "max.connections=100"));
    assertThat(settings.listeners())
        .extracting(
            one -> one.name().value() + " " + one.protocol() + " " + one.address().getPort())
        .containsExactly("PLAINTEXT PLAINTEXT 1", "OPS SASL_SSL 2");
    assertThat(settings.maxConnections()).isEqualTo(100);
  }

  @Test
  void every_listener_is_checked_for_open_access() {
    Properties second =
        Rig.properties(
            "listeners=PLAINTEXT://127.0.0.1:1,OPS://:2",
            "listener.security.protocol.map=OPS:PLAINTEXT");
    assertThatThrownBy(() -> new Settings(second)).hasMessageContaining("OPS would answer anybody");
  }
}

package dev.kafkarecovery.addon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damaged settings are explained by their keys, in the broker's log and to clients. */
final class SettingsSecretsTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {" ", "\\\n", ""})
  void joined_lines_are_refused(String joint) throws IOException {
    Path file = folder.resolve("settings");
    Files.writeString(file, "addon.journal=/j" + joint + "addon.scram.password.oncall=zq7x");
    assertThatThrownBy(() -> Settings.load(file.toString()))
        .message()
        .contains("addon.journal", "joined")
        .doesNotContain("zq7x");
  }

  @ParameterizedTest
  @CsvSource({
    "listeners=zq7x://127.0.0.1:1 a,listeners",
    "max.connections=20 zq7x,max.connections",
    "listener.security.protocol.map=OPS:SSL:zq7x,listener.security.protocol.map",
    "addon.scram.passwordzq7x,addon.scram",
    "listeners=SSL://127.0.0.1:0|ssl.keystore.password=a|ssl.keystore.location=/zq7x,ssl.keystore.location"
  })
  void refused_value_is_named_by_its_key(String lines, String key) {
    assertThatThrownBy(() -> new Rig(new FakeBroker(), lines.split("\\|", -1)))
        .isInstanceOf(AddOnException.class)
        .message()
        .contains(key)
        .satisfies(text -> assertThat(text).doesNotContainIgnoringCase("zq7x"));
  }
}

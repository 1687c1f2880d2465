package dev.kafkarecovery.host;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which of a user's commands may be printed. */
final class ShellCommandTest {
  @ParameterizedTest
  @CsvSource({
    "ssh bastion, true",
    "ssh ops@{host}.internal, true",
    "ssh ops:pin@bastion, false",
    "ssh -oProxyCommand=pin, false",
    "ssh bastion pin, false",
    "login pin, false",
    "PIN=pin ssh bastion, false"
  })
  void only_a_command_without_a_place_for_a_password_is_printable(String text, boolean printable) {
    assertThat(ShellCommand.parse(text).printable()).isEqualTo(printable);
  }
}

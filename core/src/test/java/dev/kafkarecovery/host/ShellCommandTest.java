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

  @ParameterizedTest
  @CsvSource({
    "ssh -F /etc/ops/config {host}, true",
    "ssh -i ~/key -p 2222 ops@{host} sudo -n -u kafka, true",
    "ssh -p secret {host}, false",
    "ssh -J ops:secret@bastion {host}, false",
    "ssh {host} sudo -S secret, false"
  })
  void options_of_ssh_that_take_no_password_are_printable(String text, boolean printable) {
    assertThat(ShellCommand.parse(text).printable()).isEqualTo(printable);
  }
}

package dev.kafkarecovery.addon;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Prerequisite;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** {@code bin/recovery-addon} and the agent where there is no broker. */
final class RecoveryAddOnIT {
  @Test
  void a_java_process_that_is_no_broker_is_left_alone() throws Exception {
    long own = ProcessHandle.current().pid();
    Shell.Result result = Shell.addOn("attach", own);
    assertThat(result.status()).isEqualTo(1);
    assertThat(result.text()).contains("this is no Kafka broker");
    assertThat(Shell.addOn("detach", own).text()).contains("there is no add-on");
  }

  @Test
  void a_process_that_is_not_java_is_not_even_signalled_and_wrong_arguments_are_told()
      throws Exception {
    Prerequisite.PROCPS.require();
    Process sleep = new ProcessBuilder("sleep", "60").start();
    Shell.Result result = Shell.addOn("attach", sleep.pid());
    assertThat(result.status()).isEqualTo(1);
    assertThat(result.text()).contains("runs sleep, not Java");
    assertThat(sleep.isAlive()).isTrue();
    sleep.destroyForcibly();
    for (String arguments :
        new String[] {
          "", "attach", "attach broker", "detach 1 --config x", "attach 1 --config /nowhere"
        }) {
      result = Shell.addOn((Object[]) arguments.split(" ", -1));
      assertThat(result.status()).as(arguments).isEqualTo(2);
    }
  }

  @Test
  void a_tool_with_the_agent_in_its_command_line_goes_on() throws Exception {
    String agent = "-javaagent:" + System.getProperty("addon.jar") + "=/no/such/file";
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    Shell.Result result = Shell.run(java, agent, "-version");
    assertThat(result.status()).isZero();
    assertThat(result.text()).contains("/no/such/file cannot be read").contains("version");
  }
}

package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The operator of {@link RandomAdviceIT} does no more and no less than it is told. */
final class PrintedAdviceTest {
  @Test
  void a_remedy_is_one_script_without_its_undo() {
    PrintedAdvice advice =
        PrintedAdvice.parse(
            """
            Broker 3 will not start.
              On kafka-3, as user kafka:
                if true; then
                  mv a b
                fi
              To undo:
                # mv b a
            Then start broker 3.
            """,
            3);
    assertThat(advice.scripts())
        .containsExactly(
            new PrintedAdvice.Script(Optional.of("kafka"), "if true; then\n  mv a b\nfi"));
    assertThat(advice.start()).isTrue();
  }

  @Test
  void only_the_commands_of_its_own_step_are_run() {
    PrintedAdvice advice =
        PrintedAdvice.parse(
            """
            Save first: broker 3 would truncate 50 records.
            Next: save up to 50 records before brokers 2 and 3 start.
              Run: bin/kafka-recovery save saved
            Then: move replicas.
              If broker 3 will not come back: bin/kafka-recovery repair replicas --lost-brokers 3
            """,
            3);
    assertThat(advice.commands()).containsExactly("bin/kafka-recovery save saved");
    assertThat(advice.start()).isFalse();
  }

  @Test
  void an_unknown_verdict_and_that_of_another_broker_start_nothing() {
    String output =
        """
        Then start broker 33.
        It is unknown whether broker 3 is safe to start: no disk was read.
        """;
    assertThat(PrintedAdvice.parse(output, 3).hasSteps()).isFalse();
  }

  @Test
  void each_broker_has_its_own_remedy_and_verdict() {
    String output =
        """
        Start broker 1, at a risk: broker 2 was not read.
        Repair broker 3 before it starts: there is a script for all its faults.
          On kafka-3, as user kafka:
            mv a b
        Then start broker 3, at a risk: broker 2 was not read.
        """;
    assertThat(PrintedAdvice.parse(output, 1).scripts()).isEmpty();
    assertThat(PrintedAdvice.parse(output, 1).start()).isTrue();
    assertThat(PrintedAdvice.parse(output, 3).scripts()).hasSize(1);
    assertThat(PrintedAdvice.parse(output, 3).verdict()).isEqualTo(PrintedAdvice.Verdict.AT_A_RISK);
  }

  @Test
  void prose_is_followed_if_it_sets_one_setting() {
    assertThat(
            PrintedAdvice.parse("  Set node.id=3 in /etc/kafka/server.properties.", 3).settings())
        .containsExactly(new PrintedAdvice.Setting("node.id", "3", "/etc/kafka/server.properties"));
  }

  @Test
  void a_broker_that_was_declared_lost_starts_only_if_that_is_called_safe() {
    String declared = "Broker 3 was declared lost.";
    String safe = declared + " If it can come back after all, it is safe to start.";
    assertThat(PrintedAdvice.parse(declared, 3).start()).isFalse();
    assertThat(PrintedAdvice.parse(safe, 3).start()).isTrue();
  }
}

package dev.kafkarecovery.cli.output;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.text.nodes.LogRecoveryText;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Prints the errors of progress sources: after the report, and when one appears during a wait. */
public final class SourceWarnings implements Consumer<Map<Integer, BrokerRecovery>> {
  private record Problem(int broker, Reason reason) {}

  private final Output output;
  private final Set<Problem> printed = new HashSet<>();
  private boolean started;

  public SourceWarnings(Output output) {
    this.output = output;
  }

  public synchronized void start(Map<Integer, BrokerRecovery> known) {
    started = true;
    accept(known);
  }

  @Override
  public synchronized void accept(Map<Integer, BrokerRecovery> known) {
    for (BrokerRecovery broker : known.values()) {
      if (started
          && broker.sourceFailed()
          && printed.add(
              new Problem(broker.broker(), broker.timeLeft().why().orElseThrow().reason()))) {
        LogRecoveryText.problem(broker).ifPresent(output::error);
      }
    }
  }
}

package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.shell.KafkaTools;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Jobs;

/** What every presenter works with. */
public record ConsoleContext(
    App app, Jobs jobs, ConsoleState state, Connection connection, KafkaTools kafkaTools) {
  RecoveryContext context() {
    return connection.context();
  }

  /** Adds to the events, with the time. */
  void event(String sentence) {
    state.event(Words.moment(app.clock().instant()) + "  " + sentence);
  }
}

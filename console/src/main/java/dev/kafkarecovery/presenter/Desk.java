package dev.kafkarecovery.presenter;

import dev.kafkarecovery.text.KafkaTools;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.ui.App;
import dev.kafkarecovery.ui.Jobs;
import dev.kafkarecovery.workflow.RecoveryContext;

/** What every presenter works with. */
public record Desk(
    App app, Jobs jobs, Incident incident, Connection connection, KafkaTools kafkaTools) {
  RecoveryContext context() {
    return connection.context();
  }

  /** Adds to the events, with the time. */
  void event(String sentence) {
    incident.event(Words.moment(app.clock().instant()) + "  " + sentence);
  }
}

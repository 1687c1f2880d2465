package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.incident.Scenario;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Brokers went down one after the other, and the last ones in sync are dead. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class LostIsrOnKafka440IT extends IncidentContract {
  LostIsrOnKafka440IT() {
    super(Scenario.LOST_ISR, "4.4.0");
  }
}

package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.incident.Scenario;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Brokers went down one after the other, and the last ones in sync are dead. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class LostIsrOnKafka392IT extends IncidentContract {
  LostIsrOnKafka392IT() {
    super(Scenario.LOST_ISR, "3.9.2");
  }
}

package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.incident.Scenario;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Brokers went down one after the other, and the last ones in sync are dead. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class LostIsrOnKafka372IT extends IncidentContract {
  LostIsrOnKafka372IT() {
    super(Scenario.LOST_ISR, "3.7.2");
  }
}

package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.incident.Scenario;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Several unclean elections made the logs of the survivors diverge. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class DivergedOnKafka392IT extends IncidentContract {
  DivergedOnKafka392IT() {
    super(Scenario.DIVERGED, "3.9.2");
  }
}

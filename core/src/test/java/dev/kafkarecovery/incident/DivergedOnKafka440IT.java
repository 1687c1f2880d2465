package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.incident.Scenario;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Several unclean elections made the logs of the survivors diverge. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class DivergedOnKafka440IT extends IncidentContract {
  DivergedOnKafka440IT() {
    super(Scenario.DIVERGED, "4.4.0");
  }
}

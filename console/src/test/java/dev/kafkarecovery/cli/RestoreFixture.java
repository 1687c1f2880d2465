package dev.kafkarecovery.cli;

import dev.kafkarecovery.fake.FakeTopics;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a new {@link RestoreRig}. */
abstract class RestoreFixture {
  @TempDir Path folder;
  RestoreRig incident;
  FakeTopics leader;

  @BeforeEach
  final void startIncident() throws IOException {
    incident = new RestoreRig(folder);
    leader = incident.leader;
  }
}

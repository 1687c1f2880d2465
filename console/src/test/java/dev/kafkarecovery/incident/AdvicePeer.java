package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.incident.AdviceStops.Stop;
import dev.kafkarecovery.lab.Lab;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The second replica that can go down. It shares a JVM with the healthy nodes, which makes its
 * start cheap. So in place of a kill, it is stopped and gets back the files that it had while it
 * ran. Kafka then recovers its logs, and registers it as after a crash.
 */
record AdvicePeer(Lab lab) {
  static final int ID = 1;

  List<Path> logDirs() {
    return lab.logDirs(ID);
  }

  /** What an operator reads from server.properties. */
  List<Path> configured() {
    List<Path> all = new ArrayList<>(logDirs());
    if (Files.exists(lab.metadataLog(ID))) {
      all.add(lab.metadataLog(ID).getParent());
    }
    return all;
  }

  void stop(Stop stop) throws Exception {
    if (stop == Stop.CLEAN) {
      lab.stopBroker(ID);
    } else {
      // The copy fails if a checkpoint file is renamed meanwhile.
      sh("until cp -a \"$DIR\" \"$DIR.crashed\"; do rm -rf \"$DIR.crashed\"; done");
      lab.stopBroker(ID);
      sh("rm -r \"$DIR\"; mv \"$DIR.crashed\" \"$DIR\"");
    }
    // Those of earlier incidents.
    sh("rm -rf \"$DIR\"/*-stray \"$DIR\"/*-delete");
  }

  void showPowerCut() throws Exception {
    sh(AdviceStops.AS_AFTER_A_REBOOT);
  }

  /** Starts it without its logs, if the last incident has left it down. */
  void reset() throws Exception {
    if (!lab.isRunning(ID)) {
      sh("rm -rf \"$DIR\"/*.s[0-9]*");
      lab.startBroker(ID);
    }
  }

  private void sh(String script) throws Exception {
    Tool.Run run =
        AdviceTranscript.runUnrecorded(
            List.of("sh", "-euc", script), Map.of("DIR", logDirs().get(0).toString()));
    assertThat(run.status()).as("%s%n%s", run.err(), script).isZero();
  }
}

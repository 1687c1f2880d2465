package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A kubectl for a lab on this machine, whose brokers it presents as Strimzi's pods. It forwards a
 * port by naming the broker's own. KubernetesIT has the real one.
 */
record StandInKubectl(Path folder) {
  private static final String POD =
      """
      {"metadata": {"name": "c-pool-%d", "labels": {"strimzi.io/kind": "Kafka", "strimzi.io/cluster": "c", "strimzi.io/name": "c-kafka"}},
       "spec": {"nodeName": "n", "containers": [{"name": "kafka", "image": "i:1", "ports": [{"name": "tcp-clients", "containerPort": %s}]}]},
       "status": {"podIP": "%s", "containerStatuses": [{"name": "kafka", %s}]}}\
      """;
  private static final String READY = "\"ready\": true, \"state\": {\"running\": {}}";
  private static final String KILLED =
      """
      "restartCount": 4, "state": {"waiting": {"reason": "CrashLoopBackOff"}},
      "lastState": {"terminated": {"exitCode": 137, "reason": "OOMKilled"}}\
      """;
  private static final String SCRIPT =
      """
      #!/bin/sh
      here=${0%/*}
      case "$*" in
        *" get --output=json pods "*) cat "$here/pods.json" ;;
        *" port-forward "*)
          for port; do :; done
          echo $$ >>"$here/forwards"
          echo "Forwarding from 127.0.0.1$port -> ${port#:}"
          exec sleep 600 ;;
        config*) echo lab ;;
        *) echo "Error from server (Forbidden)" >&2; exit 1 ;;
      esac
      """;

  /** The pods of dead brokers crash-loop. Gives the wrapper that puts it on the PATH. */
  List<String> install(Lab lab, Set<Integer> dead) throws IOException {
    List<String> pods = new ArrayList<>();
    for (int broker : lab.brokerIds()) {
      String[] address = lab.address(broker).split(":", -1);
      boolean loops = dead.contains(broker);
      pods.add(POD.formatted(broker, address[1], loops ? "" : address[0], loops ? KILLED : READY));
    }
    Files.writeString(folder.resolve("pods.json"), "{\"items\": %s}".formatted(pods));
    Path script = Files.writeString(folder.resolve("kubectl"), SCRIPT);
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    return List.of("env", "PATH=%s:%s".formatted(folder, System.getenv("PATH")));
  }

  /** The process IDs of all port-forwards that were started. */
  List<Long> forwards() {
    return Tool.text(folder.resolve("forwards")).lines().map(Long::valueOf).toList();
  }
}

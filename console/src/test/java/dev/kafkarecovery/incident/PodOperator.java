package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.KubernetesLab;
import dev.kafkarecovery.text.StartText;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** An operator who has only a kubeconfig, and runs what the tools print. */
record PodOperator(KubernetesLab pods, Path folder) {
  static final String OPTION = " --kubernetes " + KubernetesLab.NAMESPACE;

  /** Runs a script in the cluster's network, from the root of the checkout. */
  Tool.Run shell(String script) throws Exception {
    String prelude = "cd '%s' || exit\n".formatted(Tool.BIN.toAbsolutePath().getParent());
    return Tool.run(folder, pods.run().toString(), "sh", "-c", prelude + script);
  }

  String succeed(String script) throws Exception {
    Tool.Run run = shell(script);
    assertThat(run.status()).as("%s%n%s%s", script, run.out(), run.err()).isZero();
    return run.out();
  }

  static String commands(String printed) {
    return printed
        .lines()
        .filter(line -> line.matches(StartText.COMMAND + "[^# ].*"))
        .map(String::strip)
        .collect(Collectors.joining("\n"));
  }

  /** Checks until it prints commands that contain this, and gives all that it printed. */
  String checkUntil(String command) throws Exception {
    String printed = "";
    for (int attempt = 0; attempt < 30 && !commands(printed).contains(command); attempt++) {
      printed = shell("bin/kafka-recovery check" + OPTION).out();
    }
    assertThat(commands(printed)).as(printed).contains(command);
    return printed;
  }

  Shell console(Shell shell) {
    return shell.start(pods.run() + " " + Shell.CONSOLE + OPTION);
  }

  /** By a stock consumer that reaches the pods directly. */
  Map<String, Long> records() throws Exception {
    String printed =
        succeed(
            "'%s/bin/java' -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file='%s' -cp '%s' %s %s"
                .formatted(
                    System.getProperty("java.home"),
                    pods.hosts(),
                    System.getProperty("java.class.path"),
                    RecordCount.class.getName(),
                    pods.model().address(1)));
    Map<String, Long> counts = new TreeMap<>();
    Pattern.compile("(?m)^count (\\S+) (\\d+)$")
        .matcher(printed)
        .results()
        .forEach(one -> counts.put(one.group(1), Long.valueOf(one.group(2))));
    return counts;
  }

  /** The containers that were added to pods, and still run. */
  String helpers() {
    return pods.kubectl(
            "get",
            "pods",
            "--output=jsonpath={.items[*].status.ephemeralContainerStatuses[?(@.state.running)].name}")
        .strip();
  }

  /** The process ID of a pod's Kafka on this machine. */
  String java(int node) {
    String own = "POD=" + pods.model().pod(node);
    return Shell.sh(
        "for p in $(pgrep -f 'kafka[.]Kafka '); do grep -qzx %s /proc/$p/environ && [ /proc/$p/root/shared -ef '%s' ] && echo $p; done; :"
            .formatted(own, pods.hosts().getParent()));
  }
}

package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.lab.Folders;
import dev.kafkarecovery.lab.KubernetesLab;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.PodModel;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Scenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The lab's incidents on a real Kubernetes, with nothing but {@code --kubernetes NAMESPACE}. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class KubernetesIT {
  private static final int BROKEN = 3;
  private static final Pattern COMMENTED = Pattern.compile("(?m)^    # (kubectl .* annotate .*)$");
  private static final Pattern NEXT =
      Pattern.compile("(?m)^  Run: (bin/kafka-recovery brokers readers .*)$");
  private static final Pattern AGAIN =
      Pattern.compile("(?m)^  (?:Then, to verify it and get the next step|If so): (.*)$");

  @TempDir private Path folder;

  private static Lab incident(Scenario scenario) {
    return Lab.start(LabSpec.defaults(), scenario, Progress.silent());
  }

  private PodOperator move(Lab lab, PodModel model, Integer... alsoStarted) {
    return new PodOperator(
        KubernetesLab.of(lab, model, Set.of(alsoStarted), Progress.silent()), folder);
  }

  private static Map<String, Long> allRecords(Lab lab) {
    Map<String, Long> ends = new TreeMap<>();
    lab.expected()
        .partitions()
        .forEach(
            one ->
                ends.put(
                    one.topic() + "-" + one.partition(),
                    lab.replicaLog(BROKEN, one.topic(), one.partition())
                        .orElseThrow()
                        .logEndOffset()));
    return ends;
  }

  /** The script that Y shows for a selection with the mouse. */
  private static String shown(Shell shell, String hint) {
    String screen = shell.await(hint).type("Y").await("<<'END' | sh").screen();
    shell.press("Escape");
    return screen.substring(screen.indexOf("sed 's"), screen.indexOf("\nEND") + "\nEND".length());
  }

  @Test
  void from_the_console_a_crash_loop_ends_with_every_record_and_nothing_left_running()
      throws Exception {
    try (Lab lab = incident(Scenario.WILL_NOT_START);
        Shell shell = new Shell(folder).resize(200, 70)) {
      Map<String, Long> written = allRecords(lab);
      PodOperator operator = move(lab, PodModel.STRIMZI, BROKEN);
      operator
          .console(shell)
          .await("is corrupt")
          .await("R read disks")
          .type("R")
          .await("y apply")
          .type("y");
      shell.await("has a reader").type("f");

      var unused = operator.succeed(shown(shell, "copy the fix for broker 3"));
      unused =
          operator.succeed(shown(shell.await("To start it"), "copy the commands for broker 3"));
      shell.press("Escape").await("Every partition has a leader").await("Resume the operator");

      ClusterContract.soon(() -> assertThat(operator.records()).containsAllEntriesOf(written));
      String java = shell.java();
      ClusterContract.soon(
          () -> {
            for (int look = 0; look < 100; look++) {
              assertThat(Shell.sh("pgrep -P " + java).lines().count())
                  .isLessThanOrEqualTo(lab.brokerIds().size() + 2);
              Shell.pause();
            }
          });
      List<String> children = Shell.sh("pgrep -P " + java).lines().toList();
      assertThat(shell.type("q").await("status=0").screen()).contains("pause-reconciliation-");
      ClusterContract.soon(() -> assertThat(operator.helpers()).isEmpty());
      assertThat(children).noneMatch(pid -> ProcessHandle.of(Long.parseLong(pid)).isPresent());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"BITNAMI", "CONFLUENT"})
  void the_tools_do_the_same_with_the_roles_of_the_manual(PodModel model) throws Exception {
    try (Lab lab = incident(Scenario.WILL_NOT_START)) {
      Map<String, Long> written = allRecords(lab);
      PodOperator operator = move(lab, model, BROKEN);
      KubernetesLab pods = operator.pods();
      String manual = Files.readString(Path.of("../docs/setup/kubernetes.md"));
      Path roles =
          Files.writeString(
              folder.resolve("roles.yaml"), manual.split("```yaml\n", -1)[1].split("```", -1)[0]);
      var unused = pods.kubectl("apply", "--filename=" + roles);
      bind(pods, "kafka-recovery-read");
      String token = pods.kubectl("create", "token", "kafka").strip();
      unused = pods.kubectl("config", "set-credentials", "oncall", "--token=" + token);
      unused = pods.kubectl("config", "set-context", "oncall", "--cluster=lab", "--user=oncall");
      unused = pods.kubectl("config", "use-context", "oncall");
      pods.awaitPod(
          BROKEN, "jsonpath={.status.containerStatuses[0].lastState.terminated.exitCode}=1");

      Tool.Run refused =
          operator.shell("bin/kafka-recovery brokers readers --yes" + PodOperator.OPTION);
      assertThat(refused.status()).isEqualTo(1);
      assertThat(refused.out()).contains("ephemeralcontainers");
      Tool.Run printed =
          operator.shell("bin/kafka-recovery brokers readers --read-only" + PodOperator.OPTION);
      assertThat(operator.helpers()).isEmpty();

      bind(pods, "kafka-recovery-change");
      unused = operator.succeed(PodOperator.commands(printed.out()));
      String repair = PodOperator.commands(operator.checkUntil("mv -n"));
      unused = operator.succeed(repair);
      String start = operator.checkUntil("set image");
      unused = operator.succeed(PodOperator.commands(start));
      pods.awaitPod(BROKEN, "condition=Ready");
      for (MatchResult resume : COMMENTED.matcher(start).results().toList()) {
        unused = operator.succeed(resume.group(1));
      }

      ClusterContract.soon(() -> assertThat(operator.records()).containsAllEntriesOf(written));
      assertThat(operator.shell(repair).status()).as("a second paste").isEqualTo(1);
      assertThat(
              pods.kubectl(
                  "get", "pod", model.pod(BROKEN), "--output=jsonpath={.spec.containers[0].image}"))
          .doesNotContain("held");
      unused =
          operator.succeed("bin/kafka-recovery brokers readers --stop --yes" + PodOperator.OPTION);
      ClusterContract.soon(() -> assertThat(operator.helpers()).isEmpty());
    }
  }

  private static void bind(KubernetesLab pods, String role) {
    var unused =
        pods.kubectl(
            "--context=lab",
            "create",
            "rolebinding",
            role,
            "--role=" + role,
            "--serviceaccount=kafka:kafka");
  }

  @Test
  void elections_salvage_and_restore_give_the_same_records_as_locally() throws Exception {
    Map<String, Long> locally;
    try (Lab lab = incident(Scenario.WILL_NOT_START);
        Shell shell = new Shell(Files.createDirectory(folder.resolve("local"))).resize(120, 35)) {
      Path disk = lab.logDirs(BROKEN).get(0);
      recover(
          shell.start(
              "%s --bootstrap-server %s --log-dirs 3=%s"
                  .formatted(Shell.CONSOLE, lab.bootstrapServers(), disk)));
      locally = RecordCount.of(lab.bootstrapServers());
      shell.type("q").await("status=0");
    }
    assertThat(locally).containsEntry("orders.events-0", 150L);
    try (Lab lab = incident(Scenario.WILL_NOT_START);
        Shell shell = new Shell(folder).resize(120, 35)) {
      PodOperator operator = move(lab, PodModel.BITNAMI);
      recover(operator.console(shell).await("R read disks").type("R").await("y apply").type("y"));
      assertThat(operator.records()).isEqualTo(locally);

      List<String> children = Shell.sh("pgrep -P " + shell.java()).lines().toList();
      var unused = Shell.sh("kill -9 " + shell.java());
      shell.await("status=137");
      ClusterContract.soon(
          () ->
              assertThat(children)
                  .noneMatch(pid -> ProcessHandle.of(Long.parseLong(pid)).isPresent()));
    }
  }

  @Test
  void after_an_election_without_its_disk_a_pod_is_held_and_its_records_are_saved()
      throws Exception {
    try (Lab lab = incident(Scenario.WILL_NOT_START)) {
      Map<String, Long> written = allRecords(lab);
      written.keySet().removeIf(id -> !id.startsWith("orders.events"));
      PodOperator operator = move(lab, PodModel.STRIMZI, BROKEN);

      Tool.Run elected =
          operator.shell(
              "bin/kafka-unclean-recovery.sh --all-offline-partitions --automated-recovery --yes"
                  + PodOperator.OPTION);
      String hold = PodOperator.commands(operator.checkUntil("set image"));
      assertThat(elected.err()).contains(hold.lines().toList());
      var unused = operator.succeed(hold);
      unused = operator.succeed(next(operator, "kafka-recovery brokers readers") + " --yes");
      String collect = next(operator, "kafka-recovery save");
      unused = operator.succeed(collect);
      unused = operator.succeed(collect.replace(" save ", " restore --yes "));

      assertThat(operator.records()).containsAllEntriesOf(written);
    }
  }

  @Test
  void a_pod_that_starts_without_its_logs_is_held_before_it_leads() throws Exception {
    try (Lab lab = incident(Scenario.WILL_NOT_START)) {
      PodOperator operator = move(lab, PodModel.BITNAMI);
      KubernetesLab pods = operator.pods();
      String pod = pods.model().pod(BROKEN);
      Path volume = pods.volume(BROKEN);
      var unused =
          Shell.sh(
              "cd '%s/data' && rm -r recovery-point-offset-checkpoint orders.events-*"
                  .formatted(volume));
      // Cut off from the controller, Kafka runs for a minute before it gives up.
      String route =
          "nsenter --net=/proc/%s/ns/net ip route %%s blackhole %s"
              .formatted(
                  operator.java(Lab.CONTROLLER_ID),
                  pods.kubectl("get", "pod", pod, "--output=jsonpath={.status.podIP}").strip());
      unused = Shell.sh(route.formatted("add"));
      unused = pods.kubectl("set", "image", "pod/" + pod, "kafka=lab.invalid/kafka:1");
      pods.awaitPod(BROKEN, "jsonpath={.status.containerStatuses[0].state.running}");

      String printed = operator.checkUntil("+held");
      assertThat(printed).contains("runs, and is not ready");
      unused = operator.succeed(PodOperator.commands(printed));
      pods.awaitPod(
          BROKEN, "jsonpath={.status.containerStatuses[0].state.waiting.reason}=InvalidImageName");
      unused = Shell.sh(route.formatted("del"));
      Folders.delete(volume.resolve("data"));
      Folders.delete(volume.resolve("metadata"));
      unused = operator.succeed(next(operator, "kafka-recovery brokers readers") + " --yes");

      String checked =
          operator.shell("bin/kafka-repair check --output json" + PodOperator.OPTION).out();
      assertThat(new ObjectMapper().readTree(checked).findValuesAsText("verdict"))
          .containsExactly("KEEP_DOWN");
      Tool.Run elected =
          operator.shell(
              "bin/kafka-unclean-recovery.sh --all-offline-partitions --automated-recovery --yes --lost-brokers 3"
                  + PodOperator.OPTION);
      assertThat(operator.records()).as(elected.err()).containsEntry("orders.events-0", 130L);
    }
  }

  /** Checks until it names this command as a next step. */
  private static String next(PodOperator operator, String command) throws Exception {
    Pattern step = Pattern.compile("(?m)^  .*: (bin/%s .*)$".formatted(command));
    String printed = "";
    for (int attempt = 0; attempt < 10 && !step.matcher(printed).find(); attempt++) {
      printed = operator.shell("bin/kafka-recovery check" + PodOperator.OPTION).out();
    }
    assertThat(printed).containsPattern(step);
    return step.matcher(printed).results().findFirst().orElseThrow().group(1);
  }

  private static void recover(Shell shell) {
    shell.await("120 records").type("/orders").press("Enter").await("(6)").type("ac");
    shell
        .await("Type  elect 6")
        .type("elect 6")
        .press("Enter")
        .await("6 elected")
        .await("120 saved");
    shell.await("the election to end", screen -> !screen.contains("6 elected;"));
    shell.await(
        "the cursor on the restore",
        screen -> {
          boolean there =
              screen
                  .lines()
                  .anyMatch(line -> line.contains("▶") && line.contains("120 saved records"));
          if (!there) {
            shell.type("j");
            Shell.sh("sleep 0.3");
          }
          return there;
        });
    shell.type("c").await("restore 120  here").type("restore 120").press("Enter");
    shell.await("120 put back");
  }

  @Test
  void a_recovering_broker_shows_its_gauge_and_frozen_it_hides_no_other() throws Exception {
    try (Lab lab = incident(Scenario.SLOW_RECOVERY);
        Shell shell = new Shell(folder).resize(120, 35)) {
      lab.killBroker(BROKEN);
      PodOperator operator = move(lab, PodModel.CONFLUENT);
      KubernetesLab pods = operator.pods();
      operator.console(shell).await("is held");
      var unused =
          pods.kubectl(
              "set", "image", "pod/" + pods.model().pod(BROKEN), "kafka=lab.invalid/kafka:1");
      pods.awaitPod(BROKEN, "jsonpath={.status.containerStatuses[0].state.running}");
      unused =
          operator.succeed(
              "kubectl -n kafka logs -f %s | grep -q -m 8 'Completed load of Log.*/logs'"
                  .formatted(pods.model().pod(BROKEN)));
      String java = operator.java(BROKEN);
      unused = Shell.sh("kill -STOP " + java);
      shell.await("a gauge", screen -> screen.matches("(?s).*│ 3 +recovering.* \\d+ ?%.*"));

      String frozen = operator.java(2);
      unused = Shell.sh("kill -STOP " + frozen);
      Tool.Run seen =
          operator.shell("bin/kafka-unclean-recovery.sh --show-replica-info" + PodOperator.OPTION);
      assertThat(seen.out()).as(seen.err()).containsPattern("(?m)^\\S+ +1 +online +100 ");
      unused = Shell.sh("kill -CONT %s %s".formatted(java, frozen));
      pods.awaitPod(BROKEN, "condition=Ready");
      shell.type("q").await("status=");
    }
  }

  @Test
  void the_only_controller_is_rebuilt_with_the_printed_commands() throws Exception {
    try (Lab lab = incident(Scenario.WILL_NOT_START)) {
      PodOperator operator = move(lab, PodModel.BITNAMI);
      KubernetesLab pods = operator.pods();
      var unused =
          operator.shell(
              "bin/kafka-unclean-recovery.sh --all-offline-partitions --automated-recovery --yes"
                  + PodOperator.OPTION);
      Map<String, Long> before = operator.records();
      assertThat(before).containsEntry("orders.events-0", 130L);
      unused =
          Tool.run(
              folder,
              pods.run().toString(),
              "kubectl",
              "-n",
              "kafka",
              "set",
              "image",
              "pod/" + pods.model().pod(Lab.CONTROLLER_ID),
              "kafka=lab.invalid/kafka:1+held");
      pods.awaitPod(
          Lab.CONTROLLER_ID,
          "jsonpath={.status.containerStatuses[0].state.waiting.reason}=InvalidImageName");
      Folders.delete(pods.volume(Lab.CONTROLLER_ID).resolve("metadata"));

      StringBuilder transcript = new StringBuilder();
      String command = "bin/kafka-recovery quorum" + PodOperator.OPTION;
      for (int step = 0;
          step < 25 && !transcript.toString().contains("Controller 100 leads");
          step++) {
        String printed = operator.shell(command).out();
        transcript.append(printed);
        for (MatchResult next : NEXT.matcher(printed).results().toList()) {
          operator.succeed(next.group(1) + " --yes");
        }
        if (!printed.contains("Controller 100 leads")) {
          operator.succeed(PodOperator.commands(printed) + "\n");
        }
        command =
            AGAIN
                .matcher(printed)
                .results()
                .map(again -> again.group(1))
                .findFirst()
                .orElse(command);
      }

      assertThat(transcript).contains("Controller 100 leads");
      ClusterContract.soon(() -> assertThat(operator.records()).isEqualTo(before));
    }
  }
}

package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.lab.Expected;
import dev.kafkarecovery.lab.Folders;
import dev.kafkarecovery.lab.KubernetesLab;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.PodModel;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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

/**
 * The lab's incidents on a real Kubernetes, with nothing but {@code --kubernetes NAMESPACE}.
 *
 * <p>Needs root and the programs that {@code .ci/install-kubernetes} fetches.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class KubernetesIT {
  private static final int BROKEN = 3;
  private static final Pattern COMMENTED = Pattern.compile("(?m)^    # (kubectl .* annotate .*)$");
  private static final Pattern NEXT =
      Pattern.compile("(?m)^  Next: (bin/kafka-recovery brokers readers .*)$");
  private static final Pattern AGAIN =
      Pattern.compile("(?m)^  (?:Then, to verify it and get the next step|If so): (.*)$");

  private static final String STRIMZI = "kafkas.kafka.strimzi.io/my-cluster";
  private static final String VALID_IMAGES_ONLY =
      """
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata: {name: valid-images}
      spec:
        matchConstraints:
          resourceRules:
            - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods]}
        validations:
          - expression: "object.spec.containers.all(c, c.image.matches('^[a-z0-9./:-]+$'))"
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata: {name: valid-images}
      spec: {policyName: valid-images, validationActions: [Deny]}
      """;

  @TempDir private Path folder;

  private static Lab incident(Scenario scenario) {
    return Lab.start(LabSpec.defaults(), scenario, Progress.silent());
  }

  private static Lab incident(PodModel model) {
    return Lab.start(
        LabSpec.defaults().withBrokers(model.combined() ? 3 : 4),
        Scenario.WILL_NOT_START,
        Progress.silent());
  }

  /** The two sound voters of three combined nodes, as they ran at one time. */
  private record Majority(PodOperator operator, Instant since, List<String> runs) {
    static Majority of(PodOperator operator) {
      return new Majority(operator, Instant.now(), List.of(operator.run(1), operator.run(2)));
    }

    void assertKept() throws IOException {
      assertThat(of(operator).runs()).isEqualTo(runs);
      // Long enough for a change of leader on a busy machine.
      assertThat(operator.longestWithoutLeader(1, since)).isLessThan(Duration.ofSeconds(20));
    }
  }

  private PodOperator move(Lab lab, PodModel model, Integer... crashLooping) {
    PodOperator operator =
        new PodOperator(
            KubernetesLab.of(lab, model, Set.of(crashLooping), Progress.silent()), folder);
    Set.of(crashLooping).forEach(operator::awaitCrashLoop);
    return operator;
  }

  private static Map<String, Long> allRecords(Lab lab) {
    Map<String, Long> ends = new TreeMap<>();
    lab.expected()
        .partitions()
        .forEach(one ->
            ends.put(
                one.topic() + "-" + one.partition(),
                lab.replicaLog(BROKEN, one.topic(), one.partition()).orElseThrow().logEndOffset()));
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
          .answer("y");
      shell.await("has a reader").type("f");

      var unused = operator.succeed(shown(shell, "copy the fix for broker 3"));
      unused =
          operator.succeed(shown(shell.await("To start it"), "copy the commands for broker 3"));
      shell.press("Escape").await("Every partition has a leader").await("Resume the operator");

      ClusterContract.soon(() -> assertThat(operator.records()).containsAllEntriesOf(written));
      String java = shell.java();
      ClusterContract.soon(() -> {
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
  @EnumSource(names = {"BITNAMI_COMBINED", "CONFLUENT"})
  void the_tools_do_the_same_with_the_roles_of_the_manual(PodModel model) throws Exception {
    try (Lab lab = incident(model)) {
      Map<String, Long> written = allRecords(lab);
      PodOperator operator = move(lab, model, BROKEN);
      KubernetesLab pods = operator.pods();
      Majority majority = Majority.of(operator);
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

      String readers = PodOperator.verb(operator.next(Action.ADD_READER));
      Tool.Run refused = operator.shell(readers + " --yes");
      assertThat(refused.out()).contains("ephemeralcontainers");
      assertThat(refused.status()).isEqualTo(1);
      Tool.Run printed = operator.shell(readers + " --read-only");
      assertThat(PodOperator.commands(printed.out())).contains("debug " + model.pod(BROKEN));
      assertThat(operator.helpers()).isEmpty();

      bind(pods, "kafka-recovery-change");
      unused = operator.succeed(PodOperator.commands(printed.out()));
      ClusterContract.soon(() -> assertThat(operator.helpers()).isNotEmpty());
      operator.awaitRunning(BROKEN);
      String repair = PodOperator.commands(operator.check("mv -n"));
      unused = operator.succeed(repair);
      String start = operator.check("set image");
      unused = operator.succeed(PodOperator.commands(start));
      pods.awaitServing(BROKEN);
      for (MatchResult resume : COMMENTED.matcher(start).results().toList()) {
        unused = operator.succeed(resume.group(1));
      }

      ClusterContract.soon(() -> assertThat(operator.records()).containsAllEntriesOf(written));
      assertThat(operator.shell(repair).status()).as("a second paste").isEqualTo(1);
      assertThat(
              pods.kubectl(
                  "get", "pod", model.pod(BROKEN), "--output=jsonpath={.spec.containers[0].image}"))
          .doesNotContain("held");
      Tool.Run stopped =
          operator.shell("bin/kafka-recovery brokers readers --stop --yes" + operator.options());
      assertThat(stopped.status()).as(stopped.err()).isZero();
      assertThat(stopped.err()).containsAnyOf("Next: ", "No required step is left");
      ClusterContract.soon(() -> assertThat(operator.helpers()).isEmpty());
      if (model.combined()) {
        majority.assertKept();
      }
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
  void on_combined_nodes_the_printed_steps_elect_save_and_restore_with_the_quorum_kept()
      throws Exception {
    try (Lab lab = incident(PodModel.BITNAMI_COMBINED)) {
      Map<String, Long> written = allRecords(lab);
      PodOperator operator = move(lab, PodModel.BITNAMI_COMBINED, BROKEN);
      Majority majority = Majority.of(operator);

      String giveUp = PodOperator.verb(operator.step(Action.DECLARE_LOST));
      Map<Action, JsonNode> steps = operator.steps(giveUp);
      assertThat(steps).containsKey(Action.ELECT);
      Tool.Run elected = operator.shell(PodOperator.verb(steps.get(Action.ELECT)) + " --yes");
      assertThat(operator.records()).as(elected.err()).containsEntry("orders.events-0", 130L);
      holdDespiteAPolicy(operator);
      var unused = save(operator);
      unused = operator.succeed(PodOperator.commands(operator.check("mv -n")));
      unused = operator.succeed(PodOperator.commands(operator.check("set image")));
      operator.pods().awaitServing(BROKEN);
      unused = operator.succeed(next(operator, "kafka-recovery restore") + " --yes");

      assertThat(operator.records()).containsAllEntriesOf(written);
      majority.assertKept();
    }
  }

  private void holdDespiteAPolicy(PodOperator operator) throws Exception {
    String hold = PodOperator.kubectl(operator.next(Action.HOLD_POD));
    String policy =
        "--filename=" + Files.writeString(folder.resolve("policy.yaml"), VALID_IMAGES_ONLY);
    var unused = operator.pods().kubectl("apply", policy);
    ClusterContract.soon(
        () -> assertThat(operator.shell(hold + " --dry-run=server").status()).isEqualTo(1));
    assertThat(operator.shell(hold).err()).contains("valid-images");

    JsonNode again = operator.next(Action.HOLD_POD);
    assertThat(again.get("nodes")).extracting(JsonNode::asInt).containsExactly(BROKEN);
    unused = operator.pods().kubectl("delete", policy);
    ClusterContract.soon(() -> operator.succeed(PodOperator.kubectl(again)));
    operator.awaitHeld(BROKEN);
  }

  /** Begins with a hold that is in force, and gives the command that saved. */
  private static String save(PodOperator operator) throws Exception {
    var unused = operator.succeed(PodOperator.verb(operator.next(Action.ADD_READER)) + " --yes");
    String save = PodOperator.verb(operator.next(Action.SAVE));
    unused = operator.succeed(save);
    return save;
  }

  @Test
  void the_console_elects_saves_and_restores_through_a_login() throws Exception {
    try (Lab lab = incident(PodModel.BITNAMI_COMBINED);
        Shell shell = new Shell(folder).resize(120, 35)) {
      Map<String, Long> written = allRecords(lab);
      written.keySet().removeIf(id -> !id.startsWith("orders.events"));
      PodOperator operator = move(lab, PodModel.BITNAMI_COMBINED);
      recover(operator.console(shell).await("R read disks").type("R").await("y apply").answer("y"));
      assertThat(operator.records()).containsAllEntriesOf(written);

      List<String> children = Shell.sh("pgrep -P " + shell.java()).lines().toList();
      var unused = Shell.sh("kill -9 " + shell.java());
      shell.await("status=137");
      ClusterContract.soon(() ->
          assertThat(children).noneMatch(pid -> ProcessHandle.of(Long.parseLong(pid)).isPresent()));
    }
  }

  @Test
  void after_an_election_without_its_disk_a_pod_is_held_and_its_records_are_saved()
      throws Exception {
    try (Lab lab = incident(Scenario.WILL_NOT_START)) {
      Map<String, Long> written = allRecords(lab);
      written.keySet().removeIf(id -> !id.startsWith("orders.events"));
      PodOperator operator = move(lab, PodModel.STRIMZI, BROKEN);

      assertThat(
              operator
                  .shell("bin/kafka-recovery brokers readers --dry-run" + operator.options())
                  .err())
          .contains("Next: add a reader");
      String elect = "bin/kafka-recovery elect --all-offline-partitions" + operator.options();
      List<String> reviewed =
          operator
              .shell(elect + " --dry-run")
              .err()
              .lines()
              .filter(line -> line.startsWith("Before this change, hold"))
              .toList();
      Tool.Run elected =
          operator.shell(
              "bin/kafka-unclean-recovery.sh --all-offline-partitions --automated-recovery --yes"
                  + operator.options());
      assertThat(elected.out()).as(elected.err()).contains("7 elected, 0 had a leader, 0 failed");
      assertThat(reviewed).hasSize(1);
      assertThat(elected.err()).contains(reviewed);
      String hold = PodOperator.commands(operator.check("set image"));
      assertThat(elected.err()).contains(hold.lines().toList());
      KubernetesLab pods = operator.pods();
      var unused = pods.kubectl("annotate", STRIMZI, "lab/busy=true");
      unused = operator.succeed(hold);
      operator.awaitHeld(BROKEN);
      assertThat(PodOperator.kubectl(operator.next(Action.RESTORE_HOLD)))
          .as("no command hastens the operator's answer")
          .isEmpty();
      unused = pods.kubectl("annotate", STRIMZI, "lab/busy-");
      unused = pods.kubectl("wait", STRIMZI, "--for=condition=ReconciliationPaused");
      assertThat(operator.steps()).doesNotContainKeys(Action.HOLD_POD, Action.RESTORE_HOLD);

      unused = pods.kubectl("annotate", STRIMZI, "strimzi.io/pause-reconciliation-");
      unused = operator.succeed(PodOperator.kubectl(operator.next(Action.RESTORE_HOLD)));
      unused = pods.kubectl("wait", STRIMZI, "--for=condition=ReconciliationPaused");
      unused = operator.succeed(save(operator).replace(" save ", " restore --yes "));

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
      operator.awaitRunning(BROKEN);

      String printed = operator.check("+held");
      assertThat(printed).contains("runs, and is not known to serve");
      unused = operator.succeed(PodOperator.commands(printed));
      operator.awaitHeld(BROKEN);
      unused = Shell.sh(route.formatted("del"));
      Folders.delete(volume.resolve("data"));
      Folders.delete(volume.resolve("metadata"));
      unused = operator.succeed(next(operator, "kafka-recovery brokers readers") + " --yes");

      String checked =
          operator.shell("bin/kafka-repair check --output json" + operator.options()).out();
      assertThat(new ObjectMapper().readTree(checked).findValuesAsText("verdict"))
          .containsExactly("KEEP_DOWN");
      holdThroughARollout(operator);
      Tool.Run elected =
          operator.shell(
              "bin/kafka-unclean-recovery.sh --all-offline-partitions --automated-recovery --yes --lost-brokers 3"
                  + operator.options());
      assertThat(operator.records()).as(elected.err()).containsEntry("orders.events-0", 130L);
    }
  }

  /** An upgrade stalls at broker 4. The held pod is the next to be replaced once that is mended. */
  private static void holdThroughARollout(PodOperator operator) throws Exception {
    KubernetesLab pods = operator.pods();
    String set = "statefulset/kafka-broker";
    var unused = pods.kubectl("set", "image", set, "kafka=lab.invalid/kafka:2");
    unused =
        pods.kubectl("wait", set, "--timeout=2m", "--for=jsonpath={.status.updatedReplicas}=1");

    unused = operator.succeed(PodOperator.kubectl(operator.next(Action.RESTORE_HOLD)));
    unused =
        pods.kubectl("set", "image", "pod/" + pods.model().pod(4), "kafka=lab.invalid/kafka:1");
    pods.awaitServing(4);

    assertThat(operator.steps()).doesNotContainKeys(Action.HOLD_POD, Action.RESTORE_HOLD);
    assertThat(operator.run(BROKEN)).startsWith("lab.invalid/kafka:1+held");
  }

  /** Asserts that a single check names this command as a next step. */
  private static String next(PodOperator operator, String command) throws Exception {
    Pattern step = Pattern.compile("(?m)^  .*: (bin/%s .*)$".formatted(command));
    String printed = operator.shell("bin/kafka-recovery check" + operator.options()).out();
    assertThat(printed).containsPattern(step);
    return step.matcher(printed).results().findFirst().orElseThrow().group(1);
  }

  private static void recover(Shell shell) {
    shell.await("120 records").type("/orders").press("Enter").await("(6)").type("ac");
    shell
        .await("Type  elect 6")
        .answer("elect 6")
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
    shell.type("c").await("restore 120  here").answer("restore 120").press("Enter");
    shell.await("120 put back");
  }

  @Test
  void a_recovering_broker_shows_its_gauge_hides_no_other_and_is_saved_from_while_it_runs()
      throws Exception {
    try (Lab lab = incident(Scenario.SLOW_RECOVERY);
        Shell shell = new Shell(folder).resize(120, 35)) {
      lab.killBroker(BROKEN);
      PodOperator operator = move(lab, PodModel.CONFLUENT);
      KubernetesLab pods = operator.pods();
      operator.console(shell).await("is held");
      var unused =
          pods.kubectl(
              "set", "image", "pod/" + pods.model().pod(BROKEN), "kafka=lab.invalid/kafka:1");
      operator.awaitRunning(BROKEN);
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
          operator.shell("bin/kafka-unclean-recovery.sh --show-replica-info" + operator.options());
      assertThat(seen.out()).as(seen.err()).containsPattern("(?m)^\\S+ +1 +online +100 ");
      unused = Shell.sh("kill -CONT " + frozen);
      shell.type("q").await("status=");
      electBeside(lab, operator, java);
    }
  }

  /** Elects one topic as offered, lets the frozen broker finish, and restores. */
  private static void electBeside(Lab lab, PodOperator operator, String java) throws Exception {
    String run = operator.run(BROKEN);
    Tool.Run check = operator.shell("bin/kafka-recovery check --output json" + operator.options());
    List<String> offers =
        new ObjectMapper()
            .readTree(check.out()).get("steps").findValuesAsText("command").stream()
                .filter(command -> command.contains("--topic=warehouse.moves "))
                .toList();
    assertThat(offers).as(check.out()).hasSize(1);
    assertThat(operator.steps(offers.get(0) + " --yes")).doesNotContainKey(Action.HOLD_POD);
    assertThat(operator.records()).containsEntry("warehouse.moves-0", 40L);

    var unused = Shell.sh("kill -CONT " + java);
    operator.pods().awaitServing(BROKEN);
    unused =
        operator.succeed(
            "bin/kafka-recovery restore %s --into-source-topic --yes%s"
                .formatted(
                    offers.get(0).replaceAll(".*--salvage-dir (\\S+).*", "$1"),
                    operator.options()));

    Map<String, Long> written = new TreeMap<>();
    for (Expected.ExpectedPartition one : lab.expected().partitions()) {
      if (one.waiting().lastInSync() == BROKEN) {
        written.put(one.topic() + "-" + one.partition(), one.waiting().logEndOffsets().get(BROKEN));
      }
    }
    assertThat(operator.records()).containsAllEntriesOf(written);
    assertThat(operator.run(BROKEN)).isEqualTo(run);
  }

  @Test
  void the_only_controller_is_rebuilt_with_the_printed_commands() throws Exception {
    try (Lab lab = incident(Scenario.WILL_NOT_START)) {
      PodOperator operator = move(lab, PodModel.BITNAMI);
      KubernetesLab pods = operator.pods();
      var unused =
          operator.shell(
              "bin/kafka-unclean-recovery.sh --all-offline-partitions --automated-recovery --yes"
                  + operator.options());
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
      operator.awaitHeld(Lab.CONTROLLER_ID);
      Folders.delete(pods.volume(Lab.CONTROLLER_ID).resolve("metadata"));

      List<String> taken = new ArrayList<>();
      String command = "bin/kafka-recovery quorum" + operator.options();
      String printed = "";
      while (!printed.contains("\nStart node 100")) {
        printed = operator.shell(command).out();
        // The step follows the state of the nodes, after an empty line.
        String step = printed.substring(printed.indexOf("\n\n"));
        assertThat(step)
            .as("%s after %s", printed, taken)
            .doesNotContain("\nWait: ")
            .isNotIn(taken);
        taken.add(step);
        assertThat(taken).hasSizeLessThan(10);
        for (MatchResult next : NEXT.matcher(printed).results().toList()) {
          operator.succeed(next.group(1) + " --yes");
        }
        operator.succeed(PodOperator.commands(printed) + "\n");
        command =
            AGAIN
                .matcher(printed)
                .results()
                .map(again -> again.group(1))
                .findFirst()
                .orElse(command);
      }

      pods.awaitPod(Lab.CONTROLLER_ID, "condition=Ready");
      operator.awaitQuorum();
      assertThat(operator.shell(command).out()).contains("Controller 100 leads");
      ClusterContract.soon(() -> assertThat(operator.records()).isEqualTo(before));
    }
  }
}

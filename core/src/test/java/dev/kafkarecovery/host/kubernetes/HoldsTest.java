package dev.kafkarecovery.host.kubernetes;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Advisor;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.OperatorChoices;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.advice.Voters;
import dev.kafkarecovery.check.RepairRig;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PodOwner;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.log.LogVerdict;
import dev.kafkarecovery.store.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What the advisor makes of three combined nodes, after one more look at their pods. */
final class HoldsTest {
  private static final String POD =
      """
      {'metadata':{'name':'c-all-%d','labels':{'strimzi.io/kind':'Kafka','strimzi.io/cluster':'c','strimzi.io/name':'c-kafka',
         'strimzi.io/controller-role':'true','controller-revision-hash':'old'}},
       'spec':{'nodeName':'n','containers':[{'name':'kafka','image':'%s'}]},
       'status':{'containerStatuses':[{'name':'kafka','ready':true,'state':{'%s':{}}}]}}\
      """;
  private static final String KAFKA =
      "{'metadata':{'annotations':{'strimzi.io/pause-reconciliation':'%s'}},'status':{'conditions':[{'type':'%s','status':'True'}]}}";
  private static final String SET =
      "{'metadata':{'annotations':{%s}},'spec':{'updateStrategy':{'type':'%s','rollingUpdate':{'partition':%d}}},'status':{'updateRevision':'%s'}}";

  private final FakeCluster kafka = new FakeCluster(Clock.systemUTC());
  private final Map<Integer, String> pods = new TreeMap<>();
  private Optional<Controllers> controllers = Optional.empty();
  @TempDir private Path folder;
  private KubernetesCluster cluster;

  @BeforeEach
  void allRunAndTheOperatorIsPaused() throws IOException {
    Kubectl files = new Kubectl(List.of("sh", "-c", "cat \"$0/${3%%.*}\"", folder.toString()));
    cluster = new KubernetesCluster(files, "ns", new Distribution.Strimzi("c"), List.of());
    for (int node = 1; node <= 3; node++) {
      pod(node, "i:1", "running");
    }
    write("kafkas", KAFKA.formatted(true, "ReconciliationPaused"));
    write("statefulsets", SET.formatted("", "RollingUpdate", 0, "old"));
    kafka.put(partition("orders", 0).alive(1, "0:10").dead(2).dead(3).isr(2, 3));
  }

  private void pod(int node, String image, String state) {
    pods.put(node, POD.formatted(node, image, state));
  }

  private void write(String type, String json) throws IOException {
    Files.writeString(folder.resolve(type), json.replace('\'', '"'));
  }

  private void voters(Integer... ids) {
    List<Controllers.Member> members =
        Stream.of(ids)
            .map(id -> new Controllers.Member(id, "", "", 0, /* following= */ true))
            .toList();
    controllers =
        Optional.of(new Controllers(/* zooKeeper= */ false, ids[0], 1, members, List.of()));
  }

  private Collector collector() throws IOException {
    write("pods", "{'items':%s}".formatted(pods.values()));
    cluster.refresh();
    return new Collector(
        new BrokerDisks(
            List.of(),
            BrokerDisks.WrongIdentity.REFUSED,
            new BrokerShells(),
            List.of(),
            Optional.of(cluster)));
  }

  /** Brokers 2 and 3 do not serve, and the disks of these have this risk. */
  private Advice refresh(StartRisk.Kind risk, Integer... nodes) throws IOException {
    Collector collector = collector();
    ClusterSnapshot seen =
        kafka.snapshot(Targets.ALL_OFFLINE, Duration.ZERO).withControllers(controllers);
    collector.take(seen);
    Map<Integer, BrokerRecovery> down = new TreeMap<>();
    for (int node : nodes) {
      StartVerdict verdict =
          new StartVerdict(
              List.of(StartRisk.of(risk, "")),
              List.of(),
              StartVerdict.offlineOn(node, seen.partitions()),
              Set.of());
      BrokerRecovery read = Advised.node(node, BrokerRecovery.State.UNKNOWN, verdict);
      down.put(
          node,
          read.with(read.start().in(cluster.of(node).orElseThrow(), /* hasItsFiles= */ true)));
    }
    collector.takeNodes(down);
    return Advisor.advise(collector.evidence(), OperatorChoices.ofLost(Set.of()));
  }

  private List<Action> urgent(StartRisk.Kind risk) throws IOException {
    return refresh(risk, 2).steps().stream()
        .filter(step -> step.stage() == Stage.STOPS)
        .map(Step::action)
        .toList();
  }

  enum End {
    PAUSE_REMOVED,
    RECONCILIATION_GOES_ON,
    OLD_CONFIRMATION,
    ROLLOUT,
    IMAGE_REFUSED,
    OWNER_UNREADABLE,
    POD_DELETED
  }

  @ParameterizedTest
  @EnumSource
  void the_end_of_a_hold_is_the_next_step_after_one_refresh(End end) throws IOException {
    pod(2, "i:1+held", "waiting");
    assertThat(urgent(StartRisk.Kind.TRUNCATES_OTHERS)).containsExactly(Action.ADD_READER);

    switch (end) {
      case PAUSE_REMOVED -> write("kafkas", KAFKA.formatted("", "ReconciliationPaused"));
      case RECONCILIATION_GOES_ON -> write("kafkas", KAFKA.formatted(true, "NotReady"));
      case OLD_CONFIRMATION ->
          write(
              "kafkas",
              KAFKA
                  .formatted(true, "ReconciliationPaused")
                  .replace(
                      "'annotations'",
                      "'managedFields':[{'subresource':'status','time':'2026-03-02T04:00:00Z'},{'manager':'flux-client-side-apply','time':'2026-03-02T04:09:00Z'}],'annotations'"));
      case ROLLOUT -> write("statefulsets", SET.formatted("", "RollingUpdate", 0, "new"));
      case IMAGE_REFUSED -> pod(2, "i:1", "terminated");
      case OWNER_UNREADABLE -> Files.delete(folder.resolve("statefulsets"));
      case POD_DELETED ->
          pods.put(
              2,
              pods.get(2)
                  .replace(
                      "'labels'", "'deletionTimestamp':'%s','labels'".formatted(Instant.now())));
    }

    assertThat(urgent(StartRisk.Kind.TRUNCATES_OTHERS))
        .containsExactly(
            end == End.IMAGE_REFUSED ? Action.HOLD_POD : Action.RESTORE_HOLD, Action.ADD_READER);
    assertThat(urgent(StartRisk.Kind.NOT_IN_SYNC))
        .as("once its start is safe")
        .containsExactly(Action.ADD_READER);
  }

  @ParameterizedTest
  @CsvSource({"RollingUpdate, 2, false", "RollingUpdate, 3, true", "OnDelete, 0, true"})
  void a_rollout_spares_the_pods_below_its_partition(String type, int partition, boolean inForce)
      throws IOException {
    pod(2, "i:1+held", "waiting");
    write("statefulsets", SET.formatted("", type, partition, "new"));
    assertThat(refresh(StartRisk.Kind.DISK_NOT_READ, 2).pod(2).orElseThrow().holdInForce())
        .isEqualTo(inForce);
  }

  @Test
  void a_rollout_is_paused_where_it_stands_and_resumed_as_it_was() throws IOException {
    pods.put(3, pods.get(3).replace("'old'", "'new'"));
    write("statefulsets", SET.formatted("", "RollingUpdate", 1, "new"));
    assertThat(rollout().resume()).isEmpty();
    ObjectNode paused = patch(rollout().pause());
    assertThat(paused.findValue("partition").asInt()).isEqualTo(3);

    paused.putObject("status").put("updateRevision", "new");
    write("statefulsets", paused.toString());
    assertThat(rollout().state()).isEqualTo(PodOwner.State.IDLE);
    assertThat(patch(rollout().resume()).findValue("partition").asInt()).isEqualTo(1);
  }

  private PodOwner rollout() throws IOException {
    return refresh(StartRisk.Kind.DISK_NOT_READ).pod(1).orElseThrow().owners().get(1);
  }

  private static ObjectNode patch(List<String> arguments) {
    return (ObjectNode)
        Json.parse(arguments.get(arguments.size() - 1).replace("--patch=", "")).orElseThrow();
  }

  @Test
  void a_probe_does_not_make_a_broker_ready_that_kafka_has_fenced() throws IOException {
    Advice advice = refresh(StartRisk.Kind.DISK_NOT_READ);
    assertThat(cluster.all())
        .extracting(NodePod::state)
        .containsExactly(NodePod.State.READY, NodePod.State.RUNNING, NodePod.State.RUNNING);
    assertThat(advice.paused()).isEmpty();
  }

  @Test
  void before_an_election_only_as_many_are_held_as_the_quorum_can_spare() throws IOException {
    voters(1, 2, 3);
    assertThat(beforeElection())
        .isEqualTo(Map.of(Action.HOLD_POD, List.of(2), Action.AWAIT_VOTER, List.of(3)));

    pod(3, "i:1", "terminated");
    assertThat(beforeElection())
        .containsEntry(Action.HOLD_POD, List.of(3))
        .containsEntry(Action.AWAIT_VOTER, List.of(2));

    voters(100);
    assertThat(beforeElection())
        .containsEntry(Action.HOLD_POD, List.of(2, 3))
        .doesNotContainKey(Action.AWAIT_VOTER);
  }

  private Map<Action, List<Integer>> beforeElection() throws IOException {
    Advice advice = refresh(StartRisk.Kind.DISK_NOT_READ, 2, 3);
    return advice.before(Advised.proposal(advice)).stream()
        .filter(step -> step.stage() == Stage.STOPS)
        .collect(Collectors.toMap(Step::action, Step::nodes));
  }

  @Test
  void harmful_starts_are_held_even_if_the_quorum_needs_them() throws IOException {
    assertThat(refresh(StartRisk.Kind.TRUNCATES_OTHERS, 2).quorumNeeds(List.of(2))).isFalse();

    Advice both = refresh(StartRisk.Kind.TRUNCATES_OTHERS, 2, 3);
    assertThat(both.nodesTo(Action.HOLD_POD)).containsExactly(2, 3);
    assertThat(both.quorumNeeds(List.of(2))).isTrue();
    assertThat(both.votersAfterStops()).contains(new Voters(Set.of(1, 2, 3), Set.of(1)));
  }

  @Test
  void the_operator_is_resumed_once_all_brokers_serve_whatever_their_probes_say()
      throws IOException {
    pods.replaceAll((node, json) -> json.replace("'ready':true", "'ready':false"));
    assertThat(refresh(StartRisk.Kind.DISK_NOT_READ).paused()).isEmpty();
    cluster.serving(Optional.of(Set.of(1, 2, 3)));
    assertThat(NodePod.leftPaused(cluster.all())).hasSize(3);
  }

  @Test
  void the_hold_of_a_lost_broker_is_a_step_until_its_pod_is_gone() throws Exception {
    write("kafkas", KAFKA.formatted("", "Ready"));
    pods.remove(3);
    assertThat(withBroker3Lost().status()).isEqualTo(Advice.Status.DONE);

    write("kafkas", KAFKA.formatted(true, "ReconciliationPaused"));
    pod(3, "i:1+held", "waiting");
    Advice held = withBroker3Lost();
    assertThat(held.steps()).map(Step::action).containsExactly(Action.END_HOLD);
    assertThat(held.status()).isEqualTo(Advice.Status.STEPS_REMAIN);
  }

  /** After its replicas were moved. */
  private Advice withBroker3Lost() throws Exception {
    RepairRig rig = new RepairRig(folder);
    rig.cluster.put(partition("orders", 0).alive(1, "0:10").alive(2, "0:10").leader(1).isr(1, 2));
    Collector collector = collector();
    collector.connect(rig.context(), ErrorLog.NONE);
    var unused = collector.readAll(null, Collector.Scope.ONCE);
    for (NodePod pod : cluster.of(3).stream().toList()) {
      BrokerRecovery unread = LogVerdict.unknown(3, Observed.Reason.NOT_LIVE, "");
      collector.takeNodes(Map.of(3, unread.with(unread.start().in(pod, /* hasItsFiles= */ true))));
    }
    return Advisor.advise(collector.evidence(), OperatorChoices.ofLost(Set.of(3)));
  }
}

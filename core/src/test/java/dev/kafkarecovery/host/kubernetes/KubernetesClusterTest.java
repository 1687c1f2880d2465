package dev.kafkarecovery.host.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.store.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is read from pods, for the states and layouts that the lab's Kubernetes does not have. */
final class KubernetesClusterTest {
  private static final Instant NOW = Instant.parse("2026-03-02T04:11:00Z");
  private static final Kubectl NONE = new Kubectl(List.of("false"));
  private static final String STRIMZI =
      "'strimzi.io/kind':'Kafka','strimzi.io/cluster':'%1$s','strimzi.io/name':'%1$s-%2$s'";
  private static final String ENDED =
      "'lastState':{'terminated':{'exitCode':137,'reason':'%s','startedAt':'2026-03-02T04:09:00Z','finishedAt':'2026-03-02T04:10:50Z'}}";

  private static JsonNode json(String text) {
    return Json.parse(text.replace('\'', '"')).orElseThrow();
  }

  private static PodSpec pod(String name, String labels, String container, String status) {
    return new PodSpec(
        json(
            """
            {'metadata':{'name':'%s','namespace':'ns','labels':{%s}},
             'spec':{'nodeName':'n','subdomain':'all','containers':[{'name':'proxy'},{'name':'kafka','image':'i:1'%s}],
               'volumes':[{'name':'data','persistentVolumeClaim':{'claimName':'c'}},{'name':'keys','secret':{}},{'name':'config','emptyDir':{}}]},
             'status':{%s}}\
            """
                .formatted(name, labels, container, status)));
  }

  private static PodStatus status(String container, String... events) {
    PodSpec pod =
        pod(
            "k-0",
            "",
            "",
            "'containerStatuses':[{'name':'kafka','restartCount':4,%s}]".formatted(container));
    return new PodStatus(pod, Stream.of(events).map(KubernetesClusterTest::json).toList(), NOW);
  }

  @Test
  void clusters_are_told_apart_and_other_pods_are_left_out() {
    List<PodSpec> pods =
        List.of(
            pod("a-dual-role-7", STRIMZI.formatted("a", "kafka"), "", ""),
            pod("a-zookeeper-0", STRIMZI.formatted("a", "zookeeper"), "", ""),
            pod(
                "b-kafka-broker-1",
                "'app.kubernetes.io/name':'kafka','app.kubernetes.io/instance':'b','app.kubernetes.io/component':'broker'",
                ",'env':[{'name':'KAFKA_MIN_ID','value':'100'}]",
                ""));

    List<Distribution> found = Distribution.of(pods, NONE);

    assertThat(found)
        .extracting(one -> new KubernetesCluster(NONE, "ns", one, pods).nodes())
        .containsExactly(Set.of(7), Set.of(101));
    assertThat(KubernetesCluster.choose(found, List.of("ns", "b")).name()).isEqualTo("b");
    assertThatThrownBy(() -> KubernetesCluster.choose(found, List.of("ns")))
        .hasMessageContaining("ns/a, ns/b");
  }

  @Test
  void selected_pods_are_numbered_as_their_logs_say() {
    List<PodSpec> pods = List.of(pod("k-0", "", "", ""), pod("k-1", "", "", ""));
    Kubectl logs = new Kubectl(List.of("sh", "-c", "echo '[BrokerServer id=10] Starting'"));
    assertThat(
            new KubernetesCluster(NONE, "ns", Distribution.Selected.of("", "a=b", pods, logs), pods)
                .nodes())
        .containsExactly(10, 11);
  }

  @Test
  void two_pods_with_one_id_are_refused() {
    List<PodSpec> pods = List.of(pod("broker-0", "", "", ""), pod("controller-0", "", "", ""));
    assertThatThrownBy(() ->
            new KubernetesCluster(NONE, "ns", new Distribution.Selected("", "a=b", Map.of()), pods))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @ParameterizedTest
  @CsvSource({"false, 9092", "true, 9093"})
  void the_listener_follows_the_clients_protocol(boolean tls, int port) {
    String ports =
        ",'ports':[{'name':'tcp-replication','containerPort':9091},{'name':'tcp-external','containerPort':9094},{'name':'tcp-clientstls','containerPort':9093},{'name':'tcp-clients','containerPort':9092}]";
    assertThat(pod("k-0", "", ports, "").clientPort(tls)).hasValue(port);
  }

  @Test
  void a_reader_gets_no_secret_and_cannot_write() {
    String mounts =
        ",'volumeMounts':[{'name':'data','mountPath':'/data'},{'name':'keys','mountPath':'/keys'},{'name':'config','mountPath':'/etc/a.properties','subPath':'a.properties'}]";
    NodePod.Helper helper = pod("k-0", "", mounts, "").helper(/* stranded= */ false);

    assertThat(json(helper.readOnly()).path("volumeMounts"))
        .extracting(
            mount -> mount.path("mountPath").asText(), mount -> mount.path("readOnly").asBoolean())
        .containsExactly(tuple("/data", true), tuple("/recovery/config", true));
    assertThat(json(helper.writable()).findValuesAsText("name")).containsExactly("data");
    assertThat(
            pod(
                    "k-0",
                    "",
                    ",'volumeMounts':[{'name':'data','mountPath':'/data','subPath':'x'}]",
                    "")
                .helper(/* stranded= */ false)
                .refusal())
        .isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource({"True, True, READY", "False, False, READY", "False, True, WAITING"})
  void the_status_that_a_lost_node_left_is_not_believed(
      String ready, String containersReady, NodePod.State state) {
    String status =
        "'conditions':[{'type':'Ready','status':'%s'},{'type':'ContainersReady','status':'%s'}],'containerStatuses':[{'name':'kafka','ready':true,'state':{'running':{}}}]"
            .formatted(ready, containersReady);

    assertThat(new PodStatus(pod("k-0", "", "", status), List.of(), NOW).state()).isEqualTo(state);
  }

  @Test
  void a_crash_loop_has_its_last_end_and_its_next_start() {
    PodStatus status =
        status(
            "'state':{'waiting':{'reason':'CrashLoopBackOff','message':'back-off 1m20s restarting'}},"
                + ENDED.formatted("OOMKilled"));

    assertThat(status.state()).isEqualTo(NodePod.State.RESTARTING);
    assertThat(status.history())
        .isEqualTo(
            new NodePod.History(
                4,
                OptionalInt.of(137),
                "OOMKilled",
                Optional.of(Duration.ofSeconds(110)),
                Optional.empty(),
                Optional.of(Duration.ofSeconds(70)),
                "",
                ""));
  }

  @ParameterizedTest
  @CsvSource({
    "Killing, 2026-03-02T04:10:20Z, 1, true",
    "Unhealthy, 2026-03-02T04:10:20Z, 9, false",
    "Killing, 2026-03-02T04:08:20Z, 1, false",
    "Killing, 2026-03-02T04:08:20Z, 3, true"
  })
  void a_probe_counts_if_it_ended_the_last_run_or_several(
      String reason, String at, int times, boolean counts) {
    String event =
        "{'reason':'%s','lastTimestamp':'%s','count':%d,'message':'failed liveness probe'}"
            .formatted(reason, at, times);
    assertThat(status(ENDED.formatted("Error"), event).history().probe().isEmpty())
        .isNotEqualTo(counts);
  }

  @Test
  void a_pod_that_is_not_scheduled_says_why() {
    PodSpec pod =
        pod(
            "k-0",
            "",
            "",
            "'conditions':[{'type':'PodScheduled','status':'False','message':'unbound claim'}]");
    PodStatus status = new PodStatus(pod, List.of(), NOW);
    assertThat(status.state()).isEqualTo(NodePod.State.WAITING);
    assertThat(status.history().blocker()).isEqualTo("unbound claim");
  }

  @ParameterizedTest
  @CsvSource({"command terminated with exit code 137, true", "'dial failed: ', false"})
  void command_that_ended_with_its_container_is_told_from_a_refusal(String said, boolean silent) {
    Kubectl kubectl = new Kubectl(List.of("sh", "-c", "echo '%s' >&2; exit 1".formatted(said)));
    assertThatThrownBy(() -> kubectl.run("", List.of()))
        .isInstanceOfSatisfying(
            HostException.class, failure -> assertThat(failure.silent()).isEqualTo(silent));
  }

  @ParameterizedTest
  @CsvSource({"false, 9092", "true, 9095"})
  void strimzis_listeners_may_have_any_name(boolean tls, int port) {
    String ports =
        ",'ports':[{'name':'tcp-ctrlplane','containerPort':9090},{'name':'tcp-plain','containerPort':9092},{'name':'tcp-restricted','containerPort':9095}]";
    PodSpec pod = pod("a-pool-0", STRIMZI.formatted("a", "kafka"), ports, "");
    assertThat(pod.clientPort(tls)).hasValue(port);
    assertThat(pod.role()).isEqualTo(NodePod.Role.BROKER);
  }

  @ParameterizedTest
  @CsvSource({"200, RUNNING", "240, READY"})
  void a_combined_node_is_not_ready_before_it_has_outlasted_its_failed_run(
      int seconds, NodePod.State state) {
    String ports =
        ",'ports':[{'name':'controller','containerPort':9093},{'name':'client','containerPort':9092}]";
    String status =
        "'containerStatuses':[{'name':'kafka','ready':true,'state':{'running':{'startedAt':'%s'}},%s}]"
            .formatted(NOW, ENDED.formatted("Error"));
    assertThat(
            new PodStatus(pod("k-0", "", ports, status), List.of(), NOW.plusSeconds(seconds))
                .state())
        .isEqualTo(state);
  }

  @Test
  void repeated_kills_by_a_probe_count_although_the_image_exits_with_0() {
    String event = "{'reason':'Killing','count':3,'message':'failed liveness probe'}";
    assertThat(status(ENDED.formatted("Completed").replace("137", "0"), event).history().probe())
        .isEqualTo("failed liveness probe");
  }
}

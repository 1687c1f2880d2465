package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster.Call;
import dev.kafkarecovery.operation.ExecutionSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.assertj.core.api.Condition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Both tools on a fake cluster: look, plan, ask, elect, stop, tell. */
@Execution(ExecutionMode.CONCURRENT)
final class RecoveryTest {
  private static final TopicPartition SAFE = new TopicPartition("safe", 0);
  private static final TopicPartition LOSSY = new TopicPartition("lossy", 0);
  private static final TopicPartition ALONE = new TopicPartition("alone", 0);
  private static final TopicPartition MOVING = new TopicPartition("moving", 0);
  private static final String[] ELECT = {
    "--all-offline-partitions", "--automated-recovery", "--yes"
  };

  @TempDir private Path folder;
  private Rig rig;

  @BeforeEach
  void set_up() {
    rig = new Rig(folder);
    rig.fake.put(
        partition("safe", 0).alive(2, "0:100").alive(3, "0:90").elr(2),
        // Broker 3 has the newest log and stands last.
        partition("lossy", 0).dead(1).alive(2, "0:90").alive(3, "0:100").isr(1));
  }

  private static String[] and(String[] line, String more) {
    return (String.join(" ", line) + " " + more).strip().split(" ");
  }

  private OptionalInt leader(TopicPartition id) {
    return rig.fake.state(id).leader();
  }

  private void moving() {
    rig.fake.put(
        partition("moving", 0)
            .alive(4, "")
            .dead(1)
            .alive(2, "0:90")
            .isr(1)
            .reassigning(List.of(4), List.of(1)));
  }

  /** A run that was killed before it put back the order of lossy-0. */
  private void killed(String clusterId) {
    assertThat(rig.recovery(and(ELECT, "--journal @whole")).status()).isZero();
    rig.file(
        "killed",
        rig.read("whole")
            .lines()
            .takeWhile(line -> !line.contains("restore-order-sent"))
            .map(line -> line.replace("fake-cluster", clusterId))
            .collect(Collectors.joining("\n")));
    try {
      rig.fake.assign(Map.of(LOSSY, List.of(3, 2, 1)));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private List<Integer> order() {
    return rig.fake.state(LOSSY).assignment();
  }

  @Test
  void replica_info_tells_what_each_log_holds_and_what_an_election_costs() {
    Rig.Run run = rig.recovery("--show-replica-info");
    assertThat(run.status()).isZero();
    assertThat(run.out())
        .startsWith("2 of 2 partitions are offline on fake-cluster, 2026-11-29 12:04:31Z\n")
        .containsPattern("lossy-0 +3 .* 100 +0 .* 3 ")
        .containsPattern("lossy-0 +1 .* \\? +\\? ")
        .containsPattern("1 +Broker 1 was last in sync +3 +unknown .broker 1.\n");
    assertThat(rig.nothingSent()).isTrue();
    assertThat(rig.files()).singleElement().asString().endsWith(".jsonl");
  }

  @Test
  void details_give_the_reason_for_each_new_leader() {
    assertThat(rig.recovery("--details", "--topic", "lossy", "--partition", "0").out())
        .containsPattern("(?m)^lossy-0 +.* Broker 3 has the newest log")
        .doesNotContain("safe-0");
  }

  @Test
  void partitions_that_were_asked_for_are_counted_alone() {
    rig.fake.lead(SAFE, OptionalInt.of(2));
    assertThat(rig.recovery("--details", "--topic", "safe", "--partition", "0").out())
        .startsWith("0 of 1 partition requested is offline on fake-cluster, ");
  }

  @Test
  void a_partition_that_a_snapshot_does_not_have_may_still_exist() {
    assertThat(rig.recovery("--save-snapshot", "@s").status()).isZero();
    Rig.Run run =
        rig.recovery("--snapshot", "@s", "--details", "--topic", "led", "--partition", "0");
    assertThat(run.err()).isEqualTo("led-0 is not in this snapshot.\n");
  }

  @Test
  void a_next_step_names_no_key_of_the_console() {
    rig.fake.put(partition("silent", 0).frozen(1).isr(1));
    rig.recovery("--show-replica-info", "--save-snapshot", "@s");
    assertThat(rig.recovery("--show-replica-info", "--snapshot", "@s").out())
        .containsPattern("Replicas are not responding .* --details shows why\n");
  }

  @Test
  void plan_goes_through_pipes() {
    Rig.Run run = rig.recovery("--all-offline-partitions", "--manual-recovery-output-file", "-");
    rig.file("plan.json", run.out());
    assertThat(rig.elect("--path-to-json-file", "@plan.json", "--yes").out())
        .contains("lossy-0: broker 3 leads");
  }

  @Test
  void plan_can_be_reviewed_as_markdown() {
    rig.fake.put(
        partition("lossy", 0).dead(1).alive(3, "0:100").writtenAt(RestoreRig.WRITTEN_MS).isr(1));
    rig.recovery("--all-offline-partitions", "--manual-recovery-output-file", "@plan.json");
    assertThat(
            rig.elect("--path-to-json-file", "@plan.json", "--dry-run", "--output=markdown").out())
        .startsWith("# 2 elections on fake-cluster, planned 2026-11-29 12:04:31Z\n")
        .contains(
            "DATA MAY BE LOST in 1 partition: an unknown number of records on broker 1.\n",
            "\n| PARTITION | NEW LEADER | DATA LOSS | NOTE |\n| --- | ---: | --- | --- |\n",
            "\n| lossy-0 | 3 | unknown: writes after 11:04:31 |  |\n");
  }

  @Test
  void one_partition_is_elected_without_a_file() {
    Rig.Run run =
        rig.elect("--topic", "lossy", "--partition", "0", "--designated-leader", "2", "--yes");
    assertThat(run.out()).as(run.err()).contains("lossy-0: broker 2 leads");
    assertThat(leader(SAFE)).isEmpty();
  }

  @Test
  void plan_file_is_elected_as_written_and_the_order_of_replicas_comes_back() {
    Rig.Run plan =
        rig.recovery("--all-offline-partitions", "--manual-recovery-output-file", "@plan.json");
    assertThat(plan.status()).as(plan.err()).isZero();
    assertThat(plan.out()).contains("bin/kafka-elect-leaders.sh", "--path-to-json-file plan.json");
    assertThat(rig.nothingSent()).isTrue();

    Rig.Run run = rig.elect("--path-to-json-file", "@plan.json", "--yes");
    assertThat(run.status()).as(run.err()).isZero();
    assertThat(run.out())
        .contains("lossy-0: broker 3 leads; lost: unknown (broker 1)", "2 elected");
    assertThat(leader(LOSSY)).hasValue(3);
    assertThat(leader(SAFE)).hasValue(2);
    assertThat(order()).containsExactly(1, 2, 3);

    Rig.Run again = rig.elect("--path-to-json-file", "@plan.json", "--yes");
    assertThat(again.status()).as(again.err()).isZero();
    assertThat(again.out()).contains("0 elected, 2 had a leader, 0 failed");
    assertThat(rig.fake.elections()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"clusterId\":\"other\",\"partitions\":[{\"topic\":\"lossy\",\"partition\":0,\"designatedLeader\":3}]}|2|plan"
            + " for cluster other",
        "{\"partitions\":[{\"topic\":\"lossy\",\"partition\":0}]}|2|partitions[0].designatedLeader is missing",
        "{\"partitions\":[{\"topic\":\"lossy\",\"partition\":0,\"designatedLeader\":1}]}|1|broker 1 is not serving",
        "{\"partitions\":[{\"topic\":\"lossy\",\"partition\":0,\"designatedLeader\":7}]}|1|broker 7 is not one of its replicas",
        "{\"partitions\":[{\"topic\":\"safe\",\"partition\":0,\"designatedLeader\":3}]}|1|broker 2 was in sync and is up",
        "{\"partitions\":[{\"topic\":\"ghost\",\"partition\":0,\"designatedLeader\":3}]}|1|ghost-0: does not exist",
        "{\"partitions\":[]}|0|",
      })
  void plan_that_does_not_fit_sends_nothing(String plan, int status, String sentence) {
    rig.file("plan.json", plan);
    Rig.Run run = rig.elect("--path-to-json-file", "@plan.json", "--yes");
    assertThat(run.status()).as(run.err()).isEqualTo(status);
    assertThat(run.err()).contains(sentence == null ? "" : sentence);
    assertThat(rig.fake.elections()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--automated-recovery",
        "--automated-recovery --journal @j --salvage-dir @s",
        "--manual-recovery-output-file @p --save-snapshot @s",
      })
  void dry_run_sends_and_writes_nothing(String line) {
    moving();
    Rig.Run run = rig.recovery(("--dry-run --all-offline-partitions " + line).split(" "));
    assertThat(run.status()).as(run.err()).isZero();
    assertThat(run.out()).contains("Dry run: ");
    assertThat(rig.nothingSent()).isTrue();
    assertThat(rig.files()).isEmpty();
  }

  @Test
  void max_loss_0_elects_only_what_loses_nothing() {
    Rig.Run run = rig.recovery(and(ELECT, "--max-loss 0"));
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("lossy-0: skipped, it may lose more than 0 records");
    assertThat(rig.fake.elections()).containsExactly(Set.of(SAFE));
  }

  @Test
  void lost_broker_is_not_waited_for_and_its_records_are_told_as_lost() {
    Rig.Run run = rig.recovery("--lost-brokers=1", "--show-replica-info");
    assertThat(run.out()).containsPattern("1 is lost +3 +unknown .broker 1.\n");
    rig.recovery(
        "--lost-brokers=1", "--all-offline-partitions", "--manual-recovery-output-file", "@p");
    assertThat(rig.elect("--path-to-json-file", "@p", "--yes").out())
        .contains("lossy-0: broker 3 leads; lost: unknown (broker 1)");
  }

  /** Broker 1 has loaded its logs. The second look fails; by the third it is back, or never. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--wait 30s|true|0|lossy-0: broker 1 was in sync and is leader again",
        "--wait 30s --max-loss 0|true|0|lossy-0: broker 1 was in sync and is leader again",
        "--wait 1s|false|1|lossy-0: broker 3 leads",
        "--wait 1s --max-loss 0|false|1|lossy-0: did not come back online, and no"
            + " replica can be elected",
      })
  void wait_elects_what_did_not_come_back(String line, boolean back, int status, String said)
      throws Exception {
    rig.fake.put(partition("alone", 0).dead(1).isr(1));
    AtomicInteger looks = new AtomicInteger();
    rig.fake.before(
        Call.SNAPSHOT,
        () -> {
          if (looks.incrementAndGet() == 2) {
            throw new ClusterException(ClusterException.Kind.CONNECTION, "nobody answers");
          }
          if (looks.get() == 3 && back) {
            rig.fake.lead(LOSSY, OptionalInt.of(1));
            rig.fake.lead(ALONE, OptionalInt.of(1));
          }
        });
    Rig.Run run = recovering(line);
    assertThat(run.status()).as(run.err()).isEqualTo(status);
    assertThat(run.out()).contains("safe-0: broker 2 leads");
    assertThat(run.out() + run.err()).contains(said);
    assertThat(run.out().contains("alone-0: broker 1 was in sync and is leader again"))
        .isEqualTo(back);
    assertThat(rig.fake.elections().get(0)).containsExactly(SAFE);
  }

  @Test
  void nobody_is_asked_about_elections_where_there_is_only_something_to_wait_for()
      throws Exception {
    rig.fake.remove(SAFE);
    rig.fake.remove(LOSSY);
    rig.fake.put(partition("alone", 0).dead(1).isr(1));
    AtomicInteger looks = new AtomicInteger();
    rig.fake.before(
        Call.SNAPSHOT,
        () -> {
          if (looks.incrementAndGet() == 2) {
            rig.fake.lead(ALONE, OptionalInt.of(1));
          }
        });
    rig.terminal = true;
    Rig.Run run = recovering("--wait 30s");
    assertThat(run.err()).doesNotContain("Elect 0 leaders?");
    assertThat(run.out()).contains("alone-0: broker 1 was in sync and is leader again");
  }

  @Test
  void wait_names_the_elections_that_it_does_not_hold_back() throws Exception {
    rig.fake.put(partition("uncovered", 0).alive(2, "0:10").dead(7).isr(7));
    assertThat(recovering("--wait 1s").err())
        .containsPattern(
            "--wait does not hold back uncovered[^:]*: no source shows that broker 7 may");
  }

  @Test
  void signal_before_the_wait_is_told_for_what_was_held_back() throws Exception {
    rig.fake.before(Call.ELECTION, () -> rig.stop.received("TERM", 15));
    Rig.Run run = recovering("--wait 10m --output json");
    assertThat(run.status()).isEqualTo(143);
    assertThat(run.json().get("results").findValuesAsText("code"))
        .containsExactly("NOT_STARTED", "ELECTED");
  }

  /** Elects while the page of broker 1 says that it has loaded its logs. A person is asked. */
  private Rig.Run recovering(String line) throws Exception {
    byte[] gauges =
        """
        kafka_server_kafkaserver_brokerstate 2
        kafka_log_logmanager_remaininglogstorecover{dir="/d"} 0
        """
            .getBytes(StandardCharsets.UTF_8);
    HttpServer page =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    page.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, gauges.length);
          exchange.getResponseBody().write(gauges);
          exchange.close();
        });
    page.start();
    try {
      int port = page.getAddress().getPort();
      String[] elect = rig.terminal ? Arrays.copyOf(ELECT, 2) : ELECT;
      return rig.recovery(and(elect, line + " --metrics-url 1=http://127.0.0.1:" + port));
    } finally {
      page.stop(0);
    }
  }

  @Test
  void input_may_be_a_pipe_that_can_be_read_once() {
    rig.file("in", "{\"partitions\":[{\"topic\":\"safe\",\"partitions\":[0]}]}");
    rig.fake.before(Call.SNAPSHOT, () -> rig.file("in", ""));
    assertThat(rig.recovery("--path-to-json-file", "@in", "--show-replica-info").status()).isZero();
  }

  @Test
  void reassignment_in_flight_goes_on() {
    moving();
    Rig.Run run = rig.recovery(ELECT);
    assertThat(run.status()).as(run.err()).isZero();
    assertThat(leader(MOVING)).hasValue(2);
    assertThat(rig.fake.state(MOVING).reassignment().map(Reassignment::inFlight))
        .isEqualTo(Observed.known(true));
  }

  @Test
  void order_that_a_killed_run_left_is_put_back_once() {
    killed("fake-cluster");
    Rig.Run dry = rig.recovery("--restore-order", "@killed", "--dry-run");
    assertThat(dry.out()).contains("lossy-0: its replica order can be restored to [1, 2, 3]\n");
    assertThat(order()).containsExactly(3, 2, 1);
    Rig.Run run = rig.recovery("--restore-order", "@killed", "--yes");
    assertThat(run.status()).as(run.err()).isZero();
    assertThat(order()).containsExactly(1, 2, 3);
    assertThat(leader(LOSSY)).hasValue(3);
    int sent = rig.fake.orders().size();
    assertThat(rig.recovery("--restore-order", "@killed", "--yes").status()).isZero();
    assertThat(rig.fake.orders()).hasSize(sent);
  }

  @Test
  void order_that_somebody_changed_since_is_left_and_not_told_again() throws Exception {
    killed("fake-cluster");
    var unused = rig.fake.assign(Map.of(LOSSY, List.of(2, 3, 1)));
    Rig.Run run = rig.recovery("--restore-order", "@killed", "--yes");
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("its replicas were reassigned since");
    assertThat(order()).containsExactly(2, 3, 1);
    assertThat(rig.recovery("--restore-order", "@killed", "--yes").out())
        .isEqualTo("No replica order was left changed.\n");
  }

  @Test
  void order_in_the_journal_of_another_cluster_is_left() {
    killed("other");
    Rig.Run run = rig.recovery("--restore-order", "@killed", "--yes");
    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err()).contains("killed is a journal of cluster other");
    assertThat(order()).containsExactly(3, 2, 1);
  }

  @ParameterizedTest
  @CsvSource({
    "safe,y,true",
    "safe,yes,true",
    "safe,'',false",
    "safe,n,false",
    "safe,yess,false",
    "lossy,y,false",
    "lossy,elect 2,false",
    "lossy,elect 1,true"
  })
  void question_takes_a_yes_and_where_records_may_be_lost_their_count(
      String topic, String answer, boolean elected) {
    rig.terminal = true;
    rig.input = answer + "\n";
    rig.file("in", "{\"partitions\":[{\"topic\":\"%s\",\"partitions\":[0]}]}".formatted(topic));
    Rig.Run run = rig.recovery("--path-to-json-file", "@in", "--automated-recovery");
    assertThat(run.status()).isEqualTo(elected ? 0 : 1);
    assertThat(run.err())
        .contains(topic.equals("safe") ? "loses nothing" : "DATA MAY BE LOST in 1 partition");
    assertThat(run.err().contains("nothing was sent")).isEqualTo(!elected);
    assertThat(rig.fake.elections()).hasSize(elected ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--show-replica-info|0",
        "--all-offline-partitions --automated-recovery --yes|0",
        "--all-offline-partitions --automated-recovery --yes --max-loss 0|1",
        "--all-offline-partitions --automated-recovery --dry-run|0",
        "--all-offline-partitions --manual-recovery-output-file @p|0",
        "--path-to-json-file @none --automated-recovery --yes|0",
        "--path-to-json-file @ghost --automated-recovery --yes|1",
        "--restore-order @killed --yes|0",
        "--restore-order @killed --dry-run|0",
      })
  void json_is_one_document_with_the_exit_status(String line, int status) {
    rig.file("none", "{\"partitions\":[]}");
    rig.file("ghost", "{\"partitions\":[{\"topic\":\"ghost\",\"partition\":0}]}");
    if (line.contains("killed")) {
      killed("fake-cluster");
    }
    Rig.Run run = rig.recovery(and(line.split(" "), "--output json"));
    assertThat(run.status()).as(run.err()).isEqualTo(status);
    assertThat(run.json().get("exitStatus").asInt()).isEqualTo(status);
  }

  @Test
  void json_leaves_out_what_is_unknown_and_says_why() {
    JsonNode replica =
        rig.recovery("--show-replica-info", "--output=json").json().at("/partitions/0/replicas/0");
    assertThat(replica.get("broker").asInt()).isEqualTo(1);
    assertThat(replica.has("logEndOffset")).isFalse();
    assertThat(replica.get("unknown").asText()).isEqualTo("is not live");
  }

  @Test
  void json_is_one_document_also_when_the_cluster_cannot_be_reached() {
    rig.fake.before(
        Call.SNAPSHOT,
        () -> {
          throw new ClusterException(ClusterException.Kind.CONNECTION, "b:9092 refuses");
        });
    Rig.Run run = rig.recovery(and(ELECT, "--output json"));
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).isEqualTo("b:9092 refuses\n");
    assertThat(run.json().get("exitStatus").asInt()).isEqualTo(1);
    assertThat(run.json().at("/warnings/0").asText()).isEqualTo("b:9092 refuses");
  }

  @Test
  void broker_that_freezes_before_the_election_costs_only_its_own_partition() {
    rig.fake.put(partition("safe", 0).alive(2, "0:100").elr(2));
    rig.recovery("--all-offline-partitions", "--manual-recovery-output-file", "@plan.json");
    rig.fake.freeze(3);
    Rig.Run run = rig.elect("--path-to-json-file", "@plan.json", "--yes");
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("Broker 3 did not report its log offsets", "lossy-0: ");
    assertThat(run.out()).contains("safe-0: broker 2 leads", "1 elected, 0 had a leader, 1 failed");
    assertThat(leader(LOSSY)).isEmpty();
  }

  @Test
  void signal_before_anything_was_sent_leaves_at_once_and_says_so() {
    rig.fake.before(Call.SNAPSHOT, () -> rig.stop.received("INT", 2));
    Rig.Run run = rig.recovery(and(ELECT, "--output json"));
    assertThat(rig.left).hasValue(130);
    assertThat(run.err()).startsWith("stopped by SIGINT; nothing was sent\n");
    assertThat(run.json().get("exitStatus").asInt()).isEqualTo(130);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void after_a_signal_no_election_starts_and_those_sent_are_verified(boolean twice) {
    // Only the first signal needs a second request, which it prevents.
    int many = twice ? 10 : ExecutionSettings.DEFAULT.chunk();
    for (int i = 0; i < many; i++) {
      rig.fake.put(partition("many", i).dead(1).alive(2, "0:5").isr(1));
    }
    rig.fake.before(
        Call.ELECTION,
        () -> {
          rig.stop.received("TERM", 15);
          if (twice) {
            rig.stop.received("INT", 2);
          }
        });
    Rig.Run run = rig.recovery(and(ELECT, "--journal @j --output json"));
    assertThat(run.status()).isEqualTo(143);
    assertThat(rig.left).isEqualTo(twice ? OptionalInt.of(143) : OptionalInt.empty());
    assertThat(rig.fake.elections()).hasSize(1);
    int elected = rig.fake.elections().get(0).size();
    assertThat(elected).isBetween(1, ExecutionSettings.DEFAULT.chunk());
    JsonNode document = run.json();
    assertThat(document.get("exitStatus").asInt()).isEqualTo(143);
    if (twice) {
      assertThat(document.findValuesAsText("outcome")).hasSize(many + 2).containsOnly("UNKNOWN");
      assertThat(document.get("journal").asText()).endsWith("j");
    } else {
      assertThat(document.findValuesAsText("code"))
          .hasSize(many + 2)
          .haveExactly(elected, new Condition<>("ELECTED"::equals, "elected"))
          .haveExactly(many + 2 - elected, new Condition<>("NOT_STARTED"::equals, "not started"));
    }
    assertThat(rig.read("j").lines())
        .last()
        .asString()
        .contains("run-ended", twice ? "ELECTED" : "NOT_STARTED");
  }
}

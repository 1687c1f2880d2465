package dev.kafkarecovery.node.progress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.host.Shells;
import dev.kafkarecovery.host.Tunnel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class PrometheusSourceTest {
  @AutoClose private final Ports ports = new Ports();

  private static Observed<RecoveryGauges> read(String url) {
    return new PrometheusSource(url, "", "ops", "s3cret", Ports.direct())
        .read(Reports.broker(1, Broker.State.FENCED), Duration.ofSeconds(3));
  }

  private static Observed<RecoveryGauges> read(int port) {
    return read("http://{host}:%d/metrics?token=hunter2".formatted(port));
  }

  private static void assertUnknown(Observed<RecoveryGauges> answer, Reason reason, String part) {
    assertThat(answer.isUnknown(reason)).as(answer.toString()).isTrue();
    assertThat(answer.toString()).contains(part).doesNotContain("hunter2", "s3cret");
  }

  private static RecoveryGauges page(String ownNames, String text) {
    MetricsPage page = new MetricsPage(MetricsPage.parseNames(ownNames));
    text.lines().forEach(page::addLine);
    return page.gauges().orElseThrow();
  }

  @Test
  void the_usual_rules_in_lower_case_are_understood() {
    assertThat(
            page(
                "",
                """
                # TYPE kafka_log_logmanager_remaininglogstorecover gauge
                kafka_log_logmanager_remaininglogstorecover{dir="/a",} 120.0
                kafka_log_logmanager_remaininglogstorecover{dir="/b"} 0.0 1764417600000
                kafka_log_logmanager_remainingsegmentstorecover{dir="/a",threadnum="0"} 3.0
                kafka_log_logmanager_logdirectoryoffline{logdirectory="/a"} 0.0
                kafka_log_logmanager_logdirectoryoffline{logdirectory="/b"} 1.0
                kafka_server_kafkaserver_brokerstate 2.0
                process_start_time_seconds 1.7644176E9
                kafka_log_log_logendoffset{partition="0",topic="orders"} 77.0
                kafka_log_log_logendoffset{partition="0",topic="__cluster_metadata"} 77.0
                """))
        .isEqualTo(
            new RecoveryGauges(
                    OptionalInt.of(2),
                    Optional.of(Reports.STARTED),
                    OptionalInt.of(1),
                    List.of(
                        Reports.dir("/a", 120, OptionalInt.of(3), OptionalLong.empty()),
                        Reports.offline("/b")))
                .fromExporter());
  }

  @Test
  void the_exporters_default_names_and_own_names_are_understood() {
    RecoveryGauges seen =
        page(
            "remaining-logs=my_logs",
            """
            kafka_log_LogManager_Value{name="remainingLogsToRecover",dir="\\"/data a\\"",} 9.0
            kafka_log_LogManager_Value{name="remainingSegmentsToRecover",dir="\\"/data a\\"",} NaN
            kafka_log_LogManager_Value{name="OfflineLogDirectoryCount",} 5.0
            my_logs{dir="/b"} 5
            kafka_server_KafkaServer_Value{name="BrokerState",} 2.0
            kafka_log_Log_Value{name="LogEndOffset",partition="3",topic="orders",} 10.0
            kafka_log_Log_Value{name="Size",partition="4",topic="orders",} 10.0
            """);
    assertThat(seen.logDirs()).containsExactly(Reports.dir("/b", 5), Reports.dir("/data a", 9));
    assertThat(seen.brokerState()).hasValue(2);
    assertThat(seen.logsLoaded()).hasValue(1);
  }

  @Property(tries = 100)
  void no_line_breaks_it(@ForAll String text) {
    for (String start : new String[] {"", "m{", "m{a=\"", "m{a=\"" + "\\\"".repeat(4000)}) {
      assertThatCode(() -> new MetricsPage(Map.of()).addLine(start + text + "\"} 1"))
          .doesNotThrowAnyException();
    }
  }

  private Observed<RecoveryGauges> page(int status, String body) throws Exception {
    return read(ports.answering("HTTP/1.1 %d \r\n\r\n".formatted(status) + body, 1));
  }

  @Test
  void sick_ports_keep_their_reasons_and_show_no_secret() throws Exception {
    assertUnknown(read(ports.refusing()), Reason.UNREACHABLE, "/metrics refuses connections");
    assertUnknown(read(ports.answering("", 0)), Reason.NOT_RESPONDING, "timed out waiting");
    assertUnknown(read(ports.answering("SSH-2.0\r\n", 1)), Reason.FAILED, "does not speak HTTP");
    assertUnknown(page(200, " <p>1"), Reason.FAILED, "contains no metrics");
    assertUnknown(page(200, "{\"a\": 1}"), Reason.FAILED, "contains no metrics");
    assertUnknown(page(401, ""), Reason.NOT_AUTHORIZED, "rejected the user");
    assertUnknown(page(404, ""), Reason.UNSUPPORTED, "HTTP 404");
    assertUnknown(page(302, ""), Reason.FAILED, "HTTP 302");
    assertUnknown(read("http://no.such.host.invalid/"), Reason.FAILED, "host name");
    assertUnknown(
        read("https://{host}:" + ports.answering("no", 1)),
        Reason.FAILED,
        "TLS handshake failed with exporter page");
  }

  @Test
  void a_long_page_is_read_to_its_end_and_one_without_end_to_the_limit() throws Exception {
    String lines = "kafka_log_Log_Value{name=\"Size\",topic=\"orders\",} 1.0\n".repeat(10_000);
    String longLine = "x".repeat(10 << 20);
    String state = "\nkafka_server_kafkaserver_brokerstate 2.0";
    Observed<RecoveryGauges> answer = page(200, lines + longLine + state);
    assertThat(answer.asOptional().orElseThrow().brokerState()).hasValue(2);
    assertThat(ports.requests.get(0)).contains("Authorization: Basic b3BzOnMzY3JldA==");

    int endless = ports.answering("HTTP/1.1 200 \r\n\r\n" + longLine, Integer.MAX_VALUE);
    assertUnknown(read(endless), Reason.NOT_RESPONDING, "timed out waiting");
  }

  @Test
  void broker_state_of_strimzi_is_read_through_a_shell() throws IOException {
    int port =
        ports.answering(
            "HTTP/1.0 200 OK\r\n\r\n{\"brokerState\":2,\"recoveryState\":{\"remainingLogsToRecover\":57,\"remainingSegmentsToRecover\":310}}",
            1);
    try (Tunnel tunnel = new Tunnel(ShellCommand.parse(Shells.PLAIN), 0)) {
      RecoveryGauges gauges =
          new PrometheusSource(
                  "http://localhost:%d/v1/broker-state".formatted(port),
                  "",
                  "",
                  "",
                  (broker, page) -> Optional.of(tunnel))
              .read(Reports.broker(1, Broker.State.FENCED), Duration.ofSeconds(30))
              .asOptional()
              .orElseThrow();
      assertThat(gauges.brokerState()).hasValue(2);
      assertThat(gauges.logDirs())
          .extracting(dir -> dir.logsLeft().orElse(-1), dir -> dir.segmentsLeft().orElse(-1))
          .containsExactly(org.assertj.core.groups.Tuple.tuple(57, 310));
    }
  }
}

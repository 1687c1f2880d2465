package dev.kafkarecovery.node.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.node.causes.Cause;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A log means the same in whatever form it arrives, and a part of it never means "no error". */
final class LogFormsTest {
  private static final String START =
      """
      [2026-03-02 04:11:01,000] INFO Registered kafka:type=kafka.Log4jController MBean (kafka.utils.Log4jControllerRegistration$)
      [2026-03-02 04:11:02,000] INFO Registered signal handlers for TERM, INT, HUP (org.apache.kafka.common.utils.LoggingSignalHandler)
      [2026-03-02 04:11:03,000] INFO [BrokerServer id=3] Starting broker (kafka.server.BrokerServer)
      """;
  private static final String STARTED =
      "[2026-03-02 04:11:04,000] INFO [KafkaRaftServer nodeId=3] Kafka Server started (kafka.server.KafkaRaftServer)\n";
  private static final String NO_ERROR = "no error";
  private static final Pattern MESSAGE =
      Pattern.compile("\\[(\\S+) (\\S+),(\\d+)] (\\w+) (.*) \\(([\\w.$]+)\\)");
  private static final List<String> LAYOUTS =
      List.of("[$1 $2,$3] $4 $5 ($6)", "$1 $2 $4  [main] $6:66 - $5", "$1 $2,$3 $4 $5 ($6) [main]");
  private static final List<String> PREFIXES =
      List.of(
          "",
          "kafka-3  | ",
          "\033[36mbroker_1 |\033[0m ",
          "[pod/kafka-3/kafka] ",
          "2026-03-02T04:11:07.412000000Z ",
          "Mar 02 04:11:07 b3 kafka-server-start.sh[812]: ");
  private static final List<Charset> CHARSETS =
      List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16, StandardCharsets.UTF_16LE);

  static Stream<Cause> causes() {
    return CausesTest.withSigns();
  }

  private static String failedStart(Cause cause) throws IOException {
    String sample = Logs.sample(cause.code());
    boolean outsideKafka = cause.is(Cause.Trait.BEFORE_KAFKA) || sample.contains("thread \"main\"");
    return outsideKafka
        ? START + "INFO [BrokerServer id=3] shut down completed\n===> User\n" + sample
        : START + sample;
  }

  @ParameterizedTest
  @MethodSource("causes")
  void verdict_is_the_same_in_every_form(Cause cause) throws IOException {
    String plain = failedStart(cause);
    BrokerRecovery expected = Logs.verdict(3, Logs.read(plain));
    assertThat(Logs.causes(expected)).containsExactly(cause.code());
    for (int seed = 0; seed < 40; seed++) {
      Random random = new Random(seed + 1_000L * cause.code().hashCode());
      String text = reshape(plain, random);

      BrokerRecovery found = Logs.verdict(3, inChunks(encode(text, random), random));

      assertThat(found.start().faults())
          .as("seed %d:%n%s", seed, text)
          .extracting(StartFault::cause, StartFault::path)
          .containsExactly(tuple(cause.code(), expected.start().faults().get(0).path()));
    }
  }

  @Test
  void start_that_a_stopped_container_cut_short_has_the_fault_of_the_one_before()
      throws IOException {
    NodeLogs logs =
        Logs.read(START + Logs.sample("configuration") + START.replace("04:11", "04:12"));
    assertThat(Logs.verdict(3, logs).comingBack()).isTrue();

    logs.containerEnded();

    assertThat(Logs.causes(Logs.verdict(3, logs))).containsExactly("configuration");
  }

  @Test
  void oversized_gzip_is_refused_before_any_of_it_is_evaluated() throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      out.write(new byte[1 << 20]);
    }
    byte[] member = packed.toByteArray();
    for (int i = 0; i < (int) (LogStream.GZIP_LIMIT >> 20); i++) {
      packed.write(member);
    }
    AtomicInteger chunks = new AtomicInteger();

    assertThatThrownBy(() ->
            LogStream.copy(
                new ByteArrayInputStream(packed.toByteArray()), any -> chunks.incrementAndGet()))
        .isInstanceOf(IOException.class);
    assertThat(chunks).hasValue(0);
  }

  private static String reshape(String plain, Random random) {
    String prefix = pick(PREFIXES, random);
    String layout = pick(LAYOUTS, random);
    boolean json = random.nextInt(4) == 0;
    String colour = random.nextBoolean() ? "\033[1;31m%s\033[m" : "%s";
    List<String> lines = new ArrayList<>();
    for (String line : plain.lines().toList()) {
      Matcher message = MESSAGE.matcher(line);
      String shaped = colour.formatted(message.matches() ? message.replaceAll(layout) : line);
      lines.add(json ? dockerJson(shaped) : prefix + shaped);
    }
    String newline = pick(List.of("\n", "\r\n", "\r"), random);
    return String.join(newline, lines) + (random.nextBoolean() ? newline : "");
  }

  private static String dockerJson(String line) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("log", line + "\n")
        .put("stream", "stdout")
        .toString();
  }

  private static byte[] encode(String text, Random random) throws IOException {
    byte[] bytes = text.getBytes(pick(CHARSETS, random));
    if (random.nextBoolean()) {
      return bytes;
    }
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      out.write(bytes);
    }
    return packed.toByteArray();
  }

  private static NodeLogs inChunks(byte[] bytes, Random random) throws IOException {
    NodeLogs logs = new NodeLogs();
    LogStream.copy(
        new ByteArrayInputStream(bytes),
        chunk -> {
          for (int at = 0, length; at < chunk.limit(); at += length) {
            length = Math.min(chunk.limit() - at, 1 + random.nextInt(60));
            logs.add(chunk.slice(at, length), 0);
          }
        });
    logs.flush();
    return logs;
  }

  private static <T> T pick(List<T> all, Random random) {
    return all.get(random.nextInt(all.size()));
  }

  @ParameterizedTest
  @MethodSource("causes")
  void no_part_of_a_failed_start_is_free_of_errors(Cause cause) throws IOException {
    String sample = Logs.sample(cause.code()).replace(STARTED.replace("04,000", "07,412"), "");
    String log = START + sample;
    Random random = new Random(cause.code().hashCode());
    for (int cut = 0; cut < 100; cut++) {
      int from = random.nextInt(log.length());
      String part = log.substring(from, from + 1 + random.nextInt(log.length() - from));
      assertThat(Logs.verdict(3, Logs.read(part)).detail()).as(part).doesNotContain(NO_ERROR);
    }
  }

  @ParameterizedTest
  @MethodSource("causes")
  void a_fault_after_the_start_shows_from_its_first_line_on(Cause cause) throws IOException {
    String log = START + STARTED;
    assertThat(Logs.verdict(3, Logs.read(log)).detail()).contains(NO_ERROR);
    for (String line : Logs.sample(cause.code()).lines().toList()) {
      log += line + "\n";
      boolean retry = line.contains("] INFO ");
      if (!retry && line.matches("(?i).*(?:error|exception|fail).*")) {
        assertThat(Logs.verdict(3, Logs.read(log)).detail()).as(log).doesNotContain(NO_ERROR);
      }
    }
  }

  @Test
  void interleaved_containers_keep_their_own_verdicts() throws IOException {
    for (int seed = 0; seed < 50; seed++) {
      Random random = new Random(seed);
      List<Iterator<String>> containers =
          new ArrayList<>(
              List.of(
                  lines("kafka-1 | ", (START + STARTED).replace("d=3", "d=1")),
                  lines("kafka-3 | ", START + Logs.sample("port")),
                  lines("schema-registry | ", Logs.sample("heap"))));
      StringBuilder joined = new StringBuilder();
      while (!containers.isEmpty()) {
        joined.append(pick(containers, random).next());
        containers.removeIf(one -> !one.hasNext());
      }

      NodeLogs logs = Logs.read(joined.toString());

      assertThat(logs.nodes()).containsExactly(1, 3);
      assertThat(Logs.verdict(1, logs).detail()).contains(NO_ERROR);
      assertThat(Logs.causes(Logs.verdict(3, logs))).containsExactly("port");
      assertThat(logs.of(2).isKnown()).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kafka-3 | Exception in thread \"main\" org.apache.kafka.common.errors.TimeoutException: listTopics",
        "kafka-3 | mkdir: cannot create directory '/tools': Permission denied",
        "init-kafka-3 | waiting\ninit-kafka-3 exited with code 1",
        "setup-kafka-3 exited with code 1"
      })
  void another_process_does_not_end_a_broker_that_loads(String failure) {
    String loading =
        (START + "INFO Loading logs from log dirs [/d]").replaceAll("(?m)^", "kafka-3 | ");

    BrokerRecovery found = Logs.verdict(3, Logs.read(loading + "\n" + failure));

    assertThat(found.state()).isEqualTo(BrokerRecovery.State.RECOVERING);
    assertThat(Logs.causes(found)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "INFO Terminating process due to signal SIGTERM\nINFO [BrokerServer id=3] shut down completed\n"
      })
  void a_start_that_fails_in_its_script_is_no_part_of_the_run_before(String end) {
    String log = START + STARTED + end + "===> User\n/etc/kafka/secrets/a.jks file does not exist";
    assertThat(Logs.causes(Logs.verdict(3, Logs.read(log)))).containsExactly("script-setting");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[2026-03-02 04:11:07,412] ERROR Exiting Kafka\norg.apache.kafka.common.config.ConfigException: x\n[2026-03-02 04:11:17,412] WARN [LogLoader partition=t-0] Found a corrupted index file",
        "[2026-03-02 04:11:07,412] ERROR kafka\njava.lang.OutOfMemoryError: Java heap space\n[2026-03-02 04:11:17,412] INFO [UnifiedLog partition=t-0] Rolled"
      })
  void a_later_line_shows_that_a_process_runs(String log) {
    BrokerRecovery found = Logs.verdict(3, Logs.read(log));
    assertThat(Logs.causes(found)).isEmpty();
    assertThat(found.start().notes()).isNotEmpty();
  }

  @Test
  void lines_without_a_time_do_not_make_later_errors_old() {
    NodeLogs logs = new NodeLogs();
    String log =
        "===> User\n[2026-03-02 04:11:07,412] ERROR Failed\njava.net.BindException: in use\n";
    logs.add(ByteBuffer.wrap(log.getBytes(StandardCharsets.UTF_8)), 4e9);
    assertThat(logs.of(3).asOptional().orElseThrow().runs().get(0).suspects())
        .extracting(StartFault::cause)
        .containsExactly("port");
  }

  private static Iterator<String> lines(String prefix, String log) {
    return log.lines().map(line -> prefix + line + "\n").iterator();
  }

  @Test
  void gzip_is_refused_beyond_its_limit_and_when_it_is_cut_off() throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      out.write(new byte[1 << 20]);
    }
    byte[] member = packed.toByteArray();
    for (long size = 1 << 20; size < LogStream.GZIP_LIMIT; size += 1 << 20) {
      packed.write(member);
    }
    AtomicLong unpacked = new AtomicLong();
    LogStream.copy(
        new ByteArrayInputStream(packed.toByteArray()),
        bytes -> unpacked.addAndGet(bytes.remaining()));
    assertThat(unpacked).hasValue(LogStream.GZIP_LIMIT);

    packed.write(member);
    for (byte[] bad : List.of(packed.toByteArray(), Arrays.copyOf(member, member.length / 2))) {
      assertThatThrownBy(() -> LogStream.copy(new ByteArrayInputStream(bad), bytes -> {}))
          .isInstanceOf(IOException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "java.nio.file.AccessDeniedException: /data ssl.key.password=S3CR3T",
        "java.nio.file.AccessDeniedException: /databasic.auth.user.info=kafka:S3CR3T/.lock",
        "java.io.IOException: Failed to create data directory /data sasl.x=S3CR3T",
        "org.apache.kafka.common.config.ConfigException: Invalid value 1 a.user.info=kafka:S3CR3T for configuration num.partitions",
        "java.nio.file.AccessDeniedException: /data ssl.key.password: S3CR3T",
        "Error: Could not find or load main class S3CR3T\nCaused by: java.lang.ClassNotFoundException: S3CR3T",
        "java.lang.IllegalStateException: https://kafka:S3CR3T@registry is unreachable"
      })
  void no_secret_leaves_a_log(String error) {
    for (String lead :
        List.of("ERROR Exiting Kafka due to fatal exception\n", STARTED + "ERROR Failed\n")) {
      BrokerStart start = Logs.verdict(3, Logs.read(START + lead + error)).start();
      assertThat(start.faults().size() + start.notes().size()).isPositive();
      assertThat(start.toString()).doesNotContain("S3CR3T");
    }
  }

  @Test
  void an_unknown_failure_shows_its_root_cause_first() {
    BrokerRecovery found =
        Logs.verdict(
            3,
            Logs.read(
                START
                    + """
                    ERROR Exiting Kafka due to fatal exception
                    java.util.concurrent.ExecutionException: outer
                    \tat a.B.c(B.java:1)
                    Caused by: java.lang.ArithmeticException: inner
                    ERROR Error while closing
                    java.lang.IllegalStateException: afterwards
                    """));
    assertThat(found.start().faults().get(0).logLine())
        .startsWith("java.lang.ArithmeticException: inner")
        .doesNotContain("afterwards");
  }

  @Test
  void crash_loop_without_timestamps_keeps_its_fault_during_the_start_script() {
    String script = "===> User\n===> Launching ...\n";
    String failed =
        script
            + "Exception in thread \"main\" java.lang.RuntimeException: Stored node id 1 doesn't match previous node id 2 in /data/meta.properties.\n";
    LogFeed.Reading looping =
        new LogFeed.Reading(Logs.read(failed + failed + script), LogFeed.Reading.UNDATED);
    LogFeed.Reading once = new LogFeed.Reading(Logs.read(failed + script), LogFeed.Reading.UNDATED);

    assertThat(Logs.causes(LogVerdict.of(1, looping, Optional.empty()))).containsExactly("node-id");
    BrokerRecovery unknown = LogVerdict.of(1, once, Optional.empty());
    assertThat(Logs.causes(unknown)).isEmpty();
    assertThat(unknown.detail()).isNotEmpty().doesNotContainPattern("\\d");
  }

  @Test
  void an_answered_heartbeat_ends_the_timeouts_before_it() {
    NodeLogs logs = new NodeLogs();
    String line = "[2026-03-02 04:11:%d,000] INFO [BrokerLifecycleManager id=3] %s\n";
    String timeout =
        "Unable to send a heartbeat because the RPC got timed out before it could be sent.";
    logs.add(
        StandardCharsets.UTF_8.encode(line.formatted(10, timeout) + line.formatted(30, timeout)),
        4e9);
    BrokerRun run = logs.of(3).asOptional().orElseThrow().runs().get(0);
    assertThat(run.suspects()).extracting(StartFault::cause).containsExactly("no-quorum");

    logs.add(StandardCharsets.UTF_8.encode(line.formatted(32, "The broker is in RECOVERY.")), 4e9);
    assertThat(run.suspects()).isEmpty();
  }

  @Test
  void timeouts_count_only_while_the_start_waits_for_a_controller() {
    String line = "[2026-03-02 04:11:%d,000] INFO %s\n";
    String timeout =
        "Unable to send a heartbeat because the RPC got timed out before it could be sent.";
    String loading =
        line.formatted(10, "Loading logs from log dirs ArrayBuffer(/data)")
            + line.formatted(11, timeout)
            + line.formatted(30, timeout);
    String loaded =
        line.formatted(31, "Loaded 94 logs in 21000ms")
            + line.formatted(32, timeout)
            + line.formatted(50, timeout);

    assertThat(Logs.only(loading).runs().get(0).suspects()).isEmpty();
    assertThat(Logs.only(loading + loaded).runs().get(0).suspects())
        .extracting(StartFault::cause)
        .containsExactly("no-quorum");
  }

  @Test
  void a_flush_that_warns_of_a_deleted_segment_is_no_suspect() {
    String log =
        """
        [2027-01-03 07:24:00,000] INFO [BrokerServer id=3] Transition from STARTING to STARTED (kafka.server.BrokerServer)
        [2027-01-03 07:24:11,115] WARN Failed to flush file /data/clicks-0/00000000000000000000.index (org.apache.kafka.common.utils.Utils)
        java.nio.file.NoSuchFileException: /data/clicks-0/00000000000000000000.index
        [2027-01-03 07:24:32,626] ERROR [ReplicaManager broker=3] Error processing append operation on partition clicks-0 (kafka.server.ReplicaManager)
        org.apache.kafka.common.errors.NotEnoughReplicasException: The size of the current ISR : 1 is insufficient
        """;

    assertThat(Logs.only(log).runs().get(0).suspects()).isEmpty();
  }
}

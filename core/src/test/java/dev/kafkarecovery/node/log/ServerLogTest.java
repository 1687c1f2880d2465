package dev.kafkarecovery.node.log;

import static dev.kafkarecovery.node.log.Logs.causes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerRecovery.State;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.node.disk.DiskCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker's log gives its last start in any layout, with any noise, and however it is split. */
final class ServerLogTest {
  /** A file with older lines counts as a copy. */
  private static final LocalDate YESTERDAY = LocalDate.now(ZoneOffset.UTC).minusDays(1);

  private static final String LAUNCH = "Registered kafka:type=kafka.Log4jController MBean";
  private static final String EXIT = "Exiting Kafka due to fatal exception";
  private static final String FOREIGN =
      "org.apache.kafka.common.KafkaException: Found directory /d/old, 'old' is not in the form of topic-partition";

  private static final String SHUT_DOWN = "[BrokerServer id=3] shut down completed";
  private static final String LOCKED =
      "org.apache.kafka.common.KafkaException: Failed to acquire lock on file .lock in /d. A Kafka instance in another process or thread is using this directory.\n";

  @TempDir private Path folder;

  private static String line(int layout, int second, String message) {
    String time =
        YESTERDAY.atTime(3, 4, 1).plusSeconds(second).format(DateTimeFormatter.ISO_LOCAL_DATE_TIME);
    return switch (layout) {
      case 0 ->
          "[%s,000] INFO %s (kafka.log.LogManager)\n".formatted(time.replace('T', ' '), message);
      case 1 -> "%s INFO  [main] LogManager:66 - %s\r\n".formatted(time.replace('T', ' '), message);
      default ->
          "{\"@timestamp\":\"%sZ\",\"message\":\"%s\",\"logger\":\"x\"}\n"
              .formatted(time, message.replace("/", "\\/"));
    };
  }

  /** A start that loads a log each second. */
  private static String start(int layout, int second, int done, int total) {
    StringBuilder text =
        new StringBuilder(line(layout, second, LAUNCH))
            .append(line(layout, second, "Loading logs from log dirs ArrayBuffer(/d)"));
    for (int i = 1; i <= done; i++) {
      text.append(
          line(
              layout,
              second + i,
              ("Completed load of Log(dir=/d/t-%d, topic=t, partition=%d, highWatermark=0, lastStableOffset=0, logStartOffset=0, logEndOffset=%d)"
                      + " with 1 segments in 5ms (%d/%d %s in /d)")
                  .formatted(i, i, 10 * i, i, total, layout == 1 ? "loaded" : "completed")));
    }
    return text.toString();
  }

  private static BrokerRecovery read(String text, int silentSeconds, Optional<DiskCheck> disk) {
    NodeLogs log = Logs.read(text);
    return LogVerdict.of(3, new LogFeed.Reading(log, Duration.ofSeconds(silentSeconds)), disk);
  }

  private static BrokerRecovery read(String text) {
    return read(text, 0, Optional.empty());
  }

  private static Optional<DiskCheck> disk(boolean running) {
    return Optional.of(new DiskCheck(running, List.of(), List.of()));
  }

  @Test
  void any_layout_noise_and_chunking_give_the_last_start() {
    int seeds = Boolean.getBoolean("recovery.long") ? 300 : 75;
    for (int seed = 0; seed < seeds; seed++) {
      Random random = new Random(seed);
      int layout = random.nextInt(3);
      int restarts = random.nextInt(3);
      int total = 2 + random.nextInt(40);
      int done = 1 + random.nextInt(total - 1);
      StringBuilder text =
          new StringBuilder(
              line(layout, 0, LAUNCH) + line(layout, 1, EXIT) + line(layout, 1, FOREIGN));
      for (int run = 0; run <= restarts; run++) {
        byte[] noise = new byte[random.nextInt(40_000)];
        random.nextBytes(noise);
        text.append(
                start(
                    layout, 100 + 100 * run, run == restarts ? done : random.nextInt(total), total))
            .append(new String(noise, StandardCharsets.ISO_8859_1))
            .append('\n');
      }
      ByteBuffer bytes = ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8));
      NodeLogs log = new NodeLogs();
      for (int at = 0, length; at < bytes.limit(); at += length) {
        length = Math.min(bytes.limit() - at, 1 + random.nextInt(500));
        log.add(bytes.slice(at, length), 0);
      }

      BrokerRecovery found =
          LogVerdict.of(3, new LogFeed.Reading(log, Duration.ZERO), Optional.empty());

      assertThat(
              List.of(
                  found.state(),
                  found.logsLeft(),
                  found.logsTotal(),
                  found.restarts(),
                  causes(found),
                  found.start().loadedEnds().size()))
          .as("seed %d", seed)
          .containsExactly(
              State.RECOVERING,
              OptionalInt.of(total - done),
              OptionalInt.of(total),
              restarts,
              List.of(),
              done);
      assertThat(found.start().loadedEnds())
          .containsEntry(new TopicPartition("t", done), 10L * done);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " (kafka.log.LogManager)", " [main] (x)", " {a=(b)}", "\033[m", "\r"})
  void what_follows_a_message_is_not_part_of_a_directory(String suffix) {
    for (String directory : List.of("/d", "/data (old)/kafka logs")) {
      List<String> messages =
          List.of(
              "Loading logs from log dirs [%s, /empty 1, /empty 2]".formatted(directory),
              "No logs found to be loaded in /empty 1",
              "No logs found to be loaded in /empty 2",
              "Recovering 4 logs from %s since no clean shutdown file was found"
                  .formatted(directory),
              "Completed load of Log(topic=t) in 5ms (3/4 completed in %s)".formatted(directory));
      String text = String.join(suffix + "\n", messages) + suffix + "\n";
      String failed =
          "ERROR Error while loading log dir %s%s\njava.io.IOException: No space left on device\n%s\n"
              .formatted(directory, suffix, EXIT);

      assertThat(read(text).logsTotal()).hasValue(4);
      assertThat(read(text).logsLeft()).hasValue(1);
      assertThat(read(text + failed).start().faults())
          .extracting(StartFault::path)
          .containsExactly(directory);
    }
  }

  @Test
  void estimate_is_there_at_the_first_reading() {
    assertThat(read(start(0, 0, 40, 100)).timeLeft().asOptional()).contains(Duration.ofSeconds(60));
  }

  @Test
  void disk_weighs_the_estimate_by_bytes() {
    Map<TopicPartition, NavigableMap<Long, Long>> logs = new HashMap<>();
    for (int i = 1; i <= 20; i++) {
      logs.put(new TopicPartition("t", i), new TreeMap<>(Map.of(0L, (i <= 10 ? 97L : 397L) << 20)));
    }
    DiskCheck disk = new DiskCheck(true, List.of(logs), List.of());

    assertThat(read(start(0, 0, 10, 20), 0, Optional.of(disk)).timeLeft().asOptional())
        .contains(Duration.ofSeconds(40));
  }

  @Test
  void log_that_has_stopped_is_not_progress() {
    String text = start(0, 0, 40, 100);

    assertThat(read(text, 60, Optional.empty()).timeLeft().isKnown()).isFalse();
    assertThat(read(text, 600, Optional.empty()).comingBack()).isFalse();
  }

  @Test
  void silence_does_not_show_that_the_process_has_ended() {
    String loading = start(0, 0, 40, 100);
    for (Optional<DiskCheck> disk : List.of(Optional.<DiskCheck>empty(), disk(false))) {
      BrokerRecovery once = read(loading, 600, disk);
      BrokerRecovery again = read(loading + start(0, 100, 40, 100), 600, disk);
      BrokerRecovery started = read(loading + line(0, 50, "Kafka Server started"), 600, disk);
      BrokerRecovery noStart = read(line(0, 0, "Rolled new log segment: 20"), 600, disk);

      assertThat(read(loading, 35, disk).state()).isEqualTo(State.RECOVERING);
      assertThat(List.of(once, again, started, noStart))
          .allMatch(one -> one.mayComeBack() && !one.comingBack() && !one.willNotStart());
      assertThat(once.silent()).isTrue();
      assertThat(once.start().notes()).isEmpty();
      assertThat(again.start().notes()).singleElement().asString().startsWith("It was ended once");
    }
    assertThat(read(loading, 600, disk(true)).state()).isEqualTo(State.RECOVERING);
  }

  @Test
  void process_that_says_it_ends_is_not_waited_for_unless_its_lock_is_held() {
    String loading = start(0, 0, 40, 100);
    String terminated = loading + line(0, 41, "Terminating process due to signal SIGTERM");
    String failed = loading + line(0, 41, EXIT);
    String shutDown = loading + line(0, 41, "Kafka Server started") + line(0, 90, SHUT_DOWN);

    assertThat(causes(read(terminated, 600, disk(false)))).containsExactly("killed");
    for (String text : List.of(terminated, failed, shutDown)) {
      assertThat(read(text, 600, disk(false)).mayComeBack()).as(text).isFalse();
      assertThat(read(text, 600, disk(true)).mayComeBack()).as(text).isTrue();
    }
  }

  @Test
  void second_start_that_fails_on_the_lock_does_not_end_the_first() {
    List<String> first = start(0, 0, 60, 100).lines().map(line -> line + "\n").toList();
    String before = String.join("", first.subList(0, 42));
    String second = line(0, 40, LAUNCH) + line(0, 41, EXIT) + LOCKED + line(0, 41, SHUT_DOWN);
    String after = String.join("", first.subList(42, 62));

    BrokerRecovery launched = read(before + line(0, 40, LAUNCH));
    BrokerRecovery quiet = read(before + second);
    BrokerRecovery goesOn = read(before + second + after);
    BrokerRecovery failsLater = read(before + second + after + line(0, 61, EXIT) + FOREIGN + "\n");

    assertThat(List.of(launched, quiet, goesOn))
        .allMatch(one -> one.comingBack() && one.restarts() == 0);
    assertThat(launched.start().notes()).isEmpty();
    assertThat(quiet.start().notes())
        .containsExactly("A second start failed: another process has locked /d.");
    assertThat(read(before + line(0, 600, LAUNCH) + line(0, 601, EXIT) + LOCKED).silent()).isTrue();
    assertThat(quiet.logsLeft()).hasValue(60);
    assertThat(goesOn.logsLeft()).hasValue(40);
    assertThat(goesOn.start().loadedEnds()).hasSize(60);
    assertThat(causes(failsLater)).containsExactly("foreign-folder");
    assertThat(causes(read(second))).containsExactly("lock");
    assertThat(read(second).mayComeBack()).isTrue();
    assertThat(read(second + after).logsLeft()).hasValue(40);
  }

  @Test
  void a_failure_is_kept_in_view_until_a_start_gets_further() {
    String failed = start(0, 0, 3, 100) + line(0, 4, EXIT) + FOREIGN + "\n";
    LogFeed.Reading ending = new LogFeed.Reading(Logs.read(failed), Duration.ZERO);

    assertThat(read(failed + start(0, 30, 2, 100)).start().notes())
        .anyMatch(note -> note.contains("/d/old"));
    assertThat(read(failed + start(0, 30, 20, 100)).start().notes())
        .noneMatch(note -> note.contains("/d/old"));
    assertThat(causes(LogVerdict.of(3, ending, disk(true), /* alone= */ true, false)))
        .containsExactly("foreign-folder");
    assertThat(causes(LogVerdict.of(3, ending, disk(true), /* alone= */ false, false))).isEmpty();
  }

  @Test
  void failure_of_a_later_start_counts_unless_the_earlier_one_goes_on() {
    List<String> first = start(0, 0, 42, 100).lines().map(line -> line + "\n").toList();
    String failed = String.join("", first.subList(0, 42)) + line(0, 40, LAUNCH) + line(0, 41, EXIT);

    assertThat(causes(read(failed))).containsExactly("unknown");
    assertThat(read(failed + first.get(42)).logsLeft()).hasValue(59);
  }

  @Test
  void failure_in_a_log_that_brokers_share_is_not_blamed_on_one() {
    BrokerRecovery found =
        read(
            start(0, 0, 5, 9)
                + line(0, 6, "[BrokerServer id=3] Waiting")
                + line(0, 7, "[BrokerServer id=4] Fatal error during broker startup"));

    assertThat(causes(found)).isEmpty();
    assertThat(found.mayComeBack()).isTrue();
    assertThat(found.detail()).startsWith("its log also has lines of node 4");
  }

  @Test
  void threads_are_advised_only_where_a_restart_ends_sooner() {
    String threads = "\tnum.recovery.threads.per.data.dir = 1\n";

    assertThat(read(start(0, 0, 200, 5_000) + threads).start().notes()).hasSize(1);
    assertThat(read(start(0, 0, 4_000, 5_000) + threads).start().notes()).isEmpty();
  }

  @Test
  void healed_and_earlier_errors_are_not_the_cause() {
    String text =
        line(0, 0, LAUNCH)
            + line(0, 1, EXIT)
            + FOREIGN
            + "\n"
            + line(0, 50, LAUNCH)
            + line(0, 51, "java.io.IOException: Too many open files")
            + line(0, 900, EXIT)
            + "java.lang.IllegalStateException: odd\n";

    StartFault fault = read(text).start().faults().get(0);

    assertThat(causes(read(text))).containsExactly("unknown");
    assertThat(fault.logLine()).contains("IllegalStateException: odd");
  }

  @Test
  void refused_value_that_may_be_a_secret_is_withheld() {
    BrokerRecovery found =
        read(
            line(0, 0, EXIT)
                + "org.apache.kafka.common.config.ConfigException: Invalid value hunter2 for configuration ssl.key.password\n");

    assertThat(causes(found)).containsExactly("configuration");
    assertThat(found.toString()).contains("ssl.key.password").doesNotContain("hunter2");
  }

  @Test
  void log_of_another_broker_is_refused() {
    assertThat(read(start(0, 0, 5, 9) + line(0, 6, "[BrokerServer id=4] Starting")).sourceFailed())
        .isTrue();
  }

  @Test
  void file_is_followed_across_rotation() throws IOException {
    List<String> lines = start(0, 0, 30, 50).lines().toList();
    Path file = Files.write(folder.resolve("server.log"), lines.subList(0, 12));
    LogFile feed = new LogFile(Host.local(), file);
    List<Integer> ends = new ArrayList<>();

    ends.add(
        LogVerdict.of(3, feed.read().orElseThrow(), Optional.empty()).start().loadedEnds().size());
    Files.write(file, lines.subList(12, 22), StandardOpenOption.APPEND);
    ends.add(
        LogVerdict.of(3, feed.read().orElseThrow(), Optional.empty()).start().loadedEnds().size());
    Files.move(file, folder.resolve("server.log.2026-01-02-03"));
    Files.write(file, lines.subList(22, 32));
    ends.add(
        LogVerdict.of(3, feed.read().orElseThrow(), Optional.empty()).start().loadedEnds().size());

    assertThat(ends).containsExactly(10, 20, 30);
  }

  @Test
  void old_output_of_a_command_is_not_progress() throws Exception {
    Path file = Files.writeString(folder.resolve("old"), start(0, 0, 5, 9));
    try (LogCommand feed =
        new LogCommand(() -> new ShellCommand(List.of("cat", file.toString())))) {
      Deadline.after(Duration.ofSeconds(20))
          .poll(
              new Backoff(20, 20),
              () -> {
                try {
                  return feed.read().isPresent();
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
      LogFeed.Reading reading = feed.read().orElseThrow();

      assertThat(reading.logs().of(3).asOptional().orElseThrow().runs().get(0).loading().logsLeft())
          .isEqualTo(4);
      assertThat(LogVerdict.of(3, reading, Optional.empty()).comingBack()).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "Rolled new log segment, 5, true",
    "Rolled new log segment, 45, false",
    "Rolled new log segment, -3000, false",
    "ERROR java.io.IOException: Input/output error, 5, false"
  })
  void log_rules_out_a_disk_error_only_for_its_own_time(
      String message, int servedMinutesLater, boolean expected) {
    NodeLogs logs =
        Logs.read(
            start(2, 0, 1, 1)
                + line(2, 5, "Kafka Server started")
                + line(2, 9, message)
                + line(2, 900, "Rolled new log segment"));
    Instant served =
        YESTERDAY.atTime(3, 20).plusMinutes(servedMinutesLater).toInstant(ZoneOffset.UTC);

    Optional<LogCoverage> coverage =
        LogCoverage.of(
            new LogFeed.Reading(logs, Duration.ZERO),
            logs.of(3).asOptional().orElseThrow(),
            Instant.now());

    assertThat(coverage.filter(log -> log.covers(List.of(served))).isPresent()).isEqualTo(expected);
  }

  @Test
  void broker_that_has_just_started_is_awaited_for_a_moment() {
    String log = start(0, 0, 1, 1) + line(0, 5, "Kafka Server started");
    assertThat(read(log, 2, disk(true)).comingBack()).isTrue();
    assertThat(read(log, 20, disk(true)).comingBack()).isFalse();
    assertThat(read(log + line(0, 25, "Rolled"), 0, disk(true)).comingBack()).isFalse();
    assertThat(read(log, 2, disk(false)).comingBack()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "java.io.IOException: Eingabe-/Ausgabefehler, in dir /d, IO_ERROR",
    "java.io.IOException: I/O error, '', IO_ERROR",
    "java.io.IOException: No space left on device, in dir /d, NONE",
    "org.apache.kafka.common.errors.CorruptRecordException: Found record size 0, '', DAMAGE"
  })
  void trouble_of_the_disk_is_known_by_what_failed(
      String exception, String place, DiskTrouble expected) {
    String error =
        line(0, 9, "Error while appending records to t-1 " + place).replace("INFO", "ERROR");
    NodeLogs logs =
        Logs.read(
            start(0, 0, 1, 1) + line(0, 5, "Kafka Server started") + error + exception + "\n");
    assertThat(logs.of(3).asOptional().orElseThrow().diskTrouble()).isEqualTo(expected);
  }

  @Test
  void log_of_a_later_start_rules_out_no_disk_error() {
    NodeLogs logs = Logs.read(line(0, 0, LAUNCH) + line(0, 2, SHUT_DOWN));
    assertThat(
            LogCoverage.of(
                new LogFeed.Reading(logs, Duration.ZERO),
                logs.of(3).asOptional().orElseThrow(),
                Instant.now()))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, 2, LOADED", "true, 20, UNKNOWN", "false, 2, UNKNOWN"})
  void a_start_that_was_watched_has_a_moment_to_reach_the_metadata(
      boolean watched, int seconds, State state) {
    NodeLogs log = Logs.read(start(0, 0, 3, 3) + line(0, 5, "Kafka Server started"));

    assertThat(
            LogVerdict.of(
                    3,
                    new LogFeed.Reading(log, Duration.ofSeconds(seconds)),
                    Optional.empty(),
                    false,
                    watched)
                .state())
        .isEqualTo(state);
  }
}

package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.LineSpeed;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.lab.Writer;
import dev.kafkarecovery.lab.busy.Busy;
import dev.kafkarecovery.lab.busy.Outage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * For bench/log-recovery-speed. Arguments: the program, a work folder, and the megabytes of each
 * lab, the largest last.
 */
final class LogRecoverySpeed {
  private static final int RECOVERING = 3;
  private static final String ALL_CORES = "0-" + (Runtime.getRuntime().availableProcessors() - 1);
  private static final Duration LIMIT = Duration.ofHours(1);
  private static final Pattern LOADED = Pattern.compile("Loaded \\d+ logs in (\\d+)ms");

  /**
   * A small recovery ends before any election, so sizes are compared beside a broker that stands
   * still.
   */
  private enum Way {
    WAIT,
    /** The broker and our shell have one core, as on its own host, and all else has another. */
    WAIT_APART,
    ELECT_APART,
    ELECT,
    ELECT_BESIDE_FROZEN,
    ELECT_BESIDE_FROZEN_WITHOUT_INDEXES
  }

  private final Lab lab;
  private final String program;
  private final Path work;

  private LogRecoverySpeed(Lab lab, String program, Path work) {
    this.lab = lab;
    this.program = program;
    this.work = work;
  }

  public static void main(String[] arguments) throws Exception {
    for (String size : List.of(arguments).subList(2, arguments.length)) {
      Path work = Path.of(arguments[1]);
      try (Lab lab =
          Lab.start(
              LabSpec.defaults().withDir(work.resolve("lab")),
              new Busy(Integer.parseInt(size)),
              Progress.silent())) {
        lab.line().setSpeed(LineSpeed.of(Integer.getInteger("delay"), 10));
        LogRecoverySpeed speed = new LogRecoverySpeed(lab, arguments[0], work);
        // Each outage leaves more to read, so the sizes are compared first.
        EnumSet<Way> first = EnumSet.of(Way.ELECT_BESIDE_FROZEN);
        speed.print(size, first);
        if (size.equals(arguments[arguments.length - 1])) {
          speed.print(size, EnumSet.complementOf(first));
        }
      }
    }
  }

  private void print(String size, Set<Way> ways) throws Exception {
    for (int round = 0; round < Integer.getInteger("rounds"); round++) {
      for (Way way : ways) {
        System.out.printf("%6s MB  %-36s %s%n", size, way, measure(way));
      }
    }
  }

  private String measure(Way way) throws Exception {
    Topics topics = new Topics(lab.admin());
    List<TopicPartition> partitions =
        topics.describe().orElseThrow().keySet().stream()
            .filter(id -> !id.topic().startsWith("__"))
            .toList();
    Outage.LEADER_LOST.strike(lab, Progress.silent());
    Path disk = lab.logDirs(RECOVERING).get(0);
    // Without recovery points, the broker recovers every segment.
    Files.deleteIfExists(disk.resolve("recovery-point-offset-checkpoint"));
    if (way == Way.ELECT_BESIDE_FROZEN_WITHOUT_INDEXES) {
      sh("find \"$0\" -name '*.index' -delete", disk);
    }

    sh(
        "sync && find \"$0\" -name '*.log' -exec dd if={} iflag=nocache count=0 status=none ';'",
        disk);
    int logged = log(0).length();
    lab.startBroker(RECOVERING);
    boolean apart = way == Way.WAIT_APART || way == Way.ELECT_APART;
    if (apart) {
      pin("0", "1");
    }
    Await.until("the recovery to begin", LIMIT, () -> log(logged).contains("Loading logs from"));
    long begun = System.nanoTime();
    long received = lab.line().bytesReceived();
    if (way.compareTo(Way.ELECT_BESIDE_FROZEN) >= 0) {
      lab.suspendBroker(RECOVERING);
    }
    Optional<Tool.Running> election =
        way.compareTo(Way.ELECT_APART) < 0 ? Optional.empty() : Optional.of(elect(apart));
    if (apart) {
      Await.until("the recovery to end", LIMIT, () -> LOADED.matcher(log(logged)).find());
    }
    long receivedMeanwhile = lab.line().bytesReceived();
    Await.until(
        "the minimum ISR",
        way.compareTo(Way.ELECT_BESIDE_FROZEN) < 0 ? LIMIT : Duration.ofMinutes(2),
        () ->
            topics
                .describe()
                .filter(all ->
                    all.values().stream()
                        .allMatch(info -> info.leader() != null && info.isr().size() >= 2))
                .isPresent());
    new Writer(lab.bootstrapServers())
        .write(partitions.stream().collect(Collectors.toMap(id -> id, id -> 1)));
    double seconds = (System.nanoTime() - begun) / 1e9;
    double megabytes = ((apart ? receivedMeanwhile : lab.line().bytesReceived()) - received) / 1e6;
    if (apart) {
      pin(ALL_CORES, ALL_CORES);
    }
    lab.resumeBroker(RECOVERING);
    String elected = election.isEmpty() ? "" : summary(election.get().await());
    Await.until("the recovery to end", LIMIT, () -> LOADED.matcher(log(logged)).find());
    lab.awaitServing(RECOVERING);
    long recoveryMs =
        Long.parseLong(LOADED.matcher(log(logged)).results().findFirst().orElseThrow().group(1));
    return "acks=all after %5.1f s, recovery %5.1f s, %5.1f MB read  %s"
        .formatted(seconds, recoveryMs / 1e3, megabytes, elected);
  }

  /** A process or thread may end meanwhile, so failures are ignored. */
  private void pin(String brokerCores, String otherCores) throws IOException, InterruptedException {
    long broker = lab.pid(RECOVERING).orElseThrow();
    ProcessHandle self = ProcessHandle.current();
    for (ProcessHandle process : Stream.concat(Stream.of(self), self.descendants()).toList()) {
      String cores = process.pid() == broker ? brokerCores : otherCores;
      new ProcessBuilder("taskset", "-apc", cores, String.valueOf(process.pid()))
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start()
          .waitFor();
    }
  }

  private Tool.Running elect(boolean apart) throws IOException {
    Path state = Files.createTempDirectory(work, "state");
    return Tool.start(
        state,
        program,
        "elect",
        "--all-offline-partitions",
        "--yes",
        "--salvage-dir=" + state.resolve("saved"),
        "--bootstrap-server=" + lab.bootstrapServers(),
        "--broker-shell=" + lab.line().access().brokerShell() + (apart ? " taskset -c 0" : ""));
  }

  private static String summary(Tool.Run run) {
    List<String> lines =
        (run.out() + run.err())
            .lines()
            .filter(line -> line.matches("\\d+ elected, .*|Lost for good.*"))
            .toList();
    if (run.status() != 0) {
      System.err.print(run.out() + run.err());
    }
    return String.join("; ", lines);
  }

  private String log(int from) {
    return Tool.text(lab.serverLog(RECOVERING)).substring(from);
  }

  private static void sh(String script, Path argument) throws IOException, InterruptedException {
    if (new ProcessBuilder("sh", "-c", script, argument.toString()).inheritIO().start().waitFor()
        != 0) {
      throw new IOException("failed: " + script);
    }
  }
}

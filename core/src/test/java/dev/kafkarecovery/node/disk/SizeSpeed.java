package dev.kafkarecovery.node.disk;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.LineSpeed;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.store.Json;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;

/** Measures whole commands on large disks behind a slow line, for {@code bench/size-speed}. */
final class SizeSpeed {
  private static final LineSpeed LINE = LineSpeed.of(40, 10);
  private static final int LOGS = 3_000;
  private static final int SEGMENTS = 50_000;

  /** A quarter of the logs has each of these sizes of batch, with so many in a segment. */
  private static final int[] VALUE_BYTES = {130, 2_000, 16_000, 1_000_000};

  private static final int[] BATCHES = {30, 4, 2, 2};

  private final Path program;
  private final Path work;
  private final Lab lab;

  private SizeSpeed(Path program, Path work, Lab lab) {
    this.program = program;
    this.work = work;
    this.lab = lab;
  }

  /** Arguments: the program, a folder, and the parts to run. */
  public static void main(String[] arguments) throws Exception {
    Path work = Path.of(arguments[1]);
    for (String part : List.of(arguments).subList(2, arguments.length)) {
      Lab lab =
          Lab.start(
              LabSpec.defaults()
                  .withBrokers(part.equals("three") ? 4 : 2)
                  .withDir(work.resolve(part)),
              line -> {});
      try {
        lab.line().setSpeed(LINE);
        SizeSpeed bench = new SizeSpeed(Path.of(arguments[0]), work, lab);
        switch (part) {
          case "verdict" -> bench.verdict();
          case "three" -> bench.threeDisks();
          case "save" -> bench.save();
          default -> throw new IllegalArgumentException("no such part: " + part);
        }
      } finally {
        lab.destroy();
      }
    }
  }

  private void verdict() throws Exception {
    createAndKill(LOGS, List.of(2));
    fill(2, 1);
    verdicts("verdict", 1);
    verdicts("the same again", 1);
    fill(2, 10);
    verdicts("verdict on ten times the bytes", 1);
    // A checkpoint from before the boot is what a power cut leaves.
    Files.setLastModifiedTime(
        lab.logDirs(2).get(0).resolve(KafkaFiles.HIGH_WATERMARKS), FileTime.fromMillis(0));
    verdicts("verdict after a reboot", 1);
    verdicts("the same again", 1);
  }

  private void threeDisks() throws Exception {
    List<Integer> brokers = List.of(2, 3, 4);
    createAndKill(LOGS, brokers);
    for (int broker : brokers) {
      fill(broker, 1);
    }
    verdicts("verdicts on three disks", 3);
    verdicts("the same again", 3);
  }

  private void save() throws Exception {
    Topics topics = new Topics(lab.admin());
    topics.create("t", Collections.nCopies(4, List.of(2, 1)), Map.of());
    topics.awaitSettled(lab.brokerIds());
    lab.stopBroker(1);
    lab.killBroker(2);
    lab.startBroker(1);
    lab.awaitServing(1);
    lab.awaitFenced(2);
    save(100, LINE);
    save(100, LineSpeed.of(40, 1));
    save(1_000, LINE);
  }

  private void save(int megabytes, LineSpeed speed) throws Exception {
    Path directory = lab.logDirs(2).get(0);
    List<LargeLog> logs = new ArrayList<>();
    List<String> cat =
        new ArrayList<>(
            ShellCommand.parse(lab.line().access().brokerShell()).of(2, "127.0.0.1").words());
    cat.add("cat");
    for (int i = 0; i < 4; i++) {
      int value = VALUE_BYTES[2 + i % 2];
      logs.add(emptied(directory.resolve("t-" + i), value).write(1, megabytes * 250_000 / value));
      cat.add(logs.get(i).file(0, "log").toString());
    }
    LargeLog.checkpoint(directory, logs);
    lab.line().setSpeed(speed);
    System.out.printf("%d MB, %s%n", megabytes, speed);
    double baseline = measure("  ssh cat", cat);
    long bytes = Files.size(work.resolve("out"));
    Path saved = work.resolve("saved");
    double ours = measure("  save", command("save", saved.toString()));
    long kept =
        SalvageContents.read(saved).ranges().stream()
            .flatMap(range -> range.files().stream())
            .mapToLong(file -> file.bytes())
            .sum();
    if (kept != bytes) {
      throw new IllegalStateException("%d of %d bytes were saved".formatted(kept, bytes));
    }
    System.out.printf("  ratio of times %.2f%n", ours / baseline);
    Utils.delete(saved.toFile());
  }

  private void createAndKill(int partitions, List<Integer> brokers) throws Exception {
    Topics topics = new Topics(lab.admin());
    topics.create("t", Collections.nCopies(partitions, brokers), Map.of());
    topics.awaitSettled(lab.brokerIds());
    for (int broker : brokers) {
      for (int i = 0; i < partitions; i++) {
        while (lab.logDirs(broker)
                .get(0)
                .resolve("t-" + i)
                .resolve(LogFolder.TOPIC_FILE)
                .toFile()
                .length()
            == 0) {
          Thread.sleep(200);
        }
      }
    }
    brokers.forEach(lab::killBroker);
    brokers.forEach(lab::awaitFenced);
  }

  private void fill(int broker, int scale) throws IOException {
    Path directory = lab.logDirs(broker).get(0);
    List<LargeLog> logs = new ArrayList<>();
    for (int i = 0; i < LOGS; i++) {
      int segments = SEGMENTS / LOGS + (i < SEGMENTS % LOGS ? 1 : 0);
      logs.add(
          emptied(directory.resolve("t-" + i), VALUE_BYTES[i % 4])
              .write(segments, scale * BATCHES[i % 4]));
    }
    LargeLog.checkpoint(directory, logs);
  }

  private static LargeLog emptied(Path folder, int valueBytes) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "00*")) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
    return new LargeLog(folder, valueBytes);
  }

  private void verdicts(String label, int expected) throws Exception {
    var unused = measure(label, command("check", "--output", "json"));
    JsonNode document = Json.parse(Files.readString(work.resolve("out"))).orElseThrow();
    List<String> verdicts = document.path("stoppedNodes").findValuesAsText("verdict");
    String step = document.path("steps").path(0).path("action").asText();
    System.out.printf("  %s, next step %s%n", verdicts, step);
    if (verdicts.size() != expected || !step.startsWith("START")) {
      throw new IllegalStateException(
          Files.readString(work.resolve("err")) + document.path("stoppedNodes"));
    }
  }

  private List<String> command(String... arguments) {
    List<String> words = new ArrayList<>(List.of(program.toString()));
    words.addAll(List.of(arguments));
    words.addAll(
        List.of(
            "--bootstrap-server",
            lab.address(1),
            "--broker-shell",
            lab.line().access().brokerShell()));
    words.addAll(
        List.of(
            "--log-dirs",
            "%1$s/broker-{id}/logs-1,%1$s/broker-{id}/metadata".formatted(lab.dir())));
    words.addAll(List.of("--debug-log", work.resolve("debug").toString()));
    return words;
  }

  /** Prints what a command costs, and gives its seconds. */
  private double measure(String label, List<String> command) throws Exception {
    Path debug = work.resolve("debug");
    Files.deleteIfExists(debug);
    long before = lab.line().bytesReceived();
    long began = System.nanoTime();
    new ProcessBuilder(command)
        .redirectOutput(work.resolve("out").toFile())
        .redirectError(work.resolve("err").toFile())
        .start()
        .waitFor();
    double seconds = (System.nanoTime() - began) / 1e9;
    long trips =
        Files.exists(debug)
            ? Files.readAllLines(debug).stream().filter(line -> line.contains("round trip")).count()
            : 1;
    System.out.printf(
        "%s: %.1f s, %.1f MB, %d round trips%n",
        label, seconds, (lab.line().bytesReceived() - before) / 1e6, trips);
    return seconds;
  }
}

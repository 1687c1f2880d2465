package dev.kafkarecovery.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.cli.output.ClusterFactory;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ProgressNotice;
import dev.kafkarecovery.cli.output.StopSignal;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeRepairs;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs commands on a fake cluster, with everything they touch in the test's hands. */
final class Rig {
  private static final Clock CLOCK =
      Clock.fixed(Instant.parse("2026-11-29T12:04:31Z"), ZoneOffset.UTC);

  final FakeCluster fake;
  final Map<String, String> variables = new HashMap<>();

  /** That of the run under way, or of the next. */
  StopSignal stop;

  /** What the cluster was opened with last. */
  Properties client = new Properties();

  ClusterFactory clusters =
      (properties, addOns, disks, clock) -> {
        client = properties;
        return Rig.this.fake;
      };

  boolean terminal;
  boolean ascii;
  String input = "";

  /** The status with which the process would have been left at once. */
  OptionalInt left = OptionalInt.empty();

  private final Path folder;
  private final Clock clock;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  final ByteArrayOutputStream err = new ByteArrayOutputStream();
  ProgressNotice progress = new ProgressNotice(Ticker.SYSTEM, /* streamsMerged= */ false);
  private final PrintStream errors = new PrintStream(err, true, StandardCharsets.UTF_8);

  /** How a command ended; texts without the folder's name. */
  record Run(int status, String out, String err) {
    /** Standard output as the one document that it must be. */
    JsonNode json() {
      return JsonDocument.read(out);
    }

    /** The same for a document that is not one of the election tools. */
    JsonNode tree() {
      try {
        return new ObjectMapper().readTree(out);
      } catch (IOException e) {
        throw new AssertionError(out, e);
      }
    }
  }

  Rig(Path folder) {
    this(folder, CLOCK);
  }

  Rig(Path folder, Clock clock) {
    this.folder = folder;
    this.clock = clock;
    fake = new FakeCluster(clock);
    variables.put("LANG", "C.UTF-8");
    variables.put("XDG_STATE_HOME", path("state"));
    variables.put("XDG_CONFIG_HOME", path("config"));
    renewStop();
  }

  /** From now on, opening the cluster tests the disks' cluster ID, as reading a real one does. */
  void checkDisks() {
    clusters =
        (properties, addOns, disks, time) -> {
          disks.check(FakeCluster.ID);
          return fake;
        };
  }

  private void renewStop() {
    stop = new StopSignal(errors, status -> left = OptionalInt.of(status));
  }

  /** Runs bin/kafka-unclean-recovery.sh; an {@code @} in an argument is the folder. */
  Run recovery(String... arguments) {
    return run(UncleanRecoveryCommand::new, arguments);
  }

  /** Runs bin/kafka-elect-leaders.sh. */
  Run elect(String... arguments) {
    return run(ElectLeadersCommand::new, arguments);
  }

  Environment environment() {
    return new Environment(
        new PrintStream(out, true, StandardCharsets.UTF_8),
        errors,
        new BufferedReader(new StringReader(input)),
        terminal,
        ascii,
        variables,
        clock,
        clusters,
        stop,
        progress);
  }

  /** Runs bin/kafka-recovery with these words, and then these arguments. */
  Run verb(String words, String... arguments) {
    return program("kafka-recovery", OperationRig.with(words.split(" ", -1), arguments));
  }

  /** Returns the kinds of a check's findings. */
  List<String> findings() {
    return verb("check --output json").tree().at("/result/findings").findValuesAsText("kind");
  }

  /** Runs a program of bin/. */
  Run program(String name, String... arguments) {
    return name.equals("kafka-recovery")
        ? execute(KafkaRecovery::run, arguments)
        : run(ReleaseCase.command(name), arguments);
  }

  Run run(Function<Environment, Callable<Integer>> command, String... arguments) {
    return execute(
        (all, environment) -> Commands.run(command.apply(environment), all, environment),
        arguments);
  }

  private Run execute(BiFunction<String[], Environment, Integer> program, String... arguments) {
    out.reset();
    err.reset();
    Environment environment = environment();
    List<String> all = new ArrayList<>(Stream.of(arguments).map(this::inFolder).toList());
    if (!List.of(arguments).contains("--bootstrap-server") && !variables.containsKey("BARE")) {
      all.addAll(List.of("--bootstrap-server", "b:9092"));
    }
    int status;
    try {
      status = program.apply(all.toArray(String[]::new), environment);
    } catch (FakeRepairs.Killed e) {
      status = Failures.crashed(e, environment);
    }
    renewStop();
    return new Run(status, text(out), text(err));
  }

  private String inFolder(String argument) {
    return argument.replaceAll("(?<!\\d)@", folder + "/");
  }

  private String text(ByteArrayOutputStream stream) {
    return stream.toString(StandardCharsets.UTF_8).replace(folder + "/", "");
  }

  private String path(String name) {
    return folder.resolve(name).toString();
  }

  /**
   * Writes the log of a broker that has begun to load its logs, and returns the option that names
   * it.
   */
  String logOfStarting(int broker) {
    String now =
        DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss,SSS")
            .format(LocalDateTime.now(ZoneId.systemDefault()));
    file("server.log", "[%s] INFO Loading logs from log dirs [/data]%n".formatted(now));
    return "--broker-log=%d=@server.log".formatted(broker);
  }

  /** Writes a file into the folder. */
  void file(String name, String text) {
    try {
      Path file = folder.resolve(name);
      Files.createDirectories(file.getParent());
      Files.writeString(file, inFolder(text));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  String read(String name) {
    try {
      return Files.readString(folder.resolve(name));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** A file's name with its size. */
  String sized(String name) {
    return name + " " + folder.resolve(name).toFile().length();
  }

  /** The names of all files in the folder and below, without the end marks of journals. */
  List<String> files() {
    try (Stream<Path> files = Files.walk(folder)) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> !file.toString().endsWith(".end"))
          .map(file -> folder.relativize(file).toString())
          .toList();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** True if no request changed the cluster. */
  boolean nothingSent() {
    return fake.orders().isEmpty() && fake.elections().isEmpty();
  }
}

package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.lab.cli.RecoveryLab;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.text.Verb;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Parses each command of the manual with the real option model. The verbs then run on files of the
 * test until they would open the cluster, which checks how their options combine.
 */
final class ManualCommandsTest {
  private static final String OPENED = "the cluster would be opened";
  private static final String SERVER = "--bootstrap-server=127.0.0.1:1";
  private static final String DISK = "--log-dirs=@disk";
  private static final String LOG = "--broker-log=3=@server.log";
  private static final Map<String, String> PLACEHOLDERS =
      Map.of("ID", "3", "N", "3", "ACTION", "start");
  private static final PartitionState PAYMENTS =
      Partitions.partition("payments", 3).alive(1, "0:10").leader(1).isr(1).build();

  /** They need kubectl, settings or an installation. */
  private static final Set<Verb> ONLY_PARSED = Set.of(Verb.READERS, Verb.CLUSTERS, Verb.PREPARE);

  @TempDir Path folder;

  @Test
  void commands_are_found_in_blocks_sentences_and_functions() {
    String page =
        """
        Run `repair offsets --group 'a b'`, not `kubectl get pods`.
        ```sh
        kr() { bin/kafka-recovery "$@" --cluster a; }
        kr() { bin/kafka-recovery "$@" --cluster b; }
        kr check
        cat log | kafka-repair check \\
          --broker-log - >out
        ```
        """;

    assertThat(ManualCommand.in("page", page))
        .extracting(ManualCommand::arguments)
        .containsExactly(
            List.of("check", "--cluster", "a"),
            List.of("check", "--cluster", "b"),
            List.of("check", "--broker-log", "-"),
            List.of("repair", "offsets", "--group", "a b"));
  }

  @Test
  void no_command_is_refused() throws IOException {
    Rig rig = withSavedLog();
    rig.fake.put(Partitions.partition("orders", 0).alive(1, "0:10").onDisk(3, "0:20").isr(3));
    assertThat(rig.verb("elect --all-offline-partitions --yes --salvage-dir=none", SERVER).status())
        .isZero();
    rig.file("plan.json", "{partitions:[{topic:'orders',partition:0,designatedLeader:1}]}");
    rig.file("server.log", "java.io.IOException: No space left on device\n");
    new DiskFolder(folder.resolve("other"), 4, FakeCluster.ID).log(PAYMENTS).fill(0, 20);
    rig.terminal = true;
    rig.variables.put("TERM", "xterm");
    rig.clusters =
        (properties, addOns, disks, clock) -> {
          throw new IllegalStateException(OPENED);
        };

    List<ManualCommand> commands = ManualCommand.all();
    assertThat(commands).hasSizeGreaterThan(100);
    SoftAssertions softly = new SoftAssertions();
    for (ManualCommand command : commands) {
      softly.assertThat(refusal(command, rig)).as("%s", command).isEmpty();
    }
    softly.assertAll();
  }

  @Test
  void a_whole_log_is_restored_as_documented() throws IOException {
    Rig rig = withSavedLog();
    for (int partition = 0; partition < 4; partition++) {
      rig.fake
          .topicClient()
          .create(new TopicPartition("payments", partition), "BBBBBBBBQACAAAAAAAAAAA", 0);
    }
    ManualCommand restore = documented("--to-topic");

    Rig.Run run = rig.verb("restore --yes", onTestFiles(Verb.RESTORE, restore));

    assertThat(run.status()).as(run.err()).isZero();
    assertThat(rig.fake.topicClient().produced(PAYMENTS.id())).hasSize(20);
  }

  private Rig withSavedLog() throws IOException {
    Rig rig = new Rig(folder);
    rig.variables.put("BARE", "");
    new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID).log(PAYMENTS).fill(0, 20);
    Rig.Run run = rig.verb("save", onTestFiles(Verb.SAVE, documented("--whole-logs=payments")));
    assertThat(run.status()).as(run.err()).isZero();
    return rig;
  }

  private static ManualCommand documented(String argument) throws IOException {
    return ManualCommand.all().stream()
        .filter(command ->
            command.page().equals("salvage.md") && command.arguments().contains(argument))
        .findFirst()
        .orElseThrow();
  }

  /** Empty if the command is accepted. */
  private static String refusal(ManualCommand command, Rig rig) {
    String[] arguments = typed(command);
    try {
      if (!command.program().equals(Verb.PROGRAM)) {
        CommandLine model =
            command.program().equals(ManualCommand.LAB)
                ? new CommandLine(RecoveryLab.class).setCaseInsensitiveEnumValuesAllowed(true)
                : CommandModels.released(
                    ReleaseCase.command(command.program()).apply(rig.environment()), arguments);
        parse(model, command, arguments);
        return "";
      }
      VerbLine line = VerbLine.parse(arguments);
      if (line.help() || line.version() || (command.inline() && line.arguments().isEmpty())) {
        return "";
      }
      Verb verb = line.verb().orElseThrow();
      String[] local = onTestFiles(verb, command);
      if (ONLY_PARSED.contains(verb)) {
        return "";
      }
      Rig.Run run = rig.verb(verb.words(), local);
      boolean crashed = run.err().contains("unexpected failure") && !run.err().contains(OPENED);
      return run.status() == ExitStatus.USAGE || crashed ? run.err() : "";
    } catch (ParameterException | UsageException refused) {
      return refused.toString();
    }
  }

  private static String[] typed(ManualCommand command) {
    return command.arguments().stream()
        .map(word -> PLACEHOLDERS.getOrDefault(word, word))
        .toArray(String[]::new);
  }

  private static ParseResult parse(CommandLine model, ManualCommand command, String... arguments) {
    model.getCommandSpec().parser().collectErrors(true);
    model
        .getSubcommands()
        .values()
        .forEach(below -> below.getCommandSpec().parser().collectErrors(true));
    ParseResult parsed = model.parseArgs(arguments);
    for (ParseResult part = parsed; part != null; part = part.subcommand()) {
      if (!part.unmatched().isEmpty()) {
        throw new UsageException("unknown: " + part.unmatched());
      }
      for (Exception error : part.errors()) {
        if (!(command.inline() && error instanceof MissingParameterException)) {
          throw new UsageException(error.toString());
        }
      }
    }
    return parsed;
  }

  /** The verb's arguments, with the test's files in place of each path, host and shell. */
  private static String[] onTestFiles(Verb verb, ManualCommand command) {
    ParseResult parsed =
        parse(
            CommandModels.of(verb),
            command,
            VerbLine.parse(typed(command)).arguments().toArray(String[]::new));
    List<String> arguments = new ArrayList<>();
    if (parsed.hasMatchedPositional(0)
        || parsed.commandSpec().positionalParameters().stream()
            .anyMatch(parameter -> parameter.required())) {
      arguments.add(
          switch (verb) {
            case PLAN -> "@new.json";
            case APPLY, ORDER -> "@plan.json";
            case DISMISS ->
                parsed.hasMatchedPositional(0)
                    ? parsed.matchedPositional(0).originalStringValues().get(0)
                    : "records";
            default -> "@saved";
          });
    }
    parsed.matchedOptions().forEach(option -> arguments.addAll(standIn(option)));
    if (command.inline()) {
      arguments.addAll(implied(verb, parsed));
    }
    return arguments.stream().distinct().toArray(String[]::new);
  }

  private static List<String> standIn(OptionSpec option) {
    String name = option.longestName();
    return switch (name) {
      case "--bootstrap-server", "--cluster" -> List.of(SERVER);
      case "--kubernetes" -> List.of(SERVER, DISK, LOG);
      case "--broker-shell" -> List.of(DISK, LOG);
      case "--log-dirs" -> List.of(option.stringValues().size() > 1 ? DISK + ",@other" : DISK);
      case "--broker-log", "--broker-log-command" -> List.of(LOG);
      case "--segments" -> List.of(name + "=@other");
      case "--salvage-dir" -> List.of(name + "=@saved");
      default -> {
        if (ConnectionOptions.namesOfSources().contains(name) || option.type() == Path.class) {
          yield List.of();
        }
        yield option.arity().max() == 0
            ? List.of(name)
            : option.originalStringValues().stream()
                .map(value -> value.isEmpty() ? name : name + "=" + value)
                .toList();
      }
    };
  }

  /** What a sentence leaves to the reader. */
  private static List<String> implied(Verb verb, ParseResult parsed) {
    return switch (verb) {
      case SAVED_LIST, SAVED_PRINT -> List.of();
      case REPORT -> parsed.hasMatchedOption("--from-journals") ? List.of() : List.of(SERVER);
      case PLAN, ELECT -> List.of(SERVER, LOG, "--all-offline-partitions");
      default -> List.of(SERVER, DISK);
    };
  }
}

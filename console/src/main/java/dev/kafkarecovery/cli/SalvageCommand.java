package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.jsonv1.SalvageJsonV1;
import dev.kafkarecovery.salvage.Salvage;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecords;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TruncatedRange;
import dev.kafkarecovery.text.Program;
import dev.kafkarecovery.text.SalvageText;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** bin/kafka-salvage: saves, shows and puts back the records that elections remove. */
@Command(
    name = "kafka-salvage",
    description = "Saves records that elections truncate, shows them, and produces them again.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  ${bin}kafka-salvage list incident-42 --verify",
      "  ${bin}kafka-salvage collect incident-42 --log-dirs /mnt/broker-3/kafka-logs \\",
      "      --bootstrap-server b1:9092",
      "  ${bin}kafka-salvage produce incident-42 --into-source-topic --bootstrap-server b1:9092 \\",
      "      --skip-abandoned --skip-possibly-resent --skip-open-transactions",
      "",
      Commands.EXIT_STATUS,
      ""
    },
    versionProvider = Commands.Version.class,
    customSynopsis = {
      "${bin}kafka-salvage (collect | list | print | produce) <dir> [options]",
      "       ${bin}kafka-salvage segments [options]"
    },
    scope = ScopeType.INHERIT,
    sortOptions = false)
public final class SalvageCommand implements Callable<Integer> {

  private final Environment environment;

  public SalvageCommand(Environment environment) {
    this.environment = environment;
  }

  public static void main(String[] arguments) {
    Commands.main(SalvageCommand::new, arguments);
  }

  @Override
  public Integer call() {
    throw new UsageException(
        "specify a command: collect, list, print or produce (--help shows more)");
  }

  /** Which records of which directory. */
  static final class Choice {
    @Parameters(paramLabel = "<dir>", description = "The directory given as --salvage-dir.")
    private Path directory = Path.of("");

    @Option(
        names = "--topic",
        paramLabel = "<topic>",
        description =
            "Only this topic. Can be repeated. produce then restores an application's positions or state too.")
    private Set<String> topics = new TreeSet<>();

    @Option(
        names = "--exclude-topic",
        paramLabel = "<topic>",
        description = "Not this topic. Can be repeated.")
    private Set<String> excluded = new TreeSet<>();

    @Option(names = "--partition", paramLabel = "<n>", description = "Only this partition.")
    private @Nullable Integer partition;

    @Option(names = "--broker", paramLabel = "<id>", description = "Only records from this broker.")
    private @Nullable Integer broker;

    Salvage read(Environment environment) {
      Salvage all = Salvage.readAll(directory);
      all.foreignFolders().stream()
          .map(SalvageText::notIncluded)
          .forEach(new Output(environment, Output.Format.table)::error);

      List<SavedRange> chosen =
          all.ranges().stream()
              .filter(saved -> includes(saved.range()))
              .sorted(
                  Comparator.comparing((SavedRange saved) -> saved.range().partition())
                      .thenComparing(saved -> saved.range().broker()))
              .toList();
      if (chosen.isEmpty() && !all.ranges().isEmpty()) {
        throw new UsageException(
            "%s has no records for this --topic, --partition and --broker; to list its contents: %s"
                .formatted(
                    Words.path(directory),
                    Program.SALVAGE.command("list " + Words.path(directory))));
      }
      for (String topic : Stream.concat(topics.stream(), excluded.stream()).toList()) {
        // A misspelt exclusion would restore what was meant to stay out.
        if (!all.ranges().isEmpty()
            && all.ranges().stream()
                .noneMatch(saved -> saved.range().partition().topic().equals(topic))) {
          throw new UsageException(
              "%s has no records of the topic '%s'; to list its contents: %s"
                  .formatted(
                      Words.path(directory),
                      topic,
                      Program.SALVAGE.command("list " + Words.path(directory))));
        }
      }
      return all.with(chosen);
    }

    /**
     * Other replicas of the chosen partitions tell how transactions ended, and what is abandoned.
     */
    Salvage withAllBrokers(Environment environment) {
      Set<TopicPartition> chosen =
          read(environment).ranges().stream()
              .map(saved -> saved.range().partition())
              .collect(Collectors.toSet());
      Salvage all = Salvage.readAll(directory);
      return all.with(
          all.ranges().stream()
              .filter(saved -> chosen.contains(saved.range().partition()))
              .sorted(Comparator.comparing(saved -> saved.range().broker()))
              .toList());
    }

    private boolean includes(TruncatedRange range) {
      return (topics.isEmpty() || topics.contains(range.partition().topic()))
          && !excluded.contains(range.partition().topic())
          && (partition == null || partition == range.partition().partition())
          && (broker == null || broker == range.broker());
    }
  }

  /** The document of {@code list --output json}; without faults if nothing was verified. */
  record Listing(String clusterId, List<SavedRange> ranges, Optional<List<String>> faults) {}

  @Command(
      description = "Shows each saved range: the records an election truncated from one replica.",
      customSynopsis = "${bin}kafka-salvage list <dir> [options]")
  int list(
      @Option(names = "--verify", description = "Read all files; report missing and damaged ones.")
          boolean verify,
      @Option(
              names = "--output",
              paramLabel = "table|json",
              defaultValue = "table",
              description = "Format of standard output; json is one document and nothing else.")
          Output.Format format,
      @Mixin JsonVersion version,
      @Mixin LegacyOptions.Verbose unused,
      @Mixin Choice choice) {
    Output output = new Output(environment, format);
    Salvage salvage = choice.read(environment);
    output.lines(SalvageText.table(salvage));
    output.line(
        "%s, from cluster %s"
            .formatted(
                SalvageText.size(salvage),
                salvage.clusterId().isEmpty()
                    ? "with these topic IDs (the manifest has no cluster ID)"
                    : salvage.clusterId()));
    List<String> faults =
        salvage.ranges().stream()
            .filter(saved -> verify)
            .flatMap(saved -> salvage.verify(saved).stream())
            .toList();
    faults.forEach(output::error);
    if (verify && faults.isEmpty()) {
      output.line("All files are intact.");
    }
    output.document(
        () ->
            version.isOne()
                ? SalvageJsonV1.listing(salvage, verify, faults)
                : new Listing(
                    salvage.clusterId(),
                    salvage.ranges(),
                    Optional.of(faults).filter(any -> verify)));
    return faults.isEmpty() ? ExitStatus.FINE : ExitStatus.FAILED;
  }

  @Command(
      description = "Prints the salvaged records as JSON, one per line.",
      customSynopsis = "${bin}kafka-salvage print <dir> [options]")
  int print(
      @Option(
              names = "--limit",
              paramLabel = "<n>",
              description = "Maximum number of records per range.")
          @Nullable Long limit,
      @Option(
              names = "--with-markers",
              description = "Include the commit and abort markers of transactions.")
          boolean withMarkers,
      @Mixin JsonVersion version,
      @Mixin LegacyOptions.Verbose unused,
      @Mixin Choice choice) {
    Output output = new Output(environment, Output.Format.json);
    Salvage salvage = choice.read(environment);

    int status = ExitStatus.FINE;
    for (SavedRange saved : salvage.ranges()) {
      try (SalvagedRecords records = new SalvagedRecords(salvage, List.of(saved))) {
        long printed = 0;
        while ((limit == null || printed < limit) && records.hasNext()) {
          SalvagedRecord record = records.next();
          if (!version.isOne()
              && (!record.truncated() || (record.kind().marker() && !withMarkers))) {
            continue;
          }
          printed++;
          if (!output.jsonLine(
              version.isOne() ? SalvageJsonV1.record(record) : SalvageText.fields(record))) {
            return status;
          }
        }
      } catch (SalvageException e) {
        output.error(String.valueOf(e.getMessage()));
        status = ExitStatus.FAILED;
      }
    }
    return status;
  }

  @Command(
      description = {
        "Salvages records from stopped brokers' disks that the current leaders lack.",
        "Run it before such a broker starts: it truncates these records on startup.",
        "Also reads segments that were copied from remote storage."
      },
      customSynopsis =
          "${bin}kafka-salvage collect <dir> [--log-dirs <dir,...>] [--segments <folder>]%n"
              + "         --bootstrap-server <host:port,...> [options]")
  int collect(
      @Parameters(paramLabel = "<dir>", description = "A new or existing salvage directory.")
          Path directory,
      @Mixin CollectRun run)
      throws InterruptedException {
    return run.call(environment, directory);
  }

  @Command(
      description = {
        "Lists the remote segments with records that the leaders, or the next leaders, lack.",
        "Copy them before the election, and pass their folder to collect --segments."
      },
      customSynopsis = "${bin}kafka-salvage segments --bootstrap-server <host:port,...> [options]")
  int segments(@Mixin SegmentsRun run) throws InterruptedException {
    return run.call(environment);
  }

  @Command(
      description = "Restores each record once, to its source partition or to another topic.",
      customSynopsis =
          "${bin}kafka-salvage produce <dir> (--into-source-topic | --to-topic <topic>)%n"
              + "         --bootstrap-server <host:port,...> [options]")
  int produce(@Mixin ProduceRun run, @Mixin Choice choice) throws InterruptedException {
    return run.call(
        environment,
        choice.withAllBrokers(environment),
        choice.broker == null ? OptionalInt.empty() : OptionalInt.of(choice.broker),
        choice.topics);
  }
}

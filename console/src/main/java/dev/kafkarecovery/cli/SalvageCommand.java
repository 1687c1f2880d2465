package dev.kafkarecovery.cli;

import dev.kafkarecovery.jsonv1.SalvageJsonV1;
import dev.kafkarecovery.salvage.Salvage;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecords;
import dev.kafkarecovery.salvage.SalvagedRecords.LeftOut;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TruncatedRange;
import dev.kafkarecovery.text.SalvageText;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** bin/kafka-salvage: saves, shows and puts back the records that elections remove. */
@Command(
    name = "kafka-salvage",
    description = "Saves records that elections remove, shows them, and produces them again.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  bin/kafka-salvage list incident-42 --verify",
      "  bin/kafka-salvage collect incident-42 --log-dirs /mnt/broker-3/kafka-logs \\",
      "      --bootstrap-server b1:9092",
      "  bin/kafka-salvage produce incident-42 --into-source-topic --bootstrap-server b1:9092",
      "",
      Commands.EXIT_STATUS,
      ""
    },
    versionProvider = Commands.Version.class,
    customSynopsis = "bin/kafka-salvage (collect | list | print | produce) <dir> [options]",
    scope = ScopeType.INHERIT,
    sortOptions = false)
public final class SalvageCommand implements Callable<Integer> {
  /** What {@code print} leaves out: nobody lost it. */
  private static final Set<LeftOut> UNWANTED = Set.of(LeftOut.MARKER, LeftOut.NOT_TRUNCATED);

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
        "name what to do: collect, list, print or produce (--help shows more)");
  }

  /** Which records of which directory. */
  static final class Choice {
    @Parameters(paramLabel = "<dir>", description = "The directory that --salvage-dir named.")
    private Path directory = Path.of("");

    @Option(names = "--topic", paramLabel = "<topic>", description = "Only this topic.")
    private @Nullable String topic;

    @Option(names = "--partition", paramLabel = "<n>", description = "Only this partition.")
    private @Nullable Integer partition;

    @Option(names = "--broker", paramLabel = "<id>", description = "Only what this broker held.")
    private @Nullable Integer broker;

    Salvage read() {
      Salvage all = Salvage.read(directory);
      List<SavedRange> chosen =
          all.ranges().stream()
              .filter(saved -> includes(saved.range()))
              .sorted(
                  Comparator.comparing((SavedRange saved) -> saved.range().partition())
                      .thenComparing(saved -> saved.range().broker()))
              .toList();
      if (chosen.isEmpty() && !all.ranges().isEmpty()) {
        throw new UsageException(
            "%1$s holds nothing of this --topic, --partition and --broker; to see what it holds: bin/kafka-salvage list %1$s"
                .formatted(Words.path(directory)));
      }
      return all.with(chosen);
    }

    private boolean includes(TruncatedRange range) {
      return (topic == null || topic.equals(range.partition().topic()))
          && (partition == null || partition == range.partition().partition())
          && (broker == null || broker == range.broker());
    }
  }

  /** The document of {@code list --output json}; without faults if nothing was verified. */
  record Listing(String clusterId, List<SavedRange> ranges, Optional<List<String>> faults) {}

  @Command(
      description = "Shows each saved range: what an election removed from one replica.",
      customSynopsis = "bin/kafka-salvage list <dir> [options]")
  int list(
      @Option(names = "--verify", description = "Read all files; name missing and damaged ones.")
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
    Salvage salvage = choice.read();
    output.lines(SalvageText.table(salvage));
    output.line(
        "%s, of the cluster %s"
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
      output.line("All files are sound.");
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
      description = "Prints the removed records as JSON, a line each.",
      customSynopsis = "bin/kafka-salvage print <dir> [options]")
  int print(
      @Option(names = "--limit", paramLabel = "<n>", description = "The first of each range only.")
          @Nullable Long limit,
      @Option(
              names = "--with-markers",
              description = "Also the commit and abort markers of transactions.")
          boolean withMarkers,
      @Mixin JsonVersion version,
      @Mixin LegacyOptions.Verbose unused,
      @Mixin Choice choice) {
    Output output = new Output(environment, Output.Format.json);
    Salvage salvage = choice.read();
    Set<LeftOut> unwanted =
        version.isOne() ? Set.of() : withMarkers ? Set.of(LeftOut.NOT_TRUNCATED) : UNWANTED;
    int status = ExitStatus.FINE;
    for (SavedRange saved : salvage.ranges()) {
      try (SalvagedRecords records =
          new SalvagedRecords(salvage, List.of(saved), unwanted, Optional.empty())) {
        for (long n = 0; (limit == null || n < limit) && records.hasNext(); n++) {
          SalvagedRecord record = records.next();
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
        "Saves what the disks of stopped brokers hold and the present leaders do not.",
        "Run it before such a broker starts: it removes these records then."
      },
      customSynopsis =
          "bin/kafka-salvage collect <dir> --log-dirs <dir,...>%n"
              + "         --bootstrap-server <host:port,...> [options]")
  int collect(
      @Parameters(paramLabel = "<dir>", description = "Where to save them: new, or made before.")
          Path directory,
      @Mixin CollectRun run)
      throws InterruptedException {
    return run.call(environment, directory);
  }

  @Command(
      description = "Puts the records back where they were, or into another topic, each once.",
      customSynopsis =
          "bin/kafka-salvage produce <dir> (--into-source-topic | --to-topic <topic>)%n"
              + "         --bootstrap-server <host:port,...> [options]")
  int produce(@Mixin ProduceRun run, @Mixin Choice choice) throws InterruptedException {
    return run.call(environment, choice.read());
  }
}

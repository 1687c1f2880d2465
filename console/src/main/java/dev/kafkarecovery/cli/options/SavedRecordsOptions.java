package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TruncatedRange;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.records.SalvageText;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Which records of which salvage directory: a picocli mixin. */
public final class SavedRecordsOptions {
  @Parameters(paramLabel = "<dir>", description = "A salvage directory.")
  private Path directory = Path.of("");

  @Option(
      names = "--topic",
      paramLabel = "<topic>",
      description =
          "Only this topic. Can be repeated. A restore then includes an application's positions or state too.")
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

  public SalvageContents read(Environment environment) {
    SalvageContents all = SalvageContents.readAll(directory);
    all.unexpectedFolders().stream()
        .map(SalvageText::notIncluded)
        .forEach(new Output(environment, Output.Format.table)::error);

    List<SavedRange> chosen =
        all.ranges().stream()
            .filter(saved -> includes(saved.range()))
            .sorted(
                Comparator.comparing((SavedRange saved) -> saved.range().partition())
                    .thenComparingInt(saved -> saved.range().broker()))
            .toList();
    if (chosen.isEmpty() && !all.ranges().isEmpty()) {
      throw new UsageException(
          "%s has no records for this --topic, --partition and --broker; to list its contents: %s"
              .formatted(Words.path(directory), Verb.SAVED_LIST.command(Words.path(directory))));
    }
    for (String topic : Stream.concat(topics.stream(), excluded.stream()).toList()) {
      // A misspelt exclusion would restore what was meant to stay out.
      if (!all.ranges().isEmpty()
          && all.ranges().stream()
              .noneMatch(saved -> saved.range().partition().topic().equals(topic))) {
        throw new UsageException(
            "%s has no records of the topic '%s'; to list its contents: %s"
                .formatted(
                    Words.path(directory), topic, Verb.SAVED_LIST.command(Words.path(directory))));
      }
    }
    return all.with(chosen);
  }

  /** Other replicas of the chosen partitions tell how transactions ended, and what is abandoned. */
  public SalvageContents withAllBrokers(Environment environment) {
    Set<TopicPartition> chosen =
        read(environment).ranges().stream()
            .map(saved -> saved.range().partition())
            .collect(Collectors.toSet());
    SalvageContents all = SalvageContents.readAll(directory);
    return all.with(
        all.ranges().stream()
            .filter(saved -> chosen.contains(saved.range().partition()))
            .sorted(Comparator.comparingInt(saved -> saved.range().broker()))
            .toList());
  }

  private boolean includes(TruncatedRange range) {
    return (topics.isEmpty() || topics.contains(range.partition().topic()))
        && !excluded.contains(range.partition().topic())
        && (partition == null || partition == range.partition().partition())
        && (broker == null || broker == range.broker());
  }

  public OptionalInt broker() {
    return broker == null ? OptionalInt.empty() : OptionalInt.of(broker);
  }

  public Set<String> topics() {
    return topics;
  }
}

package dev.kafkarecovery.cli;

import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.salvage.ProduceTarget;
import dev.kafkarecovery.salvage.Salvage;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SalvageProducer;
import dev.kafkarecovery.salvage.SalvageProducer.Result;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.SalvagedRecords;
import dev.kafkarecovery.salvage.SalvagedRecords.LeftOut;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.text.SalvageText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.workflow.IncidentLog;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Produces saved records: a picocli mixin with the options of it. */
final class ProduceRun {
  @Mixin private final ConnectionOptions connection = new ConnectionOptions();

  @Option(
      names = "--into-source-topic",
      description = "Restore each record to its source topic and partition.")
  private boolean intoSource;

  @Option(
      names = "--to-topic",
      paramLabel = "<topic>",
      description = "Produce to this existing topic instead, keeping the partition numbers.")
  private @Nullable String topic;

  @Option(
      names = "--older-values",
      description = "In compacted topics, include keys that have a newer value.")
  private boolean olderValues;

  @Option(names = "--with-aborted", description = "Include records of aborted transactions.")
  private boolean withAborted;

  @Mixin private final ChangeOptions change = new ChangeOptions();

  @Mixin private final LegacyOptions.Produce legacy = new LegacyOptions.Produce();

  @Option(
      names = "--journal",
      paramLabel = "<file>",
      description = "Record it in this journal, for the incident report.")
  private @Nullable Path journal;

  private long sent;

  /** Does it; gives the exit status. */
  int call(Environment environment, Salvage saved) throws InterruptedException {
    Output output = new Output(environment, Output.Format.table);
    change.checkMayChange(environment, "producing records");
    if (!intoSource && topic == null) {
      throw new UsageException(
          "specify either --into-source-topic, to restore the records to their source"
              + " partitions, or --to-topic");
    }
    // Beside --to-topic, --into-source-topic only lifts this check, as in the first release.
    if (!intoSource && topics(saved).contains(topic)) {
      throw new UsageException(
          "--to-topic: records come from %s; specify another topic, or --into-source-topic"
              .formatted(topic));
    }
    connection.properties();
    Salvage salvage = topic == null ? withoutInternal(saved, output) : saved;
    Optional<Position> resumeAfter = legacy.resumeAfter(salvage);
    output.error("Scanning the topics for records already restored ...");
    ProduceTarget target =
        ProduceTarget.read(
            connection.properties(),
            salvage,
            Optional.ofNullable(topic),
            olderValues || legacy.plain);
    change.checkMayChangeCluster(environment, target.clusterId());
    resumeAfter.ifPresent(target::resumeAfter);
    long count = count(salvage, target, output);
    boolean open = allOpen(target, output);
    if (legacy.plain) {
      output.error(
          open
              ? "--plain adds no headers: a second run repeats these records, and in a compacted topic they replace newer values."
              : "Nothing was sent: --plain cannot resume around a partition that is"
                  + " not writable.");
    }
    if (change.dryRun() || count == 0 || (legacy.plain && !open)) {
      return open ? ExitStatus.FINE : ExitStatus.FAILED;
    }
    if (!change.yes() && !output.agreed("Produce them?")) {
      output.error(RunText.NOT_CONFIRMED);
      return ExitStatus.FAILED;
    }
    StopSignal stop = environment.stop();
    try (SalvageProducer producer = SalvageProducer.open(connection.properties(), target);
        SalvagedRecords records = records(salvage, target)) {
      if (legacy.plain) {
        producer.withoutHeaders();
      }
      stop.lastWords(
          (reason, status) -> report(producer.result(), producer.resumePosition(), count, output));
      stop.sending();
      Result result =
          producer.produce(
              records,
              () -> {
                if (++sent % 1_000_000 == 0) {
                  output.error("%s of %s ...".formatted(Words.number(sent), Words.number(count)));
                }
                return stop.requested();
              });
      Journals.record(
          producer.restored().stream()
              .map(
                  span ->
                      new IncidentEvent.Restored(
                          span, topic == null ? span.partition().topic() : topic))
              .toList(),
          new IncidentLog(Journals.store(journal, environment), target.clusterId()),
          connection,
          output);
      boolean whole = report(result, producer.resumePosition(), count, output);
      return stop.status().orElse(whole && open ? ExitStatus.FINE : ExitStatus.FAILED);
    }
  }

  /** Names partitions that take no records now; true if there are none. */
  private static boolean allOpen(ProduceTarget target, Output output) {
    target.closed().forEach((id, why) -> output.error("%s is not writable: %s".formatted(id, why)));
    return target.closed().isEmpty();
  }

  private static Set<String> topics(Salvage salvage) {
    return salvage.ranges().stream()
        .map(saved -> saved.range().partition().topic())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Kafka has in memory what its own topics hold, and would not read what is added. */
  private static Salvage withoutInternal(Salvage all, Output output) {
    Salvage others =
        all.with(
            all.ranges().stream().filter(saved -> !saved.range().partition().internal()).toList());
    int left = all.ranges().size() - others.ranges().size();
    if (left > 0) {
      output.line("Skipped: %s of internal topics.".formatted(Words.count(left, "range")));
    }
    return others;
  }

  private SalvagedRecords records(Salvage salvage, ProduceTarget target) {
    Set<LeftOut> unwanted = EnumSet.allOf(LeftOut.class);
    if (withAborted) {
      unwanted.remove(LeftOut.ABORTED);
    }
    return new SalvagedRecords(salvage, salvage.ranges(), unwanted, Optional.of(target));
  }

  /** Reads all of it once: nothing is sent if a file is damaged. */
  private long count(Salvage salvage, ProduceTarget target, Output output) {
    output.error("Checking %s ...".formatted(SalvageText.size(salvage)));
    try (SalvagedRecords records = records(salvage, target)) {
      long count = 0;
      Set<String> from = new TreeSet<>();
      for (; records.hasNext(); count++) {
        from.add(records.next().position().partition().topic());
      }
      output.line(
          (change.dryRun()
                  ? "Dry run: %s of %s would be produced to %s."
                  : "%s of %s to produce to %s.")
              .formatted(
                  Words.count(count, "record"),
                  from.isEmpty() ? "all topics" : Words.few(from),
                  topic == null ? "their source partitions" : topic));
      if (!records.leftOut().isEmpty()) {
        output.line(SalvageText.leftOut(records.leftOut()));
      }
      return count;
    } catch (SalvageException e) {
      throw new UsageException(
          "nothing was sent: %s (--topic, --partition and --broker choose what is produced)"
              .formatted(e.getMessage()),
          e);
    }
  }

  /** Says what was produced, and how to continue; true if it is all. */
  private boolean report(Result result, Optional<Position> resume, long count, Output output) {
    output.line(
        "Produced %s of %s, acknowledged by all in-sync replicas."
            .formatted(Words.number(result.acknowledged()), Words.count(count, "record")));
    if (result.acknowledged() == count) {
      return true;
    }
    result.failures().forEach(output::error);
    output.error(
        legacy.plain
            ? "To continue, repeat the command%s. Records that were in flight may be produced twice."
                .formatted(resume.map(position -> " with --resume-after " + position).orElse(""))
            : "To continue, repeat the command once all partitions have enough"
                + " in-sync replicas: records already restored are skipped.");
    return false;
  }
}

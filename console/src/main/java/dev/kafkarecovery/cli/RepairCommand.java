package dev.kafkarecovery.cli;

import dev.kafkarecovery.check.brokers.RefreshWorkflow;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.groups.OffsetsWorkflow;
import dev.kafkarecovery.check.groups.Uncertain;
import dev.kafkarecovery.check.replicas.MinIsrWorkflow;
import dev.kafkarecovery.check.replicas.MoveRequest;
import dev.kafkarecovery.check.replicas.MoveWorkflow;
import dev.kafkarecovery.check.replicas.RecreateWorkflow;
import dev.kafkarecovery.check.replicas.SettingsWorkflow;
import dev.kafkarecovery.check.transactions.AbandonWorkflow;
import dev.kafkarecovery.check.transactions.EpochWorkflow;
import dev.kafkarecovery.check.transactions.TransactionCheck;
import dev.kafkarecovery.check.transactions.TransactionsWorkflow;
import dev.kafkarecovery.check.unfinished.DismissWorkflow;
import dev.kafkarecovery.files.Json;
import dev.kafkarecovery.files.TextFile;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.repair.RepairEvent;
import dev.kafkarecovery.repair.Rewind;
import dev.kafkarecovery.repair.Unfinished;
import dev.kafkarecovery.text.RateText;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** bin/kafka-repair: finds and repairs what blocks applications after the elections. */
@Command(
    name = "kafka-repair",
    description = "Finds and repairs what still blocks applications after the elections.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Start with check. Every command ends with the next step, in a safe order:",
      "  ${bin}kafka-repair check --bootstrap-server b1:9092",
      "  ${bin}kafka-repair replicas --lost-brokers 3,4 --throttle 50MiB --bootstrap-server b1:9092",
      "",
      Commands.EXIT_STATUS,
      ""
    },
    versionProvider = Commands.Version.class,
    customSynopsis =
        "${bin}kafka-repair (check | quorum | replicas | min-isr | offsets | transactions |%n         readers | dismiss | report)"
            + RepairCommand.OPTIONS,
    scope = ScopeType.INHERIT,
    addMethodSubcommands = false,
    sortOptions = false)
public final class RepairCommand implements Callable<Integer> {
  static final String OPTIONS = "%n         --bootstrap-server <host:port,...> [options]";

  /** The values of {@code --uncertain}. */
  enum Choice {
    rewind,
    keep
  }

  /** What {@code dismiss} takes. */
  enum Work {
    records,
    unsaved,
    settings,
    journals,
    applications
  }

  private final Environment environment;

  public RepairCommand(Environment environment) {
    this.environment = environment;
  }

  public static void main(String[] arguments) {
    Commands.main(
        RepairCommand::new,
        arguments,
        () ->
            Json.prepareReading(
                IncidentEvent.class,
                IncidentEvent.Offline.class,
                IncidentEvent.Decided.class,
                IncidentEvent.Settled.class,
                IncidentEvent.Repairs.class,
                RepairEvent.Diverged.class));
  }

  @Override
  public Integer call() {
    throw new UsageException(
        "specify a command: check, quorum, replicas, min-isr, offsets, transactions, readers, dismiss or report (--help shows more)");
  }

  @Command(
      name = "check",
      description = {
        "Shows what blocks applications. Never changes the cluster.",
        "Exits with 0 only if nothing blocks them and nothing is unknown."
      },
      customSynopsis = "${bin}kafka-repair check" + OPTIONS)
  int check(@Mixin RepairTool run) throws InterruptedException {
    return run.check(environment);
  }

  @Command(
      name = "quorum",
      description = {
        "Gives the next step that brings back a KRaft quorum or a voter. Changes nothing.",
        "Run it again after each step. Exits with 0 once every voter follows a leader."
      },
      customSynopsis = "${bin}kafka-repair quorum" + OPTIONS)
  int quorum(@Mixin QuorumRun run) throws InterruptedException {
    return run.call(environment);
  }

  @Command(
      name = "readers",
      description = {
        "On Kubernetes, adds a read-only reader to each pod whose Kafka does not run.",
        "With --read-only it prints the kubectl commands instead."
      },
      customSynopsis = "${bin}kafka-repair readers --kubernetes <namespace[/cluster]> [options]")
  int readers(@Mixin ReadersRun run) throws InterruptedException {
    return run.call(environment);
  }

  @Command(
      name = "replicas",
      description = {
        "Moves replicas from lost brokers to live ones.",
        "Without --lost-brokers it follows earlier moves and removes their throttle."
      },
      customSynopsis = "${bin}kafka-repair replicas --lost-brokers <id,...>" + OPTIONS)
  int replicas(
      @Mixin LostBrokers lost,
      @Option(
              names = "--internal-only",
              description = "Only Kafka's own topics, so that groups can be rewound first.")
          boolean internalOnly,
      @Option(
              names = "--lower-replication-factor",
              description = "Keep fewer replicas where too few brokers are live.")
          boolean lower,
      @Option(
              names = "--throttle",
              paramLabel = "<rate>",
              description = "Bytes per second and broker, e.g. 50MiB. Removed afterwards.")
          @Nullable String throttle,
      @Option(
              names = "--export",
              paramLabel = "<file>",
              description = "Only write the plan, for kafka-reassign-partitions.sh.")
          @Nullable Path export,
      @Option(
              names = "--salvage-dir",
              paramLabel = "<dir>",
              description = "Where records from --log-dirs are saved first.")
          @Nullable Path salvage,
      @Option(
              names = "--recreate",
              paramLabel = "<id,...>",
              split = ",",
              hideParamSyntax = true,
              description =
                  "Only delete these live brokers' stalled followers, and copy them again.")
          @Nullable Set<Integer> recreate,
      @Mixin RepairTool run)
      throws InterruptedException {
    if (recreate != null) {
      alone(
          "--recreate",
          !lost.ids().isEmpty() || internalOnly || lower || throttle != null || export != null);
      return run.repair(
          environment,
          Optional.of("recreating followers"),
          Optional.empty(),
          new RecreateWorkflow.Request(recreate),
          (repair, found, output) -> {});
    }
    OptionalLong rate = throttle == null ? OptionalLong.empty() : RateText.parse(throttle);
    if (throttle != null && rate.isEmpty()) {
      throw new UsageException("--throttle " + RateText.mistake(throttle));
    }
    if (export != null) {
      TextFile.checkWritable(export, /* overwrite= */ false);
    }
    boolean unsaved = String.valueOf(salvage).equals("none");
    Path directory =
        salvage == null ? Journals.stateFolder(environment).resolve("salvage") : salvage;
    return run.repair(
        environment,
        export == null ? Optional.of("moving replicas") : Optional.empty(),
        unsaved ? Optional.empty() : Optional.of(directory),
        new MoveRequest(lost.ids(), internalOnly, lower, rate),
        (repair, found, output) -> {
          MoveWorkflow move = (MoveWorkflow) repair;
          if (lost.ids().isEmpty()
              && move.changes().isEmpty()
              && !found.health().downBrokers().isEmpty()) {
            throw new UsageException(
                "--lost-brokers is required: name those that will not come back (down: %s)"
                    .formatted(Words.brokers(found.health().downBrokers())));
          }
          if (export != null && !run.dryRun() && !move.plan().moves().isEmpty()) {
            move.export(export);
            output.line("Written: " + export);
          }
        });
  }

  @Command(
      name = "min-isr",
      description = "Lowers min.insync.replicas of blocked topics while replicas are copied.",
      customSynopsis = "${bin}kafka-repair min-isr [--restore | --advance-only]" + OPTIONS)
  int minIsr(
      @Option(
              names = "--topic",
              paramLabel = "<topic,...>",
              split = ",",
              hideParamSyntax = true,
              description = "Only these topics.")
          @Nullable Set<String> topics,
      @Option(
              names = "--restore",
              description = "Restore the previous values where replicas have caught up.")
          boolean restore,
      @Option(
              names = "--advance-only",
              description = "Lower nothing; only advance high watermarks that are behind.")
          boolean advanceOnly,
      @Mixin RepairTool run)
      throws InterruptedException {
    if (restore && advanceOnly) {
      throw new UsageException(
          "--restore and --advance-only cannot be combined: run them one after the other");
    }
    Set<String> chosen = given(topics);
    return run.repair(
        environment,
        Optional.of(advanceOnly ? "advancing high watermarks" : "changing min.insync.replicas"),
        Optional.empty(),
        restore
            ? new SettingsWorkflow.Request(chosen)
            : advanceOnly
                ? new MinIsrWorkflow.AdvanceRequest(chosen)
                : new MinIsrWorkflow.LowerRequest(chosen),
        (repair, found, output) -> {
          for (String topic : chosen) {
            if (topic.isEmpty() || found.health().topic(topic).isEmpty()) {
              throw new UsageException(
                  "--topic: '%s' does not exist, or DESCRIBE permission on it is missing"
                      .formatted(topic));
            }
          }
        });
  }

  @Command(
      name = "offsets",
      description = "Rewinds consumer groups to the offset where the histories diverge.",
      customSynopsis = "${bin}kafka-repair offsets" + OPTIONS)
  int offsets(
      @Option(
              names = "--group",
              paramLabel = "<group>",
              description = "Only this group. Can be repeated.")
          @Nullable Set<String> groups,
      @Option(
              names = "--uncertain",
              paramLabel = "rewind|keep",
              description =
                  "For commits that fit both histories: risk repeating records, or skipping them.")
          @Nullable Choice uncertain,
      @Option(
              names = "--to-log-start",
              description = "Only move commits whose records were deleted to the oldest record.")
          boolean toStart,
      @Option(
              names = "--skip-corrupt",
              description = "Only move commits past the corrupt batch that they stand at.")
          boolean skipCorrupt,
      @Option(
              names = "--skip-restored",
              description = "Only move stopped groups past restored records that they had read.")
          boolean skipRestored,
      @Option(
              names = "--to-epoch-end",
              description =
                  "Only rewind commits with an old leader epoch to the end of that epoch.")
          boolean toEpochEnd,
      @Option(
              names = "--refresh-coordinators",
              description = "Only make coordinators that show old commits show the latest.")
          boolean refresh,
      @Mixin RepairTool run)
      throws InterruptedException {
    if (refresh) {
      alone(
          "--refresh-coordinators",
          skipRestored
              || toStart
              || skipCorrupt
              || toEpochEnd
              || uncertain != null
              || groups != null);
      return run.repair(
          environment,
          Optional.of("refreshing coordinators"),
          Optional.empty(),
          new RefreshWorkflow.Request(),
          (repair, found, output) -> {});
    }
    Map<Rewind.Cause, String> resets = new LinkedHashMap<>();
    if (toStart) {
      resets.put(Rewind.Cause.BEFORE_LOG_START, "--to-log-start");
    }
    if (skipCorrupt) {
      resets.put(Rewind.Cause.CORRUPT, "--skip-corrupt");
    }
    if (toEpochEnd) {
      resets.put(Rewind.Cause.OLD_EPOCH, "--to-epoch-end");
    }
    if (skipRestored) {
      resets.put(Rewind.Cause.RESTORED, "--skip-restored");
    }
    if (!resets.isEmpty()) {
      Rewind.Cause cause = resets.keySet().iterator().next();
      alone(resets.values().iterator().next(), resets.size() > 1 || uncertain != null);
      return run.repair(
          environment,
          Optional.of("changing offsets"),
          Optional.empty(),
          new OffsetsWorkflow.ResetRequest(cause, given(groups)),
          (repair, found, output) ->
              warnUnmatched(
                  groups,
                  group ->
                      GroupCheck.changes(found, cause).stream()
                          .anyMatch(one -> one.group().equals(group)),
                  "Group '%s' has no such commit.",
                  output));
    }

    Uncertain choice =
        uncertain == null
            ? Uncertain.SKIP
            : uncertain == Choice.keep ? Uncertain.KEEP : Uncertain.REWIND;
    return run.repair(
        environment,
        Optional.of("rewinding groups"),
        Optional.empty(),
        new OffsetsWorkflow.RewindRequest(given(groups), choice),
        (repair, found, output) ->
            warnUnmatched(
                groups,
                group ->
                    found.subjects(GroupCheck.UNCHECKED).contains(group)
                        || GroupCheck.rewinds(found).stream()
                            .anyMatch(one -> one.group().equals(group)),
                "No commit of group '%s' was found to need a rewind.",
                output));
  }

  @Command(
      name = "transactions",
      description = "Aborts hanging transactions.",
      customSynopsis = "${bin}kafka-repair transactions" + OPTIONS)
  int transactions(
      @Option(
              names = "--fence",
              paramLabel = "<transactional-id>",
              description =
                  "Also abort this Ongoing transaction, whose producer is gone. Can be repeated.")
          @Nullable Set<String> fence,
      @Option(
              names = "--abandon",
              paramLabel = "<transactional-id>",
              description = "Only record that this stuck ID is no longer used. Can be repeated.")
          @Nullable Set<String> abandon,
      @Option(
              names = "--raise-epochs",
              description =
                  "Only fence the IDs that were rolled back, until their producers can write.")
          boolean raise,
      @Mixin RepairTool run)
      throws InterruptedException {
    if (raise) {
      alone("--raise-epochs", fence != null || abandon != null);
      return run.repair(
          environment,
          Optional.of("fencing producers"),
          Optional.empty(),
          new EpochWorkflow.Request(),
          (repair, found, output) -> {});
    }
    if (fence != null && abandon != null) {
      throw new UsageException(
          "--fence and --abandon cannot be combined: run them one after the other");
    }
    return run.repair(
        environment,
        Optional.of("aborting transactions"),
        Optional.empty(),
        abandon == null
            ? new TransactionsWorkflow.Request(given(fence))
            : new AbandonWorkflow.Request(abandon),
        (repair, found, output) -> {
          warnUnmatched(
              abandon,
              found.subjects(TransactionCheck.STUCK_IDS)::contains,
              "'%s' is not listed as stuck.",
              output);
          warnUnmatched(
              fence,
              id -> found.openTransactions().stream().anyMatch(one -> one.name().equals(id)),
              "'%s' has no open transaction in any partition, and is not fenced.",
              output);
        });
  }

  @Command(
      name = "report",
      description = "Prints the incident report, with the repairs and a new check.",
      customSynopsis =
          "${bin}kafka-repair report%n         (--bootstrap-server <host:port,...> | --from-journals) [options]")
  int report(
      @Option(
              names = "--topic",
              paramLabel = "<topic>",
              description = "Print only this topic's summary, for its owners.")
          @Nullable String topic,
      @Option(
              names = "--from-journals",
              arity = "0..1",
              fallbackValue = "",
              paramLabel = "<cluster-id>",
              description =
                  "Ask no cluster, as without --bootstrap-server. The ID is needed if the journals have incidents of several.")
          @Nullable String fromJournals,
      @Mixin RepairTool run)
      throws InterruptedException {
    return run.report(environment, topic, fromJournals);
  }

  @Command(
      name = "dismiss",
      description = "Leaves unfinished work as it is, so that check stops listing it.",
      customSynopsis =
          "${bin}kafka-repair dismiss (records | unsaved | settings | journals | applications)"
              + OPTIONS)
  int dismiss(
      @Parameters(
              paramLabel = "<work>",
              description =
                  "Unrestored records, unsaved records on brokers, temporary settings, damaged journals, or applications whose steps are done.")
          Work work,
      @Option(
              names = "--only",
              paramLabel = "<name>",
              description =
                  "A salvage directory, topic, broker ID, journal, application or connector. Can be repeated.")
          @Nullable Set<String> only,
      @Mixin RepairTool run)
      throws InterruptedException {
    return run.repair(
        environment,
        Optional.of("dismissing findings"),
        Optional.empty(),
        new DismissWorkflow.Request(
            Unfinished.valueOf(work.name().toUpperCase(Locale.ROOT)), given(only)),
        (repair, found, output) ->
            warnUnmatched(only, any -> repair.planned() > 0, "No finding is about '%s'.", output));
  }

  private static void alone(String option, boolean combined) {
    if (combined) {
      throw new UsageException(
          option + " is a repair of its own: run it without the options of other repairs");
    }
  }

  private static Set<String> given(@Nullable Set<String> names) {
    return names == null ? Set.of() : names;
  }

  /** Not an error, so that a command can be repeated after it has succeeded. */
  private static void warnUnmatched(
      @Nullable Set<String> names, Predicate<String> matched, String message, Output output) {
    given(names).stream()
        .filter(matched.negate())
        .forEach(name -> output.error(message.replace("%s", name)));
  }
}

package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.options.DebugLogOption;
import dev.kafkarecovery.cli.options.StandardInput;
import dev.kafkarecovery.cli.output.DebugLogFile;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.JsonEnvelope;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cli.output.WatchedStream;
import dev.kafkarecovery.cluster.LastSeen;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.ResumeEvent;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.plan.OrderChange;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.Json;
import dev.kafkarecovery.text.ShellWord;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;

/** Starts a command: parses its arguments with the configuration's defaults, and runs it. */
final class Commands {
  /** The last line of each help text. */
  static final String EXIT_STATUS =
      "Exit status: 0 done or not needed; 1 something failed; 2 bad arguments or files, nothing sent.";

  private static final String LOG_LEVEL = "kafka.recovery.log.level";
  private static final String LOG_PROVIDER = "slf4j.provider";
  private static final String VERBOSE = "--verbose";

  static {
    // No option has these types, and loading their converters slows every start.
    System.setProperty(
        "picocli.converters.excludes", "java\\.sql\\..*,java\\.time\\.(?!Duration).*");
  }

  private Commands() {}

  /** The body of a main method: runs the command and ends the process with its status. */
  static void main(Function<Environment, Callable<Integer>> command, String[] arguments) {
    main(command, arguments, Commands::prepareElection);
  }

  /**
   * @param warmUp runs on another core while the options are parsed and the cluster is read
   */
  static void main(
      Function<Environment, Callable<Integer>> command, String[] arguments, Runnable warmUp) {
    logMore(arguments);
    warmUp(warmUp);
    exit(environment -> run(command.apply(environment), arguments, environment));
  }

  static void warmUp(Runnable warmUp) {
    Thread thread =
        new Thread(
            () -> {
              KafkaCluster.prepare();
              warmUp.run();
            },
            "warm-up");
    thread.setDaemon(true);
    thread.start();
  }

  /** Runs a program in the real environment, and ends the process with its status. */
  static void exit(ToIntFunction<Environment> program) {
    WatchedStream out = new WatchedStream(new FileOutputStream(FileDescriptor.out));
    Environment environment = Environment.system(out);
    environment.progress().start(environment);
    int status;
    try {
      status = program.applyAsInt(environment);
    } catch (Error e) {
      status = Failures.crashed(e, environment);
    }
    environment.out().flush();
    if (out.failure().isPresent()) {
      environment.err().println("standard output cannot be written: " + out.failure().get());
      status = status == ExitStatus.FINE ? ExitStatus.FAILED : status;
    }
    System.exit(status);
  }

  /**
   * Obeys {@code --verbose} and {@code --debug-log}; to be called before the first logger is made.
   */
  static void logMore(String[] arguments) {
    boolean debugLog =
        Stream.of(arguments).anyMatch(argument -> argument.startsWith(DebugLogOption.NAME));
    if (Arrays.asList(arguments).contains(VERBOSE)) {
      System.setProperty(LOG_LEVEL, "WARN");
    } else if (!debugLog
        && Stream.of(LOG_LEVEL, LOG_PROVIDER, "logback.configurationFile")
            .allMatch(name -> System.getProperty(name) == null)) {
      // Nothing will be logged, so Logback need not start.
      System.setProperty(LOG_PROVIDER, "org.slf4j.helpers.NOP_FallbackServiceProvider");
      System.setProperty("slf4j.internal.verbosity", "WARN");
    }
    if (debugLog) {
      // While another thread starts Logback, SLF4J hands out a stand-in that takes no appender.
      var unused = LoggerFactory.getILoggerFactory();
    }
  }

  /** Starts Jackson: the first election has to wait for its journal line. */
  static void prepareElection() {
    Json.prepare(
        IncidentEvent[].class,
        IncidentEvent.BrokerSeen.class,
        IncidentEvent.Read.class,
        IncidentEvent.Offline.class,
        IncidentEvent.Decided.class,
        ResumeEvent[].class,
        ResumeEvent.Logs.class,
        LastSeen.class,
        IncidentEvent.Repairs.class,
        RepairEvent.Diverged.class,
        Divergence.Branch.class,
        Instant.class,
        OrderChange.class,
        PlannedElection.class,
        PlannedElection.Basis.class);
  }

  /** The same for a command that begins by reading the journals. */
  static void prepareCheck() {
    Json.prepareReading(
        IncidentEvent.class,
        IncidentEvent.Offline.class,
        IncidentEvent.Decided.class,
        IncidentEvent.Settled.class,
        IncidentEvent.BrokerSeen.class,
        IncidentEvent.Read.class,
        IncidentEvent.Answered.class,
        RepairEvent.Reported.class,
        RepairEvent.Checked.class,
        IncidentEvent.Repairs.class,
        RepairEvent.Diverged.class);
  }

  /** Runs a released program. */
  static int run(Callable<Integer> command, String[] arguments, Environment environment) {
    return run(CommandModels.released(command, arguments), arguments, environment);
  }

  /** Runs the command; gives the exit status and never throws. */
  static int run(CommandLine command, String[] arguments, Environment environment) {
    List<DebugLogFile> opened = new ArrayList<>();
    try {
      int status = run(command, arguments, environment, opened::add);
      DebugLog.log("exit status %d", status);
      return status;
    } catch (Error e) {
      DebugLog.failure("the command", e);
      throw e;
    } finally {
      // A method reference would load Logback's classes in every run.
      for (DebugLogFile log : opened) {
        log.close();
      }
    }
  }

  private static int run(
      CommandLine line,
      String[] arguments,
      Environment environment,
      Consumer<DebugLogFile> opened) {
    boolean verbose = Arrays.asList(arguments).contains(VERBOSE);
    PrintWriter out =
        new PrintWriter(environment.out(), /* autoFlush= */ true, StandardCharsets.US_ASCII);
    try {
      SecretArguments.refuse(arguments);
      Object command = line.getCommand();
      Optional<ConfigFile> config =
          Stream.of(arguments).noneMatch(VerbLine::asksForHelpOrVersion)
              ? Optional.of(
                  command instanceof ClustersCommand || command instanceof PrepareCommand
                      ? ConfigFile.withoutCluster(environment.variables())
                      : new ConfigFile(environment.variables(), arguments))
              : Optional.empty();
      if (config.isPresent()) {
        line.setDefaultValueProvider(config.get());
        config.get().warnings().forEach(warning -> Failures.say(environment, warning));
      }
      return line.setOut(out)
          .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF))
          .setUsageHelpWidth(100)
          .setUsageHelpLongOptionsMaxWidth(32)
          .setExpandAtFiles(false)
          .registerConverter(Path.class, StandardInput::path)
          .registerConverter(String.class, Commands::word)
          .setParameterExceptionHandler((mistake, given) -> {
            Failures.say(environment, Failures.explained(mistake, given, config, environment));
            return ExitStatus.USAGE;
          })
          .setExecutionStrategy(parsed -> {
            try {
              DebugLogOption.open(parsed).ifPresent(opened);
              if (command instanceof VerbCommand verb && !environment.released()) {
                prepareVerb(verb, parsed);
              }
            } catch (FileException | UsageException unusable) {
              return Failures.failed(unusable, Optional.empty(), verbose, environment);
            }
            config.ifPresent(file -> DebugLog.log("from %s: %s", file.file(), file.usedKeys()));

            return new CommandLine.RunLast().execute(parsed);
          })
          .setExecutionExceptionHandler(
              (failure, any, parsed) -> Failures.failed(failure, config, verbose, environment))
          .execute(arguments);
    } catch (FileException | UsageException unusable) {
      return Failures.failed(unusable, Optional.empty(), verbose, environment);
    } catch (OutOfMemoryError outOfMemory) {
      DebugLog.failure("the command", outOfMemory);
      return Failures.failed(
          "out of memory: increase the heap with KAFKA_RECOVERY_OPTS=-Xmx4g", environment);
    }
  }

  private static void prepareVerb(VerbCommand verb, ParseResult parsed) {
    OptionSpec kubernetes = parsed.commandSpec().findOption("--kubernetes");
    if (kubernetes != null && kubernetes.<String>getValue().isEmpty()) {
      verb.refuse("without --kubernetes", List.of("--kube-context", "--kube-selector"));
    }
    if (parsed.matchedOptionValue("--output", Output.Format.table) == Output.Format.json) {
      verb.environment.envelope().ifPresent(JsonEnvelope::request);
    }
  }

  /** A name whose bytes Java could not decode would silently match nothing. */
  private static String word(String text) {
    if (text.contains("\ufffd") && !ShellWord.SYSTEM.equals(StandardCharsets.UTF_8)) {
      throw new TypeConversionException(
          "it cannot be read in this locale: set LC_ALL to a UTF-8 locale that locale -a lists");
    }
    return ShellWord.read(text);
  }
}

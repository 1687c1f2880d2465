package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.LastSeen;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.ResumeEvent;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.node.progress.InvalidOptionException;
import dev.kafkarecovery.operation.NotStartedException;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.plan.OrderChange;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.Json;
import dev.kafkarecovery.text.Sanitizer;
import dev.kafkarecovery.text.ShellWord;
import dev.kafkarecovery.text.Verb;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Runs a command and turns whatever goes wrong into a sentence and an exit status. */
public final class Commands {
  /** The last words of each help text. */
  static final String EXIT_STATUS =
      "Exit status: 0 done or not needed; 1 something failed; 2 bad arguments or files, nothing sent.";

  private static final String LOG_LEVEL = "kafka.recovery.log.level";
  private static final String LOG_PROVIDER = "slf4j.provider";
  private static final String VERBOSE = "--verbose";
  private static final Set<String> HELP = Set.of("-h", "--help", "-V", "--version");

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
    int status;
    try {
      status = program.applyAsInt(environment);
    } catch (Error e) {
      status = crashed(e, environment);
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
    boolean debugLog = Stream.of(arguments).anyMatch(one -> one.startsWith(DebugLogOption.NAME));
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
      Object command = line.getCommand();
      Optional<ConfigFile> config =
          Collections.disjoint(List.of(arguments), HELP)
              ? Optional.of(
                  command instanceof ClustersCommand || command instanceof PrepareCommand
                      ? ConfigFile.withoutCluster(environment.variables())
                      : new ConfigFile(environment.variables(), arguments))
              : Optional.empty();
      if (config.isPresent()) {
        line.setDefaultValueProvider(config.get());
        config.get().warnings().forEach(warning -> say(environment, warning));
      }
      return line.setOut(out)
          .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF))
          .setUsageHelpWidth(100)
          .setUsageHelpLongOptionsMaxWidth(32)
          .setExpandAtFiles(false)
          .registerConverter(Path.class, Commands::path)
          .registerConverter(String.class, Commands::word)
          .setParameterExceptionHandler(
              (mistake, given) -> {
                say(environment, explained(mistake, given, config, environment));
                return ExitStatus.USAGE;
              })
          .setExecutionStrategy(
              parsed -> {
                try {
                  DebugLogOption.open(parsed).ifPresent(opened);
                  if (command instanceof VerbCommand verb && !environment.released()) {
                    prepareVerb(verb, parsed);
                  }
                } catch (FileException | UsageException unusable) {
                  return failed(unusable, Optional.empty(), verbose, environment);
                }
                config.ifPresent(file -> DebugLog.log("from %s: %s", file.file(), file.usedKeys()));

                return new CommandLine.RunLast().execute(parsed);
              })
          .setExecutionExceptionHandler(
              (failure, any, parsed) -> failed(failure, config, verbose, environment))
          .execute(arguments);
    } catch (FileException | UsageException unusable) {
      return failed(unusable, Optional.empty(), verbose, environment);
    } catch (OutOfMemoryError outOfMemory) {
      DebugLog.failure("the command", outOfMemory);
      return failed(
          "out of memory: increase the heap with KAFKA_RECOVERY_OPTS=-Xmx2g", environment);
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

  static Path path(String text) {
    try {
      return Path.of(ShellWord.read(text));
    } catch (InvalidPathException e) {
      throw new TypeConversionException(
          "'%s' is not a valid file name in this locale: set LC_ALL=C.UTF-8".formatted(text));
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

  /**
   * Picocli quotes the arguments that it cannot place, and those may be parts of a shell command.
   */
  private static Exception withoutCommands(ParameterException mistake, String[] arguments) {
    if (mistake instanceof UnmatchedArgumentException unknown
        && !unknown.getUnmatched().isEmpty()) {
      String name = unknown.getUnmatched().get(0).split("=", 2)[0];
      if (name.matches("--[a-z.-]+")) {
        return new UsageException("Unknown option: '%s'".formatted(name));
      }
      Optional<String> unquoted = Suggestions.unquotedCommand(List.of(arguments));
      if (unquoted.isPresent()) {
        return new UsageException(unquoted.get());
      }
    }
    String message = oneLine(mistake);
    for (String argument : arguments) {
      String name = argument.split("=", 2)[0];
      if (HostOptions.COMMAND_OPTIONS.contains(name)) {
        message = message.replace(argument.replace('\n', ' '), name);
      }
    }
    return new UsageException(message);
  }

  private static String explained(
      ParameterException mistake,
      String[] arguments,
      Optional<ConfigFile> config,
      Environment environment) {
    if (mistake instanceof UnmatchedArgumentException unknown
        && !unknown.getUnmatched().isEmpty()
        && !environment.released()) {
      CommandSpec verb = mistake.getCommandLine().getCommandSpec();
      return Suggestions.unknownOption(
          verb.name().substring(Verb.PROGRAM.length() + 1),
          unknown.getUnmatched().get(0),
          verb.optionsMap().keySet(),
          List.of(arguments));
    }
    return Sanitizer.withoutCredentials(explained(withoutCommands(mistake, arguments), config))
        + " (--help shows the options)";
  }

  private static String explained(Exception failure, Optional<ConfigFile> config) {
    return config.map(file -> file.explain(oneLine(failure))).orElse(oneLine(failure));
  }

  private static int failed(
      Exception failure, Optional<ConfigFile> config, boolean verbose, Environment environment) {
    environment.out().flush();
    DebugLog.failure("the command", failure);
    if (verbose) {
      failure.printStackTrace(environment.err());
    }
    Throwable cause = failure instanceof NotStartedException ? failure.getCause() : failure;
    if (cause instanceof UsageException
        || cause instanceof InvalidOptionException
        || cause instanceof FileException
        || cause instanceof SalvageException
        || (cause instanceof ClusterException cluster
            && cluster.kind() == ClusterException.Kind.CONFIGURATION)) {
      // Status 2 promises that nothing was sent.
      if (environment.stop().anyChange()) {
        return failed(explained(failure, config), environment);
      }
      say(environment, explained(failure, config));
      return ExitStatus.USAGE;
    }
    if (cause instanceof ClusterException
        || cause instanceof HostException
        || cause instanceof UncheckedIOException) {
      return failed(oneLine(failure), environment);
    }
    String hint = verbose ? "" : "; --verbose shows the stack trace";
    return failed(
        "unexpected failure, %s: %s%s"
            .formatted(failure.getClass().getSimpleName(), oneLine(failure), hint),
        environment);
  }

  /** Such as for a native library that cannot be loaded. The JSON document is due all the same. */
  static int crashed(Error error, Environment environment) {
    return failed(
        "unexpected failure, %s; --debug-log has the stack trace".formatted(error), environment);
  }

  private static int failed(String sentence, Environment environment) {
    say(environment, sentence);
    int status = environment.stop().status().orElse(ExitStatus.FAILED);
    environment.stop().printFinalOutput(sentence, status);
    return status;
  }

  private static String oneLine(Exception failure) {
    return String.valueOf(failure.getMessage()).replace('\n', ' ');
  }

  private static void say(Environment environment, String sentence) {
    environment.err().println(Sanitizer.printable(sentence, environment.ascii()));
  }

  /** Version and commit out of the build, and what it runs on. */
  public static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = Commands.class.getPackage().getImplementationVersion();
      Properties git = resource("/git.properties");
      String commit = git.getProperty("git.commit.id.abbrev", "");
      return new String[] {
        "Kafka Recovery Console %s%s%s"
            .formatted(
                version == null ? "(not packaged)" : version,
                commit.isEmpty() ? "" : ", commit " + commit,
                git.getProperty("git.dirty", "").equals("true") ? " with changes" : ""),
        "Java %s, kafka-clients %s"
            .formatted(
                System.getProperty("java.version"),
                resource("/kafka/kafka-version.properties").getProperty("version"))
      };
    }

    /** Empty if there is none: a build without git knows no commit. */
    private static Properties resource(String name) {
      Properties properties = new Properties();
      try (InputStream stream = Commands.class.getResourceAsStream(name)) {
        if (stream != null) {
          properties.load(stream);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return properties;
    }
  }
}

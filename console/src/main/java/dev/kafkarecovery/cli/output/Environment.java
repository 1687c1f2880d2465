package dev.kafkarecovery.cli.output;

import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.tui.terminal.Traits;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All that a command touches of the world around it, so that tests can give it another one.
 *
 * @param terminal a person sits at both standard input and standard output
 * @param ascii the locale is not UTF-8: print nothing but ASCII
 * @param variables the environment variables
 * @param envelope of the verb that runs; empty for a released program
 */
public record Environment(
    PrintStream out,
    PrintStream err,
    BufferedReader in,
    boolean terminal,
    boolean ascii,
    Map<String, String> variables,
    Clock clock,
    ClusterFactory clusters,
    StopSignal stop,
    ProgressNotice progress,
    Optional<JsonEnvelope> envelope) {
  public Environment {
    variables = Map.copyOf(variables);
  }

  public Environment(
      PrintStream out,
      PrintStream err,
      BufferedReader in,
      boolean terminal,
      boolean ascii,
      Map<String, String> variables,
      Clock clock,
      ClusterFactory clusters,
      StopSignal stop,
      ProgressNotice progress) {
    this(
        out,
        err,
        in,
        terminal,
        ascii,
        variables,
        clock,
        clusters,
        stop,
        progress,
        Optional.empty());
  }

  public Environment with(JsonEnvelope ofVerb) {
    return new Environment(
        out,
        err,
        in,
        terminal,
        ascii,
        variables,
        clock,
        clusters,
        stop,
        progress,
        Optional.of(ofVerb));
  }

  /** Whether a released program runs, which keeps its defaults, exit statuses and JSON. */
  public boolean released() {
    return envelope.isEmpty();
  }

  /** A command under the name that the running program has for it. */
  public String named(String command) {
    return released() ? LegacyCommandNames.ofCommand(command) : command;
  }

  /** The same for the commands in a text. */
  public String withNames(String text) {
    return released() && text.contains(Verb.PROGRAM) ? LegacyCommandNames.inText(text) : text;
  }

  public List<String> withNames(List<String> lines) {
    return lines.stream().map(this::withNames).toList();
  }

  /**
   * Signals are left to the JVM: it ends with the right status, and a hook gives the terminal back.
   */
  public static Environment ofConsole(boolean terminal) {
    return new Environment(
        System.out,
        System.err,
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
        terminal,
        Traits.ascii(System.getenv()),
        System.getenv(),
        Clock.systemUTC(),
        KafkaCluster::open,
        new StopSignal(System.err, Environment::halt),
        ProgressNotice.ofProcess(terminal));
  }

  /** The real one; hands over the signals. */
  public static Environment system(WatchedStream out) {
    Map<String, String> variables = System.getenv();
    boolean ascii = Traits.ascii(variables);
    Charset charset = ascii ? StandardCharsets.US_ASCII : StandardCharsets.UTF_8;
    PrintStream err =
        new PrintStream(new FileOutputStream(FileDescriptor.err), /* autoFlush= */ true, charset);
    StopSignal stop = new StopSignal(err, Environment::halt);
    Signals.hand(stop);
    return new Environment(
        new PrintStream(out, /* autoFlush= */ false, charset),
        err,
        new BufferedReader(new InputStreamReader(System.in, charset)),
        atTerminal(),
        ascii,
        variables,
        Clock.systemUTC(),
        KafkaCluster::open,
        stop,
        ProgressNotice.ofProcess(atTerminal()));
  }

  /** The launcher sets jdk.console, so that there is no console without a terminal on any JDK. */
  @SuppressWarnings("SystemConsoleNull")
  private static boolean atTerminal() {
    return System.console() != null;
  }

  /** This program's folder below one that a variable names, or else below the user's home. */
  public static Path folder(Map<String, String> variables, String variable, String belowHome) {
    Path named = Path.of(variables.getOrDefault(variable, ""));
    String home = variables.getOrDefault("HOME", System.getProperty("user.home", ""));
    // Java calls it "?" where a user id has no name: a relative path, wherever one is.
    return (named.isAbsolute() ? named : Path.of("/", home.replace("?", ""), belowHome))
        .resolve("kafka-recovery-console");
  }

  /** Leaves at once, and leaves no shell behind. */
  static void halt(int status) {
    BrokerShells.endAllCommands();
    Runtime.getRuntime().halt(status);
  }
}

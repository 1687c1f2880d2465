package dev.kafkarecovery.cli;

import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.terminal.Traits;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;

/**
 * All that a command touches of the world around it, so that tests can give it another one.
 *
 * @param terminal a person sits at both standard input and standard output
 * @param ascii the locale is not UTF-8: print nothing but ASCII
 * @param variables the environment variables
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
    StopSignal stop) {
  public Environment {
    variables = Map.copyOf(variables);
  }

  /** The real one; hands over the signals. */
  static Environment system(WatchedStream out) {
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
        stop);
  }

  /** The launcher sets jdk.console, so that there is no console without a terminal on any JDK. */
  @SuppressWarnings("SystemConsoleNull")
  private static boolean atTerminal() {
    return System.console() != null;
  }

  /** This program's folder below one that a variable names, or else below the user's home. */
  static Path folder(Map<String, String> variables, String variable, String belowHome) {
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

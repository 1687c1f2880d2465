package dev.kafkarecovery.lab.cli;

import dev.kafkarecovery.lab.KafkaDistribution;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabException;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Secured;
import dev.kafkarecovery.lab.SecuredAccess;
import dev.kafkarecovery.lab.SshAccess;
import dev.kafkarecovery.lab.incident.Scenario;
import java.io.PrintStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The command line of the lab; without a subcommand it practises in the console. */
@Command(
    name = "recovery-lab",
    description =
        "Starts a real local Kafka cluster, produces an incident, opens the recovery console on"
            + " it, and cleans up when the console ends.",
    subcommands = {
      UpCommand.class,
      DownCommand.class,
      BrokerCommand.class,
      LineCommand.class,
      OutageCommand.class,
      JudgeCommand.class
    })
public final class RecoveryLab implements Callable<Integer> {

  static final int FAILED = 1;
  static final int USAGE = 2;

  private static final List<String> ABOUT_STARTS =
      List.of(
          Scenario.WILL_NOT_START.name(),
          Scenario.POWER_CUT.name(),
          Scenario.BUSY.name(),
          Scenario.ALREADY_ELECTED.name());

  @Mixin private LabOptions options = new LabOptions();

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Shows this help.")
  @SuppressWarnings("UnusedVariable") // Picocli acts on it.
  private boolean help;

  @Option(
      names = "--console-command",
      hidden = true,
      description = "Runs this program instead of the console, with the same arguments.")
  private @Nullable String consoleCommand;

  private RecoveryLab() {}

  /** Runs the command line and ends the JVM with its exit status. */
  public static void main(String[] args) {
    System.exit(execute(System.err, args));
  }

  /** Runs the command line; gives its exit status. */
  public static int execute(PrintStream messages, String... args) {
    return new CommandLine(new RecoveryLab())
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setParameterExceptionHandler((problem, arguments) -> {
          messages.println(problem.getMessage());
          return USAGE;
        })
        .setExecutionExceptionHandler((problem, command, result) -> {
          messages.println(problem instanceof LabException ? problem.getMessage() : problem);
          return problem instanceof LabException.Usage ? USAGE : FAILED;
        })
        .execute(args);
  }

  /** Tells the user something that is not a result. */
  static void say(String line) {
    System.err.println(line);
  }

  @Override
  public Integer call() {
    Scenario scenario = options.scenario();
    LabSpec spec = options.spec();
    try (ConsoleFolder folder = new ConsoleFolder();
        LabSession session = new LabSession(RecoveryLab::say, folder::close)) {
      try {
        Lab lab = session.start(folder.place(spec), options.incident(), options.fresh());
        return session.runConsole(command(lab, scenario));
      } catch (RuntimeException e) {
        return session.statusOf(e);
      }
    }
  }

  /** With all that tells of log recovery. */
  private List<String> command(Lab lab, Scenario scenario) {
    Optional<SecuredAccess> secured = lab.secured();
    List<String> command =
        new ArrayList<>(
            List.of(
                consoleCommand != null
                    ? consoleCommand
                    : KafkaDistribution.home().resolve("bin/kafka-recovery").toString(),
                "--bootstrap-server",
                secured.map(SecuredAccess::servers).orElseGet(lab::bootstrapServers)));
    secured.ifPresent(access ->
        command.addAll(
            List.of("--command-config", access.clientProperties(Secured.ONCALL).toString())));
    if (options.ssh()) {
      SshAccess ssh = options.sshTo(lab);
      command.addAll(
          List.of("--broker-shell", ssh.brokerShell(), "--connect-via", ssh.connectVia()));
    } else {
      addPorts(command, "--jmx", lab, lab::jmxPort);
    }
    if (options.ssh() || ABOUT_STARTS.contains(scenario.name())) {
      addFiles(command, lab);
    } else {
      // The brokers run on this machine.
      command.addAll(List.of("--broker-shell", "env"));
    }
    if (scenario.name().equals(Scenario.ALREADY_ELECTED.name())
        && !options.ssh()
        && Files.isDirectory(lab.metadataLog(1))) {
      command.addAll(List.of("--metadata-log", lab.metadataLog(1).toString()));
    }
    addPorts(command, "--addon", lab, lab::addOnPort);
    return command;
  }

  /** The disk of each broker, and the log of each that has one. */
  private static void addFiles(List<String> command, Lab lab) {
    for (int id : lab.brokerIds()) {
      if (Files.exists(lab.serverLog(id))) {
        command.addAll(List.of("--broker-log", id + "=" + lab.serverLog(id)));
      }
      lab.logDirs(id).forEach(dir -> command.addAll(List.of("--log-dirs", id + "=" + dir)));
    }
  }

  /** An option with a port of each broker that has one. */
  private static void addPorts(
      List<String> command, String option, Lab lab, IntUnaryOperator portOf) {
    String addresses =
        lab.brokerIds().stream()
            .filter(id -> portOf.applyAsInt(id) != 0)
            .map(id -> id + "=127.0.0.1:" + portOf.applyAsInt(id))
            .collect(Collectors.joining(","));
    if (!addresses.isEmpty()) {
      command.addAll(List.of(option, addresses));
    }
  }
}

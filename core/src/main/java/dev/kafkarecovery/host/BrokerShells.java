package dev.kafkarecovery.host;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The commands of {@code --broker-shell}, and the hosts that they lead to. Thread-safe. */
public final class BrokerShells implements AutoCloseable {
  private final Map<ShellCommand, ShellHost> hosts = new ConcurrentHashMap<>();
  private volatile PerBroker commands = PerBroker.NONE;

  /**
   * Replaces the commands. Connects to nothing.
   *
   * @throws IllegalArgumentException if one cannot be split into words
   */
  public void use(PerBroker next) {
    Stream.concat(next.named().values().stream(), next.others().stream())
        .forEach(ShellCommand::parse);
    commands = next;
  }

  public PerBroker commands() {
    return commands;
  }

  /** Empty if this broker's files are on this machine. */
  public Optional<ShellCommand> command(int broker) {
    return commands.of(broker).map(ShellCommand::parse);
  }

  /** The host behind a command whose placeholders are filled in. */
  public ShellHost host(ShellCommand command) {
    return hosts.computeIfAbsent(command, ShellHost::new);
  }

  @Override
  public void close() {
    hosts.values().forEach(ShellHost::close);
  }

  /** Ends every command of the user's, for a process that leaves without its shutdown hooks. */
  public static void endAllCommands() {
    ChildProcesses.endAll();
  }
}

package dev.kafkarecovery.host;

import dev.kafkarecovery.common.Deadline;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Carries the connections to each port of a pod over one {@code kubectl port-forward}. */
public final class PortForwards implements Route {
  private static final Pattern READY =
      Pattern.compile("Forwarding from 127\\.0\\.0\\.1:(\\d{1,5}) ");
  private static final Duration RETRY = Duration.ofSeconds(2);

  /** How long a refusal takes to come back from the pod. */
  private static final Duration VERDICT = Duration.ofMillis(1_500);

  /** Where an address leads. */
  public interface Targets {
    /**
     * The command that forwards a free port of 127.0.0.1 there, or else a {@link HostException}.
     */
    ShellCommand forward(String host, int port);

    /** See {@link Route#loginHint}. */
    String loginHint();
  }

  private record Failure(HostException why, Deadline retry) {}

  private final Targets targets;
  private final Forwards forwards = new Forwards();
  private final Map<ShellCommand, Failure> failures = new ConcurrentHashMap<>();

  public PortForwards(Targets targets) {
    this.targets = targets;
  }

  @Override
  public Connection connect(String host, int port) {
    ShellCommand command = targets.forward(host, port);
    return forwards.connect(String.join(" ", command.words()), () -> start(command));
  }

  private Forwards.Forward start(ShellCommand command) {
    Failure recent = failures.get(command);
    if (recent != null && !recent.retry().passed()) {
      throw recent.why();
    }
    return new PodForward(command);
  }

  @Override
  public void probe(String host, int port) {
    try (Connection connection = connect(host, port)) {
      connection.explainEnd();
    }
  }

  @Override
  public String loginHint() {
    return targets.loginHint();
  }

  /** The command ends as soon as the pod refuses one connection. */
  private final class PodForward implements Forwards.Forward {
    private final ShellCommand command;
    private final Process process;
    private final StderrTail stderr;
    private final int port;

    PodForward(ShellCommand command) {
      this.command = command;
      process = ChildProcesses.start(command, command.executable());
      Orphans.prevent(process);
      stderr = new StderrTail(command, process);
      CompletableFuture<Integer> listening = new CompletableFuture<>();
      var unused = ChildProcesses.background("port-forward", () -> read(listening));
      port = listening.completeOnTimeout(0, Shell.SILENCE.toSeconds(), TimeUnit.SECONDS).join();
      if (port == 0) {
        close();
        throw failed();
      }
    }

    private void read(CompletableFuture<Integer> listening) {
      try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          Matcher ready = READY.matcher(line);
          if (ready.find()) {
            listening.complete(Integer.valueOf(ready.group(1)));
          }
        }
      } catch (IOException e) {
        // It has ended.
      }
      listening.complete(0);
    }

    private HostException failed() {
      String said = stderr.line();
      HostException why =
          stderr.connectionRefused()
              ? HostException.refused("the connection was refused")
              : new HostException(
                  "%s port-forward %s"
                      .formatted(command, said.isEmpty() ? "did not answer" : "failed: " + said));
      failures.put(command, new Failure(why, Deadline.after(RETRY)));
      return why;
    }

    @Override
    @SuppressWarnings("AddressSelection") // The command listens on this address alone.
    public SocketAddress entrance() {
      return new InetSocketAddress("127.0.0.1", port);
    }

    @Override
    public boolean alive() {
      return process.isAlive();
    }

    @Override
    public void explainEnd() {
      try {
        if (process.waitFor(VERDICT.toMillis(), TimeUnit.MILLISECONDS)) {
          throw failed();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      // Some releases of kubectl stay.
      if (stderr.connectionRefused()) {
        close();
        throw failed();
      }
    }

    @Override
    public void close() {
      ChildProcesses.end(process);
    }
  }

  @Override
  public void close() {
    forwards.close();
  }
}

package dev.kafkarecovery.host;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

/** Turns one shell behind a user's command into each connection. */
final class ShellRoute implements Route {
  private final ShellPool shells;
  private final int spare;
  private final AtomicInteger opening = new AtomicInteger();

  /**
   * @param spare how many shells are logged in ahead, from the first connection on
   */
  ShellRoute(ShellPool shells, int spare) {
    this.shells = shells;
    this.spare = spare;
  }

  @Override
  public Connection connect(String host, int port) {
    logInAhead();
    Shell shell = shells.take();
    shell.connect(host, port);
    return new Connection() {
      @Override
      public int read(byte[] bytes) throws IOException {
        return shell.input().read(bytes);
      }

      @Override
      public void write(byte[] bytes, int count) throws IOException {
        shell.output().write(bytes, 0, count);
        shell.output().flush();
      }

      @Override
      public void close() {
        shell.close();
      }
    };
  }

  @Override
  public void probe(String host, int port) {
    try (Shell shell = shells.take()) {
      shell.probe(host, port);
    }
  }

  private void logIn() {
    try {
      shells.give(shells.open());
    } catch (HostException e) {
      // The connection that needs a shell reports it.
    } finally {
      synchronized (this) {
        opening.decrementAndGet();
      }
    }
  }

  private synchronized void logInAhead() {
    while (shells.idle() + opening.get() < spare) {
      opening.incrementAndGet();
      var unused = ChildProcesses.background("tunnel-login", this::logIn);
    }
  }

  @Override
  public void close() {
    shells.close();
  }
}

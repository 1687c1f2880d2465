package dev.kafkarecovery.host;

import dev.kafkarecovery.common.DebugLog;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Carries the connections to each address over one {@code ssh -L}, on a socket that only this user
 * can open. Where the server forbids forwarding, it falls back to a shell for each connection.
 */
final class SshRoute implements Route {
  /** OpenSSH's options that take a value. */
  private static final Pattern WITH_VALUE =
      Pattern.compile("-[46AaCfGgKkMNnqsTtVvXxYy]*[BbcDEeFIiJLlmOoPpQRSWw]");

  private final ShellCommand command;
  private final ShellPool logins;
  private final ShellRoute shells;
  private final Forwards forwards = new Forwards();
  private volatile boolean forbidden;

  SshRoute(ShellCommand command, ShellPool logins, int spare) {
    this.command = command;
    this.logins = logins;
    shells = new ShellRoute(logins, spare);
  }

  /** Whether it is ssh with a destination and no command, which might lead elsewhere. */
  static boolean fits(ShellCommand command) {
    List<String> words = command.words();
    int at = 1;
    while (at < words.size() && words.get(at).startsWith("-")) {
      at += WITH_VALUE.matcher(words.get(at)).matches() ? 2 : 1;
    }
    return words.get(0).matches("(?:.*/)?ssh") && at == words.size() - 1;
  }

  @Override
  public Connection connect(String host, int port) {
    if (!forbidden) {
      try {
        return forwards.connect(host + ":" + port, () -> start(host, port));
      } catch (HostException e) {
        if (!forbidden) {
          throw e;
        }
      }
    }
    return shells.connect(host, port);
  }

  private Forwards.Forward start(String host, int port) {
    Path socket = privateFolder().resolve("s");
    List<String> words = new ArrayList<>(command.words());
    words.addAll(1, List.of("-L", "%s:[%s]:%d".formatted(socket, host, port)));
    Shell session;
    try {
      session = logins.open(new ShellCommand(words, command.typed()));
    } catch (HostException e) {
      remove(socket);
      throw e;
    }
    Forwards.Forward forward = new SshForward(session, socket, host, port);
    boolean works = false;
    try {
      works = staysOpen(forward, session);
      if (!works) {
        // Throws if the address itself is to blame.
        session.probe(host, port);
        forbidden = true;
        throw new HostException("the server forwards no connection");
      }
      return forward;
    } finally {
      if (!works) {
        forward.close();
      }
    }
  }

  /** The server refuses a connection before it answers what the shell is asked later. */
  private static boolean staysOpen(Forwards.Forward forward, Shell session) {
    try (SocketChannel trial = SocketChannel.open(forward.entrance())) {
      trial.configureBlocking(false);
      for (int round = 0; round < 2; round++) {
        var unused = session.run(":", 0);
      }
      return trial.read(ByteBuffer.allocate(1)) >= 0;
    } catch (IOException e) {
      return false;
    }
  }

  private Path privateFolder() {
    try {
      Path folder = Files.createTempDirectory("kafka-recovery");
      folder.toFile().deleteOnExit();
      folder.resolve("s").toFile().deleteOnExit();
      return folder;
    } catch (IOException e) {
      forbidden = true;
      throw new HostException("there is no folder for a socket");
    }
  }

  private static void remove(Path socket) {
    try {
      Files.deleteIfExists(socket);
      Files.deleteIfExists(Objects.requireNonNull(socket.getParent()));
    } catch (IOException e) {
      DebugLog.failure("removing a socket", e);
    }
  }

  private final class SshForward implements Forwards.Forward {
    private final Shell session;
    private final Path socket;
    private final String host;
    private final int port;
    private volatile boolean closed;

    SshForward(Shell session, Path socket, String host, int port) {
      this.session = session;
      this.socket = socket;
      this.host = host;
      this.port = port;
    }

    @Override
    public SocketAddress entrance() {
      return UnixDomainSocketAddress.of(socket);
    }

    @Override
    public boolean alive() {
      return !closed && session.alive();
    }

    /** Only a shell learns why a connection fails. */
    @Override
    public void explainEnd() {
      probe(host, port);
      // The port is open, so the forwarding may be to blame.
      forbidden = true;
    }

    @Override
    public void close() {
      closed = true;
      session.close();
      remove(socket);
    }
  }

  @Override
  public void probe(String host, int port) {
    shells.probe(host, port);
  }

  @Override
  public void close() {
    forwards.close();
    shells.close();
  }
}

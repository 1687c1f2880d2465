package dev.kafkarecovery.host;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Opens TCP connections over a {@link Route}. A client reaches one through a loopback port that
 * accepts a single connection.
 */
public final class Tunnel implements AutoCloseable {
  private static final String PROPERTY = Tunnel.class.getName();
  private static final int ACCEPT_MS = 5_000;
  private static final int BUFFER = 64 * 1024;

  /** What a client says before its data. */
  private interface Greeting {
    boolean accepted(Socket client) throws IOException;
  }

  private final Route route;
  private final Set<Route.Connection> connected = ConcurrentHashMap.newKeySet();
  private final Map<String, HostException> failures = new ConcurrentHashMap<>();

  /**
   * Leads to the far side of a user's command. Connects to nothing yet.
   *
   * @param spare how many shells are logged in ahead, from the first connection on
   */
  public Tunnel(ShellCommand command, int spare) {
    this(behind(command, spare));
  }

  public Tunnel(Route route) {
    this.route = route;
  }

  private static Route behind(ShellCommand command, int spare) {
    ShellPool shells = new ShellPool(command, new Logins());
    return SshRoute.fits(command)
        ? new SshRoute(command, shells, spare)
        : new ShellRoute(shells, spare);
  }

  /** See {@link Route#loginHint}. */
  public String loginHint() {
    return route.loginHint();
  }

  /** Sends the clients that are made from these properties this way. No file can do that. */
  public void attachTo(Properties client) {
    client.put(PROPERTY, this);
  }

  public static Optional<Tunnel> of(Properties client) {
    return client.get(PROPERTY) instanceof Tunnel tunnel ? Optional.of(tunnel) : Optional.empty();
  }

  /** Where a socket with this local address has to connect to reach that host. */
  public SocketAddress entrance(String host, int port, SocketAddress client) throws IOException {
    return listen(host, port, socket -> socket.getRemoteSocketAddress().equals(client));
  }

  /** A proxy for one connection, which leads to this host whatever the client asks for. */
  public Proxy proxy(String host, int port) throws IOException {
    return new Proxy(Proxy.Type.SOCKS, listen(host, port, Tunnel::socks));
  }

  private static boolean socks(Socket client) throws IOException {
    DataInputStream in = new DataInputStream(client.getInputStream());
    in.skipNBytes(1);
    in.skipNBytes(in.readUnsignedByte());
    client.getOutputStream().write(new byte[] {5, 0});
    in.skipNBytes(3);
    int type = in.readUnsignedByte();
    in.skipNBytes(2L + (type == 1 ? 4 : type == 4 ? 16 : in.readUnsignedByte()));
    client.getOutputStream().write(new byte[] {5, 0, 0, 1, 0, 0, 0, 0, 0, 0});
    return true;
  }

  /** Why the last connection to this address failed; empty if it did not. */
  public Optional<String> failure(String host, int port) {
    return Optional.ofNullable(failures.get(host + ":" + port)).map(Throwable::getMessage);
  }

  /** Whether the last connection to this {@code host:port} found nothing listening there. */
  public boolean refused(String address) {
    HostException failure = failures.get(address);
    return failure != null && failure.kind() == HostException.Kind.PORT_CLOSED;
  }

  /** What became of an attempt to connect. */
  public enum Attempt {
    ACCEPTED,
    /** The host answered that nothing listens on the port. */
    REFUSED,
    /** Anything else, including a failed login. */
    FAILED
  }

  /** Connects and disconnects at once. */
  public Attempt probe(String host, int port) {
    try {
      ShellCommand.requireHostName(host);
      route.probe(host, port);
      failures.remove(host + ":" + port);
      return Attempt.ACCEPTED;
    } catch (HostException e) {
      failures.put(host + ":" + port, e);
      return e.kind() == HostException.Kind.PORT_CLOSED ? Attempt.REFUSED : Attempt.FAILED;
    }
  }

  private SocketAddress listen(String host, int port, Greeting greeting) throws IOException {
    ServerSocket door = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    door.setSoTimeout(ACCEPT_MS);
    SocketAddress address = door.getLocalSocketAddress();
    var unused =
        ChildProcesses.background(
            "tunnel",
            () -> {
              try (door;
                  Socket client = door.accept()) {
                door.close();
                client.setTcpNoDelay(true);
                if (greeting.accepted(client)) {
                  relay(client, host, port);
                }
              } catch (IOException e) {
                // The client sees its connection closed.
              }
            });
    return address;
  }

  private void relay(Socket client, String host, int port) throws IOException {
    String address = host + ":" + port;
    InputStream requests = client.getInputStream();
    try {
      ShellCommand.requireHostName(host);
      Route.Connection connection = route.connect(host, port);
      failures.remove(address);
      connected.add(connection);
      try (connection) {
        Thread sender = ChildProcesses.background("tunnel", () -> send(requests, connection));
        boolean answered = receive(connection, client.getOutputStream());
        if (!answered && sender.isAlive()) {
          connection.explainEnd();
        }
      } finally {
        connected.remove(connection);
      }
    } catch (HostException e) {
      failures.put(address, e);
    }
  }

  private static void send(InputStream requests, Route.Connection connection) {
    byte[] bytes = new byte[BUFFER];
    try (connection) {
      for (int count = requests.read(bytes); count >= 0; count = requests.read(bytes)) {
        connection.write(bytes, count);
      }
    } catch (IOException e) {
      // Either end has gone, and with it the connection.
    }
  }

  /** Returns whether anything came. */
  private static boolean receive(Route.Connection connection, OutputStream responses) {
    byte[] bytes = new byte[BUFFER];
    boolean any = false;
    try {
      for (int count = connection.read(bytes); count >= 0; count = connection.read(bytes)) {
        any = true;
        responses.write(bytes, 0, count);
      }
    } catch (IOException e) {
      // Either end has gone, and with it the connection.
    }
    return any;
  }

  @Override
  public void close() {
    connected.forEach(Route.Connection::close);
    route.close();
  }
}

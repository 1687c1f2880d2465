package dev.kafkarecovery.kafka;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A port of 127.0.0.1 and who listens there. */
final class FakePort implements AutoCloseable {
  /** Speaks to whoever connects, on a thread for each; the connection stays open afterwards. */
  interface Listener {
    void talk(Socket socket) throws IOException;
  }

  static final Listener SILENT = socket -> {};
  static final Listener RESETS =
      socket -> {
        socket.setSoLinger(true, 0);
        socket.close();
      };
  static final Listener HTTP =
      says("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
  static final Listener TLS = says(HexFormat.of().parseHex("15030300020246"));

  private final ServerSocket server;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();

  FakePort(Listener listener) throws IOException {
    this(0, listener);
  }

  FakePort(int port, Listener listener) throws IOException {
    server = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    start(() -> accept(listener));
  }

  /** One that nobody listens at, for the moment. */
  static int refusing() throws IOException {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return free.getLocalPort();
    }
  }

  /** Gives the same answer to the first bytes that it hears. */
  static Listener says(byte[] answer) {
    return socket -> {
      if (socket.getInputStream().read(new byte[1024]) > 0) {
        socket.getOutputStream().write(answer);
      }
    };
  }

  int number() {
    return server.getLocalPort();
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "fake-port");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept(Listener listener) {
    while (!server.isClosed()) {
      try {
        Socket socket = server.accept();
        sockets.add(socket);
        start(() -> {
          try {
            listener.talk(socket);
          } catch (IOException gone) {
            // The client has hung up, or the test is over.
          }
        });
      } catch (IOException closed) {
        return;
      }
    }
  }

  @Override
  public void close() {
    try {
      server.close();
      for (Socket socket : sockets) {
        socket.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package dev.kafkarecovery.node.progress;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Ports of this machine with the troubles that ports for metrics have. */
final class Ports implements Closeable {
  final List<String> requests = new CopyOnWriteArrayList<>();
  private final List<Closeable> open = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  /** Nobody listens there, and nobody else can take it. */
  int refusing() throws IOException {
    Socket socket = new Socket();
    open.add(socket);
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    return socket.getLocalPort();
  }

  /** Answers any request with these words, so many times; with 0 it stays silent. */
  int answering(String words, int times) throws IOException {
    ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    open.add(server);
    threads.execute(() -> {
      while (!server.isClosed()) {
        try (Socket socket = server.accept()) {
          byte[] request = new byte[8192];
          int length = socket.getInputStream().read(request);
          requests.add(new String(request, 0, Math.max(0, length), StandardCharsets.UTF_8));
          for (int i = 0; i < times; i++) {
            socket.getOutputStream().write(words.getBytes(StandardCharsets.UTF_8));
          }
          while (times == 0 && socket.getInputStream().read() >= 0) {}
        } catch (IOException e) {
          // The client has gone, or this is closed.
        }
      }
    });
    return server.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    for (Closeable one : open) {
      one.close();
    }
    threads.shutdownNow();
  }

  /** No page is reached through a tunnel. */
  static PrometheusSource.Routes direct() {
    return (broker, url) -> Optional.empty();
  }
}

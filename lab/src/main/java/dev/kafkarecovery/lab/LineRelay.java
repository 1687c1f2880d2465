package dev.kafkarecovery.lab;

import dev.kafkarecovery.lab.LineState.Cell;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import jdk.net.ExtendedSocketOptions;

/**
 * The process of a slow line. It listens on 127.0.0.1, and joins each connection to a new process
 * of a server such as {@code sshd -i}. The relay ends when its folder is deleted.
 */
public final class LineRelay {

  /** The file in the relay's folder that names the port, once the relay listens. */
  static final String PORT = "port";

  private static final int BACKLOG = 200;

  private LineRelay() {}

  /** Arguments: a folder, the round trip in ms, the rate in MB/s or 0, and the server's command. */
  public static void main(String[] arguments) throws IOException {
    Path folder = Path.of(arguments[0]);
    Companion.endWith(folder);
    LineState state = new LineState(folder);
    state.setSpeed(LineSpeed.of(Long.parseLong(arguments[1]), Double.parseDouble(arguments[2])));
    ProcessBuilder command =
        new ProcessBuilder(List.of(arguments).subList(3, arguments.length))
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    LineDirection toServer = new LineDirection(state, Cell.BYTES_SENT);
    LineDirection toClient = new LineDirection(state, Cell.BYTES_RECEIVED);

    InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    try (ServerSocket listener = new ServerSocket(0, BACKLOG, loopback)) {
      Folders.replace(folder.resolve(PORT), Integer.toString(listener.getLocalPort()));
      while (true) {
        Socket client = listener.accept();
        client.setTcpNoDelay(true);
        state.add(Cell.CONNECTIONS, 1);
        Process server = command.start();
        toClient.carry(server.getInputStream()::read, client.getOutputStream());
        toServer.carry(buffer -> read(client, buffer), server.getOutputStream());
      }
    }
  }

  /** A delayed TCP acknowledgement would hold back the client's next small write for 40 ms. */
  private static int read(Socket client, byte[] buffer) throws IOException {
    if (client.supportedOptions().contains(ExtendedSocketOptions.TCP_QUICKACK)) {
      client.setOption(ExtendedSocketOptions.TCP_QUICKACK, true);
    }
    return client.getInputStream().read(buffer);
  }
}

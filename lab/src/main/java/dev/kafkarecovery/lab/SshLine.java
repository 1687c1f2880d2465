package dev.kafkarecovery.lab;

import dev.kafkarecovery.lab.LineState.Cell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A line with a delay and a rate in front of the lab's SSH server. Its counters only grow, and
 * include SSH's own bytes.
 */
public final class SshLine {

  private final SshAccess access;
  private final LineState state;

  private SshLine(SshAccess access, LineState state) {
    this.access = access;
    this.state = state;
  }

  /**
   * The line of a folder, which needs no cluster. The first call sets up the SSH server and an
   * unlimited line, which ends when the folder is deleted.
   */
  public static synchronized SshLine in(Path folder) {
    Path dir = folder.toAbsolutePath();
    Companion relay = Companion.relay(dir);
    if (!relay.isRunning()) {
      SshServer.writeOnce(dir);
      List<String> arguments = new ArrayList<>(List.of("0", "0"));
      arguments.addAll(SshServer.command(dir));
      relay.start(LineRelay.class, arguments);
      SshServer.routeTo(
          dir, Integer.parseInt(relay.awaitFile(LineRelay.PORT, Duration.ofMinutes(1))));
    }
    return new SshLine(SshServer.access(dir), new LineState(relay.folder()));
  }

  /** The commands that connect over this line. */
  public SshAccess access() {
    return access;
  }

  /** Changes the speed at once, also for open connections. */
  public void setSpeed(LineSpeed speed) {
    state.setSpeed(speed);
  }

  public LineSpeed speed() {
    return new LineSpeed(
        Duration.ofNanos(state.get(Cell.ROUND_TRIP_NANOS)), state.get(Cell.BYTES_PER_SECOND));
  }

  /** The bytes that went from the server to the clients. */
  public long bytesReceived() {
    return state.get(Cell.BYTES_RECEIVED);
  }

  /** The bytes that went from the clients to the server. */
  public long bytesSent() {
    return state.get(Cell.BYTES_SENT);
  }

  /** How many connections were opened. */
  public long connections() {
    return state.get(Cell.CONNECTIONS);
  }
}

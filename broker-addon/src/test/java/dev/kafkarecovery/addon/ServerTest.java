package dev.kafkarecovery.addon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.kafka.rpc.GetReplicaLogInfo;
import dev.kafkarecovery.kafka.rpc.RpcCodes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A port that is treated badly serves the next client all the same. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ServerTest {
  private Rig rig;

  @BeforeEach
  void start() {
    rig = new Rig(new FakeBroker());
  }

  @AfterEach
  void stop() throws Exception {
    rig.close();
  }

  private static byte[] request() {
    return TestClient.request(
            RpcCodes.GET_REPLICA_LOG_INFO,
            0,
            true,
            new GetReplicaLogInfo.Request(
                    List.of(new GetReplicaLogInfo.Topic(Uuid.randomUuid(), List.of(1, 2, 3))))
                ::write)
        .array();
  }

  /** Sends a frame of this size with these bytes; returns whether it was hung up on. */
  private boolean closes(int size, byte[] bytes, int limitMs) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), rig.port())) {
      socket.setSoTimeout(limitMs);
      socket.getOutputStream().write(ByteBuffer.allocate(4).putInt(size).array());
      socket.getOutputStream().write(bytes);
      return socket.getInputStream().read() < 0;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  private void serves() throws IOException {
    try (TestClient client = new TestClient(rig.port(), new Properties())) {
      assertThat(client.logs(Map.of()).topics()).isEmpty();
    }
  }

  @Test
  void truncated_requests_close_their_connection_and_nothing_else() throws IOException {
    byte[] whole = request();
    for (int length = 0; length < whole.length; length++) {
      assertThat(closes(length, Arrays.copyOf(whole, length), 10_000))
          .as("%d bytes", length)
          .isTrue();
    }
    serves();
  }

  @Test
  void lengths_that_promise_too_much_are_refused_before_memory_is_taken() throws IOException {
    for (int size : List.of(Integer.MAX_VALUE, 512 * 1024 + 1, -1, Integer.MIN_VALUE)) {
      assertThat(closes(size, new byte[0], 10_000)).as("size %d", size).isTrue();
    }
    ByteBuffer list =
        TestClient.request(
            RpcCodes.GET_REPLICA_LOG_INFO,
            0,
            true,
            out -> out.writeUnsignedVarint(Integer.MAX_VALUE));
    assertThat(closes(list.capacity(), list.array(), 10_000)).isTrue();
    serves();
  }

  @Test
  void random_bytes_and_requests_for_the_broker_itself_do_no_harm() throws IOException {
    Random random = new Random(20_093);
    for (int round = 0; round < 300; round++) {
      byte[] bytes = round % 2 == 0 ? request() : new byte[1 + random.nextInt(200)];
      for (int n = round % 2 == 0 ? 3 : bytes.length; n > 0; n--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
      }
      closes(bytes.length, bytes, 5);
    }
    byte[] metadata = TestClient.request((short) 3, 12, true, out -> {}).array();
    assertThat(closes(metadata.length, metadata, 10_000)).isTrue();
    serves();
  }

  @Test
  void idle_connections_keep_nobody_out() throws IOException {
    List<Socket> idle = new ArrayList<>();
    try {
      for (int n = 0; n < 100; n++) {
        idle.add(new Socket(InetAddress.getLoopbackAddress(), rig.port()));
      }
      serves();
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  @Test
  void a_port_that_is_taken_or_open_to_anybody_is_refused_with_the_reason() throws Exception {
    FakeBroker broker = new FakeBroker();
    String taken = "listeners=PLAINTEXT://127.0.0.1:" + rig.port();
    assertThatThrownBy(() -> new Rig(broker, taken))
        .isInstanceOf(AddOnException.class)
        .hasMessageContaining("127.0.0.1:" + rig.port())
        .hasMessageContaining("in use");
    for (String open : List.of("PLAINTEXT://0.0.0.0:0", "PLAINTEXT://:0", "SSL://0.0.0.0:0")) {
      assertThatThrownBy(() -> new Rig(broker, "listeners=" + open))
          .isInstanceOf(AddOnException.class)
          .hasMessageContaining("would answer anybody");
    }
    String allow = "addon.allow.unauthenticated.non.loopback=true";
    new Rig(broker, "listeners=PLAINTEXT://0.0.0.0:0", allow).close();
  }

  @Test
  void closing_leaves_no_thread() throws Exception {
    serves();
    rig.close();
    // A pool is over a moment before its last thread.
    long end = System.nanoTime() + 5_000_000_000L;
    while (addOnThreads() > 0 && System.nanoTime() < end) {
      Thread.sleep(10);
    }
    assertThat(addOnThreads()).isZero();
  }

  private static long addOnThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("kafka-recovery-addon"))
        .count();
  }

  @ParameterizedTest
  @CsvSource({
    "addon.slow.client.ms=100, 100",
    "socket.request.max.bytes=1024, 1025",
    "connections.max.idle.ms=100, 100"
  })
  void configured_limits_close_a_connection(String setting, int announcedBytes) throws IOException {
    rig.close();
    rig = new Rig(new FakeBroker(), "addon.slow.client.ms=600000", setting);
    assertThat(closes(announcedBytes, new byte[1], 30_000)).isTrue();
  }
}

package dev.kafkarecovery.addon;

import dev.kafkarecovery.kafka.rpc.ElectLeadersV3;
import dev.kafkarecovery.kafka.rpc.GetReplicaLogInfo;
import dev.kafkarecovery.kafka.rpc.GetReplicaLogInfo.PartitionLog;
import dev.kafkarecovery.kafka.rpc.RpcCodes;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.DataOutputStreamWritable;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/** A client of the recovery RPCs, with TLS and SASL by Kafka's own classes. */
final class TestClient implements AutoCloseable {
  private static final String NODE = "0";
  private static final long LIMIT_NANOS = 90_000_000_000L;

  private final Metrics metrics = new Metrics();
  private final Selector selector;

  /** Connects to a port of this machine, and logs in. */
  TestClient(int port, Properties client) throws IOException {
    Properties all = new Properties();
    all.putAll(client);
    all.setProperty("bootstrap.servers", "127.0.0.1:" + port);
    LogContext log = new LogContext();
    selector =
        new Selector(
            60_000,
            metrics,
            Time.SYSTEM,
            "client",
            ClientUtils.createChannelBuilder(new AdminClientConfig(all), Time.SYSTEM, log),
            log);
    selector.connect(
        NODE, new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 65_536, 65_536);
    long end = System.nanoTime() + LIMIT_NANOS;
    while (!selector.isChannelReady(NODE)) {
      poll(end);
    }
  }

  private void poll(long end) throws IOException {
    selector.poll(100);
    ChannelState gone = selector.disconnected().get(NODE);
    if (gone != null) {
      throw new IOException(gone.state() + ": " + gone.exception());
    }
    if (System.nanoTime() > end) {
      throw new IOException("no answer");
    }
  }

  /** Header and body of a request. */
  static ByteBuffer request(short key, int version, boolean flexible, Consumer<Writable> body) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStreamWritable out = new DataOutputStreamWritable(new DataOutputStream(bytes));
    out.writeShort(key);
    out.writeShort((short) version);
    out.writeInt(7);
    out.writeShort((short) -1);
    if (flexible) {
      out.writeUnsignedVarint(0);
    }
    body.accept(out);
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  void send(ByteBuffer request) throws IOException {
    selector.send(new NetworkSend(NODE, ByteBufferSend.sizePrefixed(request)));
    long end = System.nanoTime() + LIMIT_NANOS;
    while (selector.completedSends().isEmpty()) {
      poll(end);
    }
  }

  /** The answer, from behind the correlation id on. */
  ByteBufferAccessor ask(ByteBuffer request) throws IOException {
    send(request);
    long end = System.nanoTime() + LIMIT_NANOS;
    while (selector.completedReceives().isEmpty()) {
      poll(end);
    }
    NetworkReceive received = selector.completedReceives().iterator().next();
    selector.clearCompletedReceives();
    ByteBufferAccessor answer = new ByteBufferAccessor(received.payload());
    answer.readInt();
    return answer;
  }

  private ByteBufferAccessor ask(short key, int version, Consumer<Writable> body)
      throws IOException {
    ByteBufferAccessor answer = ask(request(key, version, true, body));
    answer.readUnsignedVarint();
    return answer;
  }

  GetReplicaLogInfo.Response logs(Map<Uuid, List<Integer>> wanted) throws IOException {
    GetReplicaLogInfo.Request request =
        new GetReplicaLogInfo.Request(
            wanted.entrySet().stream()
                .map(topic -> new GetReplicaLogInfo.Topic(topic.getKey(), topic.getValue()))
                .toList());
    return GetReplicaLogInfo.Response.read(ask(RpcCodes.GET_REPLICA_LOG_INFO, 0, request::write));
  }

  PartitionLog log(Uuid topic, int partition) throws IOException {
    return logs(Map.of(topic, List.of(partition))).topics().get(0).partitions().get(0);
  }

  /** A request for unclean elections; designated leaders by topic and partition. */
  static ByteBuffer election(Map<String, Map<Integer, Integer>> wanted) {
    ElectLeadersV3.Request request =
        new ElectLeadersV3.Request(
            (byte) 1,
            Optional.of(
                wanted.entrySet().stream()
                    .map(topic ->
                        new ElectLeadersV3.Topic(
                            topic.getKey(),
                            List.copyOf(topic.getValue().keySet()),
                            Optional.of(List.copyOf(topic.getValue().values()))))
                    .toList()),
            60_000);
    return request(RpcCodes.ELECT_LEADERS, 3, true, request::write);
  }

  /** The answer to a request for elections: the error of each {@code topic-partition}. */
  Map<String, Errors> elect(Map<String, Map<Integer, Integer>> wanted) throws IOException {
    ByteBufferAccessor answer = ask(election(wanted));
    answer.readUnsignedVarint();
    ElectLeadersResponseData data = new ElectLeadersResponseData(answer, (short) 2);
    Map<String, Errors> errors = new TreeMap<>();
    errors.put("", Errors.forCode(data.errorCode()));
    data.replicaElectionResults()
        .forEach(topic ->
            topic
                .partitionResult()
                .forEach(one ->
                    errors.put(
                        topic.topic() + "-" + one.partitionId(), Errors.forCode(one.errorCode()))));
    return errors;
  }

  @Override
  public void close() {
    selector.close();
    metrics.close();
  }
}

package dev.kafkarecovery.kafka;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.DataOutputStreamWritable;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestHeader;

/** Speaks Kafka's protocol, and announces the requests to which a test gave an answer. */
final class FakeBroker implements FakePort.Listener {
  private final Map<ApiKeys, Function<AbstractRequest, ApiMessage>> answers = new HashMap<>();
  private final Map<Short, Function<Readable, Consumer<Writable>>> addOnAnswers = new HashMap<>();

  /** All requests but those for versions. */
  final List<ApiKeys> heard = new CopyOnWriteArrayList<>();

  /** For the requests of which it announces older versions only. */
  final Map<ApiKeys, Short> newestVersions = new HashMap<>();

  /** Before each answer to an election. */
  Duration pause = Duration.ZERO;

  /** Carries a response to the client. */
  interface Line {
    void carry(OutputStream out, byte[] response) throws IOException;
  }

  Line line = OutputStream::write;

  /** Without an answer, which is none, the connection is closed. */
  <R extends AbstractRequest> FakeBroker on(
      ApiKeys key, Class<R> type, Function<R, ApiMessage> answer) {
    answers.put(key, request -> answer.apply(type.cast(request)));
    return this;
  }

  /** A request that Kafka does not have. */
  FakeBroker on(short key, Function<Readable, Consumer<Writable>> answer) {
    addOnAnswers.put(key, answer);
    return this;
  }

  @Override
  public void talk(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    while (true) {
      ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      Writable out = new DataOutputStreamWritable(new DataOutputStream(bytes));
      if (addOnAnswers.containsKey(frame.getShort(0))) {
        addOn(new ByteBufferAccessor(frame), out);
      } else {
        RequestHeader header = RequestHeader.parse(frame);
        ApiMessage answer = answer(header, frame);
        if (answer == null) {
          socket.close();
          return;
        }
        write(out, header.toResponseHeader().data(), header.toResponseHeader().headerVersion());
        write(out, answer, header.apiVersion());
      }
      line.carry(
          socket.getOutputStream(),
          ByteBuffer.allocate(4 + bytes.size())
              .putInt(bytes.size())
              .put(bytes.toByteArray())
              .array());
    }
  }

  private static void write(Writable out, ApiMessage message, short version) {
    out.writeByteBuffer(MessageUtil.toByteBufferAccessor(message, version).buffer());
  }

  private ApiMessage answer(RequestHeader header, ByteBuffer body) {
    if (header.apiKey() == ApiKeys.API_VERSIONS) {
      ApiVersionsResponseData versions = new ApiVersionsResponseData();
      answers.keySet().forEach(key -> announce(versions, key));
      announce(versions, ApiKeys.API_VERSIONS);
      return versions;
    }
    heard.add(header.apiKey());
    if (header.apiKey() == ApiKeys.ELECT_LEADERS) {
      LockSupport.parkNanos(pause.toNanos());
    }
    return answers
        .get(header.apiKey())
        .apply(
            AbstractRequest.parseRequest(
                    header.apiKey(), header.apiVersion(), new ByteBufferAccessor(body))
                .request);
  }

  private void announce(ApiVersionsResponseData versions, ApiKeys key) {
    versions
        .apiKeys()
        .add(
            new ApiVersion()
                .setApiKey(key.id)
                .setMinVersion(key.oldestVersion())
                .setMaxVersion(newestVersions.getOrDefault(key, key.latestVersion())));
  }

  private void addOn(ByteBufferAccessor request, Writable out) {
    short key = request.readShort();
    request.readShort();
    out.writeInt(request.readInt());
    out.writeUnsignedVarint(0);
    request.readArray(request.readShort());
    request.readUnsignedVarint();
    addOnAnswers.get(key).apply(request).accept(out);
  }
}

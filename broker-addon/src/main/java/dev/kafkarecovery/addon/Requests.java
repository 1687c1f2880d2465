package dev.kafkarecovery.addon;

import dev.kafkarecovery.kafka.rpc.DescribeLogRecovery;
import dev.kafkarecovery.kafka.rpc.ElectLeadersV3;
import dev.kafkarecovery.kafka.rpc.GetReplicaLogInfo;
import dev.kafkarecovery.kafka.rpc.RpcCodes;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.DataOutputStreamWritable;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.Writable;

/**
 * Reads requests, checks rights, and has threads of its own work on them: one that reads files, and
 * one that elects. What was accepted is finished, whether or not the caller still listens.
 */
final class Requests {
  private static final short API_VERSIONS = 3;
  private static final long FINISH_MS = 30_000;

  private final Settings settings;
  private final ReplicaLogs logs;
  private final LogRecovery recovery;
  private final Elections elections;
  private final ExecutorService files;
  private final ExecutorService elector;
  private volatile boolean closing;

  Requests(Settings settings, ReplicaLogs logs, LogRecovery recovery, Elections elections) {
    this.settings = settings;
    this.logs = logs;
    this.recovery = recovery;
    this.elections = elections;
    int connections = settings.maxConnections() * settings.listeners().size();
    files = thread("files", connections);
    elector = thread("elect", connections);
  }

  private static ExecutorService thread(String name, int connections) {
    return new ThreadPoolExecutor(
        1,
        1,
        0,
        TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(connections),
        task -> {
          Thread thread = new Thread(task, "kafka-recovery-addon-" + name);
          thread.setDaemon(true);
          return thread;
        });
  }

  /**
   * Answers a request; never waits.
   *
   * @param request header and body
   * @param reply takes the answer, from any thread; empty if there is none
   * @throws RuntimeException of any kind if it is none of those served, or too many wait
   */
  void answer(ByteBuffer request, String principal, Consumer<Optional<ByteBuffer>> reply) {
    short key = request.getShort(request.position());
    short version = request.getShort(request.position() + Short.BYTES);
    boolean mayRead = settings.mayRead(principal);
    boolean announcement = key == ApiKeys.API_VERSIONS.id;
    ByteBufferAccessor in = new ByteBufferAccessor(request);
    short headerVersion = (short) (announcement && version < API_VERSIONS ? 1 : 2);
    int id = new RequestHeaderData(in, headerVersion).correlationId();
    if (announcement) {
      reply.accept(Optional.of(announce(id, version)));
    } else if (key == settings.logInfoKey() && version == 0) {
      GetReplicaLogInfo.Request wanted = GetReplicaLogInfo.Request.read(in);
      later(
          files,
          reply,
          id,
          () -> (mayRead ? logs.read(wanted) : ReplicaLogs.refused(wanted))::write);
    } else if (key == settings.recoveryKey() && version == 0) {
      DescribeLogRecovery.Request.read(in);
      later(files, reply, id, () -> (mayRead ? recovery.describe() : refused(principal))::write);
    } else if (key == settings.electKey() && version == RpcCodes.ELECT_LEADERS_VERSION) {
      ElectLeadersV3.Request wanted = ElectLeadersV3.Request.read(in);
      boolean mayElect = settings.mayElect(principal);
      later(
          elector,
          reply,
          id,
          () -> {
            ElectLeadersResponseData data =
                mayElect
                    ? elections.elect(wanted, () -> closing)
                    : new ElectLeadersResponseData()
                        .setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
            // Its answer is that of version 2.
            ByteBuffer body = MessageUtil.toByteBufferAccessor(data, (short) 2).buffer();
            return out -> out.writeByteBuffer(body);
          });
    } else {
      throw new IllegalArgumentException("API key " + key);
    }
  }

  private static DescribeLogRecovery.Response refused(String principal) {
    return DescribeLogRecovery.Response.failed(
        Errors.CLUSTER_AUTHORIZATION_FAILED.code(),
        principal + " is not among addon.read.principals");
  }

  private static void later(
      ExecutorService thread,
      Consumer<Optional<ByteBuffer>> reply,
      int id,
      Supplier<Consumer<Writable>> answer) {
    thread.execute(() -> {
      Optional<ByteBuffer> bytes = Optional.empty();
      try {
        Consumer<Writable> body = answer.get();
        bytes =
            Optional.of(
                write(out -> {
                  out.writeInt(id);
                  // Flexible versions have tagged fields behind it, here none.
                  out.writeUnsignedVarint(0);
                  body.accept(out);
                }));
      } catch (RuntimeException | OutOfMemoryError e) {
        BrokerLog.say("a request failed: " + e);
      }
      reply.accept(bytes);
    });
  }

  private static ByteBuffer write(Consumer<Writable> answer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    answer.accept(new DataOutputStreamWritable(new DataOutputStream(bytes)));
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  private ByteBuffer announce(int id, short version) {
    // A newer client is told in the oldest version, which any client reads (KIP-511).
    boolean known = version >= 0 && version <= API_VERSIONS;
    ApiVersionsResponseData data =
        apiVersions().setErrorCode((known ? Errors.NONE : Errors.UNSUPPORTED_VERSION).code());
    ByteBuffer body = MessageUtil.toByteBufferAccessor(data, known ? version : 0).buffer();
    return write(out -> {
      out.writeInt(id);
      out.writeByteBuffer(body);
    });
  }

  /** What is served here; those of SASL are answered by Kafka's classes. */
  ApiVersionsResponseData apiVersions() {
    ApiVersionsResponseData data = new ApiVersionsResponseData();
    add(data, ApiKeys.SASL_HANDSHAKE.id, 0, 1);
    add(data, ApiKeys.API_VERSIONS.id, 0, API_VERSIONS);
    add(data, ApiKeys.SASL_AUTHENTICATE.id, 0, 2);
    add(data, settings.logInfoKey(), 0, 0);
    add(data, settings.recoveryKey(), 0, 0);
    add(data, settings.electKey(), RpcCodes.ELECT_LEADERS_VERSION, RpcCodes.ELECT_LEADERS_VERSION);
    return data;
  }

  private static void add(ApiVersionsResponseData data, short key, int oldest, int newest) {
    data.apiKeys()
        .add(
            new ApiVersion()
                .setApiKey(key)
                .setMinVersion((short) oldest)
                .setMaxVersion((short) newest));
  }

  /** Starts no new election, and waits until what is in flight is read back. */
  void close() throws InterruptedException {
    closing = true;
    for (ExecutorService thread : List.of(files, elector)) {
      thread.shutdown();
      if (!thread.awaitTermination(FINISH_MS, TimeUnit.MILLISECONDS)) {
        thread.shutdownNow();
      }
    }
  }
}

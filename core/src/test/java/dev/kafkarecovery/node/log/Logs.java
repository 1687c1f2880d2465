package dev.kafkarecovery.node.log;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.StartFault;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads a log that is complete. */
public final class Logs {
  static final Path SAMPLES = Path.of("src/test/resources/causes");

  private Logs() {}

  public static NodeLogs read(byte[] bytes) {
    NodeLogs logs = new NodeLogs();
    logs.add(ByteBuffer.wrap(bytes), 0);
    logs.flush();
    return logs;
  }

  public static NodeLogs read(String text) {
    return read(text.getBytes(StandardCharsets.UTF_8));
  }

  static ServerLog only(String... lines) {
    return read(String.join("\n", lines)).of(ServerLogSources.UNNAMED).asOptional().orElseThrow();
  }

  static String sample(String cause) throws IOException {
    return Files.readString(SAMPLES.resolve(cause + ".log"));
  }

  public static BrokerRecovery verdict(int broker, NodeLogs logs) {
    return LogVerdict.of(broker, new LogFeed.Reading(logs, Duration.ZERO), Optional.empty());
  }

  public static List<String> causes(BrokerRecovery recovery) {
    return recovery.start().faults().stream().map(StartFault::cause).toList();
  }
}

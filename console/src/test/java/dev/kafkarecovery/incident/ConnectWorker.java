package dev.kafkarecovery.incident;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.lab.KafkaDistribution;
import dev.kafkarecovery.lab.Progress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** A distributed Kafka Connect worker in a process of its own, with Kafka's file connectors. */
final class ConnectWorker implements AutoCloseable {
  /** Names that say nothing, so that only records can show what the topics are for. */
  static final String CONFIGS = "pipeline-a";

  static final String OFFSETS = "pipeline-b";
  static final String STATUS = "pipeline-status";

  private static final String RELEASE = "3.9.2";
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final HttpClient http =
      HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();
  private final String address;
  private final Process process;

  /** Starts it without waiting. */
  ConnectWorker(Path folder, String servers) throws IOException {
    try (ServerSocket free = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      address = "http://127.0.0.1:" + free.getLocalPort();
    }
    Path settings = Files.createTempFile(folder, "worker", ".properties");
    Files.write(
        settings,
        List.of(
            "bootstrap.servers=" + servers,
            "group.id=pipeline",
            "listeners=" + address,
            "rest.advertised.host.name=127.0.0.1",
            "key.converter=org.apache.kafka.connect.storage.StringConverter",
            "value.converter=org.apache.kafka.connect.storage.StringConverter",
            "config.storage.topic=" + CONFIGS,
            "offset.storage.topic=" + OFFSETS,
            "status.storage.topic=" + STATUS,
            "offset.flush.interval.ms=1000",
            "scheduled.rebalance.max.delay.ms=0",
            "plugin.discovery=service_load"));
    Path logging =
        Files.writeString(
            folder.resolve("logback.xml"), "<configuration><root level=\"OFF\"/></configuration>");
    String jars =
        KafkaDistribution.resolve(RELEASE, Progress.silent())
            + "/*:"
            + KafkaDistribution.connectors(RELEASE)
            + "/*";
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx400m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dlogback.configurationFile=" + logging,
                "-cp",
                jars,
                "org.apache.kafka.connect.cli.ConnectDistributed",
                settings.toString())
            .redirectErrorStream(true)
            .redirectOutput(Path.of(settings + ".log").toFile())
            .start();
  }

  /** Repeats a request until it succeeds, since a worker refuses some during a rebalance. */
  JsonNode rest(String method, String path, Object body) throws Exception {
    ObjectMapper json = new ObjectMapper();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(address + path))
            .timeout(Duration.ofSeconds(30))
            .header("Content-Type", "application/json")
            .method(
                method,
                HttpRequest.BodyPublishers.ofString(
                    body.equals("") ? "" : json.writeValueAsString(body)))
            .build();
    long end = System.nanoTime() + LIMIT.toNanos();
    String last = "";
    while (System.nanoTime() < end && process.isAlive()) {
      try {
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() < 300) {
          return json.readTree(response.body());
        }
        last = response.body();
      } catch (IOException e) {
        last = e.toString();
      }
      Thread.sleep(500);
    }
    throw new AssertionError("%s %s failed: %s".formatted(method, path, last));
  }

  /** Their names, once this worker has joined the others. */
  Set<String> connectors() throws Exception {
    rest("GET", "/health", "");
    Set<String> names = new TreeSet<>();
    rest("GET", "/connectors", "").forEach(name -> names.add(name.asText()));
    return names;
  }

  /** Stops it as a service manager would. */
  @Override
  public void close() {
    process.destroy();
    process.onExit().completeOnTimeout(process, 60, TimeUnit.SECONDS).join();
    process.destroyForcibly();
  }
}

package dev.kafkarecovery.node.progress;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.host.Tunnel;
import dev.kafkarecovery.node.progress.GaugeCollector.Gauge;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * Reads pages of metrics in Prometheus' text format, as the JMX exporter serves them. Follows no
 * redirects. TLS trust comes from the JVM's {@code javax.net.ssl} properties.
 */
public final class PrometheusSource implements RecoverySource {
  /** Exports the gauges under the JMX exporter's default names. */
  static final String RULE_ADVICE =
      "append this to the JMX exporter's rules: - pattern: 'kafka.+name=(remaining.+ToRecover|BrokerState)'";

  /** In bytes. No metric of interest has a longer line. */
  private static final int LONGEST_LINE = 8 * 1024;

  private final BrokerAddresses<URL> addresses;
  private final Map<String, Gauge> ownNames;
  private final String user;
  private final String password;
  private final Routes routes;

  /** How a broker's page is reached. */
  public interface Routes {
    /** Empty for a direct connection. */
    Optional<Tunnel> to(Broker broker, URL page);
  }

  /**
   * Connects to nothing yet.
   *
   * @param urls as {@code --metrics-url} has them: {@link BrokerAddresses} such as {@code
   *     http://{host}:9404/metrics}
   * @param ownNames as {@code --metrics-names} has them: {@code MEANING=NAME,...}; empty where the
   *     usual names are used
   * @param user empty where no login is needed
   * @param routes for the pages that are reached through tunnels
   * @throws InvalidOptionException if URLs or names cannot be understood
   */
  public PrometheusSource(
      String urls, String ownNames, String user, String password, Routes routes) {
    this.routes = routes;
    this.addresses = BrokerAddresses.urls("--metrics-url", urls);
    this.ownNames = MetricsPage.parseNames(ownNames);
    this.user = user;
    this.password = password;
  }

  @Override
  public Observed<RecoveryGauges> read(Broker broker, Duration timeLimit) {
    try {
      return addresses.of(broker).flatMap(url -> read(url, routes.to(broker, url), timeLimit));
    } catch (HostException e) {
      return Observed.unknown(Reason.FAILED, String.valueOf(e.getMessage()));
    }
  }

  private Observed<RecoveryGauges> read(URL url, Optional<Tunnel> tunnel, Duration timeLimit) {
    int port = url.getPort() < 0 ? url.getDefaultPort() : url.getPort();
    String host = url.getHost().replaceAll("[\\[\\]]", "");
    // Without the query, which could hold a token.
    String page =
        "exporter page %s://%s%s".formatted(url.getProtocol(), url.getAuthority(), url.getPath());
    try {
      HttpURLConnection connection =
          (HttpURLConnection)
              (tunnel.isPresent()
                  ? url.openConnection(tunnel.get().proxy(host, port))
                  : url.openConnection());
      try {
        return read(connection, page, timeLimit);
      } finally {
        connection.disconnect();
      }
    } catch (IOException e) {
      Optional<String> failure = tunnel.flatMap(way -> way.failure(host, port));
      return failure.isPresent()
          ? Observed.unknown(
              tunnel.orElseThrow().refused(host + ":" + port) ? Reason.UNREACHABLE : Reason.FAILED,
              "%s cannot be reached: %s".formatted(page, failure.get()))
          : NetworkFailure.unknown(page, e, "does not speak HTTP");
    }
  }

  private Observed<RecoveryGauges> read(
      HttpURLConnection connection, String page, Duration timeLimit) throws IOException {
    Deadline end = Deadline.after(timeLimit);
    int timeoutMs = (int) Math.max(1, timeLimit.toMillis());
    connection.setConnectTimeout(timeoutMs);
    connection.setReadTimeout(timeoutMs);
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty("Accept", "text/plain;version=0.0.4");
    if (!user.isEmpty()) {
      byte[] login = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
      connection.setRequestProperty(
          "Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
    }
    int status = connection.getResponseCode();
    return switch (status) {
      case 200 -> {
        MetricsPage metrics = new MetricsPage(ownNames);
        try (InputStream body = connection.getInputStream()) {
          readLines(body, metrics, end);
        }
        yield metrics.gauges().isPresent()
            ? Observed.known(metrics.gauges().get())
            : Observed.unknown(Reason.FAILED, page + " contains no metrics; check its path");
      }
      case 401, 403 ->
          Observed.unknown(
              Reason.NOT_AUTHORIZED,
              "%s rejected the user name and password (HTTP %d); check --progress-user"
                  .formatted(page, status));
      case 404 ->
          Observed.unknown(Reason.UNSUPPORTED, page + " does not exist (HTTP 404); check its path");
      case -1 -> Observed.unknown(Reason.FAILED, page + " does not speak HTTP");
      default -> Observed.unknown(Reason.FAILED, "%s returned HTTP %d".formatted(page, status));
    };
  }

  /** Keeps one line at a time: a page can have hundreds of megabytes. */
  private static void readLines(InputStream body, MetricsPage metrics, Deadline end)
      throws IOException {
    byte[] bytes = new byte[LONGEST_LINE];
    byte[] line = new byte[LONGEST_LINE];
    int length = 0;
    for (int count = body.read(bytes); count >= 0; count = body.read(bytes)) {
      if (end.passed()) {
        throw new SocketTimeoutException();
      }
      for (int i = 0; i < count; i++) {
        if (bytes[i] == '\n') {
          metrics.addLine(new String(line, 0, length, StandardCharsets.UTF_8));
          length = 0;
        } else if (length < line.length) {
          line[length++] = bytes[i];
        }
      }
    }
    metrics.addLine(new String(line, 0, length, StandardCharsets.UTF_8));
  }
}

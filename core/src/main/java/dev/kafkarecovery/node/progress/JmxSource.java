package dev.kafkarecovery.node.progress;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.node.progress.GaugeCollector.Gauge;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.rmi.NotBoundException;
import java.rmi.registry.LocateRegistry;
import java.rmi.server.RMIClientSocketFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.AttributeNotFoundException;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.MBeanException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.RuntimeMBeanException;
import javax.management.remote.JMXConnector;
import javax.management.remote.rmi.RMIConnector;
import javax.management.remote.rmi.RMIServer;
import javax.net.ssl.SSLSocketFactory;

/**
 * Reads the MBeans of brokers. JMX answers a second after a broker's JVM starts, long before the
 * broker serves.
 */
public final class JmxSource implements RecoverySource {
  /** Held, since the JVM forgets a logger that nobody holds. */
  private static final Logger JMX_LOG = Logger.getLogger("javax.management.remote");

  static {
    // It would print on the operator's screen what the answers say in better words.
    JMX_LOG.setLevel(Level.OFF);
    // After a port's first answer RMI waits without a limit, unless these are set for the JVM.
    Properties limits = System.getProperties();
    limits.putIfAbsent("sun.rmi.transport.tcp.responseTimeout", "30000");
    limits.putIfAbsent("sun.rmi.transport.tcp.handshakeTimeout", "5000");
  }

  private static final Pattern SENT_ON_TO =
      Pattern.compile("(?:to host|connection to|Unknown host): ([^;\\s]+)");

  private final BrokerAddresses<InetSocketAddress> addresses;
  private final String user;
  private final String password;
  private final boolean tls;

  /**
   * Connects to nothing yet.
   *
   * @param addresses as {@code --jmx} has them: {@link BrokerAddresses} such as {@code {host}:9999}
   * @param user empty where no login is needed
   * @param tls the ports speak TLS; trust and keys come from the JVM's {@code javax.net.ssl}
   *     properties
   * @throws InvalidOptionException if the addresses cannot be understood
   */
  public JmxSource(String addresses, String user, String password, boolean tls) {
    this.addresses = BrokerAddresses.hostPorts("--jmx", addresses);
    this.user = user;
    this.password = password;
    this.tls = tls;
  }

  @Override
  public Observed<RecoveryGauges> read(Broker broker, Duration timeLimit) {
    return addresses.of(broker).flatMap(address -> read(address, timeLimit));
  }

  private Observed<RecoveryGauges> read(InetSocketAddress address, Duration timeLimit) {
    // A connection for each reading: one that is kept can belong to a process that is gone.
    Object server;
    try {
      server = lookUp(address, timeLimit);
    } catch (IOException | NotBoundException | RuntimeException e) {
      logIfUnexpected(e);
      return failure(address, e);
    }
    try (JMXConnector connector = connect(server)) {
      return Observed.known(gauges(connector.getMBeanServerConnection()));
    } catch (IOException | JMException | RuntimeException e) {
      logIfUnexpected(e);
      return NetworkFailure.noConnection(e)
          ? Observed.unknown(
              Reason.FAILED,
              "JMX port %s:%d answers, but its RMI port is unreachable; set com.sun.management.jmxremote.rmi.port to the same port"
                  .formatted(address.getHostString(), address.getPort()))
          : failure(address, e);
    }
  }

  // JMX is Java objects over RMI; the operator names the brokers to trust.
  @SuppressWarnings("BanJNDI")
  private Object lookUp(InetSocketAddress address, Duration timeLimit)
      throws IOException, NotBoundException {
    Sockets sockets = new Sockets((int) Math.max(1, timeLimit.toMillis()), tls);
    return LocateRegistry.getRegistry(address.getHostString(), address.getPort(), sockets)
        .lookup("jmxrmi");
  }

  @SuppressWarnings("BanJNDI")
  private JMXConnector connect(Object server) throws IOException {
    Map<String, Object> environment = new HashMap<>();
    // No thread that checks the connection: it is short.
    environment.put("jmx.remote.x.client.connection.check.period", 0L);
    if (!user.isEmpty()) {
      environment.put(JMXConnector.CREDENTIALS, new String[] {user, password});
    }
    RMIConnector connector = new RMIConnector((RMIServer) server, environment);
    connector.connect();
    return connector;
  }

  /** Connects to the port itself. Where that sends us on to, and how, is for the JVM to say. */
  private record Sockets(int timeoutMs, boolean tls) implements RMIClientSocketFactory {
    @Override
    public Socket createSocket(String host, int port) throws IOException {
      Socket socket = new Socket();
      socket.connect(new InetSocketAddress(host, port), timeoutMs);
      socket.setSoTimeout(timeoutMs);
      return tls
          ? ((SSLSocketFactory) SSLSocketFactory.getDefault())
              .createSocket(socket, host, port, /* autoClose= */ true)
          : socket;
    }
  }

  private static RecoveryGauges gauges(MBeanServerConnection beans)
      throws IOException, JMException {
    GaugeCollector gauges = new GaugeCollector();
    ObjectName state = new ObjectName("kafka.server:type=KafkaServer,name=BrokerState");
    add(beans, state, Gauge.BROKER_STATE, gauges);
    for (ObjectName name : beans.queryNames(new ObjectName("kafka.log:type=LogManager,*"), null)) {
      Optional<Gauge> gauge = Gauge.named(property(name, "name"));
      if (gauge.isPresent()) {
        add(beans, name, gauge.get(), gauges);
      }
    }
    Number started =
        (Number) beans.getAttribute(new ObjectName("java.lang:type=Runtime"), "StartTime");
    gauges.add(Gauge.START_SECONDS, "", started.doubleValue() / 1000);
    if (!gauges.gauges().loading().isEmpty()) {
      ObjectName logs = new ObjectName("kafka.log:type=Log,name=LogEndOffset,*");
      beans.queryNames(logs, null).forEach(log -> gauges.addLog(property(log, "topic")));
    }
    return gauges.gauges();
  }

  private static void add(
      MBeanServerConnection beans, ObjectName name, Gauge gauge, GaugeCollector gauges)
      throws IOException, JMException {
    try {
      // Null for a recovery thread that is idle.
      if (beans.getAttribute(name, "Value") instanceof Number value) {
        gauges.add(
            gauge, property(name, "dir") + property(name, "logDirectory"), value.doubleValue());
      }
    } catch (InstanceNotFoundException
        | AttributeNotFoundException
        | MBeanException
        | RuntimeMBeanException e) {
      // Gauges go when loading ends, also between their listing and their reading.
    }
  }

  private static String property(ObjectName name, String key) {
    return Optional.ofNullable(name.getKeyProperty(key)).orElse("");
  }

  private static Observed<RecoveryGauges> failure(InetSocketAddress address, Exception failure) {
    String port = "JMX port %s:%d".formatted(address.getHostString(), address.getPort());
    if (failure instanceof SecurityException) {
      return Observed.unknown(
          Reason.NOT_AUTHORIZED,
          port + " rejected the user name and password; check --progress-user");
    }
    if (failure instanceof NotBoundException) {
      return Observed.unknown(Reason.UNSUPPORTED, port + " belongs to a JVM without remote JMX");
    }
    // The JVM names the host of its second connection itself, often a wrong one.
    Matcher sentOn = SENT_ON_TO.matcher(String.valueOf(failure.getMessage()));
    if (sentOn.find() && !address.getHostString().equals(sentOn.group(1))) {
      return Observed.unknown(
          Reason.FAILED,
          "%s redirects to host %s, which is unreachable; set java.rmi.server.hostname there"
              .formatted(port, sentOn.group(1)));
    }
    return NetworkFailure.unknown(port, failure, "does not speak JMX");
  }

  private static void logIfUnexpected(Exception failure) {
    if (failure instanceof RuntimeException) {
      DebugLog.failure("reading JMX", failure);
    }
  }
}

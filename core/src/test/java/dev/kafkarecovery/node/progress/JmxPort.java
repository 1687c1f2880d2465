package dev.kafkarecovery.node.progress;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.rmi.registry.LocateRegistry;
import java.rmi.registry.Registry;
import java.rmi.server.RMIServerSocketFactory;
import java.rmi.server.UnicastRemoteObject;
import java.util.Map;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import javax.management.remote.JMXConnectorServer;
import javax.management.remote.JMXConnectorServerFactory;
import javax.management.remote.JMXServiceURL;
import javax.management.remote.rmi.RMIConnectorServer;

/** A JMX port like a broker's, with real RMI, and MBeans named as Kafka's. */
final class JmxPort implements AutoCloseable {
  /** Has the attributes of Kafka's gauges and of the JVM's own MBean. */
  public interface GaugeMBean {
    Object getValue();

    Object getStartTime();
  }

  /** An MBean. */
  public record Gauge(Object getValue, Object getStartTime) implements GaugeMBean {}

  private final MBeanServer beans = MBeanServerFactory.newMBeanServer();
  private final Registry registry;
  private final JMXConnectorServer server;
  int port;

  JmxPort() throws IOException, JMException {
    RMIServerSocketFactory loopback =
        wanted -> {
          ServerSocket socket = new ServerSocket(wanted, 0, InetAddress.getLoopbackAddress());
          port = port == 0 ? socket.getLocalPort() : port;
          return socket;
        };
    registry = LocateRegistry.createRegistry(0, null, loopback);
    set("java.lang:type=Runtime", Reports.STARTED.toEpochMilli());
    server =
        JMXConnectorServerFactory.newJMXConnectorServer(
            new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:%d/jmxrmi".formatted(port)),
            Map.of(RMIConnectorServer.RMI_SERVER_SOCKET_FACTORY_ATTRIBUTE, loopback),
            beans);
    server.start();
  }

  JmxPort brokerState(int state) throws JMException {
    return set("kafka.server:type=KafkaServer,name=BrokerState", state);
  }

  /** Such as {@code remainingLogsToRecover,dir="/data"}. */
  JmxPort logManager(String nameAndTags, Object value) throws JMException {
    return set("kafka.log:type=LogManager,name=" + nameAndTags, value);
  }

  JmxPort set(String name, Object value) throws JMException {
    remove(name);
    beans.registerMBean(new Gauge(value, value), new ObjectName(name));
    return this;
  }

  void remove(String name) throws JMException {
    if (beans.isRegistered(new ObjectName(name))) {
      beans.unregisterMBean(new ObjectName(name));
    }
  }

  @Override
  public void close() throws IOException {
    server.stop();
    UnicastRemoteObject.unexportObject(registry, true);
  }
}

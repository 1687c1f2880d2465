package dev.kafkarecovery.addon;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.kafka.AddOnClient;
import dev.kafkarecovery.kafka.AddOns;
import dev.kafkarecovery.node.progress.BrokerAddresses;
import dev.kafkarecovery.node.progress.RecoveryGauges;
import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.util.Properties;

/** The add-on's port on a free port of loopback, about a broker that is fake. */
final class Rig implements AutoCloseable {
  private final Requests requests;
  private final Server server;

  /**
   * @param settings lines as in the settings file
   */
  Rig(FakeBroker broker, String... settings) {
    Settings checked = new Settings(properties("listeners=PLAINTEXT://127.0.0.1:0", settings));
    BrokerBeans beans = new BrokerBeans(broker.server());
    LogRecovery recovery = new LogRecovery(beans);
    requests =
        new Requests(checked, new ReplicaLogs(beans), recovery, new Elections(checked, recovery));
    server = Server.open(checked, checked.listeners().get(0), requests);
  }

  /** Properties by their lines, of which later ones count. */
  static Properties properties(String first, String... more) {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(first + "\n" + String.join("\n", more)));
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
    return properties;
  }

  int port() {
    return Integer.parseInt(server.toString().replaceAll(".*:", ""));
  }

  /** Where the client of tools and console finds an add-on. */
  static AddOns addOns(int broker, int port, Properties client) {
    String address = broker + "=127.0.0.1:" + port;
    return new AddOns(BrokerAddresses.hostPorts("--addon", address), client);
  }

  /** What that client is told, or why not. */
  static Observed<RecoveryGauges> gauges(int broker, int port, Properties client)
      throws InterruptedException {
    return new AddOnClient(addOns(broker, port, client))
        .read(new Broker(broker, "", 0, "", Broker.State.FENCED), Duration.ofSeconds(30));
  }

  @Override
  public void close() {
    try {
      server.close();
      requests.close();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}

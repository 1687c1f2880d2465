package dev.kafkarecovery.lab;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a lab is made of.
 *
 * @param kafkaVersion the release of the brokers, such as {@code 4.4.0}; with ZooKeeper in the
 *     controller's place {@code 3.9.2-zookeeper}
 * @param brokers how many brokers; their node ids are 1 to this number
 * @param dir the lab's folder, absent or empty; null for a new one under the system's temporary
 *     folder. It belongs to the lab, which deletes it at the end
 * @param brokerConfig settings put over the lab's own in each broker's server.properties
 * @param logDirsPerBroker 1, or more to practise the failure of a disk
 * @param addOn start the brokers with this project's add-on, on a free port each
 * @param secured give each broker a listener with TLS, logins and rights, see {@link Secured}
 * @param oneJvm run the controller and all brokers but 4 in one JVM, which takes half the time;
 *     then they have no JMX, cannot be suspended, and only the last that runs can be killed
 * @param tieredStorage let topics set {@code remote.storage.enable}, see {@link TieredStorage}
 * @param racks how many racks the brokers are spread over, in turn; 0 for none
 */
public record LabSpec(
    String kafkaVersion,
    int brokers,
    @Nullable Path dir,
    Map<String, String> brokerConfig,
    int logDirsPerBroker,
    boolean addOn,
    boolean secured,
    boolean oneJvm,
    boolean tieredStorage,
    int racks) {

  /** The release that the lab runs when none is named. */
  public static final String DEFAULT_KAFKA_VERSION = "4.4.0";

  /** Checks and copies; throws {@link LabException} that names what is wrong. */
  public LabSpec {
    if (!kafkaVersion.matches("\\d+\\.\\d+\\.\\d+([-.].+)?")) {
      throw new LabException.Usage("Not a Kafka version: " + kafkaVersion + ".");
    }
    if (secured && kafkaVersion.endsWith(KafkaDistribution.ZOOKEEPER)) {
      throw new LabException.Usage("A secured lab has no ZooKeeper.");
    }
    if (brokers < 1 || brokers > 20) {
      throw new LabException.Usage("A lab has 1 to 20 brokers, not " + brokers + ".");
    }
    if (logDirsPerBroker < 1) {
      throw new LabException.Usage("A broker has at least one log directory.");
    }
    if (racks < 0) {
      throw new LabException.Usage("A lab has 0 or more racks, not " + racks + ".");
    }
    if (tieredStorage && kafkaVersion.matches("([0-2]|3\\.[0-8])\\..*")) {
      throw new LabException.Usage(
          "Tiered storage needs Kafka 3.9 or newer, not " + kafkaVersion + ".");
    }
    dir = dir == null ? null : dir.toAbsolutePath().normalize();
    brokerConfig = Map.copyOf(brokerConfig);
  }

  /** A lab without tiered storage and racks. */
  public LabSpec(
      String kafkaVersion,
      int brokers,
      @Nullable Path dir,
      Map<String, String> brokerConfig,
      int logDirsPerBroker,
      boolean addOn,
      boolean secured,
      boolean oneJvm) {
    this(
        kafkaVersion,
        brokers,
        dir,
        brokerConfig,
        logDirsPerBroker,
        addOn,
        secured,
        oneJvm,
        false,
        0);
  }

  /** A lab without tiered storage and racks, and with a JVM for each node. */
  public LabSpec(
      String kafkaVersion,
      int brokers,
      @Nullable Path dir,
      Map<String, String> brokerConfig,
      int logDirsPerBroker,
      boolean addOn,
      boolean secured) {
    this(kafkaVersion, brokers, dir, brokerConfig, logDirsPerBroker, addOn, secured, false);
  }

  /** Four brokers of the default release with one log directory each, in a new folder. */
  public static LabSpec defaults() {
    return new LabSpec(DEFAULT_KAFKA_VERSION, 4, null, Map.of(), 1, false, false, false);
  }

  /** The same with another release. */
  public LabSpec withKafkaVersion(String version) {
    return new LabSpec(
        version,
        brokers,
        dir,
        brokerConfig,
        logDirsPerBroker,
        addOn,
        secured,
        oneJvm,
        tieredStorage,
        racks);
  }

  /** The same with another number of brokers. */
  public LabSpec withBrokers(int count) {
    return new LabSpec(
        kafkaVersion,
        count,
        dir,
        brokerConfig,
        logDirsPerBroker,
        addOn,
        secured,
        oneJvm,
        tieredStorage,
        racks);
  }

  /** The same in another folder. */
  public LabSpec withDir(@Nullable Path folder) {
    return new LabSpec(
        kafkaVersion,
        brokers,
        folder,
        brokerConfig,
        logDirsPerBroker,
        addOn,
        secured,
        oneJvm,
        tieredStorage,
        racks);
  }

  /** The same with these settings over the lab's own. */
  public LabSpec withBrokerConfig(Map<String, String> settings) {
    return new LabSpec(
        kafkaVersion,
        brokers,
        dir,
        settings,
        logDirsPerBroker,
        addOn,
        secured,
        oneJvm,
        tieredStorage,
        racks);
  }

  /** The same with this many log directories a broker. */
  public LabSpec withLogDirsPerBroker(int count) {
    return new LabSpec(
        kafkaVersion,
        brokers,
        dir,
        brokerConfig,
        count,
        addOn,
        secured,
        oneJvm,
        tieredStorage,
        racks);
  }

  /** The same with or without the add-on in the brokers. */
  public LabSpec withAddOn(boolean wanted) {
    return new LabSpec(
        kafkaVersion,
        brokers,
        dir,
        brokerConfig,
        logDirsPerBroker,
        wanted,
        secured,
        oneJvm,
        tieredStorage,
        racks);
  }

  /** The same with or without a listener that asks for TLS, a login and rights. */
  public LabSpec withSecured(boolean wanted) {
    return new LabSpec(
        kafkaVersion,
        brokers,
        dir,
        brokerConfig,
        logDirsPerBroker,
        addOn,
        wanted,
        oneJvm,
        tieredStorage,
        racks);
  }

  /** The same with or without one JVM for most nodes. */
  public LabSpec withOneJvm(boolean wanted) {
    return new LabSpec(
        kafkaVersion,
        brokers,
        dir,
        brokerConfig,
        logDirsPerBroker,
        addOn,
        secured,
        wanted,
        tieredStorage,
        racks);
  }

  /** The same with or without tiered storage. */
  public LabSpec withTieredStorage(boolean wanted) {
    return new LabSpec(
        kafkaVersion,
        brokers,
        dir,
        brokerConfig,
        logDirsPerBroker,
        addOn,
        secured,
        oneJvm,
        wanted,
        racks);
  }

  /** The same with the brokers in {@code rack-1} to {@code rack-<count>}. */
  public LabSpec withRacks(int count) {
    return new LabSpec(
        kafkaVersion,
        brokers,
        dir,
        brokerConfig,
        logDirsPerBroker,
        addOn,
        secured,
        oneJvm,
        tieredStorage,
        count);
  }

  /** Whether ZooKeeper is in the controller's place. */
  public boolean zooKeeper() {
    return kafkaVersion.endsWith(KafkaDistribution.ZOOKEEPER);
  }
}

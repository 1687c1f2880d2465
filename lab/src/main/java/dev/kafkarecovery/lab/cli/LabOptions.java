package dev.kafkarecovery.lab.cli;

import dev.kafkarecovery.lab.Damage;
import dev.kafkarecovery.lab.Incident;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabException;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.SshAccess;
import dev.kafkarecovery.lab.busy.Busy;
import dev.kafkarecovery.lab.incident.Scenario;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say what kind of lab is wanted. */
final class LabOptions {

  @Option(
      names = "--scenario",
      paramLabel = "NAME",
      description =
          "The incident: none, lost-isr, wide, slow-recovery, diverged, production, lost-quorum,"
              + " will-not-start, power-cut, already-elected or busy. Default: ${DEFAULT-VALUE}.",
      defaultValue = "lost-isr")
  private String scenario = "lost-isr";

  @Option(
      names = "--cause",
      paramLabel = "NAME",
      description =
          "For will-not-start: checkpoint (the default), foreign-folder, cluster-id, node-id,"
              + " meta-properties or partition-metadata.")
  private @Nullable String cause;

  @Option(
      names = "--kafka-version",
      paramLabel = "V",
      description =
          "The release of the brokers, from 3.3 on. Default: ${DEFAULT-VALUE}. 3.9.2-zookeeper has"
              + " ZooKeeper in the controller's place.",
      defaultValue = LabSpec.DEFAULT_KAFKA_VERSION)
  private String kafkaVersion = LabSpec.DEFAULT_KAFKA_VERSION;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description =
          "How many partitions go offline. Default: 48, for wide 3000, for slow-recovery 100, for"
              + " diverged 42, for production 34, for will-not-start 8, for power-cut 84,"
              + " for already-elected 6.")
  private @Nullable Integer partitions;

  @Option(
      names = "--megabytes",
      paramLabel = "N",
      description =
          "For busy: how much each broker holds at first. Default: " + Busy.DEFAULT_MEGABYTES + ".")
  private @Nullable Integer megabytes;

  @Option(
      names = "--addon",
      description = "Start the brokers with this project's add-on, each on a free port.")
  private boolean addOn;

  @Option(
      names = "--secured",
      description =
          "Give the brokers a listener with TLS, logins and rights, and write a client.properties"
              + " into the lab's folder.")
  private boolean secured;

  @Option(
      names = "--fresh",
      description =
          "Bring the incident about anew. Without it a lab starts on the disks that were kept when"
              + " that was done before.")
  private boolean fresh;

  @Option(
      names = "--ssh",
      description =
          "Put the brokers behind an OpenSSH server with throw-away keys, for --broker-shell and"
              + " --connect-via. It listens on no port.")
  private boolean ssh;

  @Mixin private LineOptions line = new LineOptions();

  /** Sets up SSH at the wanted speed. */
  SshAccess sshTo(Lab lab) {
    SshAccess access = lab.ssh();
    line.applyTo(lab);
    return access;
  }

  boolean ssh() {
    return ssh || line.given();
  }

  boolean fresh() {
    return fresh;
  }

  /** The scenario in the wanted size. */
  Incident incident() {
    Integer size = megabytes;
    if (size == null) {
      return scenario();
    }
    if (!scenario().equals(Scenario.BUSY)) {
      throw new LabException.Usage("--megabytes needs --scenario busy.");
    }
    return argument("--megabytes", () -> new Busy(size));
  }

  Scenario scenario() {
    Scenario wanted = withCause(argument("--scenario", () -> Scenario.named(scenario)));
    Integer count = partitions;
    if (count == null) {
      return wanted;
    }
    if (wanted.partitions() == 0) {
      throw new LabException.Usage(
          "--partitions does not go with --scenario " + wanted.name() + ".");
    }
    if (count < wanted.fewestPartitions()) {
      throw new LabException.Usage(
          "--partitions: the scenario %s needs at least %d."
              .formatted(wanted.name(), wanted.fewestPartitions()));
    }
    return wanted.with(count);
  }

  private Scenario withCause(Scenario wanted) {
    String label = cause;
    if (label == null) {
      return wanted;
    }
    if (!wanted.equals(Scenario.WILL_NOT_START)) {
      throw new LabException.Usage("--cause needs --scenario will-not-start.");
    }
    return wanted.because(argument("--cause", () -> Damage.named(label)));
  }

  LabSpec spec() {
    line.check();
    return argument("--kafka-version", () -> LabSpec.defaults().withKafkaVersion(kafkaVersion))
        .withAddOn(addOn)
        .withSecured(secured);
  }

  /** Evaluates what an option says; the complaint names the option. */
  static <T> T argument(String option, Supplier<T> value) {
    try {
      return value.get();
    } catch (LabException.Usage e) {
      throw new LabException.Usage(option + ": " + e.getMessage());
    }
  }
}

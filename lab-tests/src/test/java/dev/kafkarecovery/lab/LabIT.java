package dev.kafkarecovery.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The lab's Java API and commands. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
class LabIT {

  private Lab lab;

  @BeforeAll
  void start() {
    LabSpec spec =
        LabSpec.defaults()
            .withBrokers(1)
            .withLogDirsPerBroker(2)
            .withBrokerConfig(Map.of("message.max.bytes", "4242"));
    lab = Lab.start(spec, Progress.silent());
  }

  @AfterAll
  void end() {
    lab.close();
  }

  @Test
  void jmx_tells_that_the_broker_runs() throws Exception {
    try (BrokerJmx jmx = new BrokerJmx(lab.jmxPort(1))) {
      assertThat(jmx.brokerState()).isEqualTo(3);
      assertThat(jmx.remainingLogs()).isEmpty();
    }
  }

  @Test
  void a_broker_has_as_many_log_directories_as_wanted() {
    assertThat(lab.logDirs(1)).hasSize(2).allMatch(Files::isDirectory);
  }

  @Test
  void a_disk_is_formatted_well_before_its_broker_locks_it() throws IOException {
    assertFormattedEarlier(lab.logDirs(1));
  }

  @Test
  void a_combined_nodes_disk_is_formatted_well_before_its_lock() throws IOException {
    LabSpec spec =
        LabSpec.defaults()
            .withBrokers(1)
            .withBrokerConfig(Map.of("process.roles", "broker,controller"));
    try (Lab combined = Lab.start(spec, Progress.silent())) {
      assertFormattedEarlier(combined.logDirs(1));
    }
  }

  private static void assertFormattedEarlier(List<Path> disks) throws IOException {
    for (Path disk : disks) {
      Instant formatted = Files.getLastModifiedTime(disk.resolve("meta.properties")).toInstant();
      Instant locked = Files.getLastModifiedTime(disk.resolve(".lock")).toInstant();
      assertThat(formatted).isBefore(locked.minusSeconds(2));
    }
  }

  @Test
  void settings_go_over_the_labs_own() {
    ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
    String size =
        Topics.get("describe", lab.admin().describeConfigs(List.of(broker)).all())
            .get(broker)
            .get("message.max.bytes")
            .value();
    assertThat(size).isEqualTo("4242");
  }

  @Test
  void kafkas_own_tools_answer() {
    ToolResult topics =
        lab.runKafkaTool(
            "org.apache.kafka.tools.TopicCommand",
            "--bootstrap-server",
            lab.bootstrapServers(),
            "--list");
    assertThat(topics).isEqualTo(new ToolResult(0, "\n", ""));
  }

  @Test
  void a_killed_controller_can_come_back() {
    lab.suspendController();
    lab.resumeController();
    lab.killController();
    assertThat(lab.isRunning(Lab.CONTROLLER_ID)).isFalse();
    lab.startController();
    assertThat(lab.isRunning(Lab.CONTROLLER_ID)).isTrue();
    lab.awaitServing(1);
  }

  @Test
  void a_frozen_broker_can_be_stopped() {
    lab.suspendBroker(1);
    lab.stopBroker(1);
    assertThat(lab.isRunning(1)).isFalse();
    lab.startBroker(1);
    lab.awaitServing(1);
  }

  @Test
  void an_attached_lab_is_the_same_and_survives_being_closed() {
    try (Lab attached = Lab.attach(lab.dir())) {
      assertThat(attached.bootstrapServers()).isEqualTo(lab.bootstrapServers());
      attached.awaitServing(1);
    }
    assertThat(lab.isRunning(1)).isTrue();
  }

  /** Its records are there in each lab, though it happens once. */
  private static final class Counted implements Incident {
    private static final TopicPartition KEPT = new TopicPartition("kept", 0);
    private int times;

    @Override
    public void bringAbout(Lab lab, Progress progress) {
      new Topics(lab.admin()).create(KEPT.topic(), List.of(List.of(1)), Map.of());
      new Writer(lab.bootstrapServers()).write(Map.of(KEPT, 7));
      times++;
    }
  }

  @Test
  void an_incident_is_brought_about_once_and_later_labs_start_on_its_disks() throws Exception {
    Counted incident = new Counted();
    LabSpec spec = LabSpec.defaults().withBrokers(1).withOneJvm(true);
    Path incidents = KafkaDistribution.home().resolve("lab/target/incidents");
    Files.createDirectories(incidents);
    SavedIncident saved = new SavedIncident(spec, incident);
    Path ofOtherCode = Files.createFile(incidents.resolve(saved.name() + "0badc0de.tar.gz"));
    List<Lab> labs = new ArrayList<>();
    String firstId;
    try (Lab first = saved.start(/* fresh= */ true, labs::add, Progress.silent())) {
      firstId = first.admin().describeCluster().clusterId().get();
    }
    assertThat(labs).as("one to bring it about, one on its disks").hasSize(2);
    assertThat(ofOtherCode).doesNotExist();
    try (Lab later = Lab.start(spec, incident, Progress.silent())) {
      assertThat(incident.times).isEqualTo(1);
      assertThat(later.admin().describeCluster().clusterId().get()).isNotEqualTo(firstId);
      assertThat(later.replicaLog(1, "kept", 0).orElseThrow().logEndOffset()).isEqualTo(7);
      assertThat(later.ports()).doesNotContainAnyElementsOf(lab.ports());
    }
  }
}

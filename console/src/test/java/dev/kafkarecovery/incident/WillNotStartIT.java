package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kafkarecovery.cluster.StartFault.Cause;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.Topics;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/**
 * Breaks a real broker in one way after another, asks its log and its disk for the cause, and runs
 * the remedy as printed. The property {@code recovery.cases} picks cases by a regular expression,
 * such as {@code 3.9.2 lock}.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class WillNotStartIT {
  private static final String OTHER_CLUSTER = "s/^cluster.id=.*/cluster.id=b3RoZXItY2x1c3Rlci1pZA/";
  private static final String IMPATIENT =
      "echo initial.broker.registration.timeout.ms=4000 >> server.properties";
  private static final String PATIENT = "sed -i /^initial.broker.reg/d server.properties";

  /** A partition in the first directory, of which the broker has the only copy. */
  private static final String ONLY = "p=$(ls -d logs-1/only-? | head -n 1); ";

  /** Of that partition, and of the metadata log. */
  private static final String TORN_ENDS =
      "for d in $p logs-1/__cluster_metadata-0; do head -c 40 /dev/zero >> $(ls $d/*.log | tail -n 1); done; ";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private BreakableBroker broker;
  private SoftAssertions softly;
  private String running = "";

  @TestFactory
  Stream<DynamicTest> on_kafka_4_4_0() throws Exception {
    return on("4.4.0");
  }

  @TestFactory
  Stream<DynamicTest> on_kafka_3_9_2() throws Exception {
    return on("3.9.2");
  }

  private Map<String, Executable> cases() {
    Map<String, Executable> cases = new LinkedHashMap<>();
    cases.put("sound disk", () -> expect(Set.of(), broker.log(), broker.disk(), broker.cluster()));
    for (String name : List.of("recovery-point", "replication", "log-start", "cleaner")) {
      cases.put(
          name + " checkpoint",
          () -> repair(Cause.CHECKPOINT, zeros("logs-1/" + name + "-offset-checkpoint")));
    }
    cases.put("leader epoch checkpoint", this::epochs);
    cases.put(
        "corrupt partition.metadata",
        () -> repair(Cause.PARTITION_METADATA, ONLY + zeros("$p/partition.metadata")));
    cases.put(
        "empty partition.metadata",
        () -> repair(Cause.PARTITION_METADATA, ONLY + ": > $p/partition.metadata"));
    cases.put("missing partition.metadata", this::withoutTopicId);
    cases.put("cluster ID of one directory", this::mixedClusters);
    cases.put("cluster ID of all directories", this::otherCluster);
    cases.put("node ID", this::nodeId);
    cases.put(
        "directory ID",
        () -> repairWithNewId(Cause.DIRECTORY_ID, "cp logs-1/meta.properties logs-2/"));
    cases.put(
        "missing meta.properties",
        () -> repairWithNewId(Cause.META_PROPERTIES, "rm logs-1/meta.properties"));
    cases.put(
        "meta.properties without a cluster ID",
        () ->
            repairWithNewId(Cause.META_PROPERTIES, "sed -i /^cluster.id/d logs-1/meta.properties"));
    cases.put("foreign folder", () -> repair(Cause.FOREIGN_FOLDER, "mkdir logs-2/lost+found"));
    cases.put("foreign file", this::foreignFile);
    cases.put("duplicate partition", this::duplicate);
    cases.put("lock", this::lock);
    cases.put(
        "metadata log without its start",
        () ->
            repair(
                Cause.METADATA_LOG,
                "cd logs-1/__cluster_metadata-0; rm -f 0*; : > 00000000000000000050.log"));
    cases.put(
        "quorum-state",
        () -> repair(Cause.METADATA_LOG, zeros("logs-1/__cluster_metadata-0/quorum-state")));
    cases.put(
        "epochs of the metadata log",
        () ->
            repair(
                Cause.METADATA_LOG, zeros("logs-1/__cluster_metadata-0/leader-epoch-checkpoint")));

    cases.put("files that Kafka heals", this::healed);
    cases.put("torn segment after a clean stop", this::tornAfterCleanStop);
    cases.put("no quorum", this::noQuorum);
    cases.put("port", this::port);
    cases.put("configuration", this::configuration);
    cases.put("permissions", this::permissions);
    cases.put("full volume", this::fullVolume);
    cases.put("registration", this::registration);
    return cases;
  }

  private Stream<DynamicTest> on(String release) throws Exception {
    String wanted = ".*(?:" + System.getProperty("recovery.cases", "") + ").*";
    Map<String, Executable> cases = cases();
    cases.keySet().removeIf(name -> !(release + " " + name).matches(wanted));
    if (cases.isEmpty()) {
      return Stream.empty();
    }
    broker = new BreakableBroker(release, folder);
    return cases.entrySet().stream()
        .map(
            one ->
                DynamicTest.dynamicTest(
                    one.getKey(), () -> run(release + " " + one.getKey(), one.getValue())))
        .onClose(broker::close);
  }

  /** A case finds the broker stopped and sound, and leaves it ready to start. */
  private void run(String name, Executable steps) throws Throwable {
    running = name;
    softly = new SoftAssertions();
    broker.stop();
    broker.sh("rm -rf sound; mkdir sound; cp -a logs-1 logs-2 server.properties sound");
    try {
      steps.execute();
      broker.start();
      broker.assertAllRecordsAreRead();
    } catch (TestAbortedException skipped) {
      softly.assertAll();
      throw skipped;
    } catch (Exception | AssertionError e) {
      // The cases that follow need a broker.
      broker.stop();
      Files.copy(broker.home().resolve("server.log"), folder.resolve(name + ".failed.log"));
      broker.sh("rm -rf logs-1 logs-2; cp -a sound/* .");
      softly.fail(name + ": " + e, e);
      broker.start();
    }
    broker.write();
    softly.assertAll();
  }

  /** As a file can be after a power cut. */
  private static String zeros(String file) {
    return "head -c 40 /dev/zero > " + file;
  }

  private PrintedRemedy expect(Set<Cause> causes, String... sources) throws Exception {
    PrintedRemedy told = broker.ask(sources);
    softly
        .assertThat(told.causes())
        .as("%s, with %s:%n%s", running, List.of(sources), told.text())
        .isEqualTo(causes);
    return told;
  }

  /** For a cause that only the log shows. */
  private PrintedRemedy byLog(Cause cause) throws Exception {
    broker.failToStart();
    Files.copy(broker.home().resolve("server.log"), folder.resolve(running + ".log"));
    return expect(Set.of(cause), broker.log());
  }

  private PrintedRemedy byAll(Cause cause) throws Exception {
    return expect(Set.of(cause), broker.log(), broker.disk(), broker.cluster());
  }

  private void repair(Cause cause, String damage) throws Exception {
    broker.sh(damage);
    byLog(cause);
    expect(Set.of(cause), broker.disk());
    apply(byAll(cause));
  }

  /** The remedy asks for a second start. */
  private void repairWithNewId(Cause cause, String damage) throws Exception {
    repair(cause, damage);
    broker.startAsFollower();
    broker.stop();
  }

  private void apply(PrintedRemedy remedy) throws Exception {
    assertThat(remedy.commands()).as(remedy.text()).isNotEmpty();
    remedy.apply(
        "SERVER_PROPERTIES=" + broker.home().resolve("server.properties"),
        "LOG_DIRS=%1$s/logs-1 %1$s/logs-2".formatted(broker.home()),
        "SPARE=" + folder,
        "TMPDIR=" + folder);
    expect(Set.of(), broker.disk());
  }

  private void epochs() throws Exception {
    String entries = ONLY + "tail -n +3 $p/leader-epoch-checkpoint";
    List<String> before = broker.sh(entries).lines().toList();
    repair(Cause.EPOCH_CHECKPOINT, ONLY + zeros("$p/leader-epoch-checkpoint"));
    broker.start();
    broker.stop();
    assertThat(broker.sh(entries).lines()).hasSizeGreaterThan(1).containsAll(before);
  }

  /** A start would succeed, and lose the records. */
  private void withoutTopicId() throws Exception {
    broker.sh(ONLY + "rm $p/partition.metadata");
    expect(Set.of(Cause.PARTITION_METADATA), broker.disk());
    apply(byAll(Cause.PARTITION_METADATA));
  }

  private void mixedClusters() throws Exception {
    broker.sh("sed -i '" + OTHER_CLUSTER + "' logs-1/meta.properties");
    byLog(Cause.CLUSTER_ID);
    expect(Set.of(Cause.CLUSTER_ID), broker.disk());
    apply(expect(Set.of(Cause.CLUSTER_ID), broker.log(), broker.cluster()));
  }

  /** The directories agree with each other, so the disk alone does not show the fault. */
  private void otherCluster() throws Exception {
    broker.sh("sed -i '" + OTHER_CLUSTER + "' logs-?/meta.properties; " + IMPATIENT);
    byLog(Cause.CLUSTER_ID);
    broker.sh(PATIENT);
    apply(expect(Set.of(Cause.CLUSTER_ID), broker.log(), broker.cluster()));
  }

  private void nodeId() throws Exception {
    broker.sh("sed -i s/^node.id=.*/node.id=7/ server.properties");
    apply(byLog(Cause.NODE_ID));
  }

  /** The log names neither the file nor what is wrong with it, so its error is shown. */
  private void foreignFile() throws Exception {
    broker.sh(ONLY + "echo > $p/dump.log");
    assertThat(byLog(Cause.UNKNOWN).text()).contains("For input string: \"dump\"");
    expect(Set.of(Cause.FOREIGN_FOLDER), broker.disk());
    apply(byAll(Cause.FOREIGN_FOLDER));
  }

  /** The copy lacks the last records. */
  private void duplicate() throws Exception {
    broker.sh(ONLY + "mkdir older; cp -a $p older");
    broker.start();
    broker.write();
    broker.stop();
    repair(Cause.DUPLICATE_PARTITION, "mv older/* logs-2");
  }

  private void lock() throws Exception {
    Path file = broker.home().resolve("logs-1/.lock");
    try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        var held = channel.lock()) {
      PrintedRemedy remedy = byLog(Cause.LOCK);
      assertThat(held.isValid()).isTrue();
      byAll(Cause.LOCK);
      assumeTrue(!broker.sh("command -v fuser || true").isEmpty(), "fuser is not installed");
      assertThat(remedy.apply()).contains(Long.toString(ProcessHandle.current().pid()));
    }
  }

  private void healed() throws Exception {
    broker.sh(
        ONLY
            + "cp -a $p logs-2/gone-0.0123456789abcdef0123456789abcdef-stray; "
            + "for f in $p/*.index $p/*.timeindex $p/*.snapshot; do %s; done; "
                .formatted(zeros("$f"))
            + TORN_ENDS
            + "rm logs-1/.kafka_cleanshutdown; : > logs-1/recovery-point-offset-checkpoint; "
            + ": > logs-2/replication-offset-checkpoint; echo > logs-1/notes.txt");
    expect(Set.of(), broker.log(), broker.disk(), broker.cluster());
  }

  /** Kafka fails once, and then recovers the log. The metadata log it always recovers. */
  private void tornAfterCleanStop() throws Exception {
    broker.sh(ONLY + TORN_ENDS);
    assertThat(byLog(Cause.UNKNOWN).text()).contains("CorruptRecordException", "/only-");
  }

  /** The last case: the controller keeps its fault. */
  private void registration() throws Exception {
    Lab lab = broker.lab();
    Assumptions.assumeTrue(lab.kafkaVersion().startsWith("4."), "ELR is new in Kafka 4");
    Topics topics = new Topics(lab.admin());
    Set<TopicPartition> gone = Set.of(new TopicPartition("gone", 0));
    broker.start();
    topics.create(
        "gone", List.of(List.of(1, BreakableBroker.ID)), Map.of("min.insync.replicas", "2"));
    topics.await("both to be in sync", gone, info -> info.isr().size() == 2);
    broker.stop();
    topics.await("an ELR", gone, info -> !info.elr().isEmpty());
    topics.configure("gone", "min.insync.replicas", "1");
    lab.admin().deleteTopics(List.of("gone")).all().get();
    broker.sh("rm logs-?/.kafka_cleanshutdown; " + IMPATIENT.replace("4000", "12000"));

    PrintedRemedy remedy = byLog(Cause.REGISTRATION);
    Path controllerLog = lab.serverLog(Lab.CONTROLLER_ID);
    assertThat(Tool.text(controllerLog) + Tool.text(controllerLog.resolveSibling("other.log")))
        .contains("existed in isrMembers, but not in the topics map");
    Path tool =
        Files.writeString(
            folder.resolve("kafka-features.sh"),
            "#!/bin/sh\nexec java -cp \"$JARS\" org.apache.kafka.tools.FeatureCommand \"$@\"\n");
    assertThat(tool.toFile().setExecutable(true)).isTrue();
    var unused =
        remedy.apply(
            "PATH=" + folder + ":" + System.getenv("PATH"),
            "JARS=" + broker.classPath(),
            "BOOTSTRAP=" + lab.address(1));
    broker.sh(PATIENT);
  }

  private void noQuorum() throws Exception {
    broker.sh(IMPATIENT);
    broker.lab().suspendController();
    try {
      assertThat(byLog(Cause.NO_QUORUM).commands()).isEmpty();
      expect(Set.of(), broker.disk());
    } finally {
      broker.lab().resumeController();
    }
    broker.sh(PATIENT);
  }

  private void port() throws Exception {
    int port = Integer.parseInt(broker.lab().address(BreakableBroker.ID).replaceFirst(".*:", ""));
    try (var taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(taken.getLocalPort()).isEqualTo(port);
      byLog(Cause.PORT);
      byAll(Cause.PORT);
    }
  }

  private void configuration() throws Exception {
    broker.sh("echo num.io.threads=many >> server.properties");
    assertThat(byLog(Cause.CONFIGURATION).text()).contains("num.io.threads");
    broker.sh("sed -i /=many/d server.properties");
  }

  /** One partition was copied by root. */
  private void permissions() throws Exception {
    String nobody = "setpriv --reuid=65534 --regid=65534 --clear-groups";
    broker.sh("chmod a+x ..");
    assumeTrue(
        broker.sh(nobody + " ls . " + Tool.BIN + " >/dev/null && echo yes || true").equals("yes"),
        "needs root, and a project that other users can read");
    broker.sh("chown -R 65534 .");
    broker.user(nobody.split(" ", -1));
    try {
      repair(Cause.PERMISSIONS, ONLY + "chown -R 0 $p");
      broker.start();
      broker.assertAllRecordsAreRead();
    } finally {
      broker.stop();
      broker.user();
      broker.sh("chown -R 0 .");
    }
  }

  /** A heap dump fills a volume that only a mount namespace of the test has. */
  private void fullVolume() throws Exception {
    assumeTrue(broker.sh("unshare -m true && echo yes || true").equals("yes"), "needs root");
    Process namespace = new ProcessBuilder("unshare", "-m", "cat").start();
    try {
      Await.until(
          "the namespace",
          Duration.ofSeconds(10),
          () -> namespace.info().command().orElse("").endsWith("/cat"));
      broker.host("nsenter", "-m", "-t", Long.toString(namespace.pid()));
      broker.sh("mount -t tmpfs -o size=40m tmpfs logs-1; cp -a sound/logs-1/. logs-1");
      // Otherwise a start frees the few pages that so small a broker needs.
      broker.sh("rm -f logs-1/.kafka_cleanshutdown logs-1/*/*.snapshot logs-1/*/*index");
      repair(Cause.FULL_VOLUME, "cat /dev/zero > logs-1/java_pid1.hprof || true");
      assertThat(broker.sh("ls logs-1")).contains("only-").doesNotContain("shared-", "hprof");
      broker.start();
      broker.assertAllRecordsAreRead();
      broker.stop();
      broker.sh("cp -a logs-1 from-volume");
    } finally {
      broker.stop();
      broker.host();
      namespace.destroyForcibly().waitFor();
    }
    broker.sh("rm -r logs-1; mv from-volume logs-1");
  }
}

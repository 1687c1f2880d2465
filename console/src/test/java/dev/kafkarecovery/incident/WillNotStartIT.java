package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.Prerequisite;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.node.disk.KafkaFiles;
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
 *
 * <p>Every acknowledged record must survive. The cases of permissions and of the full volume need
 * root, and one of them a checkout that other users can read.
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

  private Map<String, Executable> cases(String release) {
    Map<String, Executable> cases = new LinkedHashMap<>();
    cases.put("sound disk", () -> expect(Set.of(), broker.log(), broker.disk(), broker.cluster()));
    for (String name : List.of("recovery-point", "replication", "log-start", "cleaner")) {
      cases.put(
          name + " checkpoint",
          () -> repair("checkpoint", zeros("logs-1/" + name + "-offset-checkpoint")));
    }
    cases.put("leader epoch checkpoint", this::epochs);
    cases.put(
        "corrupt partition.metadata",
        () -> repair("partition-metadata", ONLY + zeros("$p/partition.metadata")));
    cases.put(
        "empty partition.metadata",
        () -> repair("partition-metadata", ONLY + ": > $p/partition.metadata"));
    cases.put("missing partition.metadata", this::withoutTopicId);
    cases.put("cluster ID of one directory", this::mixedClusters);
    cases.put("cluster ID of all directories", this::otherCluster);
    cases.put("node ID", this::nodeId);
    cases.put("directory ID", () -> repair("directory-id", "cp logs-1/meta.properties logs-2/"));
    cases.put(
        "missing meta.properties", () -> repair("meta-properties", "rm logs-1/meta.properties"));
    cases.put(
        "meta.properties without a cluster ID",
        () -> repair("meta-properties", "sed -i /^cluster.id/d logs-1/meta.properties"));
    cases.put("foreign folder", () -> repair("foreign-folder", "mkdir logs-2/lost+found"));
    cases.put("foreign file", this::foreignFile);
    cases.put("duplicate partition", this::duplicate);
    cases.put("stray log", this::stray);
    cases.put("set aside on the volume", this::setAsideInside);
    cases.put("lock", this::lock);
    cases.put(
        "metadata log without its start",
        () ->
            repair(
                "metadata-log",
                "cd logs-1/__cluster_metadata-0; rm -f 0*; : > 00000000000000000050.log"));
    cases.put(
        "quorum-state",
        () -> repair("quorum-state", zeros("logs-1/__cluster_metadata-0/quorum-state")));
    cases.put(
        "epochs of the metadata log",
        () ->
            repair(
                "epoch-checkpoint", zeros("logs-1/__cluster_metadata-0/leader-epoch-checkpoint")));

    cases.put("files that Kafka heals", this::healed);
    cases.put("torn segment after a clean stop", this::tornAfterCleanStop);
    cases.put("no quorum", this::noQuorum);
    cases.put("port", this::port);
    cases.put("configuration", this::configuration);
    cases.put("permissions", this::permissions);
    cases.put("full volume", this::fullVolume);
    boolean hasElr = release.startsWith("4.");
    if (hasElr) {
      cases.put("registration", this::registration);
    }
    return cases;
  }

  private Stream<DynamicTest> on(String release) throws Exception {
    String wanted = ".*(?:" + System.getProperty("recovery.cases", "") + ").*";
    Map<String, Executable> cases = cases(release);
    cases.keySet().removeIf(name -> !(release + " " + name).matches(wanted));
    if (cases.isEmpty()) {
      return Stream.empty();
    }
    broker = new BreakableBroker(release, folder);
    return cases.entrySet().stream()
        .map(one ->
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

  private PrintedRemedy expect(Set<String> causes, String... sources) throws Exception {
    PrintedRemedy told = broker.ask(sources);
    softly
        .assertThat(told.causes())
        .as("%s, with %s:%n%s", running, List.of(sources), told.text())
        .isEqualTo(causes);
    return told;
  }

  /** For a cause that only the log shows. */
  private PrintedRemedy byLog(String cause) throws Exception {
    broker.failToStart();
    Files.copy(broker.home().resolve("server.log"), folder.resolve(running + ".log"));
    return expect(Set.of(cause), broker.log());
  }

  private PrintedRemedy byAll(String cause) throws Exception {
    return expect(Set.of(cause), broker.log(), broker.disk(), broker.cluster());
  }

  private void repair(String cause, String damage) throws Exception {
    broker.sh(damage);
    byLog(cause);
    expect(Set.of(cause), broker.disk());
    // Some files are read only after the broker was unfenced.
    broker.lab().awaitFenced(BreakableBroker.ID);
    apply(byAll(cause));
  }

  private void apply(PrintedRemedy remedy) throws Exception {
    assertThat(remedy.commands()).as(remedy.text()).isNotEmpty();
    remedy.apply("SPARE=" + folder);
    expect(Set.of(), broker.disk());
  }

  private void epochs() throws Exception {
    String entries = ONLY + "tail -n +3 $p/leader-epoch-checkpoint";
    List<String> before = broker.sh(entries).lines().toList();
    repair("epoch-checkpoint", ONLY + zeros("$p/leader-epoch-checkpoint"));
    broker.start();
    broker.stop();
    assertThat(broker.sh(entries).lines()).hasSizeGreaterThan(1).containsAll(before);
  }

  /** A start would succeed, and lose the records. */
  private void withoutTopicId() throws Exception {
    broker.sh(ONLY + "rm $p/partition.metadata");
    expect(Set.of("partition-metadata"), broker.disk());
    apply(byAll("partition-metadata"));
  }

  private void mixedClusters() throws Exception {
    broker.sh("sed -i '" + OTHER_CLUSTER + "' logs-1/meta.properties");
    byLog("cluster-id");
    expect(Set.of("cluster-id"), broker.disk());
    apply(byAll("cluster-id"));
  }

  /** The directories agree with each other, so the disk alone does not show the fault. */
  private void otherCluster() throws Exception {
    broker.sh("sed -i '" + OTHER_CLUSTER + "' logs-?/meta.properties; " + IMPATIENT);
    byLog("cluster-id");
    broker.sh(PATIENT);
    apply(byAll("cluster-id"));
  }

  private void nodeId() throws Exception {
    broker.sh("sed -i s/^node.id=.*/node.id=7/ server.properties");
    byLog("node-id");
    assertThat(byAll("node-id").text())
        .contains("Set node.id=2 in " + broker.home().resolve("server.properties"));
    broker.sh("sed -i s/^node.id=.*/node.id=2/ server.properties");
    expect(Set.of(), broker.log(), broker.disk(), broker.cluster());
  }

  /** The log names neither the file nor what is wrong with it, so its error is shown. */
  private void foreignFile() throws Exception {
    broker.sh(ONLY + "echo > $p/dump.log");
    assertThat(byLog("unknown").text()).contains("For input string: \"dump\"");
    expect(Set.of("misnamed-file"), broker.disk());
    apply(byAll("misnamed-file"));
  }

  /** The copy lacks the last records. */
  private void duplicate() throws Exception {
    broker.sh(ONLY + "mkdir older; cp -a $p older");
    broker.start();
    broker.write();
    broker.stop();
    repair("duplicate-partition", "mv older/* logs-2");
  }

  /** Kafka leaves the indexes of a stray log at their reserved size. */
  private void stray() throws Exception {
    broker.sh(
        ONLY
            + "s=$(ls $p/*.log | tail -n 1); truncate -s 10485756 ${s%.log}.timeindex; truncate -s 10485760 ${s%.log}.index; "
            + "mv $p $p.0123456789abcdef0123456789abcdef-stray");
    apply(expect(Set.of("stray-log", "padded-index"), broker.disk(), broker.cluster()));
  }

  private void setAsideInside() throws Exception {
    String aside = "logs-2/" + KafkaFiles.SET_ASIDE;
    broker.sh("mkdir -p %s/notes".formatted(aside));
    broker.start();
    broker.stop();
    assertThat(broker.sh("ls " + aside).strip()).isEqualTo("notes");
  }

  private void lock() throws Exception {
    Path file = broker.home().resolve("logs-1/.lock");
    try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        var held = channel.lock()) {
      byLog("lock");
      assertThat(held.isValid()).isTrue();
      assertThat(byAll("lock").commands()).isEmpty();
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
    assertThat(byLog("damaged-log").text()).contains("CorruptRecordException", "/only-");
  }

  /** The last case: the controller keeps its fault. */
  private void registration() throws Exception {
    Lab lab = broker.lab();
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

    PrintedRemedy remedy = byLog("registration");
    Path controllerLog = lab.serverLog(Lab.CONTROLLER_ID);
    assertThat(Tool.text(controllerLog) + Tool.text(controllerLog.resolveSibling("other.log")))
        .contains("existed in isrMembers, but not in the topics map");
    String downgrade = "downgrade --feature eligible.leader.replicas.version=0";
    assertThat(remedy.text()).contains("kafka-features.sh " + downgrade);
    assertThat(
            lab.runKafkaTool(
                    "org.apache.kafka.tools.FeatureCommand",
                    ("--bootstrap-server " + lab.address(1) + " " + downgrade).split(" ", -1))
                .status())
        .isZero();
    broker.sh(PATIENT);
  }

  private void noQuorum() throws Exception {
    broker.sh(IMPATIENT);
    broker.lab().suspendController();
    try {
      assertThat(byLog("no-quorum").commands()).isEmpty();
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
      byLog("port");
      byAll("port");
    }
  }

  private void configuration() throws Exception {
    broker.sh("echo num.io.threads=many >> server.properties");
    assertThat(byLog("configuration").text()).contains("num.io.threads");
    broker.sh("sed -i /=many/d server.properties");
  }

  /** One partition was copied by root. */
  private void permissions() throws Exception {
    String nobody = "setpriv --reuid=65534 --regid=65534 --clear-groups";
    Prerequisite.ROOT.require();
    broker.sh("chmod a+x ..");
    new Prerequisite(
            "a checkout and a lab that other users can read",
            "%s ls '%s' '%s'".formatted(nobody, broker.home(), Tool.BIN))
        .require();
    broker.sh("chown -R 65534 .");
    broker.user(nobody.split(" ", -1));
    try {
      repair("permissions", ONLY + "chown -R 0 $p");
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
    Prerequisite.ROOT.require();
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
      repair("full-volume", "cat /dev/zero > logs-1/java_pid1.hprof || true");
      assertThat(broker.sh("ls logs-1")).contains("only-", "shared-").doesNotContain("hprof");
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

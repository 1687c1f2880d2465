package dev.kafkarecovery.incident;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.host.PerBroker;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Scenario;
import dev.kafkarecovery.node.StartInspector;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.log.ServerLogSources;
import dev.kafkarecovery.node.progress.RecoveryWatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.NewTopic;

/** Compares the estimates from a real broker's log with the time that its recovery then takes. */
final class EstimateAccuracy {
  private static final Duration LIMIT = Duration.ofMinutes(15);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** In seconds since the first reading; the estimate is NaN where there is none. */
  private record Sample(double at, double estimate) {}

  private EstimateAccuracy() {}

  public static void main(String[] arguments) throws Exception {
    try (Lab lab = Lab.start(LabSpec.defaults(), Scenario.SLOW_RECOVERY, line -> {})) {
      measure("slow-recovery", lab, 3);
    }
    LabSpec spec =
        LabSpec.defaults()
            .withBrokers(1)
            .withBrokerConfig(
                Map.of(
                    "num.recovery.threads.per.data.dir",
                    "1",
                    "log.flush.offset.checkpoint.interval.ms",
                    "3600000"));
    try (Lab lab = Lab.start(spec, line -> {})) {
      lab.admin().createTopics(List.of(new NewTopic("mixed", 64, (short) 1))).all().get();
      for (int n = 0; n < 64; n++) {
        LabCluster.write(lab, new TopicPartition("mixed", n), n % 16 == 5 ? 4_000 : 10, 100_000);
      }
      lab.killBroker(1);
      Files.delete(lab.serverLog(1));
      lab.startBroker(1);
      lab.slowBroker(1, 20);
      measure("4 logs of 400 MB and 60 of 1 MB", lab, 1);
    }
  }

  private static RecoveryWatch watch(Lab lab, int broker, List<Path> directories) {
    BrokerDisks disks =
        new BrokerDisks(
            directories.stream().map(Path::toString).toList(),
            BrokerDisks.WrongIdentity.DIAGNOSED,
            new BrokerShells(),
            List.of(),
            Optional.empty());
    ServerLogSources logs =
        new ServerLogSources(
            PerBroker.parse(List.of(broker + "=" + lab.serverLog(broker))), PerBroker.NONE);
    RecoveryWatch watch =
        new RecoveryWatch(
            List.of(),
            new StartInspector(logs, disks, StartInspector.Clusters.NONE),
            INTERVAL,
            LIMIT,
            known -> {});
    watch.watch(List.of(new Broker(broker, "", 0, "", Broker.State.FENCED)));
    return watch;
  }

  private static boolean logged(Lab lab, int broker, String pattern) throws IOException {
    Path log = lab.serverLog(broker);
    String text = Files.exists(log) ? Files.readString(log, StandardCharsets.ISO_8859_1) : "";
    int start = text.lastIndexOf("Loading logs from log dirs");
    return start >= 0 && Pattern.compile(pattern).matcher(text).find(start);
  }

  private static void measure(String name, Lab lab, int broker) throws Exception {
    while (!logged(lab, broker, "Recovering \\d+ logs")) {
      Thread.sleep(200);
    }
    long began = System.nanoTime();
    List<Sample> byLog = new ArrayList<>();
    List<Sample> byDisk = new ArrayList<>();
    try (RecoveryWatch log = watch(lab, broker, List.of());
        RecoveryWatch disk = watch(lab, broker, lab.logDirs(broker))) {
      var unused = log.await(one -> one.loaded() >= 0, LIMIT);
      System.out.printf("%s: a gauge after %.1f s%n", name, (System.nanoTime() - began) / 1e9);
      while (!logged(lab, broker, "Loaded \\d+ logs")) {
        double at = (System.nanoTime() - began) / 1e9;
        byLog.add(sample(at, log, broker));
        byDisk.add(sample(at, disk, broker));
        Thread.sleep(500);
      }
    }
    double whole = (System.nanoTime() - began) / 1e9;
    report("log alone", byLog, whole);
    report("with the disk", byDisk, whole);
  }

  private static Sample sample(double at, RecoveryWatch watch, int broker) {
    return new Sample(
        at,
        Optional.ofNullable(watch.latest().get(broker))
            .flatMap(one -> one.timeLeft().asOptional())
            .map(left -> left.toMillis() / 1e3)
            .orElse(Double.NaN));
  }

  /** In the last tenth, a second of delay is a large part of the time left. */
  private static void report(String source, List<Sample> all, double whole) {
    List<Sample> judged =
        all.stream().filter(one -> one.at() > whole / 3 && one.at() < whole * 0.9).toList();
    double[] errors =
        judged.stream()
            .filter(one -> !Double.isNaN(one.estimate()))
            .mapToDouble(one -> 100 * Math.abs(one.estimate() / (whole - one.at()) - 1))
            .sorted()
            .toArray();
    System.out.printf(
        "  %s, %.0f s: %d of %d samples have an estimate, %d within 25 %%; error %.0f %% (median), %.0f %% (largest)%n",
        source,
        whole,
        errors.length,
        judged.size(),
        Arrays.stream(errors).filter(error -> error <= 25).count(),
        errors.length == 0 ? Double.NaN : errors[errors.length / 2],
        Arrays.stream(errors).max().orElse(Double.NaN));
  }
}

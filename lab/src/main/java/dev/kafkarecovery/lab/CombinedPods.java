package dev.kafkarecovery.lab;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.Uuid;

/**
 * Makes the brokers of a stopped lab the voters of a dynamic quorum, with a login on each listener.
 *
 * <p>They inherit the dedicated controller's log. A quorum that was dynamic before the move would
 * not do, since its log names addresses that pods do not have.
 */
final class CombinedPods {
  static final String PASSWORD = "lab-password";

  private static final PodModel MODEL = PodModel.BITNAMI_COMBINED;
  private static final String METADATA_LOG = "__cluster_metadata-0";
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"user1\" password=\"%s\""
          .formatted(PASSWORD);

  static final String CLIENT =
      "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=" + LOGIN + ";\n";

  private CombinedPods() {}

  /**
   * Puts the metadata log into each broker's first log directory.
   *
   * @return the voters, as the storage tool's {@code --initial-controllers} takes them
   */
  static String promote(Lab lab, String clusterId) throws IOException {
    List<String> voters = new ArrayList<>();
    for (int id : lab.brokerIds()) {
      Path meta = lab.logDirs(id).get(0).resolve("meta.properties");
      String directory =
          Files.exists(meta)
              ? KubernetesLab.load(meta).getProperty("directory.id")
              : Uuid.randomUuid().toString();
      voters.add(id + "@" + voterAddress(id) + ":" + directory);
    }
    String initial = String.join(",", voters);
    Path formatted = format(lab, clusterId, initial);
    for (int id : lab.brokerIds()) {
      Path log = Files.createDirectory(lab.logDirs(id).get(0).resolve(METADATA_LOG));
      copy(formatted, "*.checkpoint", log);
      copy(lab.metadataLog(Lab.CONTROLLER_ID), "*.log", log);
    }
    return initial;
  }

  /** Gives an empty metadata log, whose first snapshot names the voters. */
  private static Path format(Lab lab, String clusterId, String voters) throws IOException {
    Path disk = lab.dir().resolve("formatted");
    Properties settings = KubernetesLab.load(NodeFolder.of(lab.dir(), 1).serverProperties());
    configure(settings, 1, lab.brokerIds());
    settings.setProperty("log.dir", disk.toString());
    Path file =
        Files.writeString(lab.dir().resolve("format.properties"), KubernetesLab.text(settings));
    ProcessBuilder format =
        Jvm.format(LabFile.load(lab.dir()).jars(), lab.dir().resolve("tools.log"), clusterId, file);
    format.command().add("--initial-controllers=" + voters);
    Command.succeed(format, lab.dir(), Duration.ofMinutes(3));
    return disk.resolve(METADATA_LOG);
  }

  private static void copy(Path from, String glob, Path to) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(from, glob)) {
      for (Path file : files) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
  }

  /** Turns a broker's settings into those of its pod. */
  static void configure(Properties settings, int id, List<Integer> voters) {
    settings
        .keySet()
        .removeAll(List.of("log.dirs", "metadata.log.dir", "controller.quorum.voters"));
    settings.setProperty("log.dir", MODEL.volume + "/" + MODEL.logs(id));
    settings.setProperty("process.roles", "controller,broker");
    settings.setProperty(
        "controller.quorum.bootstrap.servers",
        String.join(",", voters.stream().map(CombinedPods::voterAddress).toList()));
    settings.setProperty("listeners", "CLIENT://:9092,INTERNAL://:9094,CONTROLLER://:9093");
    settings.setProperty(
        "advertised.listeners",
        "CLIENT://%1$s:9092,INTERNAL://%1$s:9094".formatted(MODEL.host(id)));
    settings.setProperty("inter.broker.listener.name", "INTERNAL");
    settings.setProperty(
        "listener.security.protocol.map",
        "CLIENT:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT");
    settings.setProperty("sasl.enabled.mechanisms", "PLAIN");
    settings.setProperty("sasl.mechanism.controller.protocol", "PLAIN");
    settings.setProperty("sasl.mechanism.inter.broker.protocol", "PLAIN");
    for (String listener : List.of("client", "internal", "controller")) {
      settings.setProperty(
          "listener.name." + listener + ".plain.sasl.jaas.config",
          "%s user_user1=\"%s\";".formatted(LOGIN, PASSWORD));
    }
  }

  private static String voterAddress(int id) {
    return MODEL.host(id) + ":" + MODEL.port(Lab.CONTROLLER_ID);
  }
}

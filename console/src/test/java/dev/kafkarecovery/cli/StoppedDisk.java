package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Broker 3 of a fake cluster, stopped, with a disk that the test writes. */
final class StoppedDisk {
  final Rig rig;
  final DiskFolder disk;
  private final Path folder;

  StoppedDisk(Path folder) throws IOException {
    this.folder = folder;
    rig = new Rig(folder);
    rig.checkDisks();
    disk = new DiskFolder(folder.resolve("host/it's a disk"), 3, FakeCluster.ID);
  }

  /** Adds a partition to the cluster, and gives its empty log on the disk. */
  DiskFolder.Log put(Partitions partition) throws IOException {
    rig.fake.put(partition);
    return disk.log(partition.build());
  }

  Path file(String name) {
    return disk.directory.resolve(name);
  }

  /** Writes the broker's configuration beside its disk. */
  void configure(String roles, Path... directories) throws IOException {
    Files.writeString(
        disk.directory.resolveSibling("server.properties"),
        "node.id=3\nprocess.roles=%s\nlog.dirs=%s\n"
            .formatted(
                roles,
                Stream.of(directories).map(Path::toString).collect(Collectors.joining(","))));
  }

  Rig.Run repair(String... arguments) {
    return rig.run(RepairCommand::new, arguments);
  }

  /** The document of a check with these options. */
  JsonNode check(String... options) {
    return repair(
            Stream.concat(Stream.of("check", "--output=json"), Stream.of(options))
                .toArray(String[]::new))
        .tree();
  }

  /** What a check says about broker 3, with its disk and these options. */
  JsonNode advice(String... options) {
    return adviceWithout(
        Stream.concat(Stream.of("--log-dirs=3=" + disk.directory), Stream.of(options))
            .toArray(String[]::new));
  }

  /** The same with only these options. */
  JsonNode adviceWithout(String... options) {
    for (JsonNode broker : check(options).get("stoppedBrokers")) {
      if (broker.get("broker").asInt() == 3) {
        return broker;
      }
    }
    throw new AssertionError("broker 3 is not listed");
  }

  String verdict(String... options) {
    return advice(options).get("verdict").asText();
  }

  /** Runs the remedy of this advice, and gives its exit status. */
  int apply(JsonNode advice) throws Exception {
    assertThat(advice.has("remedy")).as(advice.toString()).isTrue();
    return sh(advice.at("/remedy/script").asText());
  }

  /** The rig removes its folder from all output, so the paths of a script begin there. */
  int sh(String script) throws Exception {
    return new ProcessBuilder("sh", "-c", script)
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("sh.out").toFile()))
        .start()
        .waitFor();
  }
}

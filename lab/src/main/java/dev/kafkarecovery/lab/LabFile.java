package dev.kafkarecovery.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a lab, kept in {@code lab.properties} in its folder and nowhere else, so that every
 * process that works on the lab sees the same.
 *
 * @param lines what it has, by key
 */
record LabFile(Map<String, String> lines) {

  private static final String NAME = "lab.properties";

  static boolean existsIn(Path dir) {
    return Files.isRegularFile(dir.resolve(NAME));
  }

  /** Reads the file in a lab's folder; throws {@link LabException} when there is none. */
  static LabFile load(Path dir) {
    if (!existsIn(dir)) {
      throw new LabException.Usage("No lab in " + dir + ": it has no " + NAME + ".");
    }
    Map<String, String> lines = new TreeMap<>();
    try {
      for (String line : Files.readAllLines(dir.resolve(NAME))) {
        int end = line.indexOf('=');
        lines.put(line.substring(0, end), line.substring(end + 1));
      }
    } catch (IOException e) {
      throw new LabException("Cannot read " + dir.resolve(NAME) + ": " + e + ".", e);
    }
    return new LabFile(lines);
  }

  /** Writes the file in a lab's folder, beside and renamed. */
  void store(Path dir) {
    StringBuilder text = new StringBuilder();
    lines.forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
    Folders.replace(dir.resolve(NAME), text.toString());
  }

  String kafkaVersion() {
    return lines.getOrDefault("kafka.version", "");
  }

  /** The folder with the release's jars. */
  Path jars() {
    return Path.of(lines.getOrDefault("kafka.jars", ""));
  }

  /** Tells whether the controller's place is taken by a ZooKeeper. */
  boolean zooKeeper() {
    return kafkaVersion().endsWith(KafkaDistribution.ZOOKEEPER);
  }

  /** Whether the brokers are the voters, so that no separate controller runs. */
  boolean combined() {
    return brokers().get(0).voterPort() != 0;
  }

  String bootstrapServers() {
    return lines.getOrDefault("bootstrap.servers", "");
  }

  /** The addresses of the secured listeners; empty in a lab that has none. */
  String securedServers() {
    return lines.getOrDefault("secured.servers", "");
  }

  /** The brokers by ascending node id. */
  List<LabNode> brokers() {
    return Arrays.stream(lines.getOrDefault("brokers", "").split(",", -1))
        .map(id -> new LabNode(Integer.parseInt(id), lines))
        .toList();
  }

  LabNode controller() {
    return new LabNode(Lab.CONTROLLER_ID, lines);
  }

  List<LabNode> nodes() {
    return Stream.concat(brokers().stream(), Stream.of(controller())).toList();
  }

  LabNode node(int id) {
    return nodes().stream()
        .filter(node -> node.id() == id)
        .findFirst()
        .orElseThrow(() -> new LabException.Usage("This lab has no broker " + id + "."));
  }

  /** The same with another process of this name, or without one. */
  LabFile with(String name, @Nullable ProcessHandle process) {
    Map<String, String> changed = new TreeMap<>(lines);
    changed.put(name + ".pid", process == null ? "" : String.valueOf(process.pid()));
    changed.put(name + ".started", process == null ? "" : LabNode.started(process));
    return new LabFile(changed);
  }
}

package dev.kafkarecovery.lab;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/**
 * A lab whose brokers are also the KRaft voters, chosen by {@code process.roles=broker,controller}
 * in the broker settings. With an empty {@code controller.quorum.voters} the quorum is dynamic.
 */
final class CombinedNodes {
  private static final String ROLES = "process.roles";
  private static final String VOTERS = "controller.quorum.voters";

  private CombinedNodes() {}

  static boolean wanted(LabSpec spec) {
    return spec.brokerConfig().getOrDefault(ROLES, "").contains("controller");
  }

  /** The settings that make a broker a voter. */
  static Map<String, String> settings(LabSpec spec, LabFile lab, LabNode node) {
    boolean dynamic = "".equals(spec.brokerConfig().get(VOTERS));
    return Map.of(
        "listeners",
        "PLAINTEXT://%s,CONTROLLER://%s".formatted(node.address(), node.voterAddress()),
        "controller.listener.names",
        "CONTROLLER",
        dynamic ? "controller.quorum.bootstrap.servers" : VOTERS,
        list(lab, voter -> (dynamic ? "" : voter.id() + "@") + voter.voterAddress()));
  }

  static void format(Path dir, LabFile lab, Path toolLog, String clusterId, Duration limit) {
    String initial =
        list(
            lab,
            voter -> "%d@%s:%s".formatted(voter.id(), voter.voterAddress(), Uuid.randomUuid()));
    for (LabNode node : lab.brokers()) {
      NodeFolder folder = NodeFolder.of(dir, node.id());
      ProcessBuilder format = Jvm.format(lab.jars(), toolLog, clusterId, folder.serverProperties());
      if (folder.setting(VOTERS).isEmpty()) {
        format.command().addAll(List.of("--initial-controllers", initial));
      }
      Command.succeed(format, dir, limit);
    }
  }

  private static String list(LabFile lab, Function<LabNode, String> entry) {
    return lab.brokers().stream().map(entry).collect(Collectors.joining(","));
  }
}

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
 * in the broker settings. With {@code process.roles=controller}, the first three are voters only,
 * and the others plain brokers. With an empty {@code controller.quorum.voters} the quorum is
 * dynamic.
 */
final class CombinedNodes {
  private static final String ROLES = "process.roles";
  private static final String VOTERS = "controller.quorum.voters";

  private static final int DEDICATED_VOTERS = 3;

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
        list(
            lab.brokers().stream().filter(one -> votes(spec, one)).toList(),
            voter -> (dynamic ? "" : voter.id() + "@") + voter.voterAddress()));
  }

  private static boolean dedicated(LabSpec spec) {
    return "controller".equals(spec.brokerConfig().get(ROLES));
  }

  private static boolean votes(LabSpec spec, LabNode node) {
    return !dedicated(spec) || node.id() <= DEDICATED_VOTERS;
  }

  /** The settings that give a node of a lab with dedicated voters its one role. */
  static Map<String, String> role(LabSpec spec, LabNode node) {
    if (!dedicated(spec)) {
      return Map.of();
    }
    return votes(spec, node)
        ? Map.of("listeners", "CONTROLLER://" + node.voterAddress())
        : Map.of(ROLES, "broker", "listeners", "PLAINTEXT://" + node.address());
  }

  static void format(Path dir, LabFile lab, Path toolLog, String clusterId, Duration limit) {
    List<LabNode> voters =
        lab.brokers().stream()
            .filter(node -> NodeFolder.of(dir, node.id()).setting(ROLES).contains("controller"))
            .toList();
    String initial =
        list(
            voters,
            voter -> "%d@%s:%s".formatted(voter.id(), voter.voterAddress(), Uuid.randomUuid()));
    for (LabNode node : lab.brokers()) {
      NodeFolder folder = NodeFolder.of(dir, node.id());
      ProcessBuilder format = Jvm.format(lab.jars(), toolLog, clusterId, folder.serverProperties());
      if (folder.setting(VOTERS).isEmpty() && voters.contains(node)) {
        format.command().addAll(List.of("--initial-controllers", initial));
      }
      Command.succeed(format, dir, limit);
    }
  }

  private static String list(List<LabNode> nodes, Function<LabNode, String> entry) {
    return nodes.stream().map(entry).collect(Collectors.joining(","));
  }
}

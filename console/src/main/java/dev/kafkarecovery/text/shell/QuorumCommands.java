package dev.kafkarecovery.text.shell;

import static dev.kafkarecovery.text.AdviceLine.command;
import static dev.kafkarecovery.text.AdviceLine.withDetail;

import dev.kafkarecovery.check.quorum.MetadataCopy;
import dev.kafkarecovery.check.quorum.QuorumAdvice;
import dev.kafkarecovery.check.quorum.QuorumChoices;
import dev.kafkarecovery.check.quorum.QuorumState;
import dev.kafkarecovery.check.quorum.QuorumStep;
import dev.kafkarecovery.check.quorum.QuorumStep.Kind;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.host.ContainerCommand;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The steps for a quorum that are commands of other programs, and the options that they repeat.
 *
 * @param connection the options that reach this cluster
 */
public record QuorumCommands(QuorumAdvice advice, String connection) {
  private static final String LOG = MetadataFolder.NAME;

  public List<AdviceLine> copy(int node) {
    MetadataCopy source = state().source().orElseThrow();
    Path from = advice.place(source.node()).metadata().orElseThrow();
    Path to = advice.place(node).metadata().orElseThrow();
    String backup =
        Words.path(
            advice
                .folder()
                .resolve(
                    "metadata-%d-%d-from-node-%d-for-%d.tar"
                        .formatted(source.epoch(), source.endOffset(), source.node(), node)));
    String target = Words.shell(to.resolve(LOG).toString());
    Optional<PodCommands> pod = advice.place(node).pod().map(PodCommands::new);
    String there = pod.isPresent() ? "there " : shell(node);
    List<String> commands = new ArrayList<>();
    // The first line fails at a second paste, which would replace the archive with a later log.
    commands.add("%smkdir %s </dev/null &&".formatted(there, target));
    // GNU tar exits with 1 if a running node writes meanwhile. The next run verifies the copy.
    commands.add(
        "(umask 077 && mkdir -p %s && { %s </dev/null >%s || [ $? = 1 ]; }) &&"
            .formatted(Words.path(advice.folder()), archive(source.node(), from), backup));
    commands.add(
        "%star -C %s -xf - <%s && echo Done."
            .formatted(pod.isPresent() ? "feed " : there, Words.shell(to.toString()), backup));
    String undo = "mv %s %s".formatted(target, Words.shell(to + ".undone"));
    if (pod.isPresent()) {
      String guard = "there test ! -e %s || refuse 'it has a metadata log'".formatted(target);
      String hasTar =
          "sh -c 'command -v tar' >/dev/null || refuse 'a pod has no tar: see docs/setup/kubernetes.md'";
      List<String> guards = new ArrayList<>(List.of(guard, there + hasTar));
      if (advice.place(source.node()).pod().isPresent()) {
        guards.add(shell(source.node()) + hasTar);
      }
      commands.addAll(0, pod.get().opening(/* asRoot= */ false, List.of(), guards));
      commands.add(0, "(");
      commands.add(")");
    }
    List<AdviceLine> lines =
        new ArrayList<>(
            withDetail(
                "Copy the metadata log of node %d to node %d. Do not start node %d yet."
                    .formatted(source.node(), node, node),
                "The archive stays as a backup, and holds the cluster's secrets."
                    + (pod.isPresent()
                        ? ""
                        : " The login on node %d must be Kafka's user or root.".formatted(node))));
    lines.add(AdviceLine.detail("On this machine:"));
    commands.forEach(line -> lines.add(command(line)));
    lines.add(AdviceLine.detail("To undo, before it has started:"));
    lines.add(
        AdviceLine.commented(
            pod.map(podCommands -> podCommands.once(/* asRoot= */ false, undo))
                .orElse(there + undo)));
    return lines;
  }

  /**
   * Prints a node's metadata log without its votes. The tar of some images cannot exclude a file.
   */
  private String archive(int node, Path from) {
    String directory = Words.shell(from.toString());
    if (advice.place(node).pod().isEmpty()) {
      return "%star -C %s --exclude=%s -cf - %s"
          .formatted(shell(node), directory, MetadataFolder.QUORUM_STATE, LOG);
    }
    String script =
        "cd \"$0\" && tar -cf - $(ls -d %s/* | grep -v /%s)"
            .formatted(LOG, MetadataFolder.QUORUM_STATE);
    return "%ssh -c %s %s".formatted(shell(node), Words.shell(script), directory);
  }

  /**
   * The words before a command that runs on a node. A variable stands for those that may hold a
   * secret.
   */
  private String shell(int node) {
    if (advice.place(node).pod().isPresent()) {
      return new PodCommands(advice.place(node).pod().get()).reading() + " ";
    }
    Optional<ShellCommand> shell = advice.place(node).shell();
    if (shell.isEmpty()) {
      return "";
    }
    if (!shell.get().printable()) {
      return "${NODE_%1$d:?set it to your --broker-shell for node %1$d} ".formatted(node);
    }
    return new ContainerCommand(shell.get().words())
        .writable().stream().map(Words::shell).collect(Collectors.joining(" ", "", " "));
  }

  public List<AdviceLine> addVoter(QuorumStep step) {
    int node = step.node();
    String server =
        advice.evidence().cluster().orElseThrow().brokers().stream()
            .filter(Broker::serving)
            .map(Broker::address)
            .findFirst()
            .orElse("BROKER:PORT");
    String tool =
        advice
                .place(node)
                .pod()
                .map(pod -> new PodCommands(pod).quorumTool())
                .orElse("kafka-metadata-quorum.sh")
            + " --bootstrap-server %s --command-config %s "
                .formatted(
                    Words.shell(server),
                    Words.shell(state().config(node).orElseThrow().file().toString()));
    List<AdviceLine> lines =
        new ArrayList<>(
            withDetail(
                "Make node %d a voter, unless it was removed on purpose: it runs as a controller, and only observes."
                    .formatted(node),
                "On that node, with Kafka's own tool. If the listener needs a login, use a copy of the file with the client settings added:"));
    if (step.kind() == Kind.REPLACE_VOTER) {
      lines.add(
          command(
              tool
                  + "remove-controller --controller-id %d --controller-directory-id=%s &&"
                      .formatted(node, state().voters().get(node))));
    }
    lines.add(command(tool + "add-controller"));
    return lines;
  }

  public List<AdviceLine> elect(QuorumStep step) {
    List<Integer> gone = state().brokersWithoutRecords();
    return List.of(
        AdviceLine.of(
            "Elect the surviving replicas of %s, which would truncate to %s. Review the loss, and confirm."
                .formatted(
                    Words.count(state().endangeredBy(step.nodes()).size(), "partition"),
                    Words.brokers(step.nodes()))),
        AdviceLine.detail(
            "The disks that were read lack their records, so waiting does not help, whatever the review says. The ISRs are those of the copied log: the lost brokers may have accepted later writes, which no figure includes."),
        command(
            Verb.ELECT.command(
                "--path-to-json-file %s %s--salvage-dir %s %s"
                    .formatted(
                        Words.path(advice.toElect()),
                        gone.isEmpty() ? "" : "--lost-brokers " + list(gone) + " ",
                        Words.path(advice.folder().resolve("salvage")),
                        connection))));
  }

  /** The options that lead to the disks which a node's verdict has compared. */
  public String withComparedDisks(int node) {
    Set<Integer> nodes = new TreeSet<>(advice.evidence().brokersRead());
    nodes.removeIf(other ->
        advice.evidence().running().contains(other)
            && !advice.evidence().verdicts().containsKey(other));

    nodes.add(node);
    return withAllDirectories(nodes);
  }

  /** The options that lead to all directories of these nodes. */
  public String withAllDirectories(Collection<Integer> nodes) {
    List<String> named = new ArrayList<>();
    for (int node : nodes) {
      advice.place(node).directories().forEach(path -> named.add(node + "=" + path));
    }
    return "%s --log-dirs %s".formatted(connection, Words.shell(String.join(",", named)));
  }

  public String again(QuorumChoices choices) {
    StringBuilder options = new StringBuilder(connection);
    choices
        .configs()
        .others()
        .ifPresent(file -> options.append(" --node-config ").append(Words.shell(file)));
    choices
        .configs()
        .named()
        .forEach((node, file) ->
            options.append(" --node-config ").append(Words.shell(node + "=" + file)));
    if (!choices.lost().isEmpty()) {
      options.append(" --lost-nodes ").append(list(choices.lost()));
    }
    choices.keep().ifPresent(node -> options.append(" --keep-metadata-of ").append(node));
    return Verb.QUORUM.command(options.toString());
  }

  private static String list(Collection<Integer> nodes) {
    return nodes.stream().sorted().map(String::valueOf).collect(Collectors.joining(","));
  }

  private QuorumState state() {
    return advice.plan().state().orElseThrow();
  }
}

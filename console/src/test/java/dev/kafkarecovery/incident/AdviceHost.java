package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.incident.AdviceDraw.Condition;
import dev.kafkarecovery.lab.LineSpeed;
import dev.kafkarecovery.lab.Prerequisite;
import dev.kafkarecovery.lab.SshLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The machine of the node that is stopped: a mount namespace in which volumes can be mounted, and
 * in which the other nodes' folders are hidden.
 */
final class AdviceHost implements AutoCloseable {
  static final String ROOT = "root";
  static final String SERVICE_USER = "nobody";

  private final Path home;
  private final Process namespace;

  static void assumePossible() {
    Prerequisite.ROOT.require();
    Prerequisite.BUSYBOX.require();
    Prerequisite.OPENSSH.require();
  }

  /**
   * @param home the node's folder in the lab
   */
  AdviceHost(Path home) throws Exception {
    this.home = home;
    namespace = new ProcessBuilder("unshare", "--mount", "sh", "-c", "echo; exec cat").start();
    assertThat(namespace.getInputStream().read()).as("a mount namespace").isEqualTo('\n');
    sh(
        """
        chmod 755 ..
        for node in ../broker-* ../controller-*; do
          [ ! -d "$node" ] || [ "$node" -ef . ] || mount -t tmpfs hidden "$node"
        done
        mkdir spare busybox
        mount -t tmpfs spare spare
        busybox --install -s busybox
        """,
        Map.of());
  }

  /** Shows or hides another broker's folder, as if its volumes were attached to this machine. */
  void attach(int broker, boolean attached) throws Exception {
    sh(
        attached
            ? "! mountpoint -q \"$NODE\" || umount \"$NODE\""
            : "mountpoint -q \"$NODE\" || mount -t tmpfs hidden \"$NODE\"",
        Map.of("NODE", "../broker-" + broker));
  }

  /** A directory on a volume of its own, which every user may write to. */
  Path spare() {
    return home.resolve("spare");
  }

  /** The words that run a command here as root. */
  List<String> enter() {
    return List.of("nsenter", "--target", Long.toString(namespace.pid()), "--mount");
  }

  /** Runs a script of the test as root in the node's folder, and returns what it prints. */
  String sh(String script, Map<String, String> variables) throws Exception {
    List<String> command = new ArrayList<>(enter());
    command.addAll(List.of("sh", "-euc", "cd \"$0\"\n" + script, home.toString()));
    Tool.Run run = AdviceTranscript.runUnrecorded(command, variables);
    assertThat(run.status()).as("%s%n%s", run.err(), script).isZero();
    return run.out().strip();
  }

  /** The words that run a command as this user, who is given by name or number. */
  List<String> as(String user) throws Exception {
    String group = sh("id -g \"$NAME\"", Map.of("NAME", user));
    return List.of("setpriv", "--reuid", user, "--regid", group, "--clear-groups");
  }

  boolean hasUser(String user) throws Exception {
    return !sh("id -u \"$NAME\" 2>/dev/null || true", Map.of("NAME", user)).isEmpty();
  }

  /** The words that run a command as the operator's session does, with all of this machine. */
  List<String> session(AdviceDraw draw) {
    List<String> words = new ArrayList<>(enter());
    words.addAll(List.of("unshare", "--mount"));
    if (draw.has(Condition.PID_NAMESPACE)) {
      words.addAll(List.of("--pid", "--kill-child", "--mount-proc"));
      // A shell that is the first process has a container of its own, whose files end with it.
      words.addAll(List.of("timeout", "--foreground", "0"));
    }
    return words;
  }

  /**
   * Writes a command that logs in here and runs its arguments, as {@code ssh HOST} does. The node's
   * settings are where Kafka's own distribution has them.
   */
  Path login(AdviceDraw draw, String user, Path folder) throws Exception {
    String path =
        draw.has(Condition.BUSYBOX)
            ? home.resolve("busybox").toString()
            : "/usr/sbin:/usr/bin:/sbin:/bin";
    String script =
        """
        #!/bin/sh
        exec %s sh -ec '
          mount -t tmpfs opt /opt
          mkdir -p /opt/kafka/config
          ln -s "$0/server.properties" /opt/kafka/config
          cd /
          exec %s env PATH=%s "$@"' '%s' "$@"
        """
            .formatted(String.join(" ", session(draw)), String.join(" ", as(user)), path, home);
    return executable(folder.resolve("login-" + user), script);
  }

  /**
   * Writes a command that reaches a login over the lab's SSH line. The command is a single word,
   * because the product does not print a shell's arguments in its steps.
   */
  Path overLine(Path login, LineSpeed speed) throws IOException {
    SshLine line = SshLine.in(home.getParent());
    line.setSpeed(speed);
    String script =
        """
        #!/bin/sh
        exec ssh -F '%s' node '%s' "$@"
        """
            .formatted(line.access().config(), login);
    return executable(login.resolveSibling("slow-" + login.getFileName()), script);
  }

  private static Path executable(Path file, String script) throws IOException {
    Files.writeString(file, script);
    assertThat(file.toFile().setExecutable(true)).isTrue();
    return file;
  }

  @Override
  public void close() throws IOException {
    namespace.getOutputStream().close();
  }
}

package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.Prerequisite;
import dev.kafkarecovery.lab.SshAccess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs commands as on another machine: in a network of their own, and with the lab's folder
 * covered. Their only way to the lab is the Unix socket of an SSH connection that is held outside.
 */
final class CutOff implements AutoCloseable {
  private static final String UNSHARE = "unshare --map-root-user --net --mount";

  private final Path folder;
  private final Path script;
  private final SshAccess inside;
  private final Process master;

  /** Skips the test on a machine that cannot do this. */
  static void assumePossible() {
    Prerequisite.OPENSSH.require();
    Prerequisite.BUSYBOX.require();
    Prerequisite.USER_NAMESPACES.require();
  }

  CutOff(Lab lab, Path folder) throws IOException {
    this.folder = folder;
    Path socket = folder.resolve("ssh-socket");
    inside =
        new SshAccess(
            Files.writeString(
                folder.resolve("ssh-config"),
                "ControlPath %s\nProxyCommand false\n".formatted(socket)));
    script =
        Files.writeString(
            folder.resolve("cut-off"),
            """
            exec %s sh -ec 'busybox ip link set lo up; mount -t tmpfs none "$0"; exec "$@"' '%s' "$@"
            """
                .formatted(UNSHARE, lab.dir()));
    String config = lab.ssh().config().toString();
    master =
        new ProcessBuilder("ssh", "-F", config, "-M", "-N", "-S", socket.toString(), "bastion")
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("ssh.txt").toFile())
            .start();
    try {
      Await.until("the SSH connection", Duration.ofSeconds(30), () -> Files.exists(socket));
      assertOnlySshReaches(lab);
    } catch (RuntimeException | AssertionError e) {
      close();
      throw e;
    }
  }

  private void assertOnlySshReaches(Lab lab) throws IOException {
    for (String probe :
        List.of(
            "test -e '%s'".formatted(lab.logDirs(3).get(0)),
            "exec 3<>/dev/tcp/" + lab.address(1).replace(':', '/'))) {
      Path file = Files.writeString(folder.resolve("probe"), probe);
      String input = " bash <%s 2>/dev/null; echo $?".formatted(file);
      assertThat(Shell.sh(prefix() + input)).as(probe).isEqualTo("1");
      assertThat(Shell.sh(prefix() + " " + inside.connectVia() + input)).as(probe).isEqualTo("0");
    }
  }

  /** What goes before a command. */
  String prefix() {
    return "sh " + script;
  }

  /** The options with which a command that is cut off reaches the lab. */
  String options() {
    return "--broker-shell '%s' --connect-via '%s'"
        .formatted(inside.brokerShell(), inside.connectVia());
  }

  /** Runs a script of {@code bin/} with {@code --connect-via}. */
  Tool.Run run(String tool, String... arguments) throws Exception {
    return Tool.start(
            folder,
            List.of("sh", script.toString()),
            tool,
            Stream.concat(Stream.of(arguments), Stream.of("--connect-via=" + inside.connectVia()))
                .toArray(String[]::new))
        .await();
  }

  @Override
  public void close() {
    master.destroy();
  }
}

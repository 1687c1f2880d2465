package dev.kafkarecovery.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Prerequisite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against OpenSSH, which the client starts itself, so that no port is opened. */
@Timeout(60)
final class SshRouteTest {
  private static final int CONNECTIONS = 5;

  @TempDir private Path folder;

  private ShellCommand ssh(boolean forwarding) throws Exception {
    Prerequisite.OPENSSH.require();
    for (String key : List.of("host", "user")) {
      assertThat(
              new ProcessBuilder(
                      "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder + "/" + key)
                  .start()
                  .waitFor())
          .isZero();
    }
    if (Files.isWritable(Path.of("/run"))) {
      Files.createDirectories(Path.of("/run/sshd"));
    }
    Files.writeString(
        folder.resolve("sshd"),
        "HostKey %1$s/host\nAuthorizedKeysFile %1$s/user.pub\nStrictModes no\nUsePAM no\nSetEnv HOME=%1$s\nAllowTcpForwarding %2$s\n"
            .formatted(folder, forwarding ? "yes" : "no"));
    Files.writeString(
        folder.resolve("ssh"),
        "ProxyCommand /usr/sbin/sshd -i -f %1$s/sshd\nIdentityFile %1$s/user\nStrictHostKeyChecking no\nUserKnownHostsFile /dev/null\nLogLevel ERROR\n"
            .formatted(folder));
    return ShellCommand.parse("ssh -F %s/ssh bastion".formatted(folder));
  }

  private long logins() {
    return ProcessHandle.current()
        .children()
        .filter(child -> child.info().commandLine().orElse("").contains(folder + "/ssh "))
        .count();
  }

  private static Socket connect(Tunnel tunnel, int port) throws IOException {
    Socket client = new Socket();
    client.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    client.connect(tunnel.entrance("127.0.0.1", port, client.getLocalSocketAddress()));
    return client;
  }

  private static void echo(ServerSocket server) {
    try {
      while (true) {
        Socket accepted = server.accept();
        var unused =
            CompletableFuture.runAsync(
                () -> {
                  try (accepted) {
                    var unusedCount =
                        accepted.getInputStream().transferTo(accepted.getOutputStream());
                  } catch (IOException e) {
                    throw new UncheckedIOException(e);
                  }
                },
                task -> ChildProcesses.background("echo", task));
      }
    } catch (IOException e) {
      // The test has closed the server.
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, " + CONNECTIONS})
  void one_login_carries_all_connections_unless_the_server_forbids_it(
      boolean forwarding, int expected) throws Exception {
    List<Socket> clients = new ArrayList<>();
    try (Tunnel tunnel = new Tunnel(ssh(forwarding), 0);
        ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      var unused = ChildProcesses.background("echo", () -> echo(server));
      for (int number = 0; number < CONNECTIONS; number++) {
        Socket client = connect(tunnel, server.getLocalPort());
        clients.add(client);
        client.getOutputStream().write(number);
        assertThat(client.getInputStream().read()).isEqualTo(number);
      }
      assertThat(logins()).isEqualTo(expected);
    } finally {
      for (Socket client : clients) {
        client.close();
      }
    }
  }

  @Test
  void a_closed_port_is_told_from_a_server_that_forwards_nothing() throws Exception {
    try (Tunnel tunnel = new Tunnel(ssh(/* forwarding= */ true), 0);
        Socket reserved = new Socket()) {
      reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      try (Socket client = connect(tunnel, reserved.getLocalPort())) {
        assertThat(client.getInputStream().read()).isNegative();
      }
      assertThat(tunnel.refused("127.0.0.1:" + reserved.getLocalPort())).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ssh bastion, true",
    "/usr/bin/ssh -4 -p 22 -oA=b -J jump me@bastion, true",
    "ssh bastion sudo -u kafka, false",
    "ssh -i key, false",
    "sshpass -e ssh bastion, false"
  })
  void only_a_plain_login_is_used_for_forwarding(String command, boolean fits) {
    assertThat(SshRoute.fits(ShellCommand.parse(command))).isEqualTo(fits);
  }
}

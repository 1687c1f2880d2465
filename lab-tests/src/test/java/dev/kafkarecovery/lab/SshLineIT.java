package dev.kafkarecovery.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Measures the line with OpenSSH. Only lower bounds of time hold on a busy machine. */
final class SshLineIT {
  @TempDir private Path folder;

  @BeforeEach
  void needs_openssh() {
    Prerequisite.OPENSSH.require();
  }

  @Test
  void an_open_connection_gets_the_new_round_trip() throws Exception {
    SshLine line = SshLine.in(folder);
    Process echo = login(line, "cat");
    line.setSpeed(LineSpeed.of(40, 10));

    long fastest = Long.MAX_VALUE;
    for (int sent = 0; sent < 20; sent++) {
      long begun = System.nanoTime();
      echo.getOutputStream().write(sent);
      echo.getOutputStream().flush();
      assertThat(echo.getInputStream().read()).isEqualTo(sent);
      fastest = Math.min(fastest, System.nanoTime() - begun);
    }
    echo.getOutputStream().close();

    assertThat(echo.waitFor()).isZero();
    assertThat(fastest / 1e6).isGreaterThanOrEqualTo(40.0);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10})
  void two_connections_share_the_rate(int megabytes) throws Exception {
    SshLine line = SshLine.in(folder);
    long size = megabytes * 1_000_000L;
    String command = "read go; head -c " + size + " /dev/zero";
    Process first = login(line, command);
    Process second = login(line, command);
    line.setSpeed(LineSpeed.of(40, megabytes));

    long begun = System.nanoTime();
    FutureTask<Double> other = new FutureTask<>(() -> secondsToRead(second, size, begun));
    new Thread(other).start();
    List<Double> seconds = List.of(secondsToRead(first, size, begun), other.get());

    assertThat(Collections.max(seconds)).isGreaterThanOrEqualTo(2.04);
    assertThat(Collections.min(seconds)).isGreaterThanOrEqualTo(1.0);
    assertThat(line.bytesReceived()).isBetween(2 * size, 2 * size + size / 25);
    assertThat(line.bytesSent()).isBetween(1_000L, 50_000L);
    assertThat(line.connections()).isEqualTo(2);
  }

  @Test
  void the_end_of_the_lab_cuts_the_line() throws Exception {
    Path dir = Files.createDirectory(folder.resolve("a lab"));
    LabLayout.lay(LabSpec.defaults(), dir, Path.of("/jars"));
    Lab lab = Lab.attach(dir);
    Process open = login(lab.line(), "cat");

    lab.destroy();

    assertThat(open.waitFor(10, TimeUnit.SECONDS)).isTrue();
    assertThat(open.exitValue()).isEqualTo(255);
  }

  private static Process login(SshLine line, String command) throws IOException {
    String config = line.access().config().toString();
    Process ssh = new ProcessBuilder("ssh", "-F", config, "bastion", "echo; " + command).start();
    assertThat(ssh.getInputStream().read()).isEqualTo('\n');
    return ssh;
  }

  private static double secondsToRead(Process ssh, long size, long begun) throws IOException {
    ssh.getOutputStream().close();
    assertThat(ssh.getInputStream().transferTo(OutputStream.nullOutputStream())).isEqualTo(size);
    return (System.nanoTime() - begun) / 1e9;
  }
}

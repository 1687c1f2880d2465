package dev.kafkarecovery.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ShellHostTest {
  @TempDir private Path folder;
  @TempDir private Path links;

  private ShellHost host(String command) {
    return new ShellHost(ShellCommand.parse(command));
  }

  private ShellHost host(boolean busyBox) throws IOException {
    return host(busyBox ? Shells.busyBox(links) : Shells.PLAIN);
  }

  private Path file(String name, int size) throws IOException {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.write(folder.resolve(name), bytes);
  }

  private static ByteBuffer read(Host host, Path file, long position, int length) {
    try (Host.Reader reader = host.open(file)) {
      return reader.read(position, length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void names_are_data_and_bytes_are_the_local_ones(boolean busyBox) throws IOException {
    List<Path> files = new ArrayList<>();
    for (String name :
        List.of(
            "-n/-q", "a b/'; touch pwned; '", "$(touch pwned)/`x`", "new\nline/*", "t-0/plain")) {
      files.add(file(name, 600_000 + name.length()));
    }
    try (ShellHost shell = host(busyBox)) {
      Host tree = shell.tree(folder);
      assertThat(tree.names(folder))
          .containsExactlyInAnyOrderElementsOf(Host.local().names(folder));
      for (long position : new long[] {0, 1_889, 4_096, 4_097, 262_100, 599_990}) {
        Map<Path, ByteBuffer> batched = new HashMap<>();
        tree.batch(files, file -> batched.put(file, read(tree, file, position, 100)));
        for (Path file : files) {
          assertThat(
                  List.of(
                      batched.get(file),
                      read(tree, file, position, 100),
                      read(shell, file, position, 100)))
              .containsOnly(read(Host.local(), file, position, 100));
        }
      }
      assertThat(shell.stat(folder.resolve("none"))).isEmpty();
    }
    assertThat(folder.resolve("pwned")).doesNotExist();
  }

  @Test
  void ten_times_the_files_take_as_many_round_trips() throws IOException {
    List<Long> trips = new ArrayList<>();
    for (int count : new int[] {20, 200}) {
      List<Path> files = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        files.add(file(count + "/t-" + i + "/log", 40_000));
      }
      try (ShellHost shell = host(Shells.PLAIN)) {
        Host tree = shell.tree(folder.resolve("" + count));
        Set<Path> done = new HashSet<>();
        tree.batch(
            files,
            file -> {
              assertThat(
                      read(tree, file, 0, 10).remaining()
                          + read(tree, file, 39_000, 10).remaining())
                  .isEqualTo(20);
              done.add(file);
            });
        assertThat(done).hasSize(count);
        trips.add(shell.roundTrips());
      }
    }
    assertThat(trips).containsExactly(3L, 3L);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 700})
  void file_that_changes_is_an_error_and_shifts_no_other(int size) throws IOException {
    List<Path> files = List.of(file("a/x", 500), file("b/x", 501), file("c/x", 502));
    try (ShellHost shell = host(Shells.PLAIN)) {
      Host tree = shell.tree(folder);
      file("b/x", size);
      Map<Path, Optional<ByteBuffer>> read = new HashMap<>();
      tree.batch(
          files,
          file -> {
            try {
              read.put(file, Optional.of(read(tree, file, 0, 500)));
            } catch (UncheckedIOException e) {
              read.put(file, Optional.empty());
            }
          });
      assertThat(read.get(files.get(1))).isEmpty();
      assertThat(read.get(files.get(2))).contains(read(Host.local(), files.get(2), 0, 500));
    }
  }

  @Test
  void banner_is_no_content() throws IOException {
    Path file = file("x", 50);
    try (ShellHost shell = host("sh -c 'echo Welcome; echo again >&2; exec \"$0\"'")) {
      assertThat(read(shell, file, 0, 50)).isEqualTo(read(Host.local(), file, 0, 50));
    }
  }

  @Test
  void dropped_connection_is_no_short_file() throws IOException {
    Path file = file("x", 500_000);
    try (ShellHost shell =
        host("sh -c 'exec 4<&0; \"$0\" <&4 | { dd bs=1 count=1000 2>/dev/null; kill -9 $$; }'")) {
      assertThatThrownBy(() -> read(shell, file, 0, 500_000)).isInstanceOf(HostException.class);
    }
  }

  @Test
  void failed_login_gives_the_reason_without_secrets() {
    try (ShellHost shell = host("sh -c 'echo refused token=hunter2 >&2' --password=hunter2")) {
      assertThatThrownBy(shell::now)
          .isInstanceOf(HostException.class)
          .hasMessageContaining("refused")
          .hasMessageNotContaining("hunter2");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-oProxyCommand=x", "a;b", "a b", "$(x)", ""})
  void host_name_adds_no_option_or_command(String name) {
    assertThatThrownBy(() -> ShellCommand.parse("ssh {host}").of(3, name))
        .isInstanceOf(HostException.class);
  }

  @Test
  void command_is_split_at_unquoted_spaces() {
    assertThat(ShellCommand.parse(" ssh -o 'A B'=\"c d\" k-{id}.{host} $x").of(3, "h").words())
        .containsExactly("ssh", "-o", "A B=c d", "k-3.h", "$x");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lock_is_seen_while_it_is_held(boolean busyBox) throws IOException {
    Path file = file(".lock", 0);
    try (ShellHost shell = host(busyBox);
        FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      assertThat(shell.locked(file)).isFalse();
      channel.lock();
      assertThat(shell.locked(file)).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tunnel_carries_both_ways_and_ends_with_the_server(boolean busyBox) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket server = new ServerSocket(0, 1, loopback);
        Socket client = new Socket();
        Tunnel tunnel =
            new Tunnel(ShellCommand.parse(busyBox ? Shells.busyBox(links) : Shells.PLAIN), 0)) {
      server.setSoTimeout(10_000);
      client.setSoTimeout(10_000);
      client.bind(new InetSocketAddress(loopback, 0));
      client.connect(
          tunnel.entrance("127.0.0.1", server.getLocalPort(), client.getLocalSocketAddress()));
      client.getOutputStream().write(new byte[] {0, 10, -1});
      try (Socket accepted = server.accept()) {
        assertThat(accepted.getInputStream().readNBytes(3)).containsExactly(0, 10, -1);
        accepted.getOutputStream().write(new byte[] {13, 0});
      }
      assertThat(client.getInputStream().readAllBytes()).containsExactly(13, 0);
    }
  }

  @Test
  void a_port_that_is_closed_does_not_pass_for_open_through_netcat(@TempDir Path links)
      throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (Socket reserved = new Socket();
        ServerSocket open = new ServerSocket(0, 1, loopback);
        Tunnel tunnel = new Tunnel(ShellCommand.parse(Shells.busyBox(links)), 0)) {
      reserved.bind(new InetSocketAddress(loopback, 0));
      assertThat(tunnel.probe("127.0.0.1", reserved.getLocalPort()))
          .isNotEqualTo(Tunnel.Attempt.ACCEPTED);
      var attempt =
          CompletableFuture.supplyAsync(() -> tunnel.probe("127.0.0.1", open.getLocalPort()));
      open.accept().close();
      assertThat(attempt.join()).isEqualTo(Tunnel.Attempt.ACCEPTED);
    }
  }

  @Test
  void tunnel_tells_why_a_connection_failed() throws IOException {
    try (Socket reserved = new Socket();
        Tunnel tunnel = new Tunnel(ShellCommand.parse(Shells.PLAIN), 0)) {
      reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      assertThat(tunnel.probe("127.0.0.1", reserved.getLocalPort()))
          .isEqualTo(Tunnel.Attempt.REFUSED);
      assertThat(tunnel.failure("127.0.0.1", reserved.getLocalPort()).orElseThrow())
          .contains("refused");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void broken_link_is_named_and_hides_nothing_else(boolean busyBox) throws IOException {
    Path sound = file("a-0/x", 5);
    Files.createSymbolicLink(folder.resolve("b-0"), folder.resolve("gone"));
    try (ShellHost shell = host(busyBox)) {
      Host tree = shell.tree(folder);
      assertThat(tree.names(folder)).containsExactlyInAnyOrder("a-0", "b-0");
      assertThat(tree.stat(sound).orElseThrow().size()).isEqualTo(5);
      assertThatThrownBy(() -> tree.list(folder.resolve("b-0"))).isInstanceOf(IOException.class);
    }
  }

  @Test
  void error_of_find_counts_whatever_its_status(@TempDir Path bin) throws IOException {
    Files.createSymbolicLink(file("a-0/x", 5).resolveSibling("y"), folder.resolve("gone"));
    Path find =
        Files.writeString(bin.resolve("find"), "#!/bin/sh\nPATH=${PATH#*:}; find \"$@\"; exit 0\n");
    assertThat(find.toFile().setExecutable(true)).isTrue();
    try (ShellHost shell = host("env 'PATH=%s:%s'".formatted(bin, System.getenv("PATH")))) {
      assertThatThrownBy(() -> shell.tree(folder).list(folder.resolve("a-0")))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void refused_login_says_nothing_about_the_port_behind_it() {
    ShellCommand login = ShellCommand.parse("sh -c 'echo bastion: Connection refused >&2'");
    try (Tunnel tunnel = new Tunnel(login, 0)) {
      assertThat(tunnel.probe("127.0.0.1", 1)).isEqualTo(Tunnel.Attempt.FAILED);
    }
  }
}

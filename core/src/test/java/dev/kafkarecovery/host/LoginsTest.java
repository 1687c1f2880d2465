package dev.kafkarecovery.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.common.Backoff;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoginsTest {
  private static final int HOSTS = 30;

  /** Like sshd with MaxStartups 10: a login takes a slot for a while, or is dropped. */
  private static final String BASTION =
      """
      cd "$1"; shift
      for slot in 0 1 2 3 4 5 6 7 8 9; do
        if mkdir slot-$slot 2>/dev/null; then sleep 0.2; rmdir slot-$slot; exec env "$@"; fi
      done
      echo >>dropped
      echo 'kex_exchange_identification: read: Connection reset by peer' >&2
      exit 255
      """;

  @TempDir private Path folder;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void endThreads() {
    threads.shutdownNow();
  }

  @Test
  void thirty_hosts_behind_one_bastion_are_all_read_and_none_is_dropped() throws Exception {
    Path bastion = Files.writeString(folder.resolve("bastion"), BASTION);
    ShellCommand command = ShellCommand.parse("sh %s %s BROKER={id}".formatted(bastion, folder));
    try (BrokerShells shells = new BrokerShells()) {
      List<Future<Boolean>> reads = new ArrayList<>();
      for (int id = 0; id < HOSTS; id++) {
        Host host = shells.host(command.of(id, ""));
        reads.add(threads.submit(() -> host.stat(bastion).isPresent()));
      }
      for (Future<Boolean> read : reads) {
        assertThat(read.get()).isTrue();
      }
    }
    assertThat(folder.resolve("dropped")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "kex_exchange_identification: read: Connection reset by peer, 5",
    "Connection closed by 127.0.0.1 port 22, 5",
    "channel 0: open failed; Connection closed by UNKNOWN port 65535, 1",
    "Permission denied (publickey); Connection closed by UNKNOWN port 65535, 1",
    "connect to host b1 port 22: Connection refused, 1"
  })
  void only_a_dropped_login_is_repeated(String said, int attempts) throws IOException {
    Path count = folder.resolve("attempts");
    ShellCommand command =
        ShellCommand.parse("sh -c 'echo >>%s; echo \"%s\" >&2'".formatted(count, said));
    try (ShellPool pool = new ShellPool(command, new Logins(Duration.ZERO, Backoff.every(0)))) {
      assertThatThrownBy(pool::open).isInstanceOf(HostException.class);
    }
    assertThat(Files.readAllLines(count)).hasSize(attempts);
  }

  @Test
  void hosts_that_hang_do_not_keep_the_others_from_logging_in() throws InterruptedException {
    Logins logins = new Logins(Duration.ofMillis(1), Backoff.every(0));
    CountDownLatch begun = new CountDownLatch(HOSTS);
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    for (int host = 0; host < HOSTS; host++) {
      threads.execute(() ->
          logins.run(() -> {
            begun.countDown();
            return answer.join();
          }));
    }
    boolean allBegan = begun.await(30, TimeUnit.SECONDS);
    answer.complete(true);
    assertThat(allBegan).isTrue();
  }
}

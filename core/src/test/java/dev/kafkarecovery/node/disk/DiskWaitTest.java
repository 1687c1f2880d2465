package dev.kafkarecovery.node.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.common.Activity;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class DiskWaitTest {
  private static final Duration LIMIT = Duration.ofMillis(50);

  private final Activity work = new Activity();

  /** Gets its result at the fifth look, which is long after the limit. */
  private Future<String> slow(boolean bytesArrive) {
    return new CompletableFuture<>() {
      private int looks;

      @Override
      public String get(long time, TimeUnit unit) throws InterruptedException, TimeoutException {
        if (++looks == 5) {
          return "read";
        }
        unit.sleep(time);
        TimeoutException notYet = new TimeoutException();
        if (bytesArrive) {
          work.received(1);
        }
        throw notYet;
      }
    };
  }

  @Test
  void needed_disk_is_awaited_while_its_bytes_arrive() throws Exception {
    Future<String> result = slow(true);
    DiskWait wait = DiskWait.of(LIMIT.multipliedBy(6));
    work.alive();
    assertThat(wait.await(3, work, result)).isEqualTo("read");
  }

  @Test
  void silence_or_the_limit_of_the_operator_ends_the_wait() {
    assertThatThrownBy(() -> DiskWait.of(LIMIT).await(3, work, slow(false)))
        .isInstanceOf(TimeoutException.class);
    assertThatThrownBy(
            () -> DiskWait.of(Duration.ofHours(1)).endingAfter(LIMIT).await(3, work, slow(true)))
        .isInstanceOf(TimeoutException.class);
  }
}

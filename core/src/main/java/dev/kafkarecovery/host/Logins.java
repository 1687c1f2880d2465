package dev.kafkarecovery.host;

import dev.kafkarecovery.common.Backoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Spreads out logins that may all pass one bastion. By default, OpenSSH drops connections at random
 * once ten are logging in (MaxStartups).
 */
final class Logins {
  static final int AT_ONCE = 6;
  static final int ATTEMPTS = 5;

  private final Semaphore turns = new Semaphore(AT_ONCE, /* fair= */ true);
  private final Duration longestTurn;
  private final Backoff pauses;

  Logins() {
    this(Duration.ofSeconds(3), new Backoff(200, 1_600));
  }

  /**
   * @param longestTurn after which a login no longer holds up the others, since its host may be
   *     dead
   * @param pauses before a dropped login is repeated
   */
  Logins(Duration longestTurn, Backoff pauses) {
    this.longestTurn = longestTurn;
    this.pauses = pauses;
  }

  /** Logs in. Repeats only a dropped connection: a refused login could lock the account. */
  <T> T run(Supplier<T> login) {
    for (int attempt = 0; ; attempt++) {
      try {
        return inTurn(login);
      } catch (HostException e) {
        if (e.kind() != HostException.Kind.LOGIN_DROPPED || attempt + 1 == ATTEMPTS) {
          throw e;
        }
        try {
          Thread.sleep(pauses.after(attempt).toMillis());
        } catch (InterruptedException interrupted) {
          Thread.currentThread().interrupt();
          throw e;
        }
      }
    }
  }

  private <T> T inTurn(Supplier<T> login) {
    turns.acquireUninterruptibly();
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    var unused =
        ended
            .completeOnTimeout(true, longestTurn.toMillis(), TimeUnit.MILLISECONDS)
            .thenRun(turns::release);
    try {
      return login.get();
    } finally {
      ended.complete(true);
    }
  }
}

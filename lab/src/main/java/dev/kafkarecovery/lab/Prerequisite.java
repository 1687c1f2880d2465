package dev.kafkarecovery.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.opentest4j.TestAbortedException;

/**
 * What some tests need besides a JDK. Without it they are skipped, or fail if the system property
 * {@code recovery.ci} is true. For use in JUnit only.
 *
 * @param description what the machine must have
 * @param probe a shell command that succeeds if the machine has it
 */
public record Prerequisite(String description, String probe) {
  public static final Prerequisite BUSYBOX = new Prerequisite("busybox", "command -v busybox");
  public static final Prerequisite KCAT = new Prerequisite("kcat", "command -v kcat");
  public static final Prerequisite TMUX = new Prerequisite("tmux", "command -v tmux");
  public static final Prerequisite PROCPS =
      new Prerequisite("ps and pgrep", "command -v ps && command -v pgrep");
  public static final Prerequisite OPENSSH =
      new Prerequisite("OpenSSH's client and server", "command -v ssh && test -x /usr/sbin/sshd");
  public static final Prerequisite USER_NAMESPACES =
      new Prerequisite("user namespaces", "unshare --map-root-user --net --mount true");
  public static final Prerequisite ROOT =
      new Prerequisite(
          "root, namespaces and util-linux",
          "[ $(id -u) = 0 ] && unshare -mpf --mount-proc setpriv true");

  private static final Map<Prerequisite, Boolean> PROBED = new ConcurrentHashMap<>();

  /** Skips the calling test if this is missing. */
  public void require() {
    require(inCi());
  }

  void require(boolean inCi) {
    if (!isMet(inCi)) {
      throw new TestAbortedException("needs " + description);
    }
  }

  /** For a test that can leave out one of its checks. */
  public boolean isMet() {
    return isMet(inCi());
  }

  private boolean isMet(boolean inCi) {
    boolean met = PROBED.computeIfAbsent(this, Prerequisite::runProbe);
    if (!met && inCi) {
      throw new AssertionError("This test needs %s, and CI skips nothing.".formatted(description));
    }
    return met;
  }

  private static boolean inCi() {
    return Boolean.getBoolean("recovery.ci");
  }

  private boolean runProbe() {
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", probe)
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD);
    try {
      boolean met = shell.start().onExit().join().exitValue() == 0;
      if (!met) {
        System.out.println("Missing on this machine, so some tests cannot run: " + description);
      }
      return met;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

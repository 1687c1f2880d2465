package dev.kafkarecovery.host;

import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One {@code sh} behind a user's command. Each reply ends with a random mark, so neither a banner
 * nor a dropped connection can pass for a file's content. For one thread at a time.
 */
final class Shell implements AutoCloseable {
  /** For so long a shell may owe a reply without sending a byte. */
  static final Duration SILENCE =
      Duration.ofSeconds(Long.getLong("kafka.recovery.shell.timeout.s", 20));

  private static final int MAX_REPLY = 256 << 20;
  private static final int MAX_BANNER = 1 << 20;

  /** The length of standard error and the exit status, before the mark. */
  private static final int NUMBERS = 12;

  private static final ScheduledThreadPoolExecutor WATCHDOG = watchdog();

  /** What a script printed, and how it ended. */
  record Reply(ByteBuffer output, String errors, int status) {
    /** BusyBox's {@code find} gives only the status of the last command that it ran. */
    boolean failed() {
      return status != 0 || !errors.isEmpty();
    }

    String text() {
      return StandardCharsets.UTF_8.decode(output.duplicate()).toString();
    }
  }

  private final ShellCommand command;
  private final Process process;
  private final StderrTail stderr;
  private final String mark = UUID.randomUUID().toString();
  private final byte[] ending = (mark + "\n").getBytes(StandardCharsets.US_ASCII);
  private volatile Deadline patience = Deadline.after(SILENCE);
  private volatile boolean hung;
  private boolean ready;

  private Shell(ShellCommand command) {
    this.command = command;
    process =
        ChildProcesses.start(
            command, Stream.concat(command.executable().stream(), Stream.of("sh")).toList());
    stderr = new StderrTail(command, process);
  }

  private static ScheduledThreadPoolExecutor watchdog() {
    ScheduledThreadPoolExecutor timer =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = new Thread(task, "shell-watchdog");
              thread.setDaemon(true);
              return thread;
            });
    timer.setRemoveOnCancelPolicy(true);
    return timer;
  }

  /** Logs in, or throws a {@link HostException}. */
  static Shell open(ShellCommand command) {
    Shell shell = new Shell(command);
    try {
      var unused =
          shell.exchange(
              "LC_ALL=C TZ=UTC0; export LC_ALL TZ; exec 3>&1; " + shell.echoMark(), 0, MAX_BANNER);
    } catch (HostException e) {
      boolean dropped = !shell.hung && shell.stderr.connectionDropped();
      throw dropped
          ? new HostException(String.valueOf(e.getMessage()), HostException.Kind.LOGIN_DROPPED)
          : e;
    }
    shell.ready = true;
    return shell;
  }

  /** In two parts, so that a terminal's echo of the command is not taken for the reply. */
  private String echoMark() {
    return "printf '%%s%%s\\n' %s %s".formatted(mark.substring(0, 1), mark.substring(1));
  }

  /**
   * Runs a script in a subshell, without input.
   *
   * @param expected how many bytes it will probably print
   */
  Reply run(String script, int expected) {
    ByteBuffer all =
        exchange(
            "e=$( { %s\n} 2>&1 >&3 </dev/null ); s=$?; printf '%%s%%09d%%03d' \"$e\" ${#e} $s; %s"
                .formatted(script, echoMark()),
            expected,
            MAX_REPLY);
    DebugLog.log("process %d: round trip for %d bytes", process.pid(), all.limit());
    int end = all.limit() - NUMBERS;
    String numbers =
        end < 0 ? "" : StandardCharsets.US_ASCII.decode(all.slice(end, NUMBERS)).toString();
    int errors =
        numbers.matches("\\d+") ? Integer.parseInt(numbers.substring(0, 9)) : Integer.MAX_VALUE;
    if (errors > end) {
      throw failed("garbles what the shell prints; run it without a terminal (-t)");
    }
    return new Reply(
        all.slice(0, end - errors),
        StandardCharsets.UTF_8.decode(all.slice(end - errors, errors)).toString(),
        Integer.parseInt(numbers.substring(9)));
  }

  /** Turns the shell into a TCP connection; then only its streams are of use. */
  void connect(String host, int port) {
    connect(host, port, echoMark() + "; exec nc %s %d".formatted(host, port));
  }

  /** Returns only if the port accepts a connection. Only its exit status shows that of nc. */
  void probe(String host, int port) {
    connect(
        host,
        port,
        "nc -w 1 %s %d </dev/null >/dev/null || exit; ".formatted(host, port) + echoMark());
  }

  private void connect(String host, int port, String withNetcat) {
    ShellCommand.requireHostName(host);
    // BusyBox's cat holds replies back, since it locks the pipe while it waits.
    String relay =
        "exec 5<&0 4<>\"/dev/tcp/$0/$1\" || exit; "
            + echoMark()
            + "; dd bs=65536 <&4 2>/dev/null & a=$!; { dd bs=65536 <&5 >&4; kill $a; } >/dev/null 2>&1 & wait $a";
    try {
      var unused =
          exchange(
              ("exec 3>&-; if command -v bash >/dev/null; then exec bash -c %s %s %d;"
                      + " elif command -v nc >/dev/null; then %s;"
                      + " else echo 'the far side has neither bash nor nc' >&2; exit 1; fi")
                  .formatted(ShellCommand.quote(relay), host, port, withNetcat),
              0,
              MAX_BANNER);
    } catch (HostException e) {
      throw stderr.connectionRefused() ? HostException.refused("the connection was refused") : e;
    }
  }

  InputStream input() {
    return process.getInputStream();
  }

  OutputStream output() {
    return process.getOutputStream();
  }

  /** Everything up to the mark. */
  private ByteBuffer exchange(String line, int expected, int most) {
    patience = Deadline.after(SILENCE);
    ScheduledFuture<?> guard =
        WATCHDOG.scheduleWithFixedDelay(this::endIfHung, 1, 1, TimeUnit.SECONDS);
    try {
      output().write((line + "\n").getBytes(StandardCharsets.UTF_8));
      output().flush();
      byte[] bytes = new byte[expected + 1024];
      int length = 0;
      while (length < ending.length
          || !Arrays.equals(bytes, length - ending.length, length, ending, 0, ending.length)) {
        if (length > most) {
          throw failed("prints without end");
        }
        bytes = length < bytes.length ? bytes : Arrays.copyOf(bytes, 2 * length);
        int count = input().read(bytes, length, bytes.length - length);
        if (count < 0) {
          throw ended();
        }
        length += count;
        Activity.current().received(count);
        patience = Deadline.after(SILENCE);
        if (!ready
            && new String(bytes, 0, length, StandardCharsets.ISO_8859_1).contains(mark + "\r")) {
          throw failed("gives a terminal, which changes the data; remove -t");
        }
      }
      return ByteBuffer.wrap(bytes, 0, length - ending.length);
    } catch (IOException e) {
      throw ended();
    } finally {
      guard.cancel(/* mayInterruptIfRunning= */ false);
    }
  }

  private void endIfHung() {
    if (patience.passed()) {
      hung = true;
      close();
    }
  }

  private HostException ended() {
    String said = stderr.line();
    if (hung) {
      return failed(
          "did not answer within %d s%s"
              .formatted(
                  SILENCE.toSeconds(),
                  ready
                      ? ""
                      : ": the host hangs, or the command waits for a password"
                          + (said.isEmpty() ? "" : " (%s)".formatted(said))));
    }
    if (said.isEmpty()) {
      return failed(
          ready
              ? "lost its connection"
              : "ended without giving a shell; it must pass standard input on, as with kubectl exec -i");
    }
    boolean login =
        !ready
            && said.matches(
                "(?i).*(password|passphrase|permission denied \\(|host key|a terminal is).*");
    return failed(
        "failed: "
            + said
            + (login
                ? ". It must work without a prompt: run it once by hand, and use a key, an agent or sudo -n"
                : ""));
  }

  private HostException failed(String clause) {
    DebugLog.log("process %d: %s %s", process.pid(), command, clause);
    close();
    return new HostException(command + " " + clause);
  }

  boolean alive() {
    return process.isAlive();
  }

  @Override
  public void close() {
    ChildProcesses.end(process);
  }
}

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs a command, and delays its input and its output. Arguments: milliseconds, the command. */
final class Delay {
  private Delay() {}

  public static void main(String[] arguments) throws Exception {
    long delay = Long.parseLong(arguments[0]);
    Process process = new ProcessBuilder(List.of(arguments).subList(1, arguments.length)).start();
    new Thread(() -> copy(System.in, process.getOutputStream(), delay)).start();
    copy(process.getInputStream(), System.out, delay);
  }

  private static void copy(InputStream from, OutputStream to, long delay) {
    ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor();
    byte[] buffer = new byte[64 * 1024];
    try {
      for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
        byte[] bytes = Arrays.copyOf(buffer, count);
        var unused =
            later.schedule(
                () -> {
                  to.write(bytes);
                  to.flush();
                  return null;
                },
                delay,
                TimeUnit.MILLISECONDS);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      var unused = later.schedule(() -> System.exit(0), delay, TimeUnit.MILLISECONDS);
    }
  }
}

package dev.kafkarecovery.incident;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cli.JsonDocument;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Runs a script of {@code bin/} as a user would, in a process of its own without a terminal. */
final class Tool {
  static final Path BIN = Path.of(System.getProperty("recovery.home", ".."), "bin");
  private static final long LIMIT_SECONDS = 240;

  /** How a tool ended. */
  record Run(int status, String out, String err) {
    JsonNode json() {
      return JsonDocument.read(out);
    }
  }

  /** A tool that runs. */
  record Running(Process process, Path out, Path err) {
    Run await() throws Exception {
      if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
        String command = process.info().commandLine().orElse("");
        process.destroyForcibly();
        throw new AssertionError(
            "still running: %s%n%s%s"
                .formatted(command, Files.readString(out), Files.readString(err)));
      }
      // Whether a command shows progress depends on the speed of the machine.
      String messages =
          Files.readString(err)
              .replaceAll(
                  "(?m)^(Reading|Saving|Searching|Verifying|Checking the|Comparing the) .* \\.\\.\\.\n",
                  "");
      return new Run(process.exitValue(), Files.readString(out), messages);
    }

    /** Waits until something holds; false if the tool ended before. */
    boolean awaitWhileRunning(BooleanSupplier wanted) throws InterruptedException {
      while (!wanted.getAsBoolean()) {
        if (process.waitFor(1, TimeUnit.MILLISECONDS)) {
          return false;
        }
      }
      return true;
    }
  }

  private Tool() {}

  static Run run(Path folder, String script, String... arguments) throws Exception {
    return start(folder, script, arguments).await();
  }

  /**
   * @param folder takes what it prints, and its state
   */
  static Running start(Path folder, String script, String... arguments) throws IOException {
    return start(folder, List.of(), script, arguments);
  }

  /** The same behind a command that runs its arguments. */
  static Running start(Path folder, List<String> wrapper, String script, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>(wrapper);
    command.add(BIN.resolve(script).toString());
    command.addAll(List.of(arguments));
    Path out = Files.createTempFile(folder, "out", ".txt");
    Path err = Files.createTempFile(folder, "err", ".txt");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectInput(new File("/dev/null"))
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().put("XDG_STATE_HOME", folder.toString());
    builder.environment().put("XDG_CONFIG_HOME", folder.toString());
    // Tests read printed commands as they appear in the root of a checkout.
    builder
        .environment()
        .merge("KAFKA_RECOVERY_OPTS", "-Drecovery.bin=bin", (given, added) -> given + " " + added);
    return new Running(builder.start(), out, err);
  }

  /** What a file holds by now; nothing if there is none. */
  static String text(Path file) {
    try {
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** A printed command, with {@code --yes} if its verb would ask. */
  static String confirmed(String command) {
    return command.matches("(bin/kafka-recovery )?(elect|apply|repair|restore) .*")
        ? command + " --yes"
        : command;
  }
}

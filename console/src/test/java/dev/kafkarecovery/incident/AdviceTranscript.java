package dev.kafkarecovery.incident;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The file that tells what happened in one incident, and the commands that it records. */
final class AdviceTranscript {
  private static final long LIMIT_SECONDS = 600;

  private final Path file;
  private final long began = System.nanoTime();

  AdviceTranscript(Path file) throws IOException {
    this.file = Files.writeString(file, "");
  }

  double seconds() {
    return (System.nanoTime() - began) / 1e9;
  }

  void note(String text) {
    try {
      Files.writeString(
          file, "[%5.1f s] %s%n".formatted(seconds(), text.strip()), StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a command and records its title and its result. */
  Tool.Run run(String title, List<String> command, Map<String, String> variables) throws Exception {
    note(title);
    Tool.Run run = runUnrecorded(command, variables);
    note("exit status %d%n%s%s".formatted(run.status(), run.out(), run.err()));
    return run;
  }

  static Tool.Run runUnrecorded(List<String> command, Map<String, String> variables)
      throws Exception {
    Path out = Files.createTempFile("advice", ".out");
    Path err = Files.createTempFile("advice", ".err");
    try {
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .redirectInput(new File("/dev/null"))
              .redirectOutput(out.toFile())
              .redirectError(err.toFile());
      builder.environment().putAll(variables);
      Process process = builder.start();
      if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        throw new AssertionError("still running: " + command);
      }
      return new Tool.Run(process.exitValue(), Files.readString(out), Files.readString(err));
    } finally {
      Files.delete(out);
      Files.delete(err);
    }
  }
}

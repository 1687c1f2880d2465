package dev.kafkarecovery.host;

import dev.kafkarecovery.lab.Prerequisite;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Commands that give a shell on this machine. */
public final class Shells {
  /** With the system's utilities. */
  public static final String PLAIN = "env";

  private Shells() {}

  /**
   * With nothing but BusyBox, whose links are made in this directory. Skips the test without it.
   */
  public static String busyBox(Path directory) throws IOException {
    Prerequisite.BUSYBOX.require();
    Path program =
        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .map(folder -> Path.of(folder, "busybox"))
            .filter(Files::isExecutable)
            .findFirst()
            .orElseThrow();
    // JUnit warns of every link that leaves a temporary directory.
    Path copy = Files.createDirectories(directory).resolve("busybox");
    if (!Files.exists(copy)) {
      Files.copy(program, copy);
    }
    for (String name :
        List.of("sh", "ls", "find", "stat", "head", "tail", "dd", "cat", "date", "nc")) {
      if (!Files.exists(directory.resolve(name))) {
        Files.createSymbolicLink(directory.resolve(name), copy);
      }
    }
    return "env PATH=" + directory;
  }

  /** The same command for every broker. */
  public static BrokerShells of(String command) {
    BrokerShells shells = new BrokerShells();
    shells.use(PerBroker.parse(List.of(command)));
    return shells;
  }
}

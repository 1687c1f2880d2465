package dev.kafkarecovery.host;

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

  /** With nothing but BusyBox, whose links are made in this directory. */
  public static String busyBox(Path directory) throws IOException {
    Path program =
        Stream.of("/bin/busybox", "/usr/bin/busybox")
            .map(Path::of)
            .filter(Files::exists)
            .findFirst()
            .orElseThrow(() -> new AssertionError("install busybox"));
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

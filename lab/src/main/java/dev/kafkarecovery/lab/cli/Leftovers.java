package dev.kafkarecovery.lab.cli;

import com.sun.security.auth.module.UnixSystem;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Makes room for a new lab where an earlier one has stopped. */
final class Leftovers {
  private Leftovers() {}

  /** Deletes the lab in a folder, unless it runs or is another user's. */
  static void clear(Path dir) {
    if (!Lab.existsIn(dir)) {
      return;
    }
    if (!isOwn(dir)) {
      throw new LabException.Usage(
          "The lab in %s is another user's; use a folder of your own, for example with TMPDIR."
              .formatted(dir));
    }
    Lab left = Lab.attach(dir);
    if (left.isRunning()) {
      throw new LabException.Usage(
          "A lab is running in %s already; end it first: %s".formatted(dir, DownCommand.line(dir)));
    }
    left.destroy();
  }

  private static boolean isOwn(Path dir) {
    try {
      return ((Number) Files.getAttribute(dir, "unix:uid")).longValue()
          == new UnixSystem().getUid();
    } catch (IOException e) {
      throw new LabException("Cannot read the owner of " + dir + ": " + e + ".", e);
    }
  }
}

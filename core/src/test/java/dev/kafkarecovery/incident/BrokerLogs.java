package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.Lab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** What the brokers of a lab have logged. */
public final class BrokerLogs {
  private BrokerLogs() {}

  /** Whether a follower has stopped fetching this partition after an error. */
  public static boolean followerFailed(Lab lab, String partition) {
    try (Stream<Path> logs = Files.find(lab.dir(), 2, (file, any) -> file.endsWith("server.log"))) {
      for (Path log : logs.toList()) {
        if (Files.readString(log, StandardCharsets.ISO_8859_1)
            .contains("while processing data for partition " + partition + " at offset")) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.Await;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;

/**
 * Ends once a stock client hears from the quorum's leader. Arguments: the bootstrap servers, and
 * optionally a file with a login.
 */
final class QuorumWait {
  private QuorumWait() {}

  public static void main(String[] arguments) throws Exception {
    Properties settings = new Properties();
    if (arguments.length > 1) {
      settings.load(new StringReader(Files.readString(Path.of(arguments[1]))));
    }
    settings.setProperty("bootstrap.servers", arguments[0]);
    try (Admin admin = Admin.create(settings)) {
      Await.until(
          "a leader of the quorum",
          Duration.ofSeconds(60),
          () ->
              admin
                  .describeMetadataQuorum()
                  .quorumInfo()
                  .toCompletionStage()
                  .handle((quorum, failure) -> failure == null)
                  .toCompletableFuture()
                  .join());
    }
  }
}

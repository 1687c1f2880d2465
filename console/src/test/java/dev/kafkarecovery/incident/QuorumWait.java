package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.Await;
import java.time.Duration;
import org.apache.kafka.clients.admin.Admin;

/**
 * Ends once a stock client hears from the quorum's leader. Arguments: the bootstrap servers, and
 * optionally a file with a login.
 */
final class QuorumWait {
  private QuorumWait() {}

  public static void main(String[] arguments) throws Exception {

    try (Admin admin = Admin.create(RecordCount.settings(arguments))) {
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

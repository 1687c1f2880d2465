package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.kafka.MetadataReader.ClusterMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Topics that the user may not describe. Brokers leave them out of the metadata without a word, so
 * what is shown may not be all. The brokers' log directories name them to whoever may describe the
 * cluster.
 */
final class HiddenTopics {
  /**
   * A broker that is silent for so long is not waited for: others know most of the topics, too. The
   * time includes a new tunnel, TLS and a login.
   */
  private static final Duration LIMIT = Duration.ofSeconds(5);

  /** While nothing is offline, or topics seem hidden, the answer is read again after so long. */
  private static final Duration AGE = Duration.ofMinutes(1);

  /** Nobody has this topic. Who may not describe it may not see others, too. */
  private static final String NO_TOPIC = "kafka-recovery-console.no-such-topic";

  /** So many hidden topics are reported by name. */
  private static final int NAMED = 3;

  private static final String UNCHECKED = "permissions could not be checked: ";

  private final BrokerClient brokers;

  /** The last answer: reading it is costly, and rights rarely change. */
  private @Nullable CompletableFuture<Optional<MissingEvidence>> last;

  private long lastNanos;

  HiddenTopics(BrokerClient brokers) {
    this.brokers = brokers;
  }

  /**
   * What is hidden, or why that is not known; empty if nothing is.
   *
   * @param renew whether an old answer is read again
   */
  synchronized CompletableFuture<Optional<MissingEvidence>> gap(
      ClusterMetadata seen, boolean renew) {
    CompletableFuture<Optional<MissingEvidence>> answer = last;
    boolean hidden = answer != null && answer.isDone() && answer.join().isPresent();
    if (answer == null || ((renew || hidden) && System.nanoTime() - lastNanos > AGE.toNanos())) {
      lastNanos = System.nanoTime();
      answer = CompletableFuture.supplyAsync(() -> read(seen));
      last = answer;
    }
    return answer;
  }

  private Optional<MissingEvidence> read(ClusterMetadata seen) {
    try {
      if (hidesNothing(seen)) {
        return Optional.empty();
      }
      Deadline soon = Deadline.after(LIMIT);
      var answers =
          brokers.askAll(
              seen.liveNodes(),
              id -> broker -> new PermissionReader(broker, soon).topicsOnDisk(),
              soon);
      Set<String> unseen = new TreeSet<>();
      answers.values().forEach(answer -> answer.asOptional().ifPresent(unseen::addAll));
      unseen.removeAll(seen.topics());
      Set<String> named = new TreeSet<>(unseen);
      if (answers.values().stream().anyMatch(answer -> !answer.isKnown())
          || answers.size() < seen.brokers().size()) {
        // The others can have topics of which nobody else has a replica.
        named.add(NO_TOPIC);
      }
      Deadline next = Deadline.after(LIMIT);
      brokers.prefer(seen.source());
      // Asked for by name: one that was made or deleted in between is not hidden.
      List<String> refused =
          named.isEmpty()
              ? new ArrayList<>()
              : new ArrayList<>(
                  // The first question took all its time if a broker is not responding.
                  brokers.askAny(
                      broker -> new PermissionReader(broker, next).refused(named), next));
      if (refused.remove(NO_TOPIC) && refused.isEmpty()) {
        return gap("missing DESCRIBE permission on all topics, and not all brokers are up");
      }
      if (!refused.isEmpty()) {
        return gap(
            "missing DESCRIBE permission on %d topics: %s%s"
                .formatted(
                    refused.size(),
                    String.join(", ", refused.subList(0, Math.min(NAMED, refused.size()))),
                    refused.size() > NAMED ? ", ..." : ""));
      }
      if (answers.isEmpty() || (seen.topics().isEmpty() && !unseen.isEmpty())) {
        // With ZooKeeper a broker answers before the controller has told it anything.
        return gap("the responding broker has no cluster metadata yet");
      }
      return answers.values().stream().anyMatch(Observed::isKnown)
          ? Optional.empty()
          : answers.values().stream()
              .flatMap(answer -> answer.why().stream())
              .findFirst()
              .flatMap(why ->
                  gap((why.reason() == Reason.NOT_AUTHORIZED ? "" : UNCHECKED) + why.detail()));
    } catch (ClusterException e) {
      return gap(UNCHECKED + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return gap(UNCHECKED + "interrupted");
    }
  }

  /** Without an authorizer the metadata is complete, and no broker has to list all its logs. */
  private boolean hidesNothing(ClusterMetadata seen) throws InterruptedException {
    Deadline soon = Deadline.after(LIMIT);
    return !seen.topics().isEmpty()
        && !seen.liveNodes().isEmpty()
        && BrokerClient.await(
                brokers.ask(
                    seen.source(),
                    broker -> new PermissionReader(broker, soon).lacksAuthorizer(NO_TOPIC)),
                soon)
            .asOptional()
            .orElse(false);
  }

  private static Optional<MissingEvidence> gap(String detail) {
    return Optional.of(new MissingEvidence(MissingEvidence.Kind.HIDDEN_TOPICS, "", detail));
  }
}

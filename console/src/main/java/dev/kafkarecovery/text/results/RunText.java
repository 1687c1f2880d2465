package dev.kafkarecovery.text.results;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.NotStartedException;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.operation.election.ExecutionListener.Phase;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.Notice;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The progress and outcome of a run, in the tools and the console. */
public final class RunText {
  public static final String BEING_ELECTED = "being elected";
  public static final String FAILED_EARLIER = "failed earlier; cause gone";
  public static final String RESULT_UNKNOWN = "the command ended before this was known";
  public static final String NOT_CONFIRMED = "Not confirmed; nothing was sent.";
  public static final String NOTHING_TO_SEND = "Nothing can be sent";
  public static final Notice BEST_EFFORT =
      new Notice(
          "Records that cannot be saved are lost too",
          "With --elect-without-salvage, a failed salvage does not stop an election.",
          List.of());
  public static final String VERIFYING = "has a leader; being verified";
  public static final String NOT_VERIFIED = "elected, but the leader did not respond in time";
  public static final String INTERRUPTED = "The run was interrupted. Check these partitions again.";
  public static final String CHECKING_CLIENTS = "Checking consumer groups and transactions ...";

  private RunText() {}

  public static String nothingSent(RuntimeException failure) {
    return "Nothing was sent: " + cause(failure);
  }

  /** What an exception that nothing was prepared for says. */
  private static String unexpected(RuntimeException failure) {
    return "unexpected failure, %s: %s"
        .formatted(failure.getClass().getSimpleName(), failure.getMessage());
  }

  /** The cause of a failure, as a clause. */
  public static String cause(RuntimeException failure) {
    return failure instanceof NotStartedException
            || failure instanceof ClusterException
            || failure instanceof FileException
            || failure instanceof SalvageException
            || failure instanceof UncheckedIOException
        ? String.valueOf(failure.getMessage())
        : unexpected(failure);
  }

  /** For an operation that ended without a result. */
  public static String brokenOff(RuntimeException failure) {
    return failure instanceof NotStartedException
        ? nothingSent(failure)
        : "It broke off (%s). Part of it may be done: check, then run it again."
            .formatted(cause(failure));
  }

  public static String waiting(Duration limit, int partitions) {
    return "Waiting at most %s for the in-sync replicas of %s. Brokers named with --lost-brokers are not waited for."
        .formatted(Words.duration(limit), Words.count(partitions, "partition"));
  }

  public static String stillOffline(TopicPartition id) {
    return id + ": did not come back online, and no replica can be elected";
  }

  public static String salvaged(Path directory) {
    return "salvaged records: " + Verb.SAVED_LIST.command(Words.path(directory));
  }

  /** For partitions that were selected and have nobody to elect. */
  public static Notice withoutCandidate(List<TopicPartition> ids) {
    return new Notice(
        "%s left out: no replica can be elected".formatted(Words.number(ids.size())),
        "No replica of these partitions is live and readable, or they are being elected or have a leader by now. The list of steps says what to do.",
        ids);
  }

  /** A partition's failure, and whether its cause is gone. */
  public static String lastElection(ElectionResult failure, boolean past) {
    return past
        ? "The last election failed (%s). That cause is gone: review it again."
            .formatted(ResultText.cause(failure))
        : "Last election: %s."
            .formatted(
                failure.newlyUnread().isEmpty()
                    ? ResultText.clause(failure)
                    : ResultText.cause(failure));
  }

  public static String step(Phase step) {
    return switch (step) {
      case CHECKING -> "Rechecking the partitions ...";
      case SAVING_RECORDS -> "Saving records ...";
      case WAITING -> "Waiting for brokers that are starting ...";
      case ELECTING -> "Electing ...";
      case VERIFYING -> "Waiting for the new leaders to respond ...";
    };
  }

  /** The progress of a run. The table can show a new leader before the run has verified it. */
  public static String verified(int results, int elections) {
    return "Results verified so far: %s of %s."
        .formatted(Words.number(results), Words.number(elections));
  }

  /** {@code 12 elected, 4 failed}. */
  public static String outcomes(
      Map<ResultCode.Outcome, Integer> counts, ElectionProposal proposal) {
    String done = proposal.newReplicas().isEmpty() ? "elected" : "created";
    Map<String, Integer> named = new LinkedHashMap<>(Map.of(done, 0));
    for (var count : counts.entrySet()) {
      String name =
          switch (count.getKey()) {
            case ELECTED -> done;
            case NOT_NEEDED -> "had a leader";
            case UNKNOWN -> "unverified";
            default -> "failed";
          };
      named.merge(name, count.getValue(), Integer::sum);
    }
    List<String> parts = new ArrayList<>();
    named.forEach((name, count) -> parts.add(Words.number(count) + " " + name));
    return String.join(", ", parts);
  }

  public static String totals(RecoveryReport report, ElectionProposal proposal) {
    return "Last run: %s.".formatted(ResultText.totals(report, proposal));
  }

  public static String allRuns(long elected, int runs) {
    return "This console elected %s in %s."
        .formatted(Words.count(elected, "leader"), Words.count(runs, "run"));
  }

  /** A dry run's finding for a partition that is waited for and has no allowed election. */
  public static String onlyByWaiting(TopicPartition id) {
    return id + ": stays offline unless its broker returns during the wait";
  }

  /** The first words of a command that changes something. */
  public static String cluster(String name, String id) {
    return "Cluster: " + (name.isEmpty() ? id : "%s (%s)".formatted(name, id));
  }
}

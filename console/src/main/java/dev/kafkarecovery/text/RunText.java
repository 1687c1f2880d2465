package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.execute.ExecutionListener.Step;
import dev.kafkarecovery.execute.RecoveryReport;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.workflow.NotStartedException;
import dev.kafkarecovery.workflow.election.Proposal;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The progress and outcome of a run, in the tools and the console. */
public final class RunText {
  public static final String BEING_ELECTED = "being elected";
  public static final String FAILED_EARLIER = "failed earlier; cause gone";
  public static final String RESULT_UNKNOWN = "the command ended before this was known";
  public static final String NOT_CONFIRMED = "Not confirmed; nothing was sent.";
  public static final String NOTHING_TO_SEND = "Nothing can be sent";
  public static final String FINISHED = "The run has finished: l shows the report.";
  public static final String CONTINUES =
      "The run continues if you go back. Press l there for the report.";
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
    return "salvaged records: " + Program.SALVAGE.command("list " + Words.path(directory));
  }

  /** For partitions that were selected and have nobody to elect. */
  public static Notice withoutCandidate(List<TopicPartition> ids) {
    return new Notice(
        "%s left out: no replica can be elected".formatted(Words.number(ids.size())),
        "No replica of these partitions is live and readable, or they are being elected already. Their rows show the next step.",
        ids);
  }

  /** A partition's failure, and whether its cause is gone. */
  public static String lastElection(ElectionResult failure, boolean past) {
    return past
        ? "The last election failed (%s). That cause is gone: review it again."
            .formatted(ResultText.cause(failure))
        : "Last election: %s.".formatted(ResultText.clause(failure));
  }

  public static String running(Proposal proposal) {
    int count = proposal.plan().elections().size();
    return proposal.newReplicas().isEmpty()
        ? "Electing " + Words.count(count, "leader")
        : "Recreating " + Words.count(count, "partition");
  }

  public static String finished(int offline) {
    return offline == 0
        ? "Run finished"
        : "Run finished; %s still offline".formatted(Words.count(offline, "partition"));
  }

  public static String step(Step step) {
    return switch (step) {
      case CHECKING -> "Rechecking the partitions ...";
      case SAVING_RECORDS -> "Salvaging the records that will be truncated ...";
      case WAITING -> "Waiting for brokers that are starting ...";
      case ELECTING -> "Electing ...";
      case VERIFYING -> "Waiting for the new leaders to respond ...";
    };
  }

  public static String progress(int done, int total) {
    return "Done: %s of %s.".formatted(Words.number(done), Words.number(total));
  }

  public static String totals(RecoveryReport report, Proposal proposal) {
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

package dev.kafkarecovery.text.nodes;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterException.Attempt;
import dev.kafkarecovery.cluster.ClusterException.Result;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Why the cluster cannot be seen. */
public final class ConnectionText {
  private ConnectionText() {}

  /** One line, however many addresses were tried. */
  public static String summary(ClusterException failure) {
    List<Attempt> attempts = failure.attempts();
    if (attempts.isEmpty()) {
      return String.valueOf(failure.getMessage());
    }
    return "No broker answers: %s (d shows details)".formatted(results(attempts));
  }

  /** The same while silent brokers may only be slow. */
  public static String soFar(ClusterException failure) {
    return "No answer yet: %s. The brokers or this machine may only be slow. If they are down, press f before you start any: a start can truncate records."
        .formatted(results(failure.attempts()));
  }

  private static String results(List<Attempt> attempts) {
    Map<Result, Integer> counts = new EnumMap<>(Result.class);
    attempts.forEach(attempt -> counts.merge(attempt.result(), 1, Integer::sum));
    String total = counts.size() == 1 ? " of " + attempts.size() : "";
    List<String> parts = new ArrayList<>();
    counts.forEach((result, count) -> parts.add(count + total + " " + verb(result, count == 1)));
    return String.join(", ", parts);
  }

  private static String verb(Result result, boolean single) {
    return switch (result) {
      case REFUSED -> (single ? "refuses" : "refuse") + " connections";
      case NO_CONNECTION -> "cannot be reached";
      case NO_RESPONSE -> (single ? "does" : "do") + " not respond";
      case LOGIN_REJECTED -> (single ? "rejects" : "reject") + " the login";
      case FAILED -> (single ? "fails" : "fail") + " with an error";
    };
  }

  /**
   * The first reason that the summary does not give. It may be a mistake in the options.
   *
   * @param closedPortsExplained whether the brokers are known to be stopped, or one to load its
   *     logs
   */
  public static Optional<String> firstReason(
      ClusterException failure, boolean closedPortsExplained) {
    return failure.attempts().stream()
        .filter(attempt -> !closedPortsExplained || attempt.result() != Result.NO_CONNECTION)
        .filter(
            attempt -> attempt.result() != Result.REFUSED && attempt.result() != Result.NO_RESPONSE)
        .findFirst()
        .map(ConnectionText::line);
  }

  /** Each address with its reason. */
  public static List<String> details(ClusterException failure) {
    if (failure.attempts().isEmpty()) {
      return List.of(String.valueOf(failure.getMessage()));
    }
    List<String> lines = new ArrayList<>();
    lines.add("No answer so far. The console keeps trying these addresses:");
    failure.attempts().forEach(attempt -> lines.add("- " + line(attempt)));
    return List.copyOf(lines);
  }

  private static String line(Attempt attempt) {
    return attempt.detail().contains(attempt.address())
        ? Words.capital(attempt.detail())
        : attempt.address() + ": " + attempt.detail();
  }
}

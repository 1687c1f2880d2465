package dev.kafkarecovery.node.log;

import dev.kafkarecovery.node.causes.Cause;
import dev.kafkarecovery.node.causes.Cause.Trait;
import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.node.causes.LoggedFault;
import dev.kafkarecovery.node.causes.MissingTopicId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the {@link Causes} in the lines of a broker's log. */
final class StartSigns {
  private StartSigns() {}

  static Optional<LoggedFault> in(LogLine line) {
    for (Cause cause : Causes.ALL) {
      Optional<LoggedFault> found = cause.in(line.text(), line::contains, LogSecrets::shown);
      if (found.isPresent()) {
        return found.map(sign -> LogSecrets.inPath(sign.path()) ? sign.withPath("") : sign);
      }
    }
    return Optional.empty();
  }

  /** Without those that the broker outlived by trying again. */
  static List<LoggedFault> fatal(List<LoggedFault> signs) {
    boolean gaveUpRetrying =
        signs.stream().anyMatch(sign -> sign.cause().equals(Causes.NO_QUORUM) && !sign.retried());
    return causes(signs.stream().filter(sign -> gaveUpRetrying || !sign.retried()).toList());
  }

  /** Each cause once for each path, without those that only follow from others. */
  static List<LoggedFault> causes(List<LoggedFault> signs) {
    Set<Cause> seen = new HashSet<>();
    Set<Cause> withPath = new HashSet<>();
    for (LoggedFault sign : signs) {
      seen.add(sign.cause());
      if (!sign.path().isEmpty()) {
        withPath.add(sign.cause());
      }
    }
    boolean readingBroken = seen.stream().anyMatch(cause -> cause.is(Trait.BREAKS_READING));
    List<LoggedFault> causes = new ArrayList<>();
    Set<String> named = new HashSet<>();
    for (LoggedFault sign : signs) {
      // The controller gets as far as failing only once the last session has expired.
      boolean expired = sign.cause().equals(Causes.ID_IN_USE) && seen.contains(Causes.REGISTRATION);
      boolean notToBlame = readingBroken && sign.cause().is(Trait.BLAMES_FILE);
      boolean lessPrecise = sign.path().isEmpty() && withPath.contains(sign.cause());
      if (!expired && !notToBlame && !lessPrecise && named.add(sign.cause() + sign.path())) {
        causes.add(sign);
      }
    }
    causes.sort(Comparator.comparingInt(sign -> Causes.ALL.indexOf(sign.cause())));
    boolean allSideEffects = causes.stream().allMatch(sign -> sign.cause().is(Trait.SIDE_EFFECT));
    if (allSideEffects) {
      return causes.stream().limit(1).toList();
    }
    causes.removeIf(sign -> sign.cause().is(Trait.SIDE_EFFECT));
    return List.copyOf(causes);
  }

  /** For a log that could not be loaded because its partition.metadata ends too early. */
  static LoggedFault shortPartitionMetadata(String folder, String line) {
    return new LoggedFault(
        MissingTopicId.CAUSE,
        folder.isEmpty() ? "" : folder + "/partition.metadata",
        LogSecrets.shown(line),
        Cause.Weight.LASTING);
  }
}

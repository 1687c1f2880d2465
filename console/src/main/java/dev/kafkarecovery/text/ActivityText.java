package dev.kafkarecovery.text;

import dev.kafkarecovery.common.Activity;
import java.time.Duration;
import java.util.List;

/** The progress of long work, the same in the console and on standard error. */
public final class ActivityText {
  /** An estimate from a shorter time would jump about. */
  private static final Duration STEADY = Duration.ofSeconds(3);

  private ActivityText() {}

  /** A line for each activity that has taken long. */
  public static List<String> lines() {
    return Activity.shown().stream().map(ActivityText::line).toList();
  }

  static String line(Activity.Progress progress) {
    if (progress.share().isEmpty()) {
      return progress.title()
          + (progress.bytes() == 0 ? "" : ": " + Words.size(progress.bytes()) + " so far")
          + " ...";
    }
    Activity.Share share = progress.share().get();
    String done =
        share.unit().equals(Activity.Share.BYTES)
            ? "%s of about %s".formatted(Words.size(share.done()), Words.size(share.total()))
            : "%s of %s %s"
                .formatted(Words.number(share.done()), Words.number(share.total()), share.unit());
    if (share.done() > 0 && share.elapsed().compareTo(STEADY) >= 0) {
      Duration left =
          share.elapsed().multipliedBy(share.total() - share.done()).dividedBy(share.done());
      done += ", about %s left".formatted(Words.duration(left));
    }
    return "%s: %s ...".formatted(progress.title(), done);
  }
}

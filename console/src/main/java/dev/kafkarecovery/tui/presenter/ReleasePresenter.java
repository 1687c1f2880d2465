package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.salvage.LeaderVerification;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.records.ReleaseText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.tui.widget.QuestionScreen;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Offers to verify the leaders before the volume of a lost broker is released. */
final class ReleasePresenter {
  private static final String KEY = "VERIFY_LEADERS";

  /** A verification with its words, which are made in the background. */
  record Offer(LeaderVerification verification, String size, String reason) {
    Offer(LeaderVerification verification) {
      this(verification, Words.size(verification.bytes()), ReleaseText.offer(verification));
    }

    String title() {
      return "Verify leaders before releasing volumes";
    }
  }

  private record Running(Offer offer, AtomicBoolean stop) {}

  private final ConsoleContext console;
  private final Operations operations;
  private final Runnable compareAgain;

  private Optional<Running> running = Optional.empty();

  ReleasePresenter(ConsoleContext console, Operations operations, Runnable compareAgain) {
    this.console = console;
    this.operations = operations;
    this.compareAgain = compareAgain;
  }

  List<StepRow> rows(Optional<Offer> offered) {
    if (running.isPresent()) {
      Running run = running.get();
      return List.of(
          row(
              run.offer(),
              StepRow.State.RUNNING,
              "STOP verifying? The next verification begins with the log that is being read.",
              () -> run.stop().set(true)));
    }
    return offered.stream()
        .map(offer ->
            row(
                offer,
                StepRow.State.OPTIONAL,
                offer.reason() + " Read them now?",
                () -> start(offer)))
        .toList();
  }

  private StepRow row(Offer offer, StepRow.State state, String question, Runnable yes) {
    return StepRow.of(
            KEY, state, offer.title(), "reads about " + offer.size(), List.of(offer.reason()))
        .reviewedBy(() -> console.app().open(new QuestionScreen(console.app(), question, yes)));
  }

  private void start(Offer offer) {
    AtomicBoolean stop = new AtomicBoolean();
    running = Optional.of(new Running(offer, stop));
    RecoveryContext context = console.context();
    console
        .jobs()
        .start(
            () ->
                offer
                    .verification()
                    .refreshed(context)
                    .run(context, () -> stop.get() || operations.stopped()),
            found -> {
              List<String> details = new ArrayList<>(ReleaseText.holes(found));
              details.addAll(ReleaseText.failures(found));
              details.addAll(ReleaseText.remarks(found));
              // A read-only console cannot journal a hole, so no save would include it.
              boolean remembered = found.holes().isEmpty() || context.readOnly().isEmpty();
              ended(
                  offer,
                  found.failed().isEmpty() && remembered,
                  ReleaseText.outcome(found),
                  details);
            },
            failure -> ended(offer, /* complete= */ false, RunText.cause(failure), List.of()));
  }

  private void ended(Offer offer, boolean complete, String outcome, List<String> details) {
    running = Optional.empty();

    operations.finish(
        complete ? StepRow.State.FINISHED : StepRow.State.FAILED, offer.title(), outcome, details);
    compareAgain.run();
  }
}

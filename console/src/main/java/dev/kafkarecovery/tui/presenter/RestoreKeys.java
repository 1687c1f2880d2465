package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.operation.salvage.RestoreProposal;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.restore.RestoreOptions;
import dev.kafkarecovery.salvage.topics.Recognition;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.text.findings.ApplicationText;
import dev.kafkarecovery.text.records.RestoreReview;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.ChecklistScreen;
import dev.kafkarecovery.tui.widget.PromptScreen;
import dev.kafkarecovery.tui.widget.Screen;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The keys with which the review of a restore changes what is restored.
 *
 * @param topics all that have salvaged records
 * @param leftOut those of them that this review leaves out
 * @param reopen opens a review with other options, or other topics left out
 */
record RestoreKeys(
    App app,
    RestoreProposal proposal,
    Set<String> topics,
    Set<String> leftOut,
    BiConsumer<RestoreOptions, Set<String>> reopen) {
  /**
   * @param failedBefore whether the last restore from this console failed
   */
  List<Binding> bindings(boolean failedBefore) {
    RestoreOptions options = proposal.options();
    List<Binding> choices = new ArrayList<>();
    for (RecordStatus status : RestoreReview.KEYS.keySet()) {
      Set<RecordStatus> other = new HashSet<>(options.included());
      if (other.remove(status) || (proposal.skipped().containsKey(status) && other.add(status))) {
        choices.add(
            choice(ReviewKey.of(status), RestoreReview.label(status), options.including(other)));
      }
    }
    if (options.timestamps() == RestoreOptions.Timestamps.RENEW) {
      choices.add(
          choice(
              ReviewKey.TIMESTAMPS,
              "original timestamps",
              options.withTimestamps(RestoreOptions.Timestamps.CHECK)));
    } else if (proposal.needsNewTimestamps() || failedBefore) {
      choices.add(
          choice(
              ReviewKey.TIMESTAMPS,
              "new timestamps",
              options.withTimestamps(RestoreOptions.Timestamps.RENEW)));
    }
    if (topics.size() > 1) {
      choices.add(ReviewKey.TOPICS.bind("pick topics", () -> pickTopics(options)));
    }
    List<String> withheld =
        proposal.recognized().stream()
            .filter(recognition -> recognition.kind().policy() == TopicKind.Policy.WITHHOLD)
            .map(Recognition::topic)
            .toList();
    if (!withheld.isEmpty()) {
      choices.add(ReviewKey.WITHHELD.bind("restore state", () -> pickWithheld(options, withheld)));
    }
    // The footer offers it only where something was guessed.
    choices.add(
        ReviewKey.GUESS.bind(
            proposal.recognized().isEmpty() ? "" : "correct guess", () -> correctGuess(options)));
    return choices;
  }

  private void pickWithheld(RestoreOptions options, List<String> withheld) {
    Screen review = app.top();
    Set<String> unnamed = new TreeSet<>(withheld);
    unnamed.removeAll(options.choices().named());
    app.open(
        new ChecklistScreen(
            app,
            "Positions and state to restore too",
            withheld,
            unnamed,
            unchecked -> {
              Set<String> named = new TreeSet<>(withheld);
              named.removeAll(unchecked);
              app.close(review);
              reopen.accept(options.withChoices(options.choices().naming(named)), leftOut);
            }));
  }

  private void correctGuess(RestoreOptions options) {
    Screen review = app.top();
    app.open(
        new PromptScreen(
            app,
            "What a topic is for",
            "TOPIC=KIND, with one of: " + ApplicationText.kinds(),
            "",
            typed -> {
              String[] parts = typed.split("=", 2);
              Optional<TopicKind> kind =
                  parts.length < 2 ? Optional.empty() : TopicKind.parse(parts[1].strip());
              if (kind.isEmpty()) {
                return Optional.of("Type a topic, = and one of these kinds.");
              }
              if (!topics.contains(parts[0].strip())) {
                return Optional.of("No records of that topic are salvaged.");
              }
              app.close(review);
              reopen.accept(
                  options.withChoices(options.choices().correcting(parts[0].strip(), kind.get())),
                  leftOut);
              return Optional.empty();
            }));
  }

  private void pickTopics(RestoreOptions options) {
    Screen review = app.top();
    app.open(
        new ChecklistScreen(
            app,
            "Topics to restore",
            List.copyOf(topics),
            leftOut,
            unchecked -> {
              app.close(review);
              reopen.accept(options, unchecked);
            }));
  }

  private Binding choice(ReviewKey key, String label, RestoreOptions other) {
    return key.bind(
        label,
        () -> {
          app.close(app.top());
          reopen.accept(other, leftOut);
        });
  }
}

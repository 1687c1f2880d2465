package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.RecoveryDamage;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.StartRiskText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.QuestionScreen;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;

/** Verifies the segments that a broker will recover, where its verdict offers that. */
public final class VerifyPresenter {
  private static final String KEY = "VERIFY";

  private record Running(int broker, AtomicBoolean stop) {}

  private final ConsoleContext console;
  private final Operations operations;
  private final BrokerDisks disks;
  private final IntConsumer judgeAgain;
  private Optional<Running> running = Optional.empty();

  /**
   * Verifies nothing unasked.
   *
   * @param judgeAgain withdraws a broker's verdict, and has a new one made
   */
  public VerifyPresenter(
      ConsoleContext console, Operations operations, BrokerDisks disks, IntConsumer judgeAgain) {
    this.console = console;
    this.operations = operations;
    this.disks = disks;
    this.judgeAgain = judgeAgain;
  }

  public Binding binding() {
    boolean offered = offer().isPresent();
    return Binding.of(
            'V',
            offered && running.isEmpty() ? "verify" : "",
            "verify what a broker's start would recover",
            this::ask)
        .unless(() ->
            offered || running.isPresent()
                ? Optional.empty()
                : Optional.of("No start that is advised has segments to verify."));
  }

  public List<StepRow> rows() {
    return running.stream()
        .map(run ->
            StepRow.of(
                    KEY,
                    StepRow.State.RUNNING,
                    title(run.broker()),
                    "too late if the broker serves first",
                    List.of())
                .reviewedBy(this::ask))
        .toList();
  }

  private static String title(int broker) {
    return "Verify broker " + broker;
  }

  /** The first broker to be started that has unverified segments, with that risk. */
  private Optional<Map.Entry<Integer, StartRisk>> offer() {
    Advice advice = console.state().advice();
    return advice.steps().stream()
        .flatMap(step -> advice.unverified(step).entrySet().stream())
        .filter(risk -> risk.getValue().bytes().isPresent())
        .findFirst();
  }

  private void ask() {
    App app = console.app();
    if (running.isPresent()) {
      AtomicBoolean stop = running.get().stop();
      app.open(
          new QuestionScreen(
              app,
              "STOP verifying? Finished segments stay verified.",
              () -> stop.set(true),
              () -> running.isEmpty()));
      return;
    }
    offer()
        .ifPresent(offer -> {
          String question =
              "%s? That is %s. It comes too late if the broker serves before it ends."
                  .formatted(
                      title(offer.getKey()),
                      StartRiskText.costOfVerifying(offer.getValue().bytes().orElseThrow()));
          app.open(
              new QuestionScreen(app, question, () -> start(offer.getKey(), offer.getValue())));
        });
  }

  private void start(int broker, StartRisk risk) {
    AtomicBoolean stop = new AtomicBoolean();
    running = Optional.of(new Running(broker, stop));
    Set<TopicPartition> partitions = new HashSet<>(risk.partitions());
    console.state().verdict(broker).ifPresent(node -> partitions.addAll(node.outcome().offline()));
    console
        .jobs()
        .start(
            () ->
                disks
                    .verification()
                    .verify(broker, partitions, () -> stop.get() || operations.stopped()),
            found -> {
              String result =
                  found.map(VerifyPresenter::result).orElse("its disk is no longer open");
              boolean complete =
                  found
                      .filter(
                          damage -> damage.unreadable().isEmpty() && damage.unverified().isEmpty())
                      .isPresent();
              operations.finish(
                  complete ? StepRow.State.FINISHED : StepRow.State.FAILED,
                  title(broker),
                  result,
                  List.of());
              ended(broker, result);
            },
            failure -> ended(broker, stop.get() ? "stopped" : RunText.cause(failure)));
  }

  private void ended(int broker, String result) {
    String sentence = "%s: %s.".formatted(title(broker), result);
    running = Optional.empty();
    console.event(sentence);
    console.app().say(sentence);
    judgeAgain.accept(broker);
  }

  private static String result(RecoveryDamage damage) {
    if (!damage.offsets().isEmpty()) {
      return "DAMAGE in %s; wait for its new verdict"
          .formatted(Words.partitions(List.copyOf(new TreeSet<>(damage.offsets().keySet()))));
    }
    int unread = damage.unreadable().size() + damage.unverified().size();
    return unread == 0
        ? "its recovery deletes no intact record"
        : Words.count(unread, "log") + " could not be read";
  }
}

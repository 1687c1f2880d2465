package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.repair.BlockingTransaction;
import dev.kafkarecovery.repair.Finding.Kind;
import dev.kafkarecovery.repair.Findings;
import dev.kafkarecovery.repair.MovePlanner;
import dev.kafkarecovery.terminal.Key;
import dev.kafkarecovery.text.DecisionText;
import dev.kafkarecovery.text.FindingText;
import dev.kafkarecovery.text.RateText;
import dev.kafkarecovery.text.RepairReview;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.workflow.AbandonWorkflow;
import dev.kafkarecovery.workflow.MinIsrWorkflow;
import dev.kafkarecovery.workflow.MoveWorkflow;
import dev.kafkarecovery.workflow.OffsetsWorkflow;
import dev.kafkarecovery.workflow.OffsetsWorkflow.Uncertain;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.RepairCheck;
import dev.kafkarecovery.workflow.SettingsWorkflow;
import dev.kafkarecovery.workflow.TransactionsWorkflow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Makes the proposal for a step from a new check, and opens its review. */
record RepairReviews(
    App app, Session session, Repairs repairs, BrokerDisks disks, Executor background) {
  private interface Proposer {
    RepairReview propose(RecoveryContext context, Findings findings) throws InterruptedException;
  }

  /** What {@code c} does on a finding. */
  Optional<Runnable> of(FindingText text) {
    Kind kind = text.finding().kind();
    return switch (kind) {
      case INTERNAL_BELOW_MIN_ISR, BELOW_MIN_ISR, REPLICAS_OFFLINE ->
          Optional.of(text.tooFewReplicas() ? () -> minIsr(kind) : () -> move(text));
      case GROUPS_WILL_SKIP ->
          Optional.of(
              () ->
                  open(
                      kind,
                      (context, found) ->
                          RepairReview.of(
                              new OffsetsWorkflow(
                                  context, found, found.rewinds(true), Set.of(), Uncertain.SKIP))));
      case GROUPS_UNCERTAIN -> Optional.of(() -> uncertain(Uncertain.REWIND, ""));
      case GROUPS_UNCHECKED ->
          Optional.of(
              () ->
                  open(
                      kind,
                      (context, found) ->
                          RepairReview.of(
                              new OffsetsWorkflow(
                                  context,
                                  found,
                                  List.of(),
                                  found.unchecked().keySet(),
                                  Uncertain.KEEP))));
      case HANGING_TRANSACTIONS ->
          Optional.of(
              () ->
                  open(
                      kind,
                      (context, found) ->
                          RepairReview.of(
                              new TransactionsWorkflow(
                                  context, found, found.transactions(true), Set.of()))));
      case OPEN_TRANSACTIONS -> Optional.of(() -> fence(""));
      case STUCK_TRANSACTIONAL_IDS ->
          Optional.of(
              () ->
                  open(
                      kind,
                      (context, found) ->
                          RepairReview.of(new AbandonWorkflow(context, found.stuck()))));
      case HIGH_WATERMARK_BEHIND ->
          text.waits()
              ? Optional.empty()
              : Optional.of(text.advances() ? () -> advance(text) : () -> move(text));
      case REPLICAS_SWAPPED -> Optional.of(() -> advance(text));
      case TEMPORARY_SETTINGS ->
          Optional.of(
              () ->
                  open(
                      kind,
                      (context, found) ->
                          RepairReview.of(new SettingsWorkflow(context, found, key -> true))));
      default -> Optional.empty();
    };
  }

  /** On the row of the internal topics, only those. */
  void minIsr(Kind kind) {
    minIsr(kind, "");
  }

  private void minIsr(Kind kind, String only) {
    open(
        kind,
        (context, found) ->
            RepairReview.of(
                new MinIsrWorkflow(
                    context,
                    found,
                    topic ->
                        only.isEmpty()
                            ? kind != Kind.INTERNAL_BELOW_MIN_ISR
                                || new TopicPartition(topic, 0).internal()
                            : only.equals(topic))),
        review -> List.of(only("topic", name -> minIsr(kind, name))));
  }

  private void advance(FindingText text) {

    open(
        text.finding().kind(),
        (context, found) ->
            RepairReview.of(MinIsrWorkflow.advanceOnly(context, found, topic -> true)));
  }

  private void uncertain(Uncertain choice, String only) {
    boolean keep = choice == Uncertain.KEEP;
    open(
        Kind.GROUPS_UNCERTAIN,
        (context, found) ->
            RepairReview.of(
                new OffsetsWorkflow(
                    context,
                    found,
                    found.rewinds(false).stream()
                        .filter(one -> only.isEmpty() || only.equals(one.group()))
                        .toList(),
                    Set.of(),
                    choice)),
        review ->
            List.of(
                instead(
                    'k',
                    keep ? "rewind instead" : "keep instead",
                    () -> uncertain(keep ? Uncertain.REWIND : Uncertain.KEEP, only)),
                only("group", name -> uncertain(choice, name))));
  }

  private void fence(String only) {
    open(
        Kind.OPEN_TRANSACTIONS,
        (context, found) -> {
          List<BlockingTransaction> open =
              found.transactions(false).stream()
                  .filter(one -> only.isEmpty() || only.equals(one.name()))
                  .toList();
          return RepairReview.of(
              new TransactionsWorkflow(
                  context,
                  found,
                  open,
                  open.stream().map(BlockingTransaction::name).collect(Collectors.toSet())));
        },
        review -> List.of(only("transactional ID", this::fence)));
  }

  private void move(FindingText text) {
    Kind kind = text.finding().kind();
    Incident incident = session.incident();
    Set<Integer> down = text.all().downBrokers();
    Runnable review = () -> move(kind, /* lower= */ true, OptionalLong.empty());
    if (repairs.moving()) {
      app.say(
          "Replicas are being moved"
              + (repairs.notWritable() > 0
                  ? ": wait, or press m to lower min ISR meanwhile."
                  : ": wait for the result."));
    } else if (text.moving()
        || down.isEmpty()
        || !Collections.disjoint(down, incident.lostBrokers())) {
      review.run();
    } else {
      app.open(
          new QuestionScreen(
              app,
              "Only replicas of lost brokers are moved. Declare %s lost, and review the move? If some may come back, answer no and choose with b."
                  .formatted(Words.brokers(down)),
              () -> {
                down.forEach(incident::toggleLost);
                review.run();
              }));
    }
  }

  private void move(Kind kind, boolean lower, OptionalLong throttle) {
    var request =
        new MovePlanner.Request(
            Set.copyOf(session.incident().lostBrokers()),
            kind == Kind.INTERNAL_BELOW_MIN_ISR,
            lower,
            throttle);
    open(
        kind,
        (context, found) ->
            RepairReview.of(MoveWorkflow.propose(context, found, request, disks.partitions())),
        review -> {
          MoveWorkflow move = (MoveWorkflow) review.repair();
          List<Binding> options = new ArrayList<>();
          if (move.lowered() > 0) {
            options.add(
                instead('d', "keep factor", () -> move(kind, /* lower= */ false, throttle)));
          }
          options.add(
              prompt(
                  't',
                  "throttle",
                  "For each broker, in %s. Empty for no throttle.".formatted(RateText.RATE),
                  typed -> typed.isEmpty() || RateText.parse(typed).isPresent(),
                  typed -> move(kind, lower, RateText.parse(typed))));
          options.add(
              Binding.of(
                  Key.ctrl('e'),
                  "save plan",
                  "write the plan for kafka-reassign-partitions.sh",
                  () -> session.files().export(move)));
          return options;
        });
  }

  private Binding instead(char key, String label, Runnable other) {
    return Binding.of(
        Key.ctrl(key),
        label,
        label,
        () -> {
          app.close(app.top());
          other.run();
        });
  }

  private Binding only(String what, Consumer<String> other) {
    return prompt('o', "only one " + what, "Its exact name. Empty for all.", typed -> true, other);
  }

  private Binding prompt(
      char key, String label, String hint, Predicate<String> valid, Consumer<String> other) {
    return Binding.of(
        Key.ctrl(key),
        label,
        label,
        () -> {
          Screen review = app.top();
          app.open(
              new PromptScreen(
                  app,
                  DecisionText.capital(label),
                  hint,
                  "",
                  typed -> {
                    if (!valid.test(typed)) {
                      return Optional.of("Not valid. " + hint);
                    }
                    app.close(review);
                    other.accept(typed);
                    return Optional.empty();
                  }));
        });
  }

  private void open(Kind kind, Proposer proposer) {
    open(kind, proposer, review -> List.of());
  }

  private void open(Kind kind, Proposer proposer, Function<RepairReview, List<Binding>> options) {
    Screen waiting = TextScreen.of(app, "Review", List.of("Reading the cluster ..."));
    app.open(waiting);
    RecoveryContext context = session.changes().context();
    background.execute(
        () -> {
          try {
            RepairReview review = proposer.propose(context, new RepairCheck(context).run());
            replace(
                waiting,
                () ->
                    new ConsentScreen(
                        app,
                        new RepairPage(review).text(app, session.clusterName()),
                        review.repair().consent(),
                        session.readOnly().or(() -> repairs.obstacle(review)),
                        options.apply(review),
                        () -> repairs.apply(kind, review)));
          } catch (ClusterException e) {
            replace(waiting, () -> TextScreen.of(app, "Review", List.of(RunText.nothingSent(e))));
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private void replace(Screen waiting, Supplier<Screen> next) {
    app.post(
        () -> {
          boolean wanted = app.top() == waiting;
          app.close(waiting);
          if (wanted) {
            app.open(next.get());
          }
        });
  }
}

package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.groups.OffsetsRepair;
import dev.kafkarecovery.check.groups.UncertainCommitPolicy;
import dev.kafkarecovery.check.replicas.MinIsrRepair;
import dev.kafkarecovery.check.replicas.MoveRepair;
import dev.kafkarecovery.check.replicas.MoveRequest;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.check.replicas.TemporarySettings;
import dev.kafkarecovery.check.transactions.TransactionCheck;
import dev.kafkarecovery.check.transactions.TransactionsRepair;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.text.RateText;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.results.RepairText;
import dev.kafkarecovery.text.reviews.RepairReview;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.PromptScreen;
import dev.kafkarecovery.tui.widget.QuestionScreen;
import dev.kafkarecovery.tui.widget.Screen;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Proposes a step's repair from a new check, and opens its review.
 *
 * @param agreed takes a repair once the operator has confirmed it
 */
record RepairReviews(
    ConsoleContext console,
    CheckPresenter checks,
    Operations operations,
    FilePrompts files,
    BrokerDisks disks,
    Agreed agreed) {

  /** Takes what to apply now, and what follows it. */
  interface Agreed {
    void accept(FindingKind<?> kind, RepairReview review, Optional<FollowUp> rest);
  }

  /** What {@code c} does on a step. The brokers that a command would name are declared first. */
  void begin(Finding<?> finding, RepairRequest request) {
    FindingKind<?> kind = finding.kind();
    if (!(request instanceof MoveRequest move) || finding.is(TemporarySettings.IN_FORCE)) {
      open(kind, request, "");
      return;
    }
    ConsoleState state = console.state();
    // A live broker cannot be declared lost. The review names its failed log directory instead.
    Set<Integer> failedDisks = checks.findings().orElseThrow().offline().failedDirs().keySet();
    List<Integer> down = move.lost().stream().filter(id -> !failedDisks.contains(id)).toList();
    Runnable review =
        () ->
            open(
                kind,
                whole(move)
                    .withLost(
                        Stream.concat(state.lostBrokers().stream(), failedDisks.stream())
                            .collect(Collectors.toSet())),
                "");
    if (operations.running(MoveRepair.class)) {
      console
          .app()
          .say(
              "Replicas are being moved"
                  + (checks.notWritable() > 0
                      ? ": wait, or press m to lower min ISR meanwhile."
                      : ": wait for the result."));
    } else if (down.isEmpty() || !Collections.disjoint(down, state.lostBrokers())) {
      review.run();
    } else {
      console
          .app()
          .open(
              new QuestionScreen(
                  console.app(),
                  "Only replicas of lost brokers are moved. Declare %s lost, and review the move? If some may come back, answer no and choose with b."
                      .formatted(Words.brokers(down)),
                  () -> {
                    down.forEach(state.choices()::toggleLost);
                    review.run();
                  }));
    }
  }

  /** One review covers every finding that asks for a move. */
  private MoveRequest whole(MoveRequest move) {
    boolean lowers = move.lowerReplicationFactor();
    for (Finding<?> finding : checks.findings().orElseThrow().all()) {
      lowers |=
          finding.step().repair().orElse(null) instanceof MoveRequest other
              && other.lowerReplicationFactor();
    }
    return move.ofAllTopics().lowering(lowers);
  }

  /** Checks the cluster first. Blocks. */
  Repair propose(FindingKind<?> kind, RepairRequest request, String only)
      throws InterruptedException {
    return propose(check(request), kind, request, only);
  }

  private Repair propose(Findings found, FindingKind<?> kind, RepairRequest request, String only)
      throws InterruptedException {
    return console
        .state()
        .collector()
        .propose(request.narrowed(found, kind, only), request, disks.listing().partitions());
  }

  private Findings check(RepairRequest request) throws InterruptedException {
    return console.state().collector().check(Collector.Scope.of(request));
  }

  /**
   * The review covers the commits or transactions of this finding alone.
   *
   * @param only a group or a transactional ID; empty for all
   */
  void open(FindingKind<?> kind, RepairRequest request, String only) {
    operations.review("Reading the cluster ...", stop -> () -> prepare(kind, request, only));
  }

  private Supplier<Screen> prepare(FindingKind<?> kind, RepairRequest request, String only)
      throws InterruptedException {
    Findings found = check(request);
    Repair repair = propose(found, kind, request, only);
    RepairReview review;
    Function<Advice, List<Step>> earlier;
    Runnable apply;
    if (repair instanceof MoveRepair move
        && kind.equals(ReplicaCheck.INTERNAL_BELOW_MIN_ISR)
        && move.internalPart().isPresent()) {
      MoveRepair internal = move.internalPart().orElseThrow();
      review = RepairReview.inTwoParts(move, internal);
      earlier = advice -> advice.before(Stage.INTERNAL_TOPICS);
      String action =
          "Move replicas of the first %s of %s"
              .formatted(
                  Words.number(internal.planned()), Words.count(move.planned(), "partition"));
      apply =
          () ->
              agreed.accept(
                  kind,
                  new RepairReview(internal, action, List.of(), List.of()),
                  Optional.of(FollowUp.restOf(move)));
    } else {
      review = RepairReview.of(repair);
      earlier = advice -> advice.before(request);
      apply = () -> agreed.accept(kind, review, Optional.empty());
    }
    Review shown = review.on(console.connection().name());
    boolean solved = !found.has(kind) && !request.mayMissWork(found);
    Optional<String> nothing =
        Optional.of(solved ? RepairText.NO_LONGER_NEEDED : "Nothing can be changed now.")
            .filter(any -> repair.planned() == 0);
    return () ->
        operations.consent(
            shown.warning(console.state().warnings(earlier)),
            repair,
            () ->
                operations.running(repair.getClass())
                    ? Optional.of("A repair of this kind is still running: wait for its result.")
                    : nothing,
            options(kind, request, only, repair),
            apply);
  }

  /**
   * Lowers the minimum ISR of all blocked topics, or for that finding only of the internal ones.
   */
  RepairRequest lowerMinIsr(FindingKind<?> kind) {
    if (kind.equals(ReplicaCheck.INTERNAL_BELOW_MIN_ISR)) {
      return ReplicaCheck.lowerInternalMinIsr(
          checks.findings().orElseThrow().evidence(ReplicaCheck.INTERNAL_BELOW_MIN_ISR));
    }
    return new MinIsrRepair.LowerRequest(Set.of());
  }

  /** The keys that change a request. */
  private List<Binding> options(
      FindingKind<?> kind, RepairRequest request, String only, Repair repair) {
    if (repair instanceof MoveRepair move) {
      return options(kind, move);
    }
    if (request instanceof MinIsrRepair.LowerRequest) {
      return List.of(
          only(
              ReviewKey.ONLY_TOPIC,
              "topic",
              name ->
                  open(
                      kind,
                      name.isEmpty()
                          ? lowerMinIsr(kind)
                          : new MinIsrRepair.LowerRequest(Set.of(name)),
                      "")));
    }
    if (kind.equals(GroupCheck.UNCERTAIN)
        && request instanceof OffsetsRepair.RewindRequest offsets) {
      boolean keep = offsets.uncertain() == UncertainCommitPolicy.KEEP;
      return List.of(
          instead(
              ReviewKey.KEEP,
              keep ? "rewind instead" : "keep instead",
              () ->
                  open(
                      kind,
                      new OffsetsRepair.RewindRequest(
                          offsets.groups(),
                          keep ? UncertainCommitPolicy.REWIND : UncertainCommitPolicy.KEEP),
                      only)),
          only(ReviewKey.ONLY_GROUP, "group", name -> open(kind, request, name)));
    }
    if (request instanceof OffsetsRepair.ResetRequest reset) {
      return List.of(
          only(
              ReviewKey.ONLY_GROUP,
              "group",
              name ->
                  open(
                      kind,
                      new OffsetsRepair.ResetRequest(
                          reset.cause(), name.isEmpty() ? Set.of() : Set.of(name)),
                      "")));
    }
    if (kind.equals(TransactionCheck.LONG_RUNNING)) {
      return List.of(
          only(
              ReviewKey.ONLY_ID,
              "transactional ID",
              name ->
                  open(
                      kind,
                      name.isEmpty() ? request : new TransactionsRepair.Request(Set.of(name)),
                      "")));
    }
    return request instanceof TransactionsRepair.Request
        ? List.of(only(ReviewKey.ONLY_ID, "transactional ID", name -> open(kind, request, name)))
        : List.of();
  }

  private List<Binding> options(FindingKind<?> kind, MoveRepair move) {
    MoveRequest request = move.request();
    List<Binding> options = new ArrayList<>();
    boolean lower = request.lowerReplicationFactor();
    if (lower ? move.lowered() > 0 : move.plan().tooFewBrokers()) {
      options.add(
          instead(
              ReviewKey.LOWER_FACTOR,
              lower ? "keep factor" : "lower factor",
              () -> open(kind, request.lowering(!lower), "")));
    }
    options.add(
        prompt(
            ReviewKey.THROTTLE,
            "throttle",
            "For each broker, in %s. Empty for no throttle.".formatted(RateText.RATE),
            typed ->
                typed.isEmpty() || RateText.parse(typed).isPresent()
                    ? Optional.empty()
                    : Optional.of("The throttle " + RateText.mistake(typed)),
            typed -> open(kind, request.throttled(RateText.parse(typed)), "")));
    options.add(ReviewKey.SAVE_MOVE.bind("save plan", () -> files.export(move)));
    return options;
  }

  private Binding instead(ReviewKey key, String label, Runnable other) {
    return key.bind(
        label,
        () -> {
          console.app().close(console.app().top());
          other.run();
        });
  }

  private Binding only(ReviewKey key, String what, Consumer<String> other) {
    return prompt(
        key,
        "only one " + what,
        "Its exact name. Empty for all.",
        typed -> Optional.empty(),
        other);
  }

  private Binding prompt(
      ReviewKey key,
      String label,
      String hint,
      Function<String, Optional<String>> mistake,
      Consumer<String> other) {
    App app = console.app();
    return key.bind(
        label,
        () -> {
          Screen review = app.top();
          app.open(
              new PromptScreen(
                  app,
                  Words.capital(label),
                  hint,
                  "",
                  typed -> {
                    Optional<String> wrong = mistake.apply(typed);
                    if (wrong.isEmpty()) {
                      app.close(review);
                      other.accept(typed);
                    }
                    return wrong;
                  }));
        });
  }
}

package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console and every command give the same advice, and none is bolder for knowing less.
 *
 * <p>{@code -Drecovery.states} sets the number of random states of the cluster, disks and journals:
 * 300 in the long run, and else 18.
 */
final class OneAdvisorPropertyTest {
  private static final int STATES =
      Integer.getInteger("recovery.states", Boolean.getBoolean("recovery.long") ? 300 : 18);

  private record StepValue(Action action, String finding, List<Integer> nodes) {}

  /** What a front end tells the operator. */
  private record Told(
      Advice.Status status, List<StepValue> steps, Map<Integer, StartVerdict.Kind> verdicts) {
    static Told of(Advice advice) {
      List<StepValue> steps = new ArrayList<>();
      for (Step step : advice.outline()) {
        steps.add(
            new StepValue(
                step.action(),
                step.finding().map(found -> found.kind().code()).orElse(""),
                step.nodes()));
      }
      Map<Integer, StartVerdict.Kind> verdicts = new TreeMap<>();
      advice.nodes().forEach((id, node) -> verdicts.put(id, node.verdict().kind()));
      return new Told(advice.status(), steps, verdicts);
    }

    static Told of(Rig.Run run) {
      JsonNode document = run.tree();
      assertThat(document.has("steps")).as("%s", run).isTrue();
      List<StepValue> steps = new ArrayList<>();
      for (JsonNode step : document.get("steps")) {
        List<Integer> nodes = new ArrayList<>();
        step.get("nodes").forEach(node -> nodes.add(node.asInt()));
        steps.add(
            new StepValue(
                Action.valueOf(step.path("before").asText(step.get("action").asText())),
                step.path("finding").asText(),
                nodes));
      }
      Map<Integer, StartVerdict.Kind> verdicts = new TreeMap<>();
      for (JsonNode node : document.get("stoppedNodes")) {
        verdicts.put(
            node.get("node").asInt(), StartVerdict.Kind.valueOf(node.get("verdict").asText()));
      }
      return new Told(Advice.Status.valueOf(document.get("status").asText()), steps, verdicts);
    }
  }

  @TempDir private Path folder;

  @Test
  void the_steps_the_status_and_the_verdicts_are_the_same_everywhere() throws Exception {
    Set<Advice.Status> statuses = ConcurrentHashMap.newKeySet();
    Set<Action> seen = ConcurrentHashMap.newKeySet();
    Set<String> findings = ConcurrentHashMap.newKeySet();
    forEachState(state -> {
      HeadlessConsole console = state.console();
      Advice advice = console.advice();
      Told shown = Told.of(advice);
      boolean done = shown.status() == Advice.Status.DONE;
      assertThat(console.done()).as("%s", state).isEqualTo(done);
      assertThat(console.listedSteps())
          .as("%s", state)
          .filteredOn(OneAdvisorPropertyTest::hasRow)
          .isEqualTo(advice.outline().stream().filter(OneAdvisorPropertyTest::hasRow).toList());
      console.stopWatching();
      assertThat(shown.steps().isEmpty()).as("%s", state).isEqualTo(done);
      shown.steps().forEach(step -> seen.add(step.action()));
      statuses.add(shown.status());
      shown.steps().forEach(step -> findings.add(step.finding()));
      for (String verb : state.verbs()) {
        assertThat(Told.of(state.ask(verb))).as("%s, %s", state, verb).isEqualTo(shown);
      }
    });
    assertThat(findings).as("those of elections by others").contains("GROUPS_UNCERTAIN");
    assertThat(statuses).containsExactlyInAnyOrder(Advice.Status.values());
    assertThat(seen)
        .contains(
            Action.SAVE,
            Action.START,
            Action.ELECT,
            Action.FINDING,
            Action.RESTORE_CONTROLLER,
            Action.READ_SOURCES);
  }

  @Test
  void an_unreadable_source_never_makes_a_start_safe_or_gives_the_all_clear() throws Exception {
    Set<StartVerdict.Kind> seen = ConcurrentHashMap.newKeySet();
    forEachState(state -> {
      Told whole = Told.of(state.ask("check"));
      seen.addAll(whole.verdicts().values());
      for (DrawnIncident.Source source : state.sourcesToFail()) {
        Told less = Told.of(state.without(source).ask("check"));
        String story = "%s without %s: %s".formatted(state, source, less);
        less.verdicts()
            .forEach((node, verdict) -> {
              if (verdict == StartVerdict.Kind.SAFE) {
                assertThat(whole.verdicts()).as(story).containsEntry(node, verdict);
              }
            });
        if (whole.status() != Advice.Status.DONE) {
          assertThat(less.status()).as(story).isNotEqualTo(Advice.Status.DONE);
        }
      }
    });
    assertThat(seen).containsExactlyInAnyOrder(StartVerdict.Kind.values());
  }

  /** Several at once, since a reading of disks mostly waits. */
  private void forEachState(ThrowingConsumer<DrawnIncident> property) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(4);
    List<Callable<Throwable>> states = new ArrayList<>();
    for (int seed : IntStream.range(0, STATES).toArray()) {
      states.add(() ->
          catchThrowable(
              () -> property.accept(new DrawnIncident(seed, folder.resolve("" + seed)))));
    }
    try {
      List<Throwable> failures = new ArrayList<>();
      for (Future<Throwable> state : threads.invokeAll(states)) {
        Optional.ofNullable(state.get()).ifPresent(failures::add);
      }
      assertThat(failures).isEmpty();
    } finally {
      threads.shutdownNow();
    }
  }

  /** The console checks by itself, and offers a declaration in the row of the broker's step. */
  private static boolean hasRow(Step step) {
    return step.action() != Action.CHECK && step.action() != Action.DECLARE_LOST;
  }
}

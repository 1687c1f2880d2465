package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.text.AdviceStepText;
import dev.kafkarecovery.text.FindingText;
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
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The console and every command give the same advice, and none is bolder for knowing less.
 *
 * <p>{@code -Drecovery.states} (18) sets the number of random states of the cluster, disks and
 * journals.
 */
final class OneAdvisorPropertyTest {
  private static final int STATES = Integer.getInteger("recovery.states", 18);
  private static final Pattern NEXT = Pattern.compile("(?m)^ ?Next: (.*?\\.)(?: Then .*)? *$");
  private static final Map<String, StartVerdict.Kind> HEADLINES =
      Map.of(
          "(?:Then start|Start) broker #:", StartVerdict.Kind.SAFE,
          "Save first: broker #\\b", StartVerdict.Kind.SAVE_FIRST,
          "Keep broker # down:", StartVerdict.Kind.KEEP_DOWN);

  @TempDir private Path folder;

  @Test
  void the_first_step_and_the_verdicts_are_the_same_everywhere() throws Exception {
    Set<Action> seen = ConcurrentHashMap.newKeySet();
    forEachState(
        state -> {
          HeadlessConsole console = state.console();
          Advice advice = console.advice();
          List<String> next =
              next(
                  console
                      .currentStep()
                      .map(step -> "Next: " + new AdviceStepText(advice, step).sentence())
                      .orElse(""));
          console.stopWatching();
          Map<Integer, StartVerdict.Kind> verdicts = new TreeMap<>();
          advice.shownNodes().forEach((id, node) -> verdicts.put(id, node.outcome().kind()));
          advice.steps().stream().findFirst().ifPresent(step -> seen.add(step.action()));

          for (String command : DrawnIncident.WITH_VERDICTS) {
            String printed = state.run(command);
            assertThat(next(printed)).as("%s, %s: %s", state, command, printed).isEqualTo(next);
            assertThat(verdicts(printed, verdicts.keySet()))
                .as("%s, %s: %s", state, command, printed)
                .isEqualTo(verdicts);
          }
          for (String command : state.otherCommands()) {
            String printed = state.run(command);
            assertThat(next(printed)).as("%s, %s: %s", state, command, printed).isEqualTo(next);
          }
        });
    assertThat(seen)
        .contains(
            Action.SAVE, Action.START, Action.ELECT, Action.FINDING, Action.RESTORE_CONTROLLER);
  }

  @Test
  void an_unreadable_source_never_makes_a_start_safe_or_gives_the_all_clear() throws Exception {
    Set<StartVerdict.Kind> seen = ConcurrentHashMap.newKeySet();
    forEachState(
        state -> {
          String whole = state.run("kafka-recovery check");
          Map<Integer, StartVerdict.Kind> before = verdicts(whole, DrawnIncident.STOPPED);
          seen.addAll(before.values());
          for (DrawnIncident.Source source : DrawnIncident.Source.values()) {
            String printed = state.without(source).run("kafka-recovery check");
            String story = "%s without %s: %s".formatted(state, source, printed);
            verdicts(printed, DrawnIncident.STOPPED)
                .forEach(
                    (node, verdict) -> {
                      if (verdict == StartVerdict.Kind.SAFE && !state.lost(node)) {
                        assertThat(before).as(story).containsEntry(node, StartVerdict.Kind.SAFE);
                      }
                    });
            if (!next(whole).isEmpty()) {
              assertThat(printed).as(story).doesNotContain(FindingText.verdict(List.of()));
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
      states.add(
          () ->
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

  private static List<String> next(String text) {
    return NEXT.matcher(text).results().map(line -> line.group(1)).toList();
  }

  private static Map<Integer, StartVerdict.Kind> verdicts(String text, Set<Integer> nodes) {
    Map<Integer, StartVerdict.Kind> verdicts = new TreeMap<>();
    for (int node : nodes) {
      verdicts.put(node, StartVerdict.Kind.UNKNOWN);
      HEADLINES.forEach(
          (headline, kind) -> {
            if (Pattern.compile("(?m)^" + headline.replace("#", "" + node)).matcher(text).find()) {
              verdicts.put(node, kind);
            }
          });
    }
    return verdicts;
  }
}

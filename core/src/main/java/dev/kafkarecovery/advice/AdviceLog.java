package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.plan.StartAdvice;
import java.util.Collection;
import java.util.List;

/**
 * Writes to the debug log why the advice has changed. It names kinds and counts, and quotes no
 * source.
 */
final class AdviceLog {
  private static final int NAMED = 5;

  private AdviceLog() {}

  static void changes(Advice before, Advice now) {
    if (!DebugLog.enabled()) {
      return;
    }
    for (StartAdvice node : now.nodes().values()) {
      if (!node.equals(before.nodes().get(node.node()))) {
        DebugLog.log(
            "verdict on node %d: %s; %s", node.node(), describe(node.verdict()), inputs(node, now));
      }
    }
    if (!outline(now).equals(outline(before))) {
      DebugLog.log("advice: %s", outline(now));
    }
  }

  private static String describe(StartVerdict verdict) {
    List<String> risks =
        verdict.risks().stream()
            .map(risk ->
                "%s(partitions=%s brokers=%s)"
                    .formatted(risk.kind(), few(risk.partitions()), risk.brokers()))
            .toList();
    return "%s risks=%s unsaved=%s"
        .formatted(
            verdict.kind(), risks, few(verdict.unsaved().stream().map(LogTail::subject).toList()));
  }

  private static String inputs(StartAdvice node, Advice advice) {
    BrokerStart start = advice.start(node.node());
    return "by its disk alone: %s; after its remedy: %s; faults=%s starting=%b live=%s offline=%s lost=%s electedUnread=%s"
        .formatted(
            start.verdict().map(AdviceLog::describe).orElse("none"),
            node.rehearsed().map(AdviceLog::describe).orElse("none"),
            start.faults().stream().map(StartFault::cause).toList(),
            advice.evidence().starting(node.node()),
            advice.cluster().map(seen -> seen.liveIds().toString()).orElse("unknown"),
            few(node.verdict().offline()),
            advice.lost(),
            advice.unsaved().unread());
  }

  private static String outline(Advice advice) {
    List<String> steps =
        advice.steps().stream()
            .map(step ->
                step.finding()
                    .map(found -> found.kind().code())
                    .orElse(step.action().name() + step.nodes()))
            .toList();
    List<String> sources =
        advice.evidence().sources().stream()
            .map(source -> "%s[%d] %s".formatted(source.kind(), source.node(), source.state()))
            .toList();
    return "%s steps=%s sources=%s".formatted(advice.status(), steps, sources);
  }

  private static String few(Collection<?> all) {
    return all.stream().limit(NAMED).toList() + (all.size() > NAMED ? " of " + all.size() : "");
  }
}

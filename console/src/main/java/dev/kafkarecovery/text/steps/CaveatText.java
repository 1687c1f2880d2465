package dev.kafkarecovery.text.steps;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.UnsavedFolder;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.PodText;
import dev.kafkarecovery.text.nodes.RestartText;
import dev.kafkarecovery.text.nodes.StartRiskText;
import dev.kafkarecovery.text.nodes.VoterText;
import dev.kafkarecovery.text.records.ReleaseText;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What to know before taking a step of the advisor. */
record CaveatText(Advice advice, Step step) {

  /** May be empty. */
  String sentences() {
    AdviceStepText text = new AdviceStepText(advice, step);
    List<String> sentences = new ArrayList<>();
    if (step.action().stops() || step.action() == Action.REPAIR_DIRS) {
      sentences.add(VoterText.beforeStop(advice, step.nodes()));
    }
    if (step.action().stops() && advice.onlyElectedUnread(step.nodes())) {
      sentences.add(
          "Skip this if, since the election, a verdict let it start or the old leader rejoined all ISRs.");
    }
    if (step.action() == Action.HOLD_POD) {
      sentences.add(PodText.IF_REFUSED);
    }
    if (step.action() == Action.END_HOLD) {
      sentences.add(PodText.WHAT_ENDS_A_HOLD);
    }
    if (step.action() == Action.READ_SOURCES) {
      sentences.add(
          advice.needsReaders(step)
              ? "A pod needs a reader for that."
              : "If it keeps failing, correct the option that leads to it, or leave that out if the source is gone for good.");
    }
    if (step.action() == Action.RESTORE_HOLD) {
      sentences.add("A new pod starts by itself, so take the next steps at once.");
    }
    if (step.action() == Action.WAIT && !text.suspected().isEmpty()) {
      sentences.add("By its log, waiting may not be enough: %s.".formatted(text.suspected()));
    }
    if (advice.lacksAccess(step) && step.partitionCount() == 0) {
      sentences.add(text.onManagedService());
    }
    if (step.action() == Action.FIX && step.nodes().stream().allMatch(this::onlyStartShowsRepair)) {
      sentences.add(
          "The disk does not show this fault, so the step stays until the next start. After the repair, go by the verdict on that start.");
    }
    sentences.add(suspectedElections());
    if (step.action().starts() || step.action() == Action.WAIT) {
      for (StartRisk.Kind kind :
          List.of(
              StartRisk.Kind.ELECTS_HOLED_BROKER,
              StartRisk.Kind.FOLLOWER_KEEPS_DIFFERING,
              StartRisk.Kind.EMPTY_FOLLOWER_SKIPS,
              StartRisk.Kind.FOLLOWER_MAY_LOSE_KEYS)) {
        for (StartRisk risk : advice.risks(step.nodes(), kind)) {
          sentences.add(Words.capital(StartRiskText.reason(risk, /* noBlindStart= */ false)));
        }
      }
    }
    if (step.action() == Action.START_UNCOMPARED) {
      addUnusualLogs(sentences);
    }
    ReleaseText.startOnCopy(advice, step).ifPresent(sentences::add);
    ReleaseText.discardedLogs(advice, step).ifPresent(sentences::add);
    sentences.addAll(ChangedIdText.caveats(advice, step));
    sentences.addAll(new RecoveringText(advice).caveats(step));
    advice
        .findings()
        .ifPresent(found -> sentences.addAll(RestartText.sentences(found, restarted())));
    if (advice.overtakesRewind(step)) {
      List<String> groups = advice.findings().map(GroupCheck::toRewind).orElse(List.of());
      sentences.add(
          "First stop the groups that need a rewind%s, or they skip records once producers resume."
              .formatted(
                  groups.isEmpty()
                      ? ""
                      : " (%s; offline partitions can hide more)".formatted(Words.few(groups, 2))));
    }
    if (advice.overtakesSkip(step)) {
      sentences.add(
          "First decide whether groups skip the restored records: a running group cannot be moved.");
    }
    List<String> folders = advice.unsavedFolders(step).stream().map(UnsavedFolder::path).toList();
    if (!folders.isEmpty()) {
      sentences.add(
          "First copy what a save has left, since a start may delete it: %s."
              .formatted(Words.few(folders)));
    }
    Set<Integer> unread = new TreeSet<>();
    advice
        .risks(step.nodes(), StartRisk.Kind.REPLICAS_UNREAD)
        .forEach(risk -> unread.addAll(risk.brokers()));
    if (!unread.isEmpty() && (step.action().starts() || step.action() == Action.FIX)) {
      sentences.add("If you can, first add the disk of %s.".formatted(Words.brokers(unread)));
    }
    for (StartRisk risk : advice.unverified(step).values()) {
      risk.bytes().ifPresent(bytes -> sentences.add(verifyFirst(risk.kind(), bytes)));
      if (!risk.brokers().isEmpty() && step.action() != Action.WAIT) {
        sentences.add(
            "If you do not, keep %s down until you have checked again."
                .formatted(Words.brokers(risk.brokers())));
      }
    }
    if (step.action() == Action.SAVE
        && advice.returnWhole(step) > 0
        && !advice.onlyJournalled(step)) {
      sentences.add("Afterwards a start may make elections needless.");
    }
    if (step.action() == Action.ELECT
        && step.offlineCase()
            .filter(why -> why.keepsDown() || advice.restartHarms(why))
            .isPresent()) {
      sentences.add(
          "Otherwise that broker could lead without all records, and the others would truncate theirs.");
    }
    boolean truncates =
        step.action() == Action.RECREATE || (step.action() == Action.ELECT && !step.loss().none());
    if (truncates && !advice.couldReturn(step).isEmpty()) {
      sentences.add(
          "If %s can run after all, a start is better."
              .formatted(Words.brokers(advice.couldReturn(step))));
    }
    sentences.removeIf(String::isEmpty);
    return String.join(" ", sentences);
  }

  /** Not every run journals the flaws that it sees, so later checks may miss them. */
  private void addUnusualLogs(List<String> sentences) {
    Set<TopicPartition> ids = new TreeSet<>();
    advice
        .risks(step.nodes(), StartRisk.Kind.UNUSUAL_LOG)
        .forEach(risk -> ids.addAll(risk.partitions()));
    if (!ids.isEmpty()) {
      List<String> names = ids.stream().map(TopicPartition::toString).toList();
      sentences.add(
          "Its logs of %s may lack records: note them, since a start erases the signs."
              .formatted(Words.few(names)));
    }
  }

  /**
   * Only a wait gives the time of a verification, which must end before the starting broker serves.
   * For other steps, the verdict has it.
   */
  private String verifyFirst(StartRisk.Kind risk, long bytes) {
    String when =
        risk == StartRisk.Kind.DISK_ERROR_UNKNOWN
            ? "If a disk error may have stopped it"
            : "After a power cut or a disk error";
    if (step.action() == Action.WAIT) {
      return "%s, verify first (%s), and stop the broker if it would serve before that ends."
          .formatted(when, StartRiskText.costOfVerifying(bytes));
    }
    return "%s, verify first (reads %s).".formatted(when, Words.size(bytes));
  }

  /**
   * The brokers on whose restart this step gives the verdict. A move leaves that to the restart's
   * own step.
   */
  private List<Integer> restarted() {
    List<Integer> brokers = new ArrayList<>(step.movesFrom());
    brokers.removeAll(advice.nodesTo(Action.REPAIR_DIRS));
    return step.action() == Action.REPAIR_DIRS ? step.nodes() : brokers;
  }

  /**
   * Warns in the steps that lead to a broker's return, and in a move, after which it deletes its
   * logs.
   */
  private String suspectedElections() {
    Set<Integer> brokers = new TreeSet<>(step.movesFrom());
    if (step.action() != Action.DECLARE_LOST) {
      brokers.addAll(step.nodes());
    }
    Set<TopicPartition> ids = new TreeSet<>();
    advice
        .risks(brokers, StartRisk.Kind.ELECTION_SUSPECTED)
        .forEach(risk -> ids.addAll(risk.partitions()));
    return ids.isEmpty() ? "" : Words.capital(StartRiskText.suspected(ids));
  }

  private boolean onlyStartShowsRepair(int node) {
    StartAdvice known = advice.nodes().get(node);
    return known != null && known.faultOnlyLogged() && advice.start(node).diskChecked();
  }
}

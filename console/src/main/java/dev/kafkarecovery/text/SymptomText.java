package dev.kafkarecovery.text;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.Symptoms;
import dev.kafkarecovery.check.replicas.StalledFollower;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.repair.Rewind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The details of findings that any outage can leave behind. */
record SymptomText(Findings all) {
  /** What it means, then who is affected; empty for another kind of finding. */
  List<String> details(Finding.Kind kind) {
    Symptoms symptoms = all.symptoms();
    return switch (kind) {
      case LEADERS_NOT_SERVING ->
          lines(
              "The metadata names these leaders, and they refuse every client. Waiting does not help. Stopping such a broker hands its partitions to other in-sync replicas.",
              all.partitions(kind).stream()
                  .collect(
                      Collectors.groupingBy(
                          one ->
                              "Broker %d answers %s, %s"
                                  .formatted(one.leader(), one.error(), refusal(one.error())),
                          TreeMap::new,
                          Collectors.toList()))
                  .entrySet()
                  .stream()
                  .map(
                      one ->
                          "%s: %s; %s"
                              .formatted(
                                  one.getKey(),
                                  Words.few(
                                      one.getValue().stream()
                                          .map(partition -> partition.id().toString())
                                          .toList()),
                                  one.getValue().stream()
                                          .allMatch(partition -> partition.isr().size() > 1)
                                      ? "other replicas are in sync"
                                      : "it is the last in-sync replica, so repair it")));
      case INTERNAL_TOPIC_MISSING, TRANSACTIONS_CANNOT_START ->
          lines(
              "Kafka creates an internal topic at its first use, and refuses to while there are too few brokers. Start more brokers, or lower the setting in server.properties and restart.",
              symptoms.missing(kind == Finding.Kind.INTERNAL_TOPIC_MISSING).stream()
                  .map(
                      one ->
                          "%s cannot be created: %s is %d, with %s"
                              .formatted(
                                  one.name(),
                                  one.setting(),
                                  one.replicas(),
                                  Words.count(one.liveBrokers(), "live broker"))));
      case PRODUCER_EPOCHS_SET_BACK ->
          lines(
              "Their coordinators hand out producer epochs that partitions have passed, so their producers fail with InvalidProducerEpochException. Fencing raises the epoch, and loses no committed record.",
              symptoms.setBack().stream()
                  .map(
                      one ->
                          "%s: epoch %d at its coordinator, %d in a partition"
                              .formatted(
                                  one.name(), one.coordinator().producerEpoch(), one.newest())));
      case UNSAVED_RECORDS ->
          lines(
              "Only these brokers' disks had these records, and a broker truncates them when it starts. Save them before that, with its disk in --log-dirs or behind --broker-shell, or after r in the console. To do without them: kafka-repair dismiss unsaved, or x in the console.",
              symptoms.unsaved().open().stream()
                  .map(
                      tail ->
                          tail.subject()
                              + (symptoms.starts().containsKey(tail.broker())
                                  ? ""
                                  : ": it has started since, so they are probably lost")));
      case GROUPS_AT_CORRUPT_BATCH ->
          lines(
              "The batch at these commits fails its checksum on the leader, so the groups cannot pass it. Skipping it loses its records for them.",
              resets(kind).map(this::corrupt));
      case GROUPS_BEFORE_LOG_START ->
          lines(
              "Records were deleted before these groups read them. With auto.offset.reset=none their consumers fail, and with latest they skip the rest too.",
              resets(kind)
                  .map(
                      one ->
                          "%s: missed offsets %d-%d"
                              .formatted(
                                  one.planned().subject(), one.commit().offset(), one.to() - 1)));
      case GROUPS_OLD_EPOCH ->
          lines(
              "These commits carry a leader epoch that ended before them. Some clients always do that. It means a truncation only if somebody else elected a leader uncleanly.",
              resets(kind)
                  .map(
                      one ->
                          "%s: committed %d, its epoch ends at %d"
                              .formatted(
                                  one.planned().subject(), one.commit().offset(), one.to())));
      case REASSIGNMENTS_STALLED ->
          lines(
              "Their new replicas copied nothing while they were watched, or need more than a day at their throttle.",
              still(symptoms.still(/* adding= */ true)).stream());
      default -> List.of();
    };
  }

  private static List<String> lines(String meaning, Stream<String> affected) {
    return Stream.concat(Stream.of(meaning), affected).toList();
  }

  private Stream<Rewind> resets(Finding.Kind kind) {
    return all.symptoms().resets(kind.resetCause().orElseThrow()).stream();
  }

  private static String refusal(String error) {
    return switch (error) {
      case "KAFKA_STORAGE_ERROR" -> "so its log directory has probably failed";
      case "NOT_LEADER_OR_FOLLOWER", "UNKNOWN_TOPIC_OR_PARTITION", "LEADER_NOT_AVAILABLE" ->
          "so it probably could not create the log, or gets no metadata from the controller";
      default -> "and its log tells why";
    };
  }

  private String corrupt(Rewind one) {
    List<Integer> sound = all.symptoms().soundCopies().getOrDefault(one.id(), List.of());
    return "%s: corrupt %s%s"
        .formatted(
            one.planned().subject(),
            one.distance() == 0
                ? "from offset " + one.to()
                : "offsets %d-%d".formatted(one.commit().offset(), one.to() - 1),
            sound.isEmpty()
                ? ""
                : "; the copy on %s is sound: move the leadership there instead, and nothing is lost"
                    .formatted(Words.brokers(sound)));
  }

  /** A sentence for each probable cause, with its partitions. */
  static List<String> still(List<StalledFollower> replicas) {
    Map<String, List<String>> causes = new LinkedHashMap<>();
    replicas.forEach(
        one ->
            causes.computeIfAbsent(cause(one), any -> new ArrayList<>()).add(one.id().toString()));
    return causes.entrySet().stream()
        .map(one -> "%s: %s".formatted(Words.few(one.getValue()), one.getKey()))
        .toList();
  }

  private static String cause(StalledFollower one) {
    String link =
        "an expired certificate, wrong credentials or the network of the inter-broker listener";
    return switch (one.cause()) {
      case THROTTLED ->
          "broker %d is throttled (%s). Raise the rate with kafka-configs.sh"
              .formatted(one.broker(), one.detail());
      case UNREADABLE ->
          "broker %d does not tell its log end (%s). Its log tells why"
              .formatted(one.broker(), one.detail());
      case NO_CONNECTION ->
          "broker %d follows nothing from broker %d, so it probably cannot connect: %s. Its log tells which"
              .formatted(one.broker(), one.leader(), link);
      case FAILED ->
          "broker %d copies nothing here, but follows other partitions of broker %d. Look for \"marked as failed\" in its log. With tiered storage it may only wait for __remote_log_metadata"
              .formatted(one.broker(), one.leader());
      case UNCLEAR ->
          "broker %d probably cannot connect to broker %d: %s. If its log says \"marked as failed\" instead, use replicas --recreate %d"
              .formatted(one.broker(), one.leader(), link, one.broker());
      case REMOVED ->
          "broker %d was removed to be recreated, and not added again".formatted(one.broker());
    };
  }

  /** {@code broker 4 and log directory /data2 of broker 3}. */
  String down() {
    return Stream.concat(
            Stream.of(stopped()).filter(ids -> !ids.isEmpty()).map(Words::brokers), failed())
        .collect(Collectors.joining(" and "));
  }

  /** What brings the offline replicas back. */
  String restart() {
    return DecisionText.capital(
        Stream.concat(
                stopped().stream().map(id -> VerdictText.clause(id, startStep(id))),
                failed().map(dir -> "repair the failed %s and restart that broker".formatted(dir)))
            .collect(Collectors.joining(", ")));
  }

  private StartAdvice.Step startStep(int broker) {
    StartAdvice advice = all.symptoms().starts().get(broker);
    return advice == null ? StartAdvice.Step.CHECK : advice.step();
  }

  private List<Integer> stopped() {
    return all.downBrokers().stream()
        .filter(id -> !all.symptoms().failedDirs().containsKey(id))
        .toList();
  }

  private Stream<String> failed() {
    return all.symptoms().failedDirs().entrySet().stream()
        .filter(one -> all.downBrokers().contains(one.getKey()))
        .map(
            one ->
                "log directory %s of broker %d"
                    .formatted(String.join(", ", one.getValue()), one.getKey()));
  }

  /** The stuck IDs, each with what frees it. */
  List<String> stuck() {
    return all.stuck().stream()
        .map(
            name ->
                name
                    + all.health()
                        .coordinator(ClusterHealth.TRANSACTIONS, name)
                        .filter(any -> all.symptoms().retryFrees(name))
                        .map(
                            state ->
                                ": can be kept. Check the inter-broker link of its coordinator. Then move the leadership of %s or restart broker %d, so that it sends its markers again"
                                    .formatted(state.id(), state.leader()))
                        .orElse(""))
        .toList();
  }
}

package dev.kafkarecovery.journal;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.file.JournalReader;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.ResultCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Derives the events of a run of release 0.1.0 or 0.2.0 from its requests and results. */
final class LegacyRunEvents {
  private record Tail(long from, long to) {}

  private final boolean emptyReplicas;
  private final Map<TopicPartition, Integer> leaders = new TreeMap<>();
  private final Map<TopicPartition, List<Tail>> tails = new HashMap<>();
  private Optional<String> directory = Optional.empty();

  LegacyRunEvents(boolean emptyReplicas) {
    this.emptyReplicas = emptyReplicas;
  }

  /** From {@code election-sent} of 0.2.0. */
  List<IncidentEvent> decided(PlannedElection election, Instant at) {
    List<IncidentEvent> events =
        decided(
            election.id(),
            election.leader(),
            election.note(),
            election.basis().map(PlannedElection.Basis::leaderEpoch).orElse(-1),
            Impact.of(election.loss()),
            at);
    PlannedElection.Basis basis = election.basis().orElse(null);
    if (basis != null && !emptyReplicas && !basis.loss().none()) {
      long end = basis.endOffset();
      var branches = List.of(Divergence.Branch.unread(end - basis.loss().revived()));
      events.add(
          diverged(
              new Divergence(election.id(), basis.topicId(), basis.leaderEpoch(), end, branches)));
    }
    return events;
  }

  /** From {@code elect-sent} of 0.1.0. */
  List<IncidentEvent> decided(JsonNode line, Instant at) {
    List<IncidentEvent> events = new ArrayList<>();
    JournalReader.byPartition(line.path("designatedLeaders"))
        .forEach((id, leader) -> {
          JsonNode loss = line.path("losses").path(id.toString());
          List<Integer> unseen = loss.path("unseen").valueStream().map(JsonNode::asInt).toList();
          long counted = loss.path("atLeast").asLong();
          // It counted offsets, and did not tell abandoned records from current ones.
          DataLoss lost =
              new DataLoss(
                  loss.has("atLeast") && (loss.path("exact").asBoolean() || !unseen.isEmpty())
                      ? OptionalLong.of(counted)
                      : OptionalLong.empty(),
                  0,
                  0,
                  0,
                  unseen,
                  List.of());
          events.addAll(
              decided(
                  id,
                  leader.asInt(),
                  line.path("notes").path(id.toString()).asText(),
                  -1,
                  Impact.of(lost),
                  at));
          // A replica that truncates nothing has its log end here, so a saved tail tells more.
          List<Long> cuts =
              loss.path("cutTo").valueStream().map(JsonNode::asLong).sorted().toList();
          if ((counted > 0 || !unseen.isEmpty()) && !cuts.isEmpty()) {
            long from =
                tails.getOrDefault(id, List.of()).stream()
                    .mapToLong(Tail::from)
                    .min()
                    .orElse(cuts.get(0));
            events.add(
                diverged(
                    new Divergence(
                        id,
                        "",
                        Divergence.NO_EPOCH,
                        cuts.get(cuts.size() - 1),
                        List.of(
                            new Divergence.Branch(
                                from, OptionalLong.empty(), /* current= */ false)))));
          }
        });
    return events;
  }

  private List<IncidentEvent> decided(
      TopicPartition id, int leader, String note, int epoch, Impact impact, Instant at) {
    leaders.put(id, leader);
    OptionalLong saved =
        tails.getOrDefault(id, List.of()).stream().mapToLong(tail -> tail.to() - tail.from()).max();
    return new ArrayList<>(
        List.of(
            new IncidentEvent.Offline(id, epoch, at),
            new IncidentEvent.Decided(
                id, leader, OptionalInt.empty(), note, emptyReplicas, impact, Optional.empty()),
            new IncidentEvent.Untracked(
                id, saved.isPresent() ? directory : Optional.empty(), saved)));
  }

  private static IncidentEvent diverged(Divergence divergence) {
    return new IncidentEvent.Repairs(new RepairEvent.Diverged(divergence));
  }

  /** Takes {@code salvage-begun} of 0.1.0. */
  void salvaging(JsonNode line) {
    directory = Optional.of(line.path("directory").asText()).filter(name -> !name.isEmpty());
    for (JsonNode tail : line.path("tails")) {
      tails
          .computeIfAbsent(
              JournalReader.partition(tail.path("partition").asText()), any -> new ArrayList<>())
          .add(new Tail(tail.path("from").asLong(), tail.path("to").asLong()));
    }
  }

  /** From {@code run-ended}. */
  List<IncidentEvent> settled(JsonNode line, Instant at) {
    Map<String, ResultCode> codes = new HashMap<>();
    if (line.path("results").isArray()) {
      for (JsonNode result : line.path("results")) {
        codes.put(
            result.path("partition").asText(),
            switch (result.path("outcome").asText()) {
              case "ELECTED" -> ResultCode.ELECTED;
              case "NOT_NEEDED" -> ResultCode.HAS_LEADER;
              // Its failures include another leader, so only the cluster can tell.
              default -> ResultCode.NO_LEADER_YET;
            });
      }
    } else {
      line.path("results")
          .forEachEntry((name, code) -> codes.put(name, ResultCode.valueOf(code.asText())));
    }
    List<IncidentEvent> events = new ArrayList<>();
    leaders.forEach((id, leader) -> {
      ResultCode code =
          emptyReplicas && !line.path("notServed").has(id.toString())
              ? ResultCode.ELECTED
              : codes.getOrDefault(id.toString(), ResultCode.NO_LEADER_YET);
      events.add(
          new IncidentEvent.Settled(
              id,
              at,
              code,
              code == ResultCode.ELECTED ? OptionalInt.of(leader) : OptionalInt.empty(),
              "",
              Optional.empty()));
    });
    leaders.clear();
    return events;
  }
}

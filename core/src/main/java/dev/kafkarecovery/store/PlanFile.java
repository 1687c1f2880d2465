package dev.kafkarecovery.store;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.kafkarecovery.cluster.SeenLogs;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.PlannedElection.Basis;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.store.v1.PlanV1;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A plan as a file. Written by hand it needs {@code topic}, {@code partition} and {@code
 * designatedLeader} alone (docs/reference/files.md). Kafka's own election tool can read it, but
 * ignores the designated leader.
 */
public final class PlanFile {
  static final int VERSION = 2;

  private record Document(
      Optional<Integer> version,
      Optional<String> clusterId,
      Optional<Instant> created,
      Optional<Set<Integer>> lostBrokers,
      @JsonProperty(required = true) List<Entry> partitions,
      Optional<List<SeenLogs>> seen) {}

  /**
   * @param recommendedLeader set where the designated one is an override
   * @param basisLeader the leader whom {@code basis} is about; differs from the designated one in
   *     an edited entry
   */
  private record Entry(
      @JsonProperty(required = true) String topic,
      @JsonProperty(required = true) int partition,
      @JsonProperty(required = true) int designatedLeader,
      Optional<Integer> recommendedLeader,
      Optional<Integer> basisLeader,
      Optional<Basis> basis,
      Optional<String> note) {
    Optional<Basis> validBasis() {
      return basisLeader.orElse(designatedLeader) == designatedLeader
          ? basis
          : basis.map(Basis::forAnotherLeader);
    }
  }

  private PlanFile() {}

  /**
   * Reads a plan.
   *
   * @throws FileException naming the mistake
   */
  public static RecoveryPlan read(Path file) {
    JsonFile json = new JsonFile(file, FileKind.PLAN);
    int version = json.version(VERSION, "version").orElse(1);
    Document document = json.read(Document.class);
    Optional<PlanV1> old = version == 1 ? Optional.of(json.read(PlanV1.class)) : Optional.empty();
    Map<TopicPartition, Integer> leaders = new HashMap<>();
    List<PlannedElection> elections = new ArrayList<>();
    for (int i = 0; i < document.partitions().size(); i++) {
      Entry entry = document.partitions().get(i);
      String place = InputFile.place(file, i);
      TopicPartition id =
          InputFile.partition(PastedText.name(entry.topic()), entry.partition(), place);
      if (entry.designatedLeader() < 0) {
        throw new FileException(place + "designatedLeader must be a broker ID");
      }
      Integer before = leaders.put(id, entry.designatedLeader());
      if (before != null) {
        throw new FileException(
            place
                + "%s is planned twice, with the leaders %d and %d"
                    .formatted(id, before, entry.designatedLeader()));
      }
      Optional<Basis> basis = entry.validBasis();
      if (basis.isEmpty() && old.isPresent()) {
        basis = old.get().partitions().get(i).basis();
      }
      elections.add(
          new PlannedElection(id, entry.designatedLeader(), basis, entry.note().orElse("")));
    }
    return new RecoveryPlan(
        document.clusterId().map(PastedText::name),
        document.created(),
        document.lostBrokers().orElse(Set.of()),
        elections,
        document.seen().orElse(List.of()),
        Map.of());
  }

  /**
   * Writes a plan, wholly or not at all.
   *
   * @throws FileException if it cannot be written, or exists and must not be overwritten
   */
  public static void write(Path file, RecoveryPlan plan, boolean overwrite) {
    TextFile.writeJson(file, FileKind.PLAN, document(plan), /* indented= */ true, overwrite);
  }

  public static String text(RecoveryPlan plan) {
    return Json.text(document(plan));
  }

  private static Document document(RecoveryPlan plan) {
    return new Document(
        Optional.of(VERSION),
        plan.clusterId(),
        plan.created(),
        Optional.of(plan.declaredLost()).filter(lost -> !lost.isEmpty()),
        plan.elections().stream()
            .map(election ->
                new Entry(
                    election.id().topic(),
                    election.id().partition(),
                    election.leader(),
                    Optional.ofNullable(plan.recommended().get(election.id())),
                    election.basis().map(any -> election.leader()),
                    election.basis(),
                    Optional.of(election.note()).filter(note -> !note.isEmpty())))
            .toList(),
        Optional.of(plan.seen()).filter(seen -> !seen.isEmpty()));
  }
}

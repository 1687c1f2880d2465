package dev.kafkarecovery.salvage;

import dev.kafkarecovery.plan.RecordSaver;
import dev.kafkarecovery.plan.RecordSaver.Removal;
import dev.kafkarecovery.plan.RecordSaver.Saved;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Lets elections go ahead where saving fails, and reports each failure as a note. */
public record BestEffortSaver(RecordSaver saver) implements RecordSaver {
  @Override
  public Saved save(List<Removal> removals, BooleanSupplier stop) throws InterruptedException {
    Saved saved = saver.save(removals, stop);
    if (stop.getAsBoolean()) {
      return saved;
    }
    List<String> notes = new ArrayList<>(saved.notes());
    saved
        .failed()
        .forEach((id, why) ->
            notes.add(
                "Records of %s were not saved (--elect-without-salvage): %s".formatted(id, why)));
    return new Saved(Map.of(), notes, saved.wrote());
  }
}

package dev.kafkarecovery.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartFault.Cause;
import dev.kafkarecovery.cluster.StartFault.Fact;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RemedyTest {
  private static final String ID = "-3RoZXItY2x1c3Rlci1pZA";

  @TempDir private Path folder;

  private static void run(List<String> commands) throws Exception {
    for (String command : commands) {
      assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor()).as(command).isZero();
    }
  }

  private static Remedy apply(StartFault fault) throws Exception {
    Remedy remedy = Remedy.of(3, fault, "aside");
    run(remedy.commands());
    return remedy;
  }

  @Test
  void topic_id_may_begin_with_a_hyphen() throws Exception {
    Path file = folder.resolve("partition.metadata");

    apply(StartFault.of(Cause.PARTITION_METADATA, file.toString()).with(Fact.TOPIC_ID, ID));

    assertThat(file).hasContent("version: 0\ntopic_id: " + ID);
  }

  @Test
  void two_remedies_for_one_meta_properties_both_last() throws Exception {
    Path file = folder.resolve("meta.properties");
    Files.writeString(file, "node.id=3\ncluster.id=wrong\ndirectory.id=copied\n");

    apply(
        StartFault.of(Cause.CLUSTER_ID, folder.toString())
            .with(Fact.CLUSTER_ID, ID)
            .with(Fact.OWN_DATA, "true"));
    apply(StartFault.of(Cause.DIRECTORY_ID, folder.toString()));

    assertThat(file).hasContent("node.id=3\ncluster.id=" + ID);
  }

  @Test
  void epochs_and_indexes_are_set_aside_without_a_new_folder() throws Exception {
    Path epochs = Files.createFile(folder.resolve("leader-epoch-checkpoint"));
    Files.createFile(folder.resolve("0.index"));

    Remedy remedy = apply(StartFault.of(Cause.EPOCH_CHECKPOINT, epochs.toString()));
    assertThat(folder.toFile().list())
        .containsExactlyInAnyOrder("0.index.aside", "leader-epoch-checkpoint.aside");

    run(remedy.undo());
    assertThat(folder.toFile().list())
        .containsExactlyInAnyOrder("0.index", "leader-epoch-checkpoint");
  }
}

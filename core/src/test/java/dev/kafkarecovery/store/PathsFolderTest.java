package dev.kafkarecovery.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PathsFolderTest {
  private static final Instant NOW = Instant.parse("2026-11-30T04:04:31Z");

  @TempDir private Path folder;

  private PathsFolder at(String... addresses) {
    return new PathsFolder(folder.resolve("paths"), Set.of(addresses));
  }

  private static ClusterPaths paths(String cluster, int... nodes) {
    ClusterPaths paths = new ClusterPaths(cluster, List.of());
    for (int id : nodes) {
      paths =
          paths.with(
              new ClusterPaths.Node(
                  id,
                  List.of("/data/" + id),
                  Optional.of("/etc/k.properties"),
                  /* overridden= */ true,
                  Optional.empty()));
    }
    return paths;
  }

  @Test
  void runs_add_up_and_any_of_their_addresses_finds_the_cluster() {
    at("b1:9092", "b2:9092").write(paths("one", 1), NOW);
    at("b3:9092").write(paths("one", 3), NOW);

    assertThat(at("b2:9092", "b9:9092").read()).isEqualTo(paths("one", 1, 3));
    assertThat(at("b2:9093").read()).isEqualTo(ClusterPaths.NONE);
  }

  @Test
  void address_belongs_to_the_cluster_that_was_last_seen_there() {
    at("b1:9092").write(paths("new", 2), NOW.plusSeconds(1));
    at("b1:9092").write(paths("old", 1), NOW);

    assertThat(at("b1:9092").read()).isEqualTo(paths("new", 2));
  }

  @Test
  void cluster_id_that_is_a_path_writes_nothing() {
    at("b1:9092").write(paths("../outside", 1), NOW);

    assertThat(folder).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({"/data/1, relative", "directories, folders", "nodes, null", "bootstrapServers, {"})
  void damaged_file_is_passed_over_and_replaced(String text, String damage) throws IOException {
    at("b1:9092").write(paths("one", 1), NOW);
    Path file = folder.resolve("paths/one.json");
    Files.writeString(file, Files.readString(file).replace(text, damage));

    assertThat(at("b1:9092").read()).isEqualTo(ClusterPaths.NONE);
    at("b1:9092").write(paths("one", 2), NOW);
    assertThat(at("b1:9092").read()).isEqualTo(paths("one", 2));
  }
}

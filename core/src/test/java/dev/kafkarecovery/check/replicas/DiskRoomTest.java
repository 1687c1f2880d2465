package dev.kafkarecovery.check.replicas;

import static dev.kafkarecovery.fake.Partitions.directory;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.LogDirectory;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DiskRoomTest {
  private static final TopicPartition MOVING = new TopicPartition("moving", 0);

  @Test
  void a_copy_to_another_directory_takes_its_place_and_its_room() {
    List<LogDirectory> directories =
        List.of(directory("/a", 200, 110), directory("/b", 4_000, 3_000));
    Map<TopicPartition, Long> sizes = Map.of(MOVING, 2_500L);
    Map<TopicPartition, String> places = Map.of(MOVING, "/a");
    assertThat(new DiskRoom(new DiskUsage(directories, sizes, places, Map.of())).fits(500))
        .as("it goes to /b")
        .isTrue();

    DiskRoom room =
        new DiskRoom(
            new DiskUsage(
                directories, sizes, places, Map.of(MOVING, new Replica.Storage("/b", 10))));
    assertThat(room.fits(50)).isTrue();
    assertThat(room.fits(80)).as("/b has 60 left").isFalse();
    DiskRoom late =
        new DiskRoom(
            new DiskUsage(
                directories, sizes, places, Map.of(MOVING, new Replica.Storage("/b", 2_500))));
    assertThat(late.fits(500)).as("it may go to /a").isFalse();
  }
}

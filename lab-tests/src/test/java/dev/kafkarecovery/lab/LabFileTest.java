package dev.kafkarecovery.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LabFileTest {

  @TempDir private Path dir;

  private LabFile lay() {
    LabSpec spec = LabSpec.defaults().withBrokers(2).withLogDirsPerBroker(2).withSecured(true);
    return LabLayout.lay(spec, dir, Path.of("/jars"));
  }

  @Test
  void what_is_stored_is_loaded() {
    LabFile laid = lay();
    assertThat(LabFile.load(dir)).isEqualTo(laid);
  }

  @Test
  void lines_are_as_shells_read_them() throws IOException {
    LabNode broker = lay().node(1);
    assertThat(Files.readAllLines(dir.resolve("lab.properties")))
        .contains(
            "broker.1.port=" + broker.port(),
            "broker.1.log.dirs=%1$s/broker-1/logs-1,%1$s/broker-1/logs-2".formatted(dir),
            "broker.1.pid=")
        .anyMatch(line -> line.startsWith("bootstrap.servers=127.0.0.1:" + broker.port() + ","))
        .anyMatch(line -> line.startsWith("secured.servers=localhost:" + broker.securedPort()));
  }

  @Test
  void a_later_process_with_the_same_pid_is_not_the_broker() {
    ProcessHandle self = ProcessHandle.current();
    LabFile running = lay().with("broker.1", self);
    assertThat(running.node(1).find()).contains(self);
    Map<String, String> earlier = new TreeMap<>(running.lines());
    earlier.put("broker.1.started", "1700000000000");
    assertThat(new LabFile(earlier).node(1).find()).isEmpty();
  }

  @Test
  void a_folder_without_a_lab_is_named() {
    assertThatThrownBy(() -> LabFile.load(dir)).hasMessageContaining(dir.toString());
  }
}

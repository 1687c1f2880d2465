package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** The tools and the console on one fake cluster whose logs can be salvaged. */
final class OperationRig {
  static final long FIRST_WRITE_MS = 1_796_000_000_000L;

  private static final PublishedSchema SCHEMA =
      PublishedSchema.inDocs("incident-report.schema.json");

  /** The clock of the commands, which stands still. */
  volatile Instant now = Instant.parse("2026-11-29T12:04:31Z");

  final Rig tools;
  final FakeCluster cluster;
  private final Path folder;

  OperationRig(Path folder) throws IOException {
    this.folder = Files.createDirectories(folder);
    tools = new Rig(folder, ((InstantSource) () -> now).withZone(ZoneOffset.UTC));
    cluster = tools.fake;
    cluster.logs((id, broker, offset, bytes) ->
        Observed.known(
            new LogChunk(
                MemoryRecords.withRecords(
                        offset,
                        Compression.NONE,
                        0,
                        new SimpleRecord(FIRST_WRITE_MS + 1_000 * offset, new byte[1]))
                    .buffer(),
                0,
                Long.MAX_VALUE)));
  }

  /** Runs {@code --automated-recovery} on all offline partitions. */
  Rig.Run recover(String... more) {
    return tools.recovery(with(more, "--all-offline-partitions", "--automated-recovery", "--yes"));
  }

  Path folder() {
    return folder;
  }

  /** Runs the plan in plan.json. */
  Rig.Run elect(String... more) {
    return tools.elect(with(more, "--path-to-json-file", "@plan.json", "--yes"));
  }

  static String[] with(String[] some, String... more) {
    return Stream.concat(Stream.of(some), Stream.of(more)).toArray(String[]::new);
  }

  HeadlessConsole console(String... arguments) {
    tools.terminal = true;
    tools.variables.put("TERM", "xterm");
    List<HeadlessConsole> opened = new ArrayList<>();
    Rig.Run run =
        tools.run(
            environment ->
                new ConsoleCommand(
                    environment,
                    setup -> {
                      opened.add(new HeadlessConsole(setup));
                      return 0;
                    }),
            arguments);
    assertThat(opened).as(run.err()).hasSize(1);
    return opened.get(0);
  }

  /** The one file of the state folder with this ending, without paths and run IDs. */
  String state(String ending) {
    List<String> files =
        tools.files().stream()
            .filter(name -> name.matches("state/[^/]+/[^/]+") && name.endsWith(ending))
            .toList();
    assertThat(files).hasSize(1);
    return tools
        .read(files.get(0))
        .replace(folder.toString(), "")
        .replaceAll("/\\d{8}T\\d{6}Z-\\d+|,\"(run|after|sum)\":\"\\w+\"", "");
  }

  /** The incident report, checked against its schema. */
  JsonNode report() throws IOException {
    JsonNode report = new ObjectMapper().readTree(state(".json"));
    assertThat(SCHEMA.validate(report)).as("%s", report).isEmpty();
    return report;
  }
}

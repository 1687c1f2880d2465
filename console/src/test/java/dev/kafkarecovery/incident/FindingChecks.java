package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Runs {@code kafka-repair check} as a process for one {@link FindingCase}, and records the codes
 * that it reported with the expected subjects.
 */
final class FindingChecks {
  private final RepairTools tools;
  private final Set<String> confirmed = new TreeSet<>();

  FindingChecks(RepairTools tools) {
    this.tools = tools;
  }

  /** The tools with this case's own journals. */
  RepairTools tools() {
    return tools;
  }

  Set<String> confirmed() {
    return Set.copyOf(confirmed);
  }

  /** Waits for the brokers' metadata, and checks once. That check must report this finding. */
  Report await(String code, String... options) throws Exception {
    Report report = check(options);
    var unused = report.finding(code);
    return report;
  }

  /** One check must report this finding, with exactly these subjects. */
  Report expect(String code, Object... subjects) throws Exception {
    return await(code).expect(code, subjects);
  }

  /** One check must report none of these findings. */
  void expectEnded(String... codes) throws Exception {
    Report report = check();
    assertThat(report.findings.keySet()).as(report.output).doesNotContain(codes);
  }

  /** The journals that the tools have written so far. */
  List<Path> journals() {
    Path state = tools.folder().resolve("kafka-recovery-console");
    if (!Files.isDirectory(state)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(state)) {
      return files.filter(file -> file.toString().endsWith(".jsonl")).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Report check(String... options) throws Exception {
    QuorumLab.awaitMetadata(tools.lab());
    List<String> arguments = new ArrayList<>(List.of("check"));
    arguments.addAll(List.of(options));
    Tool.Run run = tools.start(arguments.toArray(String[]::new)).await();
    String output = run.err() + run.out();
    JsonNode findings = new ObjectMapper().readTree(run.out()).path("findings");
    assertThat(findings.isArray()).as("the check has findings: %s", output).isTrue();
    return new Report(findings, output);
  }

  /** What one check printed. */
  final class Report {
    private final Map<String, JsonNode> findings = new LinkedHashMap<>();
    private final String output;

    private Report(JsonNode listed, String output) {
      this.output = output;
      for (JsonNode finding : listed) {
        findings.put(finding.get("kind").asText(), finding);
      }
    }

    /** The finding must have exactly these subjects, compared as strings. */
    Report expect(String code, Object... subjects) {
      List<String> expected = Stream.of(subjects).map(String::valueOf).toList();
      assertThat(subjects(code))
          .as("subjects of %s in %s", code, output)
          .isNotEmpty()
          .containsExactlyInAnyOrderElementsOf(expected);
      confirmed.add(code);
      return this;
    }

    /** For a finding whose only subject is a sentence, which must name this value. */
    Report expectNaming(String code, Object value) {
      List<String> subjects = subjects(code);
      assertThat(subjects).as("subjects of %s in %s", code, output).hasSize(1);
      assertThat(subjects.get(0)).contains(value.toString());
      confirmed.add(code);
      return this;
    }

    /** Runs the finding's {@code command} as a script would: through a shell, with --yes. */
    void runCommand(String code) throws Exception {

      String command = finding(code).path("command").asText();
      assertThat(command).as("command of %s in %s", code, output).isNotEmpty();
      // The shell gets the path of bin/kafka-repair as $0.
      String inCheckout = "bin=${0%/*}; PATH=$bin:$PATH; cd \"$bin/..\" && ";
      List<String> shell = List.of("sh", "-c", inCheckout + command + " --yes");
      Tool.Run run = Tool.start(tools.folder(), shell, "kafka-repair").await();
      assertThat(run.status()).as("%s: %s%s", command, run.err(), run.out()).isZero();
    }

    private JsonNode finding(String code) {
      assertThat(findings.keySet()).as(output).contains(code);
      return findings.get(code);
    }

    private List<String> subjects(String code) {
      List<String> subjects = new ArrayList<>();
      for (JsonNode subject : finding(code).get("subjects")) {
        subjects.add(subject.asText());
      }
      return subjects;
    }
  }
}

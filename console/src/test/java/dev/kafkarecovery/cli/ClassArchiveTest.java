package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How an installation finds and builds its class-data archive, with a stand-in for Java. */
@Timeout(120)
final class ClassArchiveTest {
  private static final String JAVA =
      """
      #!/bin/sh
      for word; do case $word in -XX:SharedArchiveFile=*) archive=${word#*=} ;; esac; done
      case $* in
        *-Xshare:dump*) echo classes >"$archive"; exit "${DUMP_STATUS:-0}" ;;
        *) printf %s "$archive" ;;
      esac
      """;

  @TempDir private Path folder;
  private final Map<String, String> variables = new HashMap<>();
  private Path home;
  private Path cache;

  private record Run(int status, String output) {}

  @BeforeEach
  void install() throws IOException {
    home = folder.toRealPath().resolve("my tools");
    cache = folder.resolve("my cache/kafka-recovery-console");
    Path bin = Files.createDirectories(home.resolve("bin"));
    try (var scripts = Files.list(Path.of(System.getProperty("recovery.home"), "bin"))) {
      for (Path script : scripts.toList()) {
        Files.copy(script, bin.resolve(script.getFileName()));
      }
    }
    write("lib/console-1.jar", "");
    write("lib/classes.list", "# build 1\n");
    write("jdk/release", "JAVA_VERSION=\"17\"\n");
    write("jdk/lib/modules", "");
    Files.setPosixFilePermissions(
        write("jdk/bin/java", JAVA), PosixFilePermissions.fromString("rwx------"));
    variables.put("JAVA_HOME", home.resolve("jdk").toString());
  }

  private Path write(String name, String text) throws IOException {
    Path file = home.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private Run run(String script) throws Exception {
    ProcessBuilder builder = new ProcessBuilder("bash", home + "/bin/" + script);
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().putAll(variables);
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Run(process.waitFor(), output);
  }

  private String archiveOfARun() throws Exception {
    Run run = run("kafka-salvage");
    assertThat(run.status()).isZero();
    return run.output();
  }

  private void prepare() throws Exception {
    assertThat(run("kafka-recovery-prepare").status()).isZero();
    assertThat(archiveOfARun()).startsWith(home + "/lib/classes-");
  }

  @Test
  void first_run_leaves_a_private_archive_for_later_runs() throws Exception {
    variables.put("XDG_CACHE_HOME", cache.getParent().toString());
    assertThat(archiveOfARun()).isEmpty();
    while (!String.join(" ", cache.toFile().list()).matches("classes-\\d+\\.jsa")) {
      Thread.sleep(50);
    }
    assertThat(Path.of(archiveOfARun())).hasParentRaw(cache).hasContent("classes");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(cache)))
        .isEqualTo("rwx------");
    assertThat(home.resolve("lib")).isDirectoryNotContaining("glob:**.jsa*");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lib/console-1.jar", "lib/classes.list", "jdk/lib/modules"})
  void archive_of_another_build_or_java_is_not_used(String changed) throws Exception {
    prepare();
    FileTime time = Files.getLastModifiedTime(home.resolve(changed));
    Files.setLastModifiedTime(write(changed, "# build 2\n"), time);
    assertThat(archiveOfARun()).isEmpty();
  }

  @Test
  void failed_build_leaves_no_partial_archive() throws Exception {
    variables.put("DUMP_STATUS", "1");
    Run failed = run("kafka-recovery-prepare");
    assertThat(failed.status()).isEqualTo(1);
    assertThat(failed.output()).contains("The tools work without it");
    assertThat(home.resolve("lib")).isDirectoryNotContaining("glob:**.jsa*");
  }

  @Test
  void unusable_cache_is_skipped_silently() throws Exception {
    variables.put("XDG_CACHE_HOME", write("file", "").toString());
    assertThat(archiveOfARun()).isEmpty();
  }

  @Test
  void archive_can_be_turned_off() throws Exception {
    prepare();
    variables.put("KAFKA_RECOVERY_CLASS_ARCHIVE", "off");
    assertThat(archiveOfARun()).isEmpty();
  }

  @Test
  void prepare_displaces_a_background_build_and_keeps_its_priority() throws Exception {
    write(
        "jdk/bin/java",
        JAVA.replace(
            "echo classes",
            "[ -z \"$HANG\" ] || { echo $$ >\"$HANG.new\"; mv \"$HANG.new\" \"$HANG\"; exec sleep 150; }; nice"));
    Path pid = folder.resolve("pid");
    variables.put("XDG_CACHE_HOME", cache.getParent().toString());
    variables.put("HANG", pid.toString());
    assertThat(archiveOfARun()).isEmpty();
    while (!Files.exists(pid)) {
      Thread.sleep(50);
    }
    ProcessHandle background =
        ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    variables.remove("HANG");

    prepare();

    assertThat(background.onExit().get().isAlive()).isFalse();
    write("bin/priority", "nice");
    assertThat(Path.of(archiveOfARun())).hasContent(run("priority").output());
  }
}

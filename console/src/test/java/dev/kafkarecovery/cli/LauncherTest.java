package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts of bin/, with a stand-in for Java that prints how it was called. */
final class LauncherTest {
  @TempDir private Path folder;
  private final Map<String, String> variables = new HashMap<>();
  private Path bin;
  private Path lib;

  private record Run(int status, String output) {}

  @BeforeEach
  void copy_the_scripts() throws IOException {
    bin = Files.createDirectories(folder.resolve("check out/bin"));
    try (var scripts = Files.list(Path.of(System.getProperty("recovery.home"), "bin"))) {
      for (Path script : scripts.toList()) {
        Files.copy(script, bin.resolve(script.getFileName()));
      }
    }
    lib = Files.createDirectories(folder.resolve("check out/console/target/lib"));
    Files.writeString(lib.resolve("console-1.jar"), "");
    Files.writeString(lib.resolve("core-1.jar"), "");
    java("17.0.9", "for word in \"$@\"; do echo \"<$word>\"; done; env");
  }

  private void java(String version, String body) throws IOException {
    Path jdk = folder.resolve("jdk-" + version);
    Path program = Files.createDirectories(jdk.resolve("bin")).resolve("java");
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    Files.writeString(program, "#!/bin/sh\n" + body + "\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    variables.put("JAVA_HOME", jdk.toString());
  }

  private Run run(Path script, String... arguments) throws Exception {
    ProcessBuilder builder = new ProcessBuilder("bash", script.toString());
    builder.command().addAll(List.of(arguments));
    builder.environment().putAll(variables);
    builder.directory(folder.toFile());
    Process process = builder.redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Run(process.waitFor(), output);
  }

  @ParameterizedTest
  @CsvSource({
    "kafka-unclean-recovery.sh,UncleanRecoveryCommand",
    "kafka-elect-leaders.sh,ElectLeadersCommand",
    "kafka-recovery,KafkaRecovery",
    "kafka-salvage,SalvageCommand",
    "kafka-repair,RepairCommand",
    "kafka-recovery-console,ConsoleCommand"
  })
  void script_finds_its_jars_through_a_link_and_hands_over_arguments_and_status(
      String script, String command) throws Exception {
    Path link = Files.createSymbolicLink(folder.resolve("link"), bin.resolve(script));
    Run run = run(link, "--path-to-json-file", "my plan.json", "*", "");
    assertThat(run.status()).isZero();
    assertThat(run.output())
        .contains("<%s/console-1.jar:%s/core-1.jar>".formatted(lib, lib))
        .contains(
            "<dev.kafkarecovery.cli.%s>\n<--path-to-json-file>\n<my plan.json>\n<*>\n<>\n"
                .formatted(command));
    java("21.0.1", "exit 143");
    assertThat(run(link)).isEqualTo(new Run(143, ""));
    Files.delete(lib.resolve("console-1.jar"));
    assertThat(run(link).status()).isEqualTo(2);
    assertThat(run(link).output().lines()).singleElement().asString().contains("mvn -DskipTests");
  }

  @Test
  void jars_of_an_earlier_release_in_the_same_folder_are_left_out() throws Exception {
    for (String jar : List.of("console-0.1.0-SNAPSHOT", "core-0.1.0-SNAPSHOT", "kafka-clients-4")) {
      Files.writeString(lib.resolve(jar + ".jar"), "");
    }
    assertThat(run(bin.resolve("kafka-repair")).output())
        .contains("<%1$s/console-1.jar:%1$s/core-1.jar:%1$s/kafka-clients-4.jar>".formatted(lib));
  }

  @Test
  void only_the_newest_version_of_a_library_is_used() throws Exception {
    for (String jar : List.of("log-1.9", "log-1.10", "log-core-1.2", "zstd-1.5-9", "zstd-1.5-17")) {
      Files.writeString(lib.resolve(jar + ".jar"), "");
    }
    assertThat(run(bin.resolve("kafka-repair")).output())
        .contains(
            "/core-1.jar:%1$s/log-1.10.jar:%1$s/log-core-1.2.jar:%1$s/zstd-1.5-17.jar>"
                .formatted(lib));
  }

  @Test
  void options_and_jars_can_be_added_and_the_environment_of_a_broker_does_not_count()
      throws Exception {
    variables.put("KAFKA_RECOVERY_OPTS", "-Xmx3g -Dmine=*");
    variables.put("KAFKA_RECOVERY_CLASSPATH", "/opt/iam.jar:/opt/more/*");
    variables.put("KAFKA_OPTS", "-javaagent:/opt/jmx.jar=7071");
    variables.put("JAVA_TOOL_OPTIONS", "-javaagent:/opt/other.jar");
    Run run = run(bin.resolve("kafka-unclean-recovery.sh"));
    assertThat(run.output())
        .containsSubsequence("<-XX:ErgoHeapSizeLimit=2g>\n", "<-Xmx3g>\n<-Dmine=*>\n")
        .contains("core-1.jar:/opt/iam.jar:/opt/more/*>")
        .doesNotContain("JAVA_TOOL_OPTIONS", "<-javaagent");
  }

  @ParameterizedTest
  @ValueSource(strings = {"11.0.20", "1.8.0_392"})
  void old_or_missing_java_is_named(String version) throws Exception {
    java(version, "echo started");
    Run old = run(bin.resolve("kafka-elect-leaders.sh"));
    assertThat(old.status()).isEqualTo(2);
    assertThat(old.output()).contains("Java 17 or newer is needed", "version ");
    variables.put("JAVA_HOME", "/nowhere");
    assertThat(run(bin.resolve("kafka-elect-leaders.sh")).output()).contains("no bin/java in it");
  }

  @Test
  void heap_options_replace_the_default_heap() throws Exception {
    variables.put("KAFKA_RECOVERY_HEAP_OPTS", "-Xms1g -XX:MaxRAMPercentage=50");
    assertThat(run(bin.resolve("kafka-salvage")).output())
        .contains("<-Xms1g>\n<-XX:MaxRAMPercentage=50>")
        .doesNotContain("-XX:ErgoHeapSizeLimit=2g");
  }

  @Test
  void only_the_login_settings_of_KAFKA_OPTS_are_passed_on() throws Exception {
    variables.put(
        "KAFKA_OPTS",
        "-javaagent:/a.jar -Djava.security.auth.login.config=/jaas.conf"
            + " -Djavax.net.ssl.trustStore=/b -Djava.security.krb5.conf=/*");
    variables.put("KAFKA_RECOVERY_OPTS", "-Dmine");
    assertThat(run(bin.resolve("kafka-salvage")).output())
        .contains(
            "<-Djava.security.auth.login.config=/jaas.conf>\n<-Djava.security.krb5.conf=/*>\n<-Dmine>")
        .doesNotContain("<-javaagent", "<-Djavax.net");
  }

  @ParameterizedTest
  @CsvSource({"17.0.9,false", "24,true", "25.0.1,true"})
  void native_access_is_allowed_where_java_would_warn(String version, boolean allowed)
      throws Exception {
    java(version, "echo \"$@\"");
    assertThat(
            run(bin.resolve("kafka-salvage"))
                .output()
                .contains("--enable-native-access=ALL-UNNAMED"))
        .isEqualTo(allowed);
  }

  @Test
  void printed_commands_begin_with_what_finds_this_installation() throws Exception {
    Path repair = bin.resolve("kafka-repair");
    String fullPath = "<-Drecovery.bin=%s>".formatted(bin.toRealPath());
    assertThat(run(repair).output()).contains(fullPath);

    for (String program : bin.toFile().list()) {
      Files.setPosixFilePermissions(
          bin.resolve(program), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    Path other = Files.createDirectory(folder.resolve("other"));
    variables.put("PATH", other + ":" + bin + ":" + System.getenv("PATH"));
    assertThat(run(repair).output()).contains("<-Drecovery.bin=>");

    Files.copy(bin.resolve("kafka-salvage"), other.resolve("kafka-salvage"));
    assertThat(run(repair).output()).as("another installation comes first").contains(fullPath);

    Path fromRoot =
        Files.writeString(folder.resolve("from-root"), "cd 'check out' && bin/kafka-repair");
    assertThat(run(fromRoot).output()).contains("<-Drecovery.bin=bin>");
  }

  @ParameterizedTest
  @CsvSource({
    "--read-only,G1",
    "--cluster check,G1",
    "--cluster=a console,G1",
    "--read-only check,Serial",
    "--cluster console elect,Serial"
  })
  void only_the_console_gets_its_collector(String arguments, String collector) throws Exception {
    assertThat(run(bin.resolve("kafka-recovery"), arguments.split(" ", -1)).output())
        .contains("<-XX:+Use" + collector + "GC>")
        .containsOnlyOnce("cli.KafkaRecovery>");
  }

  @Test
  void a_checkout_is_built_once_and_a_failed_build_starts_nothing() throws Exception {
    Files.createFile(bin.resolveSibling("pom.xml"));
    Files.delete(lib.resolve("console-1.jar"));
    Path script = bin.resolve("kafka-recovery");
    onPath("mvn", "echo '[ERROR] no compiler'; exit 1");
    Run failed = run(script, "check");
    assertThat(failed.status()).isEqualTo(2);
    assertThat(failed.output()).contains("no compiler").doesNotContain("<check>");

    onPath(
        "mvn",
        "echo '[INFO] Compiling 7 source files with javac'; touch console/target/lib/console-1.jar");
    assertThat(run(script, "check").output()).containsSubsequence("7 source files", "<check>");
    assertThat(run(script, "check").output()).contains("<check>").doesNotContain("7 source files");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--help", "--version"})
  void the_kubectl_plugin_needs_no_context_for(String option) throws Exception {
    onPath("kubectl", "exit 1");
    Run run = run(bin.resolve("kubectl-kafka_recovery"), option);
    assertThat(run.status()).isZero();
    assertThat(run.output()).contains("ConsoleCommand>\n<" + option + ">");
  }

  private void onPath(String program, String body) throws IOException {
    Path file = Files.writeString(folder.resolve(program), "#!/bin/sh\n" + body + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    variables.put("PATH", folder + ":" + System.getenv("PATH"));
  }
}

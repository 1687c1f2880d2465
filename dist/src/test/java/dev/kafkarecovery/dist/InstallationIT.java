package dev.kafkarecovery.dist;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Prerequisite;
import dev.kafkarecovery.lab.SecuredAccess;
import dev.kafkarecovery.lab.incident.Scenario;
import dev.kafkarecovery.text.Verb;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The archive with its own runtime, as in a strict pod: unpacked into a folder that nobody can
 * write, no other Java, no home, no standard input, and, if root runs the tests, a user without a
 * name.
 */
final class InstallationIT {
  private static final Path ARCHIVE = Path.of(System.getProperty("installation"));

  @TempDir private static Path folder;
  private static Path home;
  private static Path work;

  private record Run(int status, String out, String err) {}

  @BeforeAll
  static void unpack() throws Exception {
    home = folder.resolve(ARCHIVE.getFileName().toString().replace(".tar.gz", ""));
    work = Files.createDirectory(folder.resolve("work"));
    Files.createDirectory(folder.resolve("tmp"));
    linkAllProgramsButJava();
    String unpack =
        "cd '%s' && tar -xzf '%s'/*.tar.gz && chmod -R a-w '%s' && chmod 755 . && chmod 777 work tmp";
    assertThat(run("sh", "-c", unpack.formatted(folder, ARCHIVE.resolveSibling("with-java"), home)))
        .isEqualTo(new Run(0, "", ""));
  }

  /** JUnit would warn of each link. */
  @AfterAll
  static void remove_the_links() throws Exception {
    run("rm", "-r", folder.resolve("path").toString());
  }

  private static void linkAllProgramsButJava() throws IOException {
    Path links = Files.createDirectory(folder.resolve("path"));
    Set<String> taken = new HashSet<>(Set.of("java"));
    for (String directory : System.getenv("PATH").split(":", -1)) {
      for (File program :
          Objects.requireNonNullElse(new File(directory).listFiles(), new File[0])) {
        if (taken.add(program.getName())) {
          Files.createSymbolicLink(links.resolve(program.getName()), program.toPath());
        }
      }
    }
  }

  private static Run tool(String name, String... arguments) throws Exception {
    return tool(List.of(), name, arguments);
  }

  private static Run tool(List<String> variables, String name, String... arguments)
      throws Exception {
    List<String> command = new ArrayList<>();
    if (run("id", "-u").out().equals("0\n") && new File("/usr/bin/setpriv").exists()) {
      command.addAll(List.of("setpriv", "--reuid=12345", "--regid=12345", "--clear-groups"));
    }
    command.add("env");
    command.addAll(variables);
    command.addAll(List.of("sh", "-c", "exec \"$0\" \"$@\" <&-", home + "/bin/" + name));
    command.addAll(List.of(arguments));
    return run(command.toArray(String[]::new));
  }

  private static Run run(String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).directory(work.toFile());
    Map<String, String> variables = builder.environment();
    variables.clear();
    variables.put("PATH", folder.resolve("path").toString());
    // Without a home the journal goes there.
    variables.put("KAFKA_RECOVERY_OPTS", "-Djava.io.tmpdir=%s/tmp".formatted(folder));
    Process process = builder.start();
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Run(process.waitFor(), out, err);
  }

  @Test
  void checksum_is_that_of_the_archive() throws Exception {
    byte[] hash = MessageDigest.getInstance("SHA-512").digest(Files.readAllBytes(ARCHIVE));
    assertThat(Path.of(ARCHIVE + ".sha512"))
        .content()
        .isEqualToIgnoringNewLines(HexFormat.of().formatHex(hash) + "  " + ARCHIVE.getFileName());
  }

  @Test
  void the_table_of_licences_lists_exactly_the_bundled_jars() throws Exception {
    List<String> listed =
        Pattern.compile("(?m)^\\| ([a-z][^|]*) \\| [^|]")
            .matcher(Files.readString(home.resolve("licenses/README.md")))
            .results()
            .flatMap(row -> Stream.of(row.group(1).split(", ")))
            .toList();
    assertThat(installed(".jar"))
        .map(jar -> jar.getFileName().toString().replaceFirst("(-\\d.*)?\\.jar", ""))
        .contains("kafka-clients")
        .containsExactlyInAnyOrderElementsOf(listed);
  }

  @Test
  void the_add_on_has_the_notices_of_the_libraries_in_it() throws Exception {
    List<String> addOn = entries(home.resolve("broker-addon/kafka-recovery-addon.jar"));
    Set<String> present = new HashSet<>(addOn);
    List<String> notices = new ArrayList<>(List.of("protobuf-BSD-3-Clause.txt"));
    for (Path jar : installed(".jar")) {
      List<String> library = entries(jar);
      if (library.stream()
          .anyMatch(name -> name.endsWith(".class") && present.contains("inner/" + name))) {
        String prefix = jar.getFileName().toString().replaceFirst("-\\d.*", "-jar/");
        library.stream()
            .filter(name -> name.matches(".*(LICENSE|NOTICE).*"))
            .forEach(name -> notices.add(prefix + name));
      }
    }
    assertThat(addOn)
        .filteredOn(name -> name.startsWith("META-INF/licenses/") && !name.endsWith("/"))
        .map(name -> name.substring("META-INF/licenses/".length()))
        .containsExactlyInAnyOrderElementsOf(notices);
  }

  @Test
  void the_runtime_has_its_licence() {
    assertThat(home.resolve("runtime/legal/java.base/LICENSE")).isNotEmptyFile();
  }

  @Test
  void the_pages_link_only_to_files_of_the_archive() throws Exception {
    Pattern link = Pattern.compile("]\\((?!https?:)([^)#\\s]+)");
    List<Path> targets = new ArrayList<>();
    for (Path page : installed(".md")) {
      link.matcher(Files.readString(page))
          .results()
          .forEach(found -> targets.add(page.resolveSibling(found.group(1))));
    }
    assertThat(targets).isNotEmpty().filteredOn(target -> !Files.exists(target)).isEmpty();
  }

  /** The files with this ending, outside the Java runtime. */
  private static List<Path> installed(String ending) throws IOException {
    try (Stream<Path> files = Files.walk(home)) {
      return files
          .filter(
              file -> file.toString().endsWith(ending) && !file.startsWith(home.resolve("runtime")))
          .toList();
    }
  }

  private static List<String> entries(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream().map(ZipEntry::getName).toList();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kafka-unclean-recovery.sh",
        "kafka-elect-leaders.sh",
        "kafka-salvage",
        "kafka-repair",
        "kafka-recovery-console",
        "kafka-recovery-clusters"
      })
  void each_tool_tells_its_version_and_has_each_option_in_its_man_page_and_completion(String tool)
      throws Exception {
    Run version = tool(tool, "--version");
    assertThat(version.err()).isEmpty();
    assertThat(version.out())
        .matches(
            "Kafka Recovery Console \\d.*\nJava %s, kafka-clients \\d.*\n"
                .formatted(Pattern.quote(System.getProperty("java.version"))));
    Run help = tool(tool, "--help");
    assertThat(help.err()).isEmpty();
    assertThat(help.out()).contains("Usage: " + home.toRealPath() + "/bin/" + tool);
    assertThat(
            tool(List.of("PATH=" + home + "/bin:" + System.getenv("PATH")), tool, "--help").out())
        .contains("Usage: " + tool);
    String page = Files.readString(home.resolve("man/man1").resolve(tool + ".1"));
    assertThat(page).doesNotContain("bin/kafka");
    String completion = Files.readString(home.resolve("completion.bash"));
    var options = Pattern.compile("(?m)^ {2,6}(?:-., )?(--[a-z.-]+)").matcher(help.out()).results();
    assertThat(options.map(option -> option.group(1)))
        .contains("--version")
        .allSatisfy(option -> {
          assertThat(page).contains(option.replace("-", "\\-"));
          assertThat(completion).contains("'" + option + "'");
        });
  }

  @ParameterizedTest
  @CsvSource({
    "rest,restore",
    "repair off,offsets",
    "repair replicas --thr,--throttle",
    "check --cluster pr,prod",
    "clusters use pr,prod",
    "check --ye,''"
  })
  void each_shell_completes(String typed, String completed) throws Exception {
    Path settings = Files.createDirectories(folder.resolve("tmp/config/kafka-recovery-console"));
    Files.writeString(
        settings.resolve("config.properties"),
        "cluster.prod.kubernetes=kafka\ncluster.test.bootstrap-server=b:9092\n");
    Map<String, String> scripts =
        Map.of(
            "bash",
                """
                source "$INSTALLED/completion.bash"
                COMP_WORDS=($COMP_LINE)
                COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
                $(complete -p kafka-recovery | cut -d' ' -f5)
                echo "${COMPREPLY[@]}"
                """,
            // Its completion runs only in a terminal. The line is printed once it is completed.
            "zsh",
                """
                zmodload zsh/zpty
                zpty shell zsh -f -i
                zpty -w shell 'source $INSTALLED/completion.bash; show() { print "<$BUFFER>"; }; zle -N show; bindkey % show; echo ready$?'
                zpty -r shell seen '*ready0*'
                zpty -w -n shell "$COMP_LINE"$'\\t%'
                zpty -r shell seen '*<kafka*>*'
                line=${${seen##*<}%%>*}
                [[ $line == $COMP_LINE ]] || print -- ${${=line}[-1]}
                """,
            "fish", "source $INSTALLED/completion.fish; complete -C $COMP_LINE");
    for (String shell : scripts.keySet()) {
      if (new Prerequisite(shell, "command -v timeout && command -v " + shell).isMet()) {
        Run run =
            run(
                "timeout",
                "60",
                "env",
                "INSTALLED=" + home,
                "HOME=" + folder.resolve("tmp"),
                "KAFKA_RECOVERY_CLASS_ARCHIVE=off",
                "XDG_CONFIG_HOME=" + settings.getParent(),
                "PATH=" + home + "/bin:" + folder.resolve("path"),
                "COMP_LINE=kafka-recovery " + typed,
                shell,
                "-c",
                scripts.get(shell));
        assertThat(run.out().strip()).as("%s: %s", shell, run).isEqualTo(completed);
      }
    }
  }

  @Test
  void the_man_page_has_every_verb() {
    for (Verb verb : Verb.values()) {
      assertThat(home.resolve("man/man1/kafka-recovery.1"))
          .content()
          .contains(("Usage: kafka-recovery " + verb.words()).replace("-", "\\-"));
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void class_archive_covers_an_election_that_has_not_run_yet() throws Exception {
    String cache = "XDG_CACHE_HOME=" + folder.resolve("tmp/cache");
    Run prepared = tool(List.of(cache), "kafka-recovery", "prepare");
    assertThat(prepared.status()).as(prepared.err()).isZero();
    Run archive =
        tool(
            List.of(cache, "KAFKA_RECOVERY_OPTS=-Xshare:on -XX:+PrintSharedArchiveAndExit"),
            "kafka-unclean-recovery.sh");
    assertThat(archive.out())
        .contains("archive is valid", "PlanExecutor$$Lambda", "ElectLeadersResponse");
  }

  @Test
  void the_runtime_has_kerberos() throws Exception {
    Path client =
        Files.writeString(
            folder.resolve("kerberos.properties"),
            """
            security.protocol=SASL_PLAINTEXT
            sasl.kerberos.service.name=kafka
            sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required \
            useTicketCache=true ticketCache="no-such-ticket" doNotPrompt=true;
            """);
    Run login =
        tool(
            "kafka-unclean-recovery.sh",
            "--bootstrap-server=127.0.0.1:1",
            "--command-config=" + client,
            "--show-replica-info");
    assertThat(login.err()).contains("Unable to obtain Principal Name");
  }

  @Test
  void add_on_tells_its_version() throws Exception {
    Run version =
        tool(
            List.of("JAVA_HOME=" + System.getProperty("java.home")),
            "../broker-addon/recovery-addon",
            "--version");
    assertThat(version.out()).matches("Kafka Recovery Console, broker add-on \\d.*\n");
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void incident_is_recovered_over_tls_with_a_login_and_jmx() throws Exception {
    assertThat(run("sh", "-c", "command -v java").out()).isEmpty();
    LabSpec spec = LabSpec.defaults().withSecured(true).withDir(folder.resolve("lab"));
    try (Lab lab = Lab.start(spec, Scenario.LOST_ISR, line -> {})) {
      SecuredAccess access = lab.secured().orElseThrow();
      run("chmod", "-R", "a+rX", lab.dir().toString());
      String servers = "--bootstrap-server=" + access.servers();
      String login = "--command-config=" + access.clientProperties("admin");

      Run gauges =
          tool("kafka-recovery", "brokers", "--jmx=1=127.0.0.1:" + lab.jmxPort(1), "--output=json");
      assertThat(new ObjectMapper().readTree(gauges.out()).at("/result/recovery/0/state").asText())
          .as("%s", gauges)
          .isEqualTo("SERVING");

      Files.writeString(
          work.resolve("in.json"),
          "{\"partitions\":[{\"topic\":\"payments.settlement\",\"partitions\":[0,1]}]}");
      Run planned =
          tool(
              "kafka-recovery",
              servers,
              login,
              "plan",
              "plan.json",
              "--path-to-json-file=in.json",
              "--details");
      assertThat(planned.status()).as(planned.err()).isZero();
      assertThat(planned.out()).contains("payments.settlement-1");
      Run elected =
          tool(
              "kafka-recovery",
              servers,
              login,
              "apply",
              "plan.json",
              "--salvage-dir=saved",
              "--yes");
      assertThat(elected.status()).as(elected.err()).isZero();
      assertThat(elected.out()).contains("2 elected");
      Run saved = tool("kafka-recovery", "saved", "list", "saved", "--verify");
      assertThat(saved.status()).as(saved.err()).isZero();
      assertThat(saved.out()).contains("payments.settlement");
      Run checked = tool("kafka-recovery", "check", servers, login);
      assertThat(checked.status()).as(checked.err()).isEqualTo(1);
      assertThat(checked.out()).contains("offline");
      Run console = tool("kafka-recovery", servers);
      assertThat(console.status()).isEqualTo(2);
      assertThat(console.err()).contains("needs a terminal");
    }
    // No home is no reason to leave files wherever one is.
    assertThat(work.toFile().list()).containsExactlyInAnyOrder("in.json", "plan.json", "saved");
  }

  @Test
  void logback_is_loaded_only_for_a_debug_log() throws Exception {
    List<String> traced = List.of("KAFKA_RECOVERY_OPTS=-Xlog:class+load");
    assertThat(tool(traced, "kafka-repair", "check").out())
        .contains("RepairCommand")
        .doesNotContain("ch.qos.logback");
    Path log = folder.resolve("tmp/debug.log");
    Run run = tool("kafka-repair", "check", "--debug-log=" + work.relativize(log));
    assertThat(run.err().lines()).singleElement().asString().contains("--bootstrap-server");
    assertThat(log).content().contains("kafka-repair check", "exit status 2");
  }
}

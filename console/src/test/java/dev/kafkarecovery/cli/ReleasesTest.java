package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens every file and uses every option of each release (releases/README.md). */
final class ReleasesTest {
  /** An option where a help text lists it, not in a description or example. */
  private static final Pattern LISTED =
      Pattern.compile("(?m)^ {6}(--[a-z.-]+)(?:, (--[a-z-]+))?(?:=|  |$| [A-Z])");

  /** The same for the help of a verb. */
  private static final Pattern LISTED_BY_VERB =
      Pattern.compile("(?m)^ {2}(--[a-z.-]+)(?:, (--[a-z.-]+))?");

  private static final Set<String> USED_BY_THE_RIG =
      Set.of("help", "journals", "snapshot-before-journals.json");

  /** The option --debug-log changes the loggers of the process, so its cases run alone. */
  private static final ReadWriteLock LOGGERS = new ReentrantReadWriteLock();

  /** Cases run at once, and a client that stays connected must not hold up the others. */
  private static final int SERVER_THREADS = 16;

  /** The commands whose help was asked for. It is the same for every release. */
  private static final Set<String> HELP_TRIED = ConcurrentHashMap.newKeySet();

  private static ServerSocket metrics;
  private static List<ReleaseCase> allCases;

  @TempDir private Path folder;

  /** Answers anything with the metrics page of a broker that has 7 logs left to recover. */
  @BeforeAll
  static void serve_metrics() throws IOException {
    metrics = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    for (int i = 0; i < SERVER_THREADS; i++) {
      Thread thread = new Thread(ReleasesTest::answerClients);
      thread.setDaemon(true);
      thread.start();
    }
  }

  /** Beside the concurrent cases, loading the trust store would count against JMX's time limit. */
  @BeforeAll
  static void load_tls() throws GeneralSecurityException {
    SSLContext.getDefault().createSSLEngine();
  }

  private static void answerClients() {
    byte[] page = "HTTP/1.0 200 OK\r\n\r\nleft{dir=\"logs\"} 7\n".getBytes(StandardCharsets.UTF_8);
    while (!metrics.isClosed()) {
      try (Socket client = metrics.accept()) {
        client.getOutputStream().write(page);
        client.shutdownOutput();
        client.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (IOException e) {
        // Clients of other protocols hang up.
      }
    }
  }

  @AfterAll
  static void stop_serving() throws IOException {
    metrics.close();
  }

  static List<ReleaseCase> cases() throws IOException {
    return ReleaseCase.read("cases.txt");
  }

  @ParameterizedTest
  @MethodSource("cases")
  @Execution(ExecutionMode.CONCURRENT)
  void released_command_keeps_its_effect(ReleaseCase one) throws Exception {
    Lock lock = one.line().contains("--debug-log") ? LOGGERS.writeLock() : LOGGERS.readLock();
    lock.lock();
    try {
      one.runOnFakeCluster(folder, metrics.getLocalPort());
    } finally {
      lock.unlock();
    }
  }

  /** How a case names each file. */
  private static List<String> files(Path release) {
    List<String> files = new ArrayList<>();
    for (String incident : ReleasedIncident.HOMES) {
      names(release.resolve(incident))
          .filter(name -> !name.endsWith(".txt") && !USED_BY_THE_RIG.contains(name))
          .forEach(name -> files.add(incident + name));
      names(release.resolve(incident + "journals"))
          .filter(name -> name.endsWith(".jsonl"))
          .forEach(name -> files.add(name.replaceFirst(".*-(\\d+)\\.jsonl", "AFTER=$1")));
    }
    names(release.resolve("verbs")).forEach(name -> files.add("verbs/" + name));
    return files;
  }

  private static Stream<String> names(Path folder) {
    return Stream.ofNullable(folder.toFile().list()).flatMap(Stream::of);
  }

  @ParameterizedTest
  @MethodSource("dev.kafkarecovery.cli.ReleaseCase#releases")
  void every_file_has_a_case(Path release) throws IOException {
    List<ReleaseCase> cases =
        allCases.stream().filter(one -> one.release().equals(release)).toList();
    for (String file : files(release)) {
      assertThat(cases).as(file).anyMatch(one -> one.line().contains(file));
    }
  }

  /** An option that several releases list needs a case in only one of them. */
  @ParameterizedTest
  @MethodSource("dev.kafkarecovery.cli.ReleaseCase#releases")
  void every_option_has_a_case(Path release) throws IOException {
    Path programs = release.resolve("help");
    for (String page : names(programs).filter(name -> name.endsWith(".txt")).toList()) {
      String tool = page.replace(".txt", "").replaceFirst("(salvage|repair)-", "$1 ");
      assertOptionsAreUsed(tool, LISTED, programs.resolve(page));
    }
    Path verbs = programs.resolve("verbs");
    for (String page : names(verbs).toList()) {
      String tool = page.replaceFirst("(-options)?\\.txt", "").replaceAll("(?<!kafka|min)-", " ");
      assertOptionsAreUsed(tool, LISTED_BY_VERB, verbs.resolve(page));
    }
  }

  @BeforeAll
  static void read_cases() throws IOException {
    allCases = Stream.concat(cases().stream(), ReleaseCase.read("produce.txt").stream()).toList();
  }

  private void assertOptionsAreUsed(String tool, Pattern listing, Path help) throws IOException {
    List<String> used = new ArrayList<>();
    for (ReleaseCase one : allCases) {
      String command = one.columns().get(0).replace("$B", "--bootstrap-server");
      if (command.contains(tool + " ")) {
        used.addAll(List.of(command.split(" ", -1)));
      }
    }
    List<String> listed =
        listing
            .matcher(Files.readString(help))
            .results()
            .flatMap(match -> Stream.of(match.group(1), match.group(2)))
            .filter(Objects::nonNull)
            .toList();
    assertThat(listed).as("options of " + tool).isSubsetOf(used);
    if (!HELP_TRIED.add(tool)) {
      return;
    }
    for (String option : List.of("-h", "--help", "-V", "--version")) {
      Rig rig = new Rig(folder);
      rig.variables.put("BARE", "");
      String[] words = (tool + " " + option).split(" ", -1);
      assertThat(rig.program(words[0], Arrays.copyOfRange(words, 1, words.length)).out())
          .containsAnyOf("Usage:", "Kafka Recovery Console");
    }
  }
}

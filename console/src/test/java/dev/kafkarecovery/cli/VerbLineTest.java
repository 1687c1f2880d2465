package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.output.LegacyCommandNames;
import dev.kafkarecovery.text.Verb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Help, mistakes and the place of options on the command line of {@code kafka-recovery}. */
final class VerbLineTest {
  private final Rig rig;

  VerbLineTest(@TempDir Path folder) {
    rig = new Rig(folder);
    rig.variables.put("BARE", "");
    rig.clusters =
        (client, addOns, disks, clock) -> {
          throw new AssertionError("it connected");
        };
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --cluster check                         | CONSOLE  | --cluster check
          --cluster elect check                   | CHECK    | --cluster elect
          --yes repair --cluster=a offsets        | OFFSETS  | --yes --cluster=a
          save --journal segments dir             | SAVE     | --journal segments dir
          save --verbose segments --dismiss       | SEGMENTS | --verbose --dismiss
          --output json restore report            | RESTORE  | --output json report
          """)
  void options_stand_on_either_side_of_the_verb(String typed, Verb verb, String rest) {
    VerbLine line = VerbLine.parse(typed.split(" ", -1));
    assertThat(line.verb()).contains(verb);
    assertThat(line.arguments()).containsExactly(rest.split(" ", -1));
  }

  @Test
  void the_overview_fits_a_screen_and_has_the_verbs_in_order() {
    String help = rig.verb("--help").out();
    assertThat(help.lines()).hasSizeLessThan(24).allMatch(line -> line.length() < 80);
    assertThat(help)
        .containsSubsequence(
            Stream.of(Verb.values())
                .map(verb -> " " + verb.words().split(" ", 2)[0])
                .distinct()
                .toList());
  }

  @ParameterizedTest
  @EnumSource
  void help_needs_no_configuration_and_its_example_parses(Verb verb) {
    rig.file("config/kafka-recovery-console/config.properties", "broken=1");
    Rig.Run help = rig.verb(verb.words(), "--help");
    assertThat(help.status()).isZero();
    assertThat(help.out())
        .doesNotContain("--command-config")
        .isEqualTo(rig.verb("help " + verb.words()).out());
    assertThat(help.out().lines()).allMatch(line -> line.length() < 80);

    String example =
        help.out().split("Example:\n  kafka-recovery ", 2)[1].replaceAll("'.*'", "quoted").strip();
    VerbLine line = VerbLine.parse(example.split("[\\s\\\\]+", -1));
    assertThat(line.verb()).contains(verb);
    assertThat(
            CommandModels.of(verb).parseArgs(line.arguments().toArray(String[]::new)).unmatched())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          chekc                                              | kafka-recovery check
          repair ofsets                                      | kafka-recovery repair offsets
          transactions                                       | kafka-recovery repair transactions
          produce dir                                        | kafka-recovery restore
          --bootstrap-sever b:1 check                        | --bootstrap-server
          elect --lost-broker 3                              | --lost-brokers
          save list                                          | kafka-recovery saved list
          --show-replica-info                                | partitions
          repair                                             | repair min-isr
          --broker-shell login hunter check                  | --broker-shell
          check --broker-shell login -p hunter               | --broker-shell
          check --yes                                        | --yes
          save dir --yes                                     | --yes
          partitions --max-loss 0                            | --max-loss
          plan @p --salvage-dir @s                           | --salvage-dir
          elect --json-version 1                             | --json-version
          restore @s --skip-abandoned                        | --skip-abandoned
          repair replicas --recreate 2 --salvage-dir @s      | --salvage-dir
          repair replicas --export @p --throttle 1MiB        | --throttle
          partitions --snapshot @s --broker-shell env        | --broker-shell
          partitions --overwrite --bootstrap-server b:1      | --overwrite
          report --from-journals --bootstrap-server b:1      | --bootstrap-server has
          check --kube-context prod --bootstrap-server b:1   | --kube-context
          """)
  void a_mistake_is_refused_with_what_was_meant(String typed, String named) {
    Rig.Run run = rig.verb(typed);
    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err()).contains(named).doesNotContain("hunter");
    assertThat(run.out()).isEmpty();
    assertThat(rig.files()).isEmpty();
  }

  @Test
  void clusters_are_chosen_with_words() {
    rig.file(
        "config/kafka-recovery-console/config.properties", "cluster.prod.bootstrap-server=b:1\n");
    rig.verb("clusters use prod");
    assertThat(ConfigFile.withoutCluster(rig.variables).current()).isEqualTo("prod");
    rig.verb("clusters unset");
    assertThat(ConfigFile.withoutCluster(rig.variables).current()).isEmpty();
  }

  @Test
  void the_released_programs_list_every_option_that_the_last_release_listed() throws IOException {
    Pattern listed = Pattern.compile("(?m)^ {2,6}(?:-., )?(--[a-z.-]+)(?:[=,\\[]|  |$| [A-Z])");
    Path pages = Path.of("src/test/resources/releases/9fa87056/help");
    for (String page : pages.toFile().list((folder, name) -> name.endsWith(".txt"))) {
      String[] words =
          page.replace(".txt", " --help").replaceFirst("(salvage|repair)-", "$1 ").split(" ", 2);
      String now = rig.program(words[0], words[1].split(" ", -1)).out();
      assertThat(listed.matcher(now).results().map(option -> option.group(1)))
          .as(page)
          .containsAll(
              listed
                  .matcher(Files.readString(pages.resolve(page)))
                  .results()
                  .map(option -> option.group(1))
                  .toList());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          repair offsets --group='kafka-recovery check' | kafka-repair offsets --group='kafka-recovery check'
          elect --path-to-json-file 'a $1' --yes | kafka-unclean-recovery.sh --path-to-json-file 'a $1' --automated-recovery --yes
          save segments-2 --differences | kafka-salvage collect segments-2 --differences
          save segments --dismiss | kafka-salvage segments --dismiss
          restore 'a b' --into-source-topic | kafka-salvage produce 'a b' --into-source-topic --skip-abandoned --skip-possibly-resent --skip-open-transactions
          """)
  void released_json_has_the_released_command(String verb, String released) {
    assertThat(LegacyCommandNames.ofCommand("bin/kafka-recovery " + verb))
        .isEqualTo("bin/" + released);
  }
}

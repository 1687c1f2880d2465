package dev.kafkarecovery.incident;

import dev.kafkarecovery.incident.AdviceDraw.Condition;
import dev.kafkarecovery.incident.AdviceDraw.Harm;
import dev.kafkarecovery.incident.AdviceDraw.Layout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * The directories and the settings of the node that is stopped. Each directory is {@code kafka} in
 * a volume under {@code volumes}. Only {@link #copyWhileRunning} is for a node that runs.
 */
final class AdviceDisks {
  /** The name of a backup copy beside a directory. */
  static final String BACKUP = "kafka.bak";

  private static final String CLEAR =
      """
      for volume in volumes/*; do ! mountpoint -q "$volume" || umount "$volume"; done
      rm -rf volumes
      find spare -mindepth 1 -delete
      """;

  private final AdviceHost host;
  private final Path home;
  private final String settings;
  private Layout layout = new Layout(false, false);

  /** Takes over the identity and the metadata log of a node that the lab has stopped. */
  AdviceDisks(AdviceHost host, Path home, int id, boolean kraft) throws Exception {
    this.host = host;
    this.home = home;
    StringBuilder kept = new StringBuilder();
    for (String line : Files.readAllLines(settingsFile())) {
      if (!line.matches("(node\\.id|log\\.dirs|metadata\\.log\\.dir)=.*")) {
        kept.append(line).append('\n');
      }
    }
    settings = kept + (kraft ? "node.id=" : "broker.id=") + id + "\n";
    host.sh(
        """
        mkdir intact
        mv "$FIRST" intact/first
        cp intact/first/meta.properties identity
        rm -rf logs-1 metadata
        """,
        Map.of("FIRST", kraft ? "metadata" : "logs-1"));
  }

  Layout layout() {
    return layout;
  }

  Path settingsFile() {
    return home.resolve("server.properties");
  }

  Path volumes() {
    return home.resolve("volumes");
  }

  List<Path> logDirs() {
    Path first = volumes().resolve("disk-1/kafka");
    return layout.jbod() ? List.of(first, volumes().resolve("disk-2/kafka")) : List.of(first);
  }

  Path metadataDir() {
    return layout.separateMetadata() ? volumes().resolve("metadata/kafka") : logDirs().get(0);
  }

  /** What an operator reads from server.properties. */
  List<Path> configured() {
    List<Path> all = new ArrayList<>(logDirs());
    if (layout.separateMetadata()) {
      all.add(metadataDir());
    }
    return all;
  }

  static String join(String separator, List<Path> paths) {
    return paths.stream().map(Path::toString).collect(Collectors.joining(separator));
  }

  private Map<String, String> variables() {
    Map<String, String> variables = new HashMap<>();
    variables.put("ALL", join(" ", configured()));
    variables.put("META", metadataDir().toString());
    variables.put("SETTINGS", settingsFile().toString());
    return variables;
  }

  private void writeSettings() throws Exception {
    String metadata = layout.separateMetadata() ? "metadata.log.dir=" + metadataDir() + "\n" : "";
    Files.writeString(
        settingsFile(), settings + "log.dirs=" + join(",", logDirs()) + "\n" + metadata);
  }

  /** Gives the node directories without topics, with its identity and last intact metadata log. */
  void format(Layout wanted) throws Exception {
    layout = wanted;
    writeSettings();
    host.sh(CLEAR, Map.of());
    for (Path directory : configured()) {
      Map<String, String> variables = variables();
      variables.put("DIR", directory.toString());
      variables.put("NEW_ID", Uuid.randomUuid().toString());
      host.sh(
          AdviceDamage.FUNCTIONS
              + """
              mkdir -p "$DIR"
              cp identity "$DIR/meta.properties"
              [ "$DIR" = "$META" ] || new_directory_id "$DIR"
              """,
          variables);
    }
    host.sh(
        "find intact -name __cluster_metadata-0 -prune -exec cp -a {} \"$META\" ';'", variables());
  }

  /** Copies the logs as they are now, for the stale copies of {@link #damage}. */
  void copyWhileRunning(long seed) throws Exception {
    Map<String, String> variables = variables();
    variables.put("SEED", Long.toString(seed));
    host.sh(
        """
        rm -rf stale
        for dir in $ALL; do
          volume=${dir%/*}
          mkdir -p "stale/${volume##*/}"
          for file in "$dir/meta.properties" "$dir"/*-checkpoint "$dir"/*.s"$SEED"-[0-9]; do
            # Kafka can replace a file during the first try.
            copy() { cp -a "$file" "stale/${volume##*/}"; }
            [ ! -e "$file" ] || copy || copy
          done
        done
        """,
        variables);
  }

  /** Lays the node's own files out as drawn, without what earlier incidents have left. */
  void arrange(AdviceDraw draw, String user) throws Exception {
    writeSettings();
    Map<String, String> variables = variables();
    variables.put("SEED", Long.toString(draw.seed()));
    variables.put("KAFKA_USER", user);
    variables.put("LINKS", Boolean.toString(draw.has(Condition.SYMBOLIC_LINKS)));
    variables.put("BACKUP", draw.has(Condition.BACKUP_COPY) ? BACKUP : "");
    host.sh(
        """
        rm -rf intact
        for dir in $ALL; do
          volume=${dir%/*}
          mkdir -p "intact/${volume##*/}"
          for file in "$dir/meta.properties" "$dir/.lock" "$dir/.kafka_cleanshutdown" \\
            "$dir"/*-checkpoint "$dir/__cluster_metadata-0" "$dir"/*.s"$SEED"-[0-9]; do
            [ ! -e "$file" ] || cp -a "$file" "intact/${volume##*/}"
          done
        done
        """
            + CLEAR
            + """
            for dir in $ALL; do
              volume=${dir%/*}
              mkdir -p "$volume"
              cp -a "intact/${volume##*/}" "$dir"
              if $LINKS; then mv "$dir" "$volume/real"; ln -s "$volume/real" "$dir"; fi
              [ -z "$BACKUP" ] || cp -a "stale/${volume##*/}" "$volume/$BACKUP"
            done
            chown -hR "$KAFKA_USER:" .
            """,
        variables);
  }

  /** Makes the high watermarks that {@link #arrange} has copied look written in this boot. */
  void showKill() throws Exception {
    host.sh(
        "for dir in $ALL; do touch -c \"$dir/replication-offset-checkpoint\"; done", variables());
  }

  void showPowerCut() throws Exception {
    host.sh(AdviceStops.AS_AFTER_A_REBOOT, Map.of("DIR", volumes().toString()));
  }

  /** Moves the times of all files, as if the host's clock were this far ahead. */
  void shiftTimes(int minutes) throws Exception {
    host.sh(
        "find volumes -type f -exec touch -r {} -d \"$MINUTES minutes\" {} ';'",
        Map.of("MINUTES", Integer.toString(minutes)));
  }

  /**
   * Does the drawn damage around one partition.
   *
   * @param given the variables of {@link AdviceDamage} that do not depend on these directories
   * @return the log directory of that partition
   */
  Path damage(AdviceDraw draw, TopicPartition target, Map<String, String> given) throws Exception {
    Map<String, String> variables = variables();
    variables.putAll(given);
    variables.put("NAME", target.toString());
    Path directory =
        Path.of(host.sh("for d in $ALL; do [ ! -d \"$d/$NAME\" ] || echo \"$d\"; done", variables));
    List<Path> others = new ArrayList<>(logDirs());
    if (!others.remove(directory)) {
      throw new AssertionError("The node has no log of " + target);
    }
    variables.put("DIR", directory.toString());
    variables.put("OTHER", join("", others));
    variables.put("LOG", directory.resolve(target.toString()).toString());
    variables.put(
        "STALE", home.resolve("stale").resolve(directory.getParent().getFileName()).toString());
    for (Harm harm : draw.damage()) {
      variables.put("NEW_ID", Uuid.randomUuid().toString());
      host.sh(AdviceDamage.FUNCTIONS + harm.variant().script(), variables);
    }
    host.sh("rm -rf stale", Map.of());
    return directory;
  }
}

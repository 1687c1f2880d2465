package dev.kafkarecovery.text.nodes;

import dev.kafkarecovery.cluster.MetadataLog;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** The ranking of KRaft metadata logs. */
public final class MetadataLogText {
  private MetadataLogText() {}

  /** A line for each log, newest first, and then the conclusion. */
  public static List<String> lines(List<MetadataLog> ranked) {
    List<String> lines = new ArrayList<>(List.of("Metadata logs, newest first:"));
    for (MetadataLog log : ranked) {
      String content =
          log.content()
              .asOptional()
              .map(MetadataLogText::content)
              .orElseGet(() -> "unknown, " + log.content().why().orElseThrow().detail());
      lines.add("- node %d: %s (%s)".formatted(log.node(), content, log.directory()));
    }
    List<MetadataLog.Content> readable =
        ranked.stream().flatMap(log -> log.content().asOptional().stream()).toList();
    if (readable.stream().allMatch(content -> content.endOffset() == 0)) {
      lines.add("None of these logs can be used: they are empty or unreadable.");
      return lines;
    }
    MetadataLog.Content newest = readable.get(0);
    int node = ranked.get(0).node();
    if (readable.stream()
        .anyMatch(
            other -> other.topics() > newest.topics() || other.endOffset() > newest.endOffset())) {
      lines.add(
          "Check before copying: node %d ranks first, but another log is longer or has more topics. If node %d was started with an empty disk, its log belongs to a new, empty quorum."
              .formatted(node, node));
    } else {
      List<Integer> equal =
          ranked.stream()
              .filter(log -> log.content().equals(ranked.get(0).content()))
              .map(MetadataLog::node)
              .distinct()
              .toList();
      lines.add(
          "%s the newest of these logs. A log that %s, including a broker's, may be newer."
              .formatted(
                  (equal.size() == 1 ? "Node %s has" : "Nodes %s have").formatted(Words.ids(equal)),
                  readable.size() < ranked.size()
                      ? "is unreadable or was not supplied"
                      : "was not supplied"));
    }
    lines.add(
        "Do not copy it by hand: it may lack topics that the brokers have, and this ranking does not tell whether a node is safe to start. %s checks both."
            .formatted(Verb.QUORUM.command()));
    new TreeMap<>(newest.voterDirectories())
        .forEach((id, directory) ->
            lines.add("Dynamic quorum: voter %d has directory.id=%s".formatted(id, directory)));
    return lines;
  }

  private static String content(MetadataLog.Content log) {
    return "epoch %d, end offset %s, %s"
        .formatted(log.epoch(), Words.number(log.endOffset()), Words.count(log.topics(), "topic"));
  }
}

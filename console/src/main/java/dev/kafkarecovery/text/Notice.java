package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Something that a review tells besides its loss. The console shows the headline, and the rest when
 * it is opened. The tools print the sentences.
 *
 * @param partitions all that it concerns, unless the sentences name them
 */
public record Notice(String headline, List<String> sentences, List<TopicPartition> partitions) {
  public Notice(String headline, String sentence, List<TopicPartition> partitions) {
    this(headline, List.of(sentence), partitions);
  }

  public static List<String> sentences(List<Notice> notices) {
    return notices.stream().flatMap(notice -> notice.sentences.stream()).toList();
  }

  /** The sentences, then a line for each topic. */
  public List<String> details() {
    List<String> lines = new ArrayList<>(sentences);
    if (!partitions.isEmpty()) {
      lines.addAll(List.of("", Words.count(partitions.size(), "partition") + ":"));
      lines.addAll(Words.byTopic(partitions));
    }
    return lines;
  }

  /** An item of a list in Markdown. */
  public String markdown() {
    String text =
        sentences.stream()
            .map(sentence -> sentence.endsWith(".") ? sentence : sentence + ".")
            .collect(Collectors.joining(" "));
    if (!partitions.isEmpty()) {
      text += " Partitions: %s.".formatted(Words.partitions(partitions));
    }
    return "- **%s.** %s".formatted(Markdown.escape(headline), Markdown.escape(text));
  }
}

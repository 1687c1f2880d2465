package dev.kafkarecovery.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

final class LogLineTest {
  @Property(seed = "1275")
  void it_contains_what_the_text_contains(
      @ForAll String before, @ForAll String keyword, @ForAll String after) {
    assertThat(new LogLine(before + keyword + after).contains(keyword)).isTrue();
    assertThat(new LogLine(before + after).contains(keyword))
        .isEqualTo((before + after).contains(keyword));
  }
}

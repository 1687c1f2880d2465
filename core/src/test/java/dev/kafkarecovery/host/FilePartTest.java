package dev.kafkarecovery.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FilePartTest {
  private static final Path FILE = Path.of("log");

  @ParameterizedTest
  @CsvSource({
    "80, 24, 48, 0, 80, true",
    "10940, 1889, 256, 0, 2560, true",
    "1000000, 4096, 16, 0, 5120, true",
    "1000000, 4097, 16, 4096, 32, false",
    "4000, 3990, 10, 3984, 16, true"
  })
  void part_near_the_start_or_at_the_end_shares_its_command(
      long size, long position, int length, long start, int printed, boolean shared) {
    FilePart part = FilePart.batched(FILE, size, position, length);

    assertThat(part.start()).isEqualTo(start);
    assertThat(part.length()).isEqualTo(printed);
    assertThat(part.sharesCommand()).isEqualTo(shared);
  }
}

package dev.kafkarecovery.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RateTextTest {
  @ParameterizedTest
  @CsvSource({
    "1024,1024",
    "4096b,4096",
    "4096 B/s,4096",
    "500k,500000",
    "500 kB/s,500000",
    "50M,50000000",
    "50mb,50000000",
    "50 MB/S,50000000",
    "50MBps,50000000",
    "50Mi,52428800",
    "50mib/s,52428800",
    "' 50MiB ',52428800",
    "1.5G,1500000000",
    "0.25 GiB/s,268435456",
    "1.1k,1100"
  })
  void bytes_are_read(String text, long rate) {
    assertThat(RateText.parse(text)).hasValue(rate);
  }

  @ParameterizedTest
  @CsvSource({
    "50 Mb/s,6250000,50MB",
    "50Mb,6250000,50MB",
    "8Mib,1048576,8MiB",
    "50mbps,6250000,50MB",
    "50MBPS,6250000,50MB",
    "1.5 Gbit/s,187500000,1.5GB",
    "800kb/s,100000,800KB",
    "80000 b/s,10000,80000B"
  })
  void bits_are_refused_with_both_readings(String text, String same, String asBytes) {
    assertThat(RateText.parse(text)).isEmpty();
    assertThat(RateText.mistake(text).split(" ")).contains(same, asBytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1023", "0.5k", "2048.5", "1.500M", "1,5G", "-5M", "5T", "5 M B"})
  void anything_else_is_refused(String text) {
    assertThat(RateText.parse(text)).isEmpty();
  }
}

package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The {@code netResult} of a verb. A term that the verb leaves out as unknown is empty.
 *
 * @param unflushedUnknown a power cut may have taken records that no disk shows
 */
record NetSum(
    String text,
    boolean complete,
    boolean upperBound,
    boolean unflushedUnknown,
    OptionalLong atRisk,
    long saved,
    long putBack,
    long leftOut,
    OptionalLong lost,
    OptionalLong lostInInternalTopics) {

  /** Reads the sum of a verb's JSON document; empty if the verb knows of no incident. */
  static Optional<NetSum> in(JsonNode document) {
    JsonNode net = document.path("netResult");
    if (net.isMissingNode()) {
      return Optional.empty();
    }
    JsonNode counted = net.required("counted");
    assertThat(term(counted, "notJournalled")).as("notJournalled of %s", net).hasValue(0);
    return Optional.of(
        new NetSum(
            net.required("text").asText(),
            net.required("complete").asBoolean(),
            net.required("upperBound").asBoolean(),
            net.path("unflushedUnknown").asBoolean(),
            term(counted, "atRisk"),
            counted.required("saved").asLong(),
            counted.required("putBack").asLong(),
            counted.required("leftOut").asLong(),
            term(counted, "lost"),
            term(counted, "lostInInternalTopics")));
  }

  private static OptionalLong term(JsonNode counted, String name) {
    return counted.has(name)
        ? OptionalLong.of(counted.required(name).asLong())
        : OptionalLong.empty();
  }

  /** Asserts a complete sum in which only Kafka's own topics may have lost records. */
  void assertNoLossOutsideInternalTopics() {
    assertThat(complete).as("complete in %s", this).isTrue();
    assertThat(lost).as("lost in %s", this).hasValue(0);
    assertThat(atRisk).as("atRisk in %s", this).hasValue(0);
    assertThat(saved).as("saved in %s", this).isZero();
  }

  /** Asserts a complete sum in which no topic has lost a record. */
  void assertNoLoss() {
    assertNoLossOutsideInternalTopics();
    assertThat(lostInInternalTopics).as("lostInInternalTopics in %s", this).hasValue(0);
  }
}

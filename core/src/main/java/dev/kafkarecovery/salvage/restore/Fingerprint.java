package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SpillMap;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/** Checksums of a record's key and value. */
record Fingerprint(long high, long low) {
  static Fingerprint of(SalvagedRecord record) {
    return new Fingerprint(checksum(record.key()), checksum(record.value()));
  }

  /** Adds all that a retry within one producer epoch keeps. A broker's timestamp is not kept. */
  Fingerprint sentAs(SalvagedRecord record) {
    long position = ((long) record.producerEpoch() << Integer.SIZE) + record.sequence();
    long created = record.appendTime() ? 0 : record.timestampMs();
    return new Fingerprint(
        withProducerAndHeaders(high, record), SpillMap.mix(SpillMap.mix(low, position), created));
  }

  /**
   * Whether an equal {@link #sentAs} proves a retry. A set-back coordinator gives a transactional
   * producer an epoch again, and then only its own timestamps tell equal events apart.
   */
  static boolean provesRetry(SalvagedRecord record) {
    return record.kind() == SalvagedRecord.Kind.PLAIN || !record.appendTime();
  }

  /** Adds all that a retry in a new producer epoch keeps. */
  Fingerprint createdAs(SalvagedRecord record) {
    return new Fingerprint(
        withProducerAndHeaders(~high, record), SpillMap.mix(low, record.timestampMs()));
  }

  private static long withProducerAndHeaders(long content, SalvagedRecord record) {
    long sum = SpillMap.mix(content, record.producerId());
    for (SalvagedRecord.Header header : record.headers()) {
      sum = SpillMap.mix(SpillMap.mix(sum, header.key().hashCode()), checksum(header.value()));
    }
    return sum;
  }

  /** The same content with the record's timestamp, whoever produced it. */
  Fingerprint stampedAs(SalvagedRecord record) {
    return new Fingerprint(SpillMap.mix(high, record.timestampMs()), ~low);
  }

  /** Two CRCs with different polynomials: both run in hardware, unlike a digest. */
  private static long checksum(Optional<ByteBuffer> bytes) {
    if (bytes.isEmpty()) {
      return -1;
    }
    CRC32 first = new CRC32();
    CRC32C second = new CRC32C();
    first.update(bytes.get().duplicate());
    second.update(bytes.get().duplicate());
    return SpillMap.mix(
        (first.getValue() << Integer.SIZE) | second.getValue(), bytes.get().remaining());
  }
}

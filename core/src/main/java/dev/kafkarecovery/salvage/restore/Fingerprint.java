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

  /** The same content with the record's producer ID, epoch and sequence. */
  Fingerprint sentAs(SalvagedRecord record) {
    return new Fingerprint(
        SpillMap.mix(high, record.producerId()),
        SpillMap.mix(low, ((long) record.producerEpoch() << Integer.SIZE) + record.sequence()));
  }

  /** Adds all that a producer's own retry keeps: its ID, the timestamp and the headers. */
  Fingerprint createdAs(SalvagedRecord record) {
    long created = SpillMap.mix(~high, record.producerId());
    for (SalvagedRecord.Header header : record.headers()) {
      created =
          SpillMap.mix(SpillMap.mix(created, header.key().hashCode()), checksum(header.value()));
    }
    return new Fingerprint(created, SpillMap.mix(low, record.timestampMs()));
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

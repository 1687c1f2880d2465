package dev.kafkarecovery.host;

import java.io.IOException;

/** A way to open TCP connections to hosts that cannot be reached from here. */
public interface Route extends AutoCloseable {
  /** One connection. One thread may read while another writes. */
  interface Connection extends AutoCloseable {
    /** Blocks; negative at the end. */
    int read(byte[] bytes) throws IOException;

    void write(byte[] bytes, int count) throws IOException;

    /** For one that ended before its first byte: throws a {@link HostException} if it knows why. */
    default void explainEnd() {}

    @Override
    void close();
  }

  /** Throws a {@link HostException} if it fails. */
  Connection connect(String host, int port);

  /** Returns only if the port accepts a connection. */
  void probe(String host, int port);

  /** A clause on where the login for the brokers behind it is kept; empty if that is not known. */
  default String loginHint() {
    return "";
  }

  @Override
  void close();
}

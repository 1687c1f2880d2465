package dev.kafkarecovery.node.progress;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLException;

/** Says in a clause why a request failed. Never quotes what was sent. */
final class NetworkFailure {
  private NetworkFailure() {}

  /**
   * The reason that lies behind an exception.
   *
   * @param peer who was asked, such as {@code JMX port 10.0.0.1:9999}
   * @param otherwise what the peer did if it is none of the network's reasons
   */
  static <T> Observed<T> unknown(String peer, Exception failure, String otherwise) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SocketTimeoutException) {
        return Observed.unknown(Reason.NOT_RESPONDING, "timed out waiting for " + peer);
      }
      if (unknownHost(cause)) {
        return Observed.unknown(Reason.FAILED, peer + " has a host name that cannot be resolved");
      }
      if (cause instanceof NoRouteToHostException) {
        return Observed.unknown(Reason.FAILED, "no route to " + peer);
      }
      if (cause instanceof ConnectException) {
        return Observed.unknown(
            Reason.UNREACHABLE,
            peer + " refuses connections: the process is down, or nothing is listening there");
      }
      if (cause instanceof SSLException || cause instanceof GeneralSecurityException) {
        return Observed.unknown(
            Reason.FAILED,
            "TLS handshake failed with %s; check the truststore and keystore: %s"
                .formatted(peer, innermost(cause)));
      }
    }
    return Observed.unknown(Reason.FAILED, peer + " " + otherwise);
  }

  /** Whether no connection was made: an unknown host, no route, or a refusal. */
  static boolean noConnection(Exception failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (unknownHost(cause)
          || cause instanceof NoRouteToHostException
          || cause instanceof ConnectException) {
        return true;
      }
    }
    return false;
  }

  private static boolean unknownHost(Throwable cause) {
    return cause instanceof UnknownHostException || cause instanceof java.rmi.UnknownHostException;
  }

  private static String innermost(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return String.valueOf(cause.getMessage());
  }
}

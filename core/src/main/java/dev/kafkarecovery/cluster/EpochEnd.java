package dev.kafkarecovery.cluster;

/**
 * A leader epoch in a log.
 *
 * @param endOffset the offset after the last record of that epoch
 */
public record EpochEnd(int epoch, long endOffset) {
  /**
   * Whether an epoch may have ended earlier than a broker says. It answers with its log start for
   * every epoch that ended before that.
   */
  public static boolean mayBeForgotten(long answeredEnd, long logStart) {
    return logStart > 0 && answeredEnd <= logStart;
  }
}

package dev.kafkarecovery.cli;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import dev.kafkarecovery.kafka.SecretValues;

/** The layout of logback.xml: Kafka's warnings quote the values of client properties. */
public final class LogWithoutSecrets extends PatternLayout {
  @Override
  public String doLayout(ILoggingEvent event) {
    return SecretValues.hideInLog(super.doLayout(event));
  }
}

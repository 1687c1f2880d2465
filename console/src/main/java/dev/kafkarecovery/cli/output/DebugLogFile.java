package dev.kafkarecovery.cli.output;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.kafka.SecretValues;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.TextFile;
import dev.kafkarecovery.text.Sanitizer;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Has Logback append the {@link DebugLog} and the Kafka client's warnings to a file. */
public final class DebugLogFile implements AutoCloseable {
  private static final String OWN_LOGGER = "dev.kafkarecovery.debug";
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z',UTC} %-5level [%thread] %msg%n%nopex";
  private static final String FIRST_BYTES = "\\d{4}-\\d\\d-\\d\\dT[\\d:.]{12}Z DEBUG";
  private static final int FIRST_BYTES_LENGTH = 30;

  private final Logger own;
  private final Logger kafka;
  private final @Nullable Level kafkaLevel;
  private final OutputStreamAppender<ILoggingEvent> appender;
  private final Thread.@Nullable UncaughtExceptionHandler uncaught =
      Thread.getDefaultUncaughtExceptionHandler();

  private DebugLogFile(LoggerContext logback, OutputStream file) {
    own = logback.getLogger(OWN_LOGGER);
    kafka = logback.getLogger("org.apache.kafka");
    kafkaLevel = kafka.getLevel();
    appender = appender(logback, file);
  }

  /**
   * Starts the log.
   *
   * @throws FileException if the file cannot be written, or holds something else
   */
  public static DebugLogFile open(Path file) {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext logback)) {
      throw new UsageException("--debug-log needs Logback: remove the slf4j.provider property");
    }
    DebugLogFile log = new DebugLogFile(logback, append(file));
    log.start();
    return log;
  }

  private static OutputStream append(Path file) {
    try {
      if (!Files.exists(file)) {
        Files.createFile(
            file,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      } else if (Files.isRegularFile(file) && !isEmptyOrDebugLog(file)) {
        throw new FileException("%s is not a debug log: specify another file".formatted(file));
      }
      return new FileOutputStream(file.toFile(), /* append= */ true);
    } catch (NoSuchFileException e) {
      throw new FileException(
          "the debug log %s cannot be written: its folder does not exist".formatted(file), e);
    } catch (IOException e) {
      throw new FileException(
          "the debug log %s cannot be written: %s".formatted(file, TextFile.why(e)), e);
    }
  }

  private static boolean isEmptyOrDebugLog(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String start = new String(in.readNBytes(FIRST_BYTES_LENGTH), StandardCharsets.ISO_8859_1);
      return start.isEmpty() || start.matches(FIRST_BYTES);
    }
  }

  private static OutputStreamAppender<ILoggingEvent> appender(
      LoggerContext logback, OutputStream file) {
    PatternLayout layout =
        new PatternLayout() {
          @Override
          public String doLayout(ILoggingEvent event) {
            // Only Kafka quotes client properties. A gap in our own fixed words would give one
            // away.
            String line = super.doLayout(event);
            return isOwn(event) ? line : SecretValues.hideInLog(line);
          }
        };
    layout.setContext(logback);
    layout.setPattern(PATTERN);
    layout.start();
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(logback);
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.setLayout(layout);
    encoder.start();
    OutputStreamAppender<ILoggingEvent> appender =
        new OutputStreamAppender<>() {
          @Override
          protected void append(ILoggingEvent event) {
            // Below WARN, Kafka's client logs whole requests.
            if (isOwn(event) || event.getLevel().isGreaterOrEqual(Level.WARN)) {
              super.append(event);
            }
          }
        };
    appender.setContext(logback);
    appender.setEncoder(encoder);
    appender.setOutputStream(file);
    appender.start();
    return appender;
  }

  private static boolean isOwn(ILoggingEvent event) {
    return event.getLoggerName().equals(OWN_LOGGER);
  }

  private void start() {
    own.setLevel(Level.DEBUG);
    own.setAdditive(false);
    own.addAppender(appender);
    DebugLog.writeTo(entry -> own.debug(printable(entry)));
    DebugLog.log("%s", String.join("; ", new Version().getVersion()));
    if (!kafka.isWarnEnabled()) {
      // Without --verbose, they must not reach standard error.
      kafka.setAdditive(false);
      kafka.setLevel(Level.WARN);
    }
    kafka.addAppender(appender);
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      DebugLog.failure("the thread", failure);
      failure.printStackTrace(System.err);
    });
  }

  private static String printable(String entry) {
    return Sanitizer.withoutCredentials(entry)
        .lines()
        .map(Sanitizer::clean)
        .collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    DebugLog.writeTo(null);
    Thread.setDefaultUncaughtExceptionHandler(uncaught);
    own.detachAppender(appender);
    kafka.detachAppender(appender);
    kafka.setLevel(kafkaLevel);
    kafka.setAdditive(true);
    appender.stop();
  }
}

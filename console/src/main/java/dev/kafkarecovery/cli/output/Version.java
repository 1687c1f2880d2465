package dev.kafkarecovery.cli.output;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import picocli.CommandLine.IVersionProvider;

/** Version and commit out of the build, and what it runs on. */
public final class Version implements IVersionProvider {
  @Override
  public String[] getVersion() {
    String version = Version.class.getPackage().getImplementationVersion();
    Properties git = resource("/git.properties");
    String commit = git.getProperty("git.commit.id.abbrev", "");
    return new String[] {
      "Kafka Recovery Console %s%s%s"
          .formatted(
              version == null ? "(not packaged)" : version,
              commit.isEmpty() ? "" : ", commit " + commit,
              git.getProperty("git.dirty", "").equals("true") ? " with changes" : ""),
      "Java %s, kafka-clients %s"
          .formatted(
              System.getProperty("java.version"),
              resource("/kafka/kafka-version.properties").getProperty("version"))
    };
  }

  /** Empty if there is none: a build without git knows no commit. */
  private static Properties resource(String name) {
    Properties properties = new Properties();
    try (InputStream stream = Version.class.getResourceAsStream(name)) {
      if (stream != null) {
        properties.load(stream);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return properties;
  }
}

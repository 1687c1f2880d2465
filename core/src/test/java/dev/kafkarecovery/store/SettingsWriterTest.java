package dev.kafkarecovery.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SettingsWriterTest {
  @TempDir private Path folder;

  @Test
  void one_line_changes_and_comments_links_and_permissions_stay() throws IOException {
    Path file = Files.writeString(folder.resolve("real"), "# Zürich\r\njmx = 1\r\njmx-tls=true");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), file);
    SettingsWriter.set(link, "jmx", "3=$2");
    SettingsWriter.set(link, "cluster.a b.jmx", "9");
    assertThat(Files.readString(file))
        .isEqualTo("# Zürich\r\njmx=3=$2\r\njmx-tls=true\ncluster.a\\ b.jmx=9\n");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-r-----");
  }

  @Test
  void edit_that_would_change_other_settings_is_refused() throws IOException {
    String text = "jmx=1=a:1,\\\n  2=b:2\n";
    Path file = Files.writeString(folder.resolve("config"), text);
    assertThatThrownBy(() -> SettingsWriter.set(file, "jmx", "9")).hasMessageContaining("by hand");
    assertThat(file).hasContent(text);
    assertThat(folder.toFile().list()).containsExactly("config");
  }
}

package dev.kafkarecovery.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/** The Java example in a release's lab.md, which names its packages but shows no imports. */
record ReleasedExample(String release, List<String> imports) {
  static final Path RELEASES = Path.of("src/test/resources/releases");

  /** What the example has found out when it ends. */
  record Result(Expected expected, ToolResult tool) {}

  /**
   * Compiles it as a program that lists the topics. Before 0.4.0 it slows a broker that it has
   * killed, which every release refuses, so the brokers are brought back first.
   */
  void compile(Path dir) throws IOException {
    String body = Files.readString(RELEASES.resolve(release).resolve("example.txt"));
    if (!body.contains("lab.resumeBroker(2);")) {
      body =
          body.replace("lab.slowBroker", "lab.resumeBroker(2); lab.startBroker(3); lab.slowBroker");
    }
    body =
        body.replace("...);", "lab.bootstrapServers(), \"--list\");")
            .replace("\"--list\");", "\"--list\"); return List.of(expected, tool);");
    Path source =
        Files.writeString(
            dir.resolve("Example.java"),
            """
            import java.util.List;
            %s
            public class Example implements java.util.concurrent.Callable<List<?>> {
              public List<?> call() throws Exception {
                %s
              }
            }
            """
                .formatted(
                    imports.stream()
                        .map(name -> "import dev.kafkarecovery." + name + ";")
                        .collect(Collectors.joining()),
                    body));
    ByteArrayOutputStream messages = new ByteArrayOutputStream();
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, messages, messages, "-proc:none", source.toString());
    assertThat(status).as("%s: %s", this, messages).isZero();
  }

  Result run(Path dir) throws Exception {
    compile(dir);
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {dir.toUri().toURL()}, Lab.class.getClassLoader())) {
      Callable<?> example =
          (Callable<?>) loader.loadClass("Example").getConstructor().newInstance();
      List<?> found = (List<?>) example.call();
      return new Result((Expected) found.get(0), (ToolResult) found.get(1));
    }
  }
}

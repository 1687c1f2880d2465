package dev.kafkarecovery.cli.output;

import dev.kafkarecovery.store.Json;
import dev.kafkarecovery.text.ComputedList;
import dev.kafkarecovery.text.Markdown;
import dev.kafkarecovery.text.Sanitizer;
import dev.kafkarecovery.text.TextTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Where a command's words go: results to standard output, questions and failures to standard error.
 * In JSON mode standard output has one document and nothing else.
 */
public final class Output {
  /** The formats of standard output. */
  public enum Format {
    table,
    markdown,
    json
  }

  /** Standard output is not buffered, so long tables are written in blocks. */
  private static final int BLOCK_CHARS = 32 * 1024;

  private final Environment environment;
  private final Format format;
  private boolean printed;

  public Output(Environment environment, Format format) {
    this(environment, format, /* data= */ format == Format.json);
  }

  private Output(Environment environment, Format format, boolean data) {
    this.environment = environment;
    this.format = format;
    if (data) {
      environment.progress().outputIsData();
    }
  }

  /** For a document that the options may yet ask for. */
  public static Output forPossibleJson(Environment environment) {
    return new Output(environment, Format.json, /* data= */ false);
  }

  public Environment environment() {
    return environment;
  }

  /** Says nothing on standard output, which has something else. */
  public static Output withoutResults(Environment environment) {
    Output output = new Output(environment, Format.json);
    output.printed = true;
    return output;
  }

  /** Lines of the result, for people only. */
  public void lines(List<String> lines) {
    print(format == Format.markdown ? ComputedList.of(lines, Markdown::escape) : lines);
  }

  private void print(List<String> lines) {
    if (format != Format.json) {
      StringBuilder block = new StringBuilder();
      for (String line : lines) {
        block.append(printable(line)).append('\n');
        if (block.length() >= BLOCK_CHARS) {
          environment.out().print(block);
          block.setLength(0);
        }
      }
      environment.out().print(block);
    }
  }

  public void title(String title) {
    print(format == Format.markdown ? List.of("# " + Markdown.escape(title), "") : List.of(title));
  }

  /** A table, in Markdown with the empty lines that it needs. */
  public void table(TextTable table) {
    if (format == Format.markdown) {
      line("");
      print(table.markdown());
      line("");
    } else {
      lines(table.lines());
    }
  }

  public void line(String line) {
    lines(List.of(line));
  }

  /** A failure, a warning or a hint. */
  public void error(String line) {
    environment.out().flush();
    environment.err().println(printable(line));
  }

  /** The one document of JSON mode: the first counts, if a signal comes while it is printed. */
  public synchronized void document(Supplier<Object> document) {
    if (format == Format.json && !printed) {
      printed = true;
      environment
          .envelope()
          .ifPresentOrElse(
              envelope -> envelope.result(document.get()),
              () -> json(document.get(), /* indented= */ true));
    }
  }

  /** The one document, if it is JSON text already. */
  public void rawDocument(String json) {
    if (environment.envelope().isPresent()) {
      environment.envelope().get().result(Json.parse(json).orElseThrow());
      return;
    }
    try {
      JsonEscaper out = new JsonEscaper(environment.out(), environment.ascii());
      out.write(json);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** One of many documents, on a line of its own; false once nobody reads them any longer. */
  public boolean jsonLine(Object document) {
    json(document, /* indented= */ false);
    return !environment.out().checkError();
  }

  private void json(Object document, boolean indented) {
    try {
      Json.writeTo(new JsonEscaper(environment.out(), environment.ascii()), document, indented);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Asks for a line; the answer is empty at the end of the input. */
  public String ask(String question) {
    environment.progress().asking(true);
    environment.out().flush();
    environment.err().print(printable(question) + " ");
    environment.err().flush();
    try {
      String answer = environment.in().readLine();
      return answer == null ? "" : answer.strip();
    } catch (IOException e) {
      return "";
    } finally {
      environment.progress().asking(false);
    }
  }

  /** Asks a question whose answer is yes or no. */
  public boolean agreed(String question) {
    return isYes(ask(question + " [y/N]"));
  }

  public static boolean isYes(String answer) {
    return answer.equalsIgnoreCase("y") || answer.equalsIgnoreCase("yes");
  }

  private String printable(String line) {
    return Sanitizer.printable(line, environment.ascii());
  }

  /** Lines with commands, which Markdown must leave as they are. */
  public void verbatim(List<String> lines) {
    print(
        format == Format.markdown && !lines.isEmpty()
            ? Stream.of(Stream.of(""), lines.stream().map(line -> "    " + line), Stream.of(""))
                .flatMap(part -> part)
                .toList()
            : lines);
  }
}

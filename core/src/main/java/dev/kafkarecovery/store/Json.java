package dev.kafkarecovery.store;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.async.ByteArrayFeeder;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.deser.std.StringDeserializer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.databind.util.RawValue;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LastSeen;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.plan.DataLoss;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reads and writes records as JSON. */
public final class Json {

  /** An unknown loss is written as such: a field that is missing could be read as none. */
  private abstract static class DataLossForm {
    @JsonSerialize(using = LossWriter.class)
    @JsonDeserialize(using = LossReader.class)
    @SuppressWarnings("unused")
    OptionalLong lost = OptionalLong.empty();
  }

  @JsonIgnoreProperties("controllers")
  private abstract static class SnapshotForm {}

  private static final class LossWriter extends JsonSerializer<OptionalLong> {
    @Override
    public void serialize(OptionalLong lost, JsonGenerator json, SerializerProvider provider)
        throws IOException {
      if (lost.isPresent()
          && provider.getAttribute(COUNTED) != null
          && json.currentValue() instanceof DataLoss loss
          && !loss.unreadBrokers().isEmpty()) {
        json.writeString(UNKNOWN);
        json.writeNumberField(COUNTED, lost.getAsLong());
      } else if (lost.isPresent()) {
        json.writeNumber(lost.getAsLong());
        if (json.currentValue() instanceof DataLoss loss && !loss.unreadBrokers().isEmpty()) {
          json.writeBooleanField("plusUnknown", true);
        }
      } else {
        json.writeString(UNKNOWN);
      }
    }

    @Override
    public boolean isEmpty(SerializerProvider provider, OptionalLong lost) {
      return false;
    }
  }

  private static final class LossReader extends JsonDeserializer<OptionalLong> {
    @Override
    public OptionalLong deserialize(JsonParser json, DeserializationContext context)
        throws IOException {
      return json.getText().equals(UNKNOWN)
          ? OptionalLong.empty()
          : OptionalLong.of(context.readValue(json, long.class));
    }

    @Override
    public OptionalLong getAbsentValue(DeserializationContext context) {
      return OptionalLong.empty();
    }
  }

  /** A large snapshot repeats each topic, topic ID and log directory thousands of times. */
  private static final class SharedStrings extends JsonDeserializer<String> {
    @Override
    public String deserialize(JsonParser json, DeserializationContext context) throws IOException {
      return StringDeserializer.instance.deserialize(json, context).intern();
    }
  }

  private static final int SLICE = 250;
  private static final String UNKNOWN = "unknown";
  private static final String COUNTED = "counted";

  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .addModules(
              new Jdk8Module(),
              new JavaTimeModule(),
              new SimpleModule()
                  .addDeserializer(String.class, new SharedStrings())
                  .addDeserializer(Instant.class, new InstantReader())
                  .addDeserializer(Observed.class, new ObservedReader()))
          .addMixIn(DataLoss.class, DataLossForm.class)
          .addMixIn(ClusterSnapshot.class, SnapshotForm.class)
          .addMixIn(LastSeen.class, LastSeenForm.MixIn.class)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS))
          .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
          .withCoercionConfig(
              LogicalType.Integer,
              numbers ->
                  numbers
                      .setCoercion(CoercionInputShape.EmptyString, CoercionAction.Fail)
                      .setAcceptBlankAsEmpty(true))
          .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .withCoercionConfig(
              LogicalType.Textual,
              texts ->
                  texts
                      .setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
          .defaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL))
          // The components of a record, and no methods that look like getters.
          .visibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
          .visibility(PropertyAccessor.GETTER, JsonAutoDetect.Visibility.NONE)
          .visibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE)
          .build();

  /** An entry of a list on each line, so that a plan of 900 partitions can be read and compared. */
  private static final ObjectWriter FOR_PEOPLE =
      MAPPER.writer(
          new DefaultPrettyPrinter()
              .withObjectIndenter(new OuterLines(1))
              .withArrayIndenter(new OuterLines(2)));

  private static final ObjectWriter FOR_SUMS = MAPPER.writer().withAttribute(COUNTED, true);

  /** Breaks lines down to this depth. */
  private record OuterLines(int depth) implements DefaultPrettyPrinter.Indenter {
    @Override
    public void writeIndentation(JsonGenerator generator, int level) throws IOException {
      generator.writeRaw(level <= depth ? "\n" + "  ".repeat(level) : " ");
    }

    @Override
    public boolean isInline() {
      return false;
    }
  }

  private Json() {}

  /** Builds the serializers of these types ahead of their first use. */
  public static void prepare(Class<?>... types) {
    for (Class<?> type : types) {
      var unused = MAPPER.writerFor(type);
    }
  }

  /** The same for the deserializers. */
  public static void prepareReading(Class<?>... types) {
    for (Class<?> type : types) {
      var unused = MAPPER.readerFor(type);
    }
  }

  /** A record as a tree that can be edited before it is written. */
  public static ObjectNode tree(Object value) {
    return MAPPER.valueToTree(value);
  }

  /** One line. */
  public static String line(Object value) {
    return write(value, MAPPER.writer());
  }

  /** An array as a field of a line, written on all cores because a request waits for it. */
  public static Object written(Object[] values) {
    return new RawValue(
        IntStream.range(0, (values.length + SLICE - 1) / SLICE)
            .parallel()
            .mapToObj(i ->
                line(
                    Arrays.copyOfRange(
                        values, i * SLICE, Math.min(values.length, (i + 1) * SLICE))))
            .map(array -> array.substring(1, array.length() - 1))
            .collect(Collectors.joining(",", "[", "]")));
  }

  /** One line in which a loss with an unread part is unknown, so that no sum over it comes to 0. */
  public static String lineForSums(Object value) {
    return write(value, FOR_SUMS);
  }

  /** A text for people and programs. */
  public static String text(Object value) {
    return write(value, FOR_PEOPLE) + "\n";
  }

  private static String write(Object value, ObjectWriter writer) {
    try {
      return writer.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("cannot be written as JSON: " + value.getClass(), e);
    }
  }

  /** Streams a document and a final newline. The writer stays open. */
  public static void writeTo(Writer out, Object value, boolean indented) throws IOException {
    (indented ? FOR_PEOPLE : MAPPER.writer())
        .without(StreamWriteFeature.AUTO_CLOSE_TARGET)
        .writeValue(out, value);
    out.write('\n');
    out.flush();
  }

  static ObjectReader reader() {
    return MAPPER.reader();
  }

  /**
   * Parses a line of a journal or manifest; empty if the writer died in the middle of it.
   *
   * @throws IllegalArgumentException if it is neither a JSON object nor the start of one
   */
  public static Optional<JsonNode> parse(String line) {
    if (!line.startsWith("{")) {
      throw new IllegalArgumentException("it is not a JSON object");
    }
    try {
      return Optional.of(MAPPER.readTree(line));
    } catch (JsonProcessingException e) {
      if (isTorn(line)) {
        return Optional.empty();
      }
      throw new IllegalArgumentException(JsonMistake.describe(e), e);
    }
  }

  /**
   * Parses a line without building its whole tree. Objects within it keep only their plain values,
   * and the entries of one list are converted directly. Empty if anything is wrong; {@link #parse}
   * and {@link #value} then tell what.
   */
  public static <T> Optional<JsonNode> outline(
      String line, boolean checksummed, String list, Class<T> type, Consumer<T> entries) {
    try (JsonParser parser = MAPPER.createParser(line)) {
      if (checksummed) {
        // Its checksum shows any edit, at less cost.
        parser.disable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
      }
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return Optional.empty();
      }
      ObjectNode outline = MAPPER.createObjectNode();
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        JsonToken value = parser.nextToken();
        if (value == JsonToken.START_OBJECT) {
          ObjectNode inner = outline.putObject(name);
          for (String key = parser.nextFieldName(); key != null; key = parser.nextFieldName()) {
            inner.put(key, parser.nextToken().isScalarValue() ? parser.getText() : "");
            parser.skipChildren();
          }
        } else if (value.isScalarValue()) {
          outline.put(name, parser.getText());
        } else if (name.equals(list)) {
          MAPPER
              .readerForListOf(type)
              .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
              .<List<T>>readValue(parser)
              .forEach(entries);
        } else {
          return Optional.empty();
        }
      }
      return parser.nextToken() == null ? Optional.of(outline) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static boolean isTorn(String line) {
    byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
    try (JsonParser parser = MAPPER.createNonBlockingByteArrayParser()) {
      ((ByteArrayFeeder) parser.getNonBlockingInputFeeder()).feedInput(bytes, 0, bytes.length);
      while (parser.nextToken() != JsonToken.NOT_AVAILABLE) {
        if (parser.getParsingContext().inRoot()) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Converts a part of such a line.
   *
   * @throws IllegalArgumentException naming the field that does not fit
   */
  public static <T> T value(JsonNode node, Class<T> type) {
    if (!node.isObject()) {
      throw new IllegalArgumentException("an object is missing");
    }
    try {
      return MAPPER.treeToValue(node, type);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(JsonMistake.describe(e), e);
    }
  }
}

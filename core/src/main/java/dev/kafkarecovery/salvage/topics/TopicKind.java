package dev.kafkarecovery.salvage.topics;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a topic is for. Each kind has its signs, its policy and its steps. */
public enum TopicKind {
  ORDINARY(Policy.RESTORE, Proof.NONE, "", "", RecordShape.ANY),
  CONNECT_CONFIGS(
      Policy.IN_ORDER,
      Proof.RECORDS_IF_COMPACTED,
      "(.*[-_.])?connect([-_.].*)?[-_.]configs?|mm2-configs\\..+\\.internal",
      "session-key$",
      RecordShape.paired(
          "(connector|task|commit|target-state|tasks-fencing|restart-connector|logger-cluster)-|session-key$",
          "(connector|task)-.*\\n\\{\"properties\":\\{.*\"(connector|task)\\.class\""
              + "|commit-.*\\n\\{\"tasks\":\\d+\\}"
              + "|target-state-.*\\n\\{\"state\":\"(STARTED|PAUSED)\""
              + "|session-key\\n\\{\"key\":.*\"creation-timestamp\""),
      OwnerTask.RESTART_WORKERS,
      OwnerTask.REPEAT_CONNECTOR_CHANGES),
  CONNECT_OFFSETS(
      Policy.WITHHOLD,
      Proof.RECORDS_IF_COMPACTED,
      "(.*[-_.])?connect([-_.].*)?[-_.]offsets?|mm2-offsets\\..+\\.internal",
      "",
      RecordShape.text("(\\{\"schema\":null,\"payload\":)?\\[\"[^\"]+\",(\\{|null)", "^\\{"),
      OwnerTask.RESTART_WORKERS,
      OwnerTask.EXPECT_RESENDS),
  CONNECT_STATUS(
      Policy.WITHHOLD,
      Proof.RECORDS_IF_COMPACTED,
      "(.*[-_.])?connect([-_.].*)?[-_.]status(es)?|mm2-status\\..+\\.internal",
      "",
      RecordShape.text("status-(connector|task|topic)-", "\"(worker_id|discoverTimestamp)\""),
      OwnerTask.RESTART_WORKERS),
  STREAMS_CHANGELOG(Policy.WITHHOLD, Proof.GROUP, ".+-.+-changelog", "", RecordShape.ANY),
  STREAMS_REPARTITION(Policy.WITHHOLD, Proof.GROUP, ".+-.+-repartition", "", RecordShape.ANY),
  MIRROR_OFFSET_SYNCS(
      Policy.WITHHOLD,
      Proof.NAME,
      "mm2-offset-syncs[-_.].+[-_.]internal",
      "",
      RecordShape.struct(1, Integer.BYTES),
      OwnerTask.RESTART_MIRROR),
  MIRROR_CHECKPOINTS(
      Policy.WITHHOLD,
      Proof.NAME,
      ".+[-_.]checkpoints[-_.]internal",
      "",
      RecordShape.struct(2, Integer.BYTES),
      OwnerTask.RESTART_MIRROR),
  MIRROR_HEARTBEATS(
      Policy.WITHHOLD, Proof.NAME_AND_RECORDS, "(.+\\.)?heartbeats", "", RecordShape.struct(2, 0)),
  SCHEMA_REGISTRY(
      Policy.IN_ORDER,
      Proof.RECORDS,
      "_schemas",
      "\\{.*\"keytype\":\\s*\"NOOP\"",
      RecordShape.text("\\{(?=.*\"magic\":).*\"keytype\":\\s*\"[A-Z_]+\""),
      OwnerTask.RESTART_REGISTRY,
      OwnerTask.REGISTER_SCHEMAS_AGAIN),
  SCHEMA_HISTORY(
      Policy.IN_ORDER,
      Proof.RECORDS,
      "(?i)(.*[-_.])?(schema[-_.]?history|dbhistory)([-_.].*)?",
      "",
      RecordShape.text(
          "$", "\"source\"\\s*:\\s*\\{", "\"position\"\\s*:\\s*\\{", "\"(ddl|tableChanges)\"\\s*:"),
      OwnerTask.RECOVER_SCHEMA_HISTORY);

  /** What a restore does with a topic's records. */
  public enum Policy {
    RESTORE,
    /** Positions and derived state: restored only if the operator names the topic. */
    WITHHOLD,
    /** A log that is replayed: restored first, and only if nothing was written since. */
    IN_ORDER
  }

  /** What an application's owners do after its topic has lost records. */
  public enum OwnerTask {
    RESTART_WORKERS(false),
    REPEAT_CONNECTOR_CHANGES(true),
    EXPECT_RESENDS(true),
    RESTART_MIRROR(false),
    RESTART_REGISTRY(false),
    REGISTER_SCHEMAS_AGAIN(true),
    RECOVER_SCHEMA_HISTORY(true);

    private final boolean onlyIfMissing;

    OwnerTask(boolean onlyIfMissing) {
      this.onlyIfMissing = onlyIfMissing;
    }
  }

  /** The evidence that suffices, unless the records speak against it. */
  enum Proof {
    NONE,
    /** Its records; or its usual name, if no record could be read. */
    RECORDS,
    /** The same, of a topic that its application refuses unless it is compacted. */
    RECORDS_IF_COMPACTED,
    /** A name that no other topic is likely to have. */
    NAME,
    /** Neither is rare enough alone. */
    NAME_AND_RECORDS,
    /** Its name begins with that of a group, which uses it as Kafka Streams does. */
    GROUP
  }

  private final Policy policy;
  private final Proof proof;

  @SuppressWarnings("ImmutableEnumChecker") // It holds only patterns.
  private final RecordShape shape;

  private final Pattern usualName;
  private final Optional<Pattern> unorderedKey;

  @SuppressWarnings("ImmutableEnumChecker") // It is made by List.of.
  private final List<OwnerTask> steps;

  /**
   * @param unorderedKey how the keys begin whose place in the log does not matter; empty if none
   */
  TopicKind(
      Policy policy,
      Proof proof,
      String usualName,
      String unorderedKey,
      RecordShape shape,
      OwnerTask... steps) {
    this.policy = policy;
    this.proof = proof;
    this.usualName = Pattern.compile(usualName);
    this.unorderedKey =
        unorderedKey.isEmpty() ? Optional.empty() : Optional.of(Pattern.compile(unorderedKey));
    this.shape = shape;
    this.steps = List.of(steps);
  }

  /** Reads what {@link #code} gives. */
  public static Optional<TopicKind> parse(String code) {
    return Stream.of(values()).filter(kind -> kind.code().equals(code)).findFirst();
  }

  /** Such as {@code connect-offsets}. */
  public String code() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public Policy policy() {
    return policy;
  }

  Proof proof() {
    return proof;
  }

  RecordShape shape() {
    return shape;
  }

  public boolean isUsualName(String topic) {
    return usualName.matcher(topic).matches();
  }

  /** Whether the name alone is a reason to stop an application before its topic loses records. */
  public static boolean suggestsApplication(String topic) {
    return Stream.of(values())
        .anyMatch(kind -> kind.isUsualName(topic) && (kind.ofStreams() || !kind.steps.isEmpty()));
  }

  public boolean ofStreams() {
    return proof == Proof.GROUP;
  }

  /**
   * Whether older records must not follow this one. Applications write the others when they start.
   */
  public boolean fixesOrder(TopicRecord record) {
    return unorderedKey.isEmpty() || !unorderedKey.get().matcher(record.key()).lookingAt();
  }

  /**
   * What its owners have to do. The steps of Kafka Streams depend on all topics of an application.
   *
   * @param missing whether any lost record is not back in the topic
   */
  public List<OwnerTask> steps(boolean missing) {
    return steps.stream().filter(step -> missing || !step.onlyIfMissing).toList();
  }

  /** Whether this value may hold a connector's settings, whatever its topic was taken for. */
  public static boolean mayHoldSettings(TopicRecord record) {
    return CONNECT_CONFIGS.shape.key().test(record) || CONNECT_STATUS.shape.key().test(record);
  }
}

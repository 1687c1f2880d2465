package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.fake.Partitions;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three logs in which epoch 1 ends at offset 10, on a broker that claims 15, as after a crash that
 * undid a DeleteRecords.
 */
final class ReplicaLogReaderTest {
  private static final int PARTITIONS = 3;
  private static final long TRUE_END = 10;
  private static final long CLAIMED_END = 15;

  private volatile int batchBytes = 100;
  private volatile Errors readError = Errors.NONE;
  private volatile long logStart;
  private final Set<TopicPartition> misstated = new HashSet<>();
  private volatile int lastListedEpoch = Integer.MAX_VALUE;
  private volatile long logEnd = 20;
  private final AtomicInteger fetches = new AtomicInteger();

  @ParameterizedTest
  @ValueSource(ints = {100, 300 * 1024})
  void the_batches_correct_the_end_of_an_epoch_whatever_their_size(int bytes) throws Exception {
    batchBytes = bytes;
    assertThat(endsOf(1).values())
        .hasSize(PARTITIONS)
        .containsOnly(Optional.of(new EpochEnd(1, TRUE_END)));
    assertThat(misstated).hasSize(PARTITIONS);
  }

  @Test
  void the_first_epoch_needs_no_batch_if_the_broker_lists_it() throws Exception {
    readError = Errors.KAFKA_STORAGE_ERROR;
    assertThat(endsOf(0)).isEmpty();

    lastListedEpoch = 0;
    assertThat(endsOf(0).values())
        .hasSize(PARTITIONS)
        .containsOnly(Optional.of(new EpochEnd(0, CLAIMED_END)));
  }

  @ParameterizedTest
  @CsvSource({"4, 9, true", "4, 0, false", "1, 9, false"})
  void a_leader_has_its_batches_read_only_for_an_epoch_that_it_has_forgotten(
      int leaderEpoch, int lastListed, boolean corrected) throws Exception {
    lastListedEpoch = lastListed;
    PartitionState led =
        Partitions.partition("orders", 0).alive(1, "3:20").leader(1).isr(1).build();
    PartitionHealth partition =
        new PartitionHealth(
            led.id(),
            led.topicId(),
            1,
            leaderEpoch,
            List.of(1),
            List.of(1),
            List.of(),
            Reassignment.NONE,
            OptionalInt.of(1),
            /* capped= */ true,
            PartitionHealth.Service.READABLE,
            "");
    FakeBroker kafka =
        new FakeBroker()
            .on(ApiKeys.FETCH, FetchRequest.class, this::fetch)
            .on(ApiKeys.LIST_OFFSETS, ListOffsetsRequest.class, this::offsets)
            .on(
                ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                OffsetsForLeaderEpochRequest.class,
                this::epochEnd);
    try (FakePort port = new FakePort(kafka);
        BrokerConnection broker = connect(port)) {
      LeaderLog log =
          new LeaderLogReader(
                  broker, Map.of(led.id(), partition), Deadline.after(Duration.ofSeconds(60)))
              .logs(List.of(led.id()), Map.of(led.id(), Set.of(1)))
              .get(led.id());

      assertThat(log.endOf(1).orElseThrow().endOffset())
          .isEqualTo(corrected ? TRUE_END : CLAIMED_END);
      assertThat(fetches.get() > 0).isEqualTo(corrected);
    }
  }

  private OffsetForLeaderEpochResponseData epochEnd(OffsetsForLeaderEpochRequest request) {
    int asked = request.data().topics().iterator().next().partitions().get(0).leaderEpoch();
    var end =
        new OffsetForLeaderEpochResponseData.EpochEndOffset()
            .setLeaderEpoch(Math.min(asked, lastListedEpoch))
            .setEndOffset(CLAIMED_END);
    var response = new OffsetForLeaderEpochResponseData();
    response
        .topics()
        .add(
            new OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult()
                .setTopic("orders")
                .setPartitions(List.of(end)));
    return response;
  }

  @Test
  void an_end_whose_batch_cannot_be_read_is_unknown() throws Exception {
    readError = Errors.KAFKA_STORAGE_ERROR;
    assertThat(endsOf(1)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"OFFSET_OUT_OF_RANGE", "OFFSET_MOVED_TO_TIERED_STORAGE"})
  void an_end_before_the_local_log_stays_as_claimed(Errors error) throws Exception {
    readError = error;
    assertThat(endsOf(1).values())
        .hasSize(PARTITIONS)
        .containsOnly(Optional.of(new EpochEnd(1, CLAIMED_END)));
    assertThat(misstated).isEmpty();
  }

  private Map<TopicPartition, Optional<EpochEnd>> endsOf(int epoch) throws Exception {
    Map<PartitionState, Integer> lookups = new HashMap<>();
    for (int index = 0; index < PARTITIONS; index++) {
      Partitions orders = Partitions.partition("orders", index).dead(2);
      lookups.put(
          (index == 0 ? orders.alive(1, "3:20").leader(1).isr(1) : orders.isr(2)).build(), epoch);
    }
    try (FakePort port =
        new FakePort(new FakeBroker().on(ApiKeys.FETCH, FetchRequest.class, this::fetch))) {
      try (BrokerConnection broker = connect(port)) {
        return new ReplicaLogReader(broker, Deadline.after(Duration.ofSeconds(60)))
            .checkedEpochs(lookups, misstated::add);
      }
    }
  }

  /** As in Kafka, only the first batch of a response may exceed the limit of its partition. */
  private FetchResponseData fetch(FetchRequest request) {
    fetches.incrementAndGet();
    var response = new FetchResponseData();
    boolean first = true;
    for (var topic : request.data().topics()) {
      var answers =
          new FetchableTopicResponse().setTopic(topic.topic()).setTopicId(topic.topicId());
      response.responses().add(answers);
      for (FetchPartition asked : topic.partitions()) {
        var answer =
            new PartitionData()
                .setPartitionIndex(asked.partition())
                .setLogStartOffset(logStart)
                .setRecords(MemoryRecords.EMPTY);
        answers.partitions().add(answer);
        if (asked.lastFetchedEpoch() >= 0) {
          answer.setDivergingEpoch(
              new EpochEndOffset()
                  .setEpoch(Math.min(asked.lastFetchedEpoch(), lastListedEpoch))
                  .setEndOffset(CLAIMED_END));
        } else if (readError != Errors.NONE) {
          answer.setErrorCode(readError.code());
        } else if (first || batchBytes <= asked.partitionMaxBytes()) {
          answer.setRecords(batchAt(asked.fetchOffset()));
          first = false;
        }
      }
    }
    return response;
  }

  private MemoryRecords batchAt(long offset) {
    int epoch = offset < TRUE_END ? 1 : 3;
    return MemoryRecords.withRecords(
        offset, Compression.NONE, epoch, new SimpleRecord(new byte[batchBytes]));
  }

  private static BrokerConnection connect(FakePort port) throws BrokerException {
    Properties client = new Properties();
    client.setProperty("bootstrap.servers", "127.0.0.1:" + port.number());
    Node node = new Node(1, "127.0.0.1", port.number());
    return BrokerConnection.open(new ClientSettings(client), node, new LastHeard());
  }

  private ListOffsetsResponseData offsets(ListOffsetsRequest request) {
    long asked = request.topics().get(0).partitions().get(0).timestamp();
    var partition =
        new ListOffsetsResponseData.ListOffsetsPartitionResponse()
            .setOffset(asked == ListOffsetsRequest.LATEST_TIMESTAMP ? logEnd : logStart);
    var topic =
        new ListOffsetsResponseData.ListOffsetsTopicResponse()
            .setName("orders")
            .setPartitions(List.of(partition));
    return new ListOffsetsResponseData().setTopics(List.of(topic));
  }

  private String read(BrokerConnection broker, int leaderEpoch, boolean refresh) throws Exception {
    PartitionState partition =
        Partitions.partition("orders", 0)
            .dead(2)
            .isr(2)
            .alive(1, (leaderEpoch - 1) + ":20")
            .build();
    var logs =
        new ReplicaLogReader(broker, Deadline.after(Duration.ofSeconds(60)))
            .read(List.of(partition), topic -> false, refresh);
    var log = logs.values().iterator().next().asOptional().orElseThrow();
    return "%d-%d, fetched %d".formatted(log.startOffset(), log.endOffset(), fetches.getAndSet(0));
  }

  @Test
  void a_refresh_fetches_the_last_batch_only_after_a_change() throws Exception {
    FakeBroker kafka =
        new FakeBroker()
            .on(ApiKeys.FETCH, FetchRequest.class, this::fetch)
            .on(ApiKeys.LIST_OFFSETS, ListOffsetsRequest.class, this::offsets);
    try (FakePort port = new FakePort(kafka);
        BrokerConnection broker = connect(port)) {
      assertThat(read(broker, 5, /* refresh= */ true)).isEqualTo("0-20, fetched 1");
      assertThat(read(broker, 5, /* refresh= */ true)).isEqualTo("0-20, fetched 0");
      assertThat(read(broker, 5, /* refresh= */ false)).isEqualTo("0-20, fetched 1");
      assertThat(read(broker, 7, /* refresh= */ true)).isEqualTo("0-20, fetched 1");
      logStart = 4;
      assertThat(read(broker, 7, /* refresh= */ true)).isEqualTo("4-20, fetched 1");
      logEnd = 18;
      assertThat(read(broker, 7, /* refresh= */ true)).isEqualTo("4-18, fetched 1");
    }
  }
}

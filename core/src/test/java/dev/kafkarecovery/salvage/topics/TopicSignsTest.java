package dev.kafkarecovery.salvage.topics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TopicSignsTest {
  private static final Map<String, String> COMPACTED = Map.of("cleanup.policy", "compact");
  private static final Map<String, String> DEFAULTS = Map.of("cleanup.policy", "delete");

  private static TopicRecord record(String key, String value) {
    return new TopicRecord(key.replace('\'', '"'), value.replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          my-cluster-configs     | true  | connector-pg | {'properties':{'connector.class':'X'}} | CONNECT_CONFIGS
          jobs                   | true  | task-17 | {'properties':{'owner':'ann'}} | ORDINARY
          jobs                   | true  | task-17 | {'state':'STARTED'} | ORDINARY
          connect-configs        | true  | order-1 | {} | ORDINARY
          docker-connect-offsets | true  | | | CONNECT_OFFSETS
          positions              | true  | ['pg',{'server':'a'}] | {'lsn':7} | CONNECT_OFFSETS
          positions              | false | ['pg',{'server':'a'}] | {'lsn':7} | ORDINARY
          x                      | true  | status-task-pg-0 | {'state':'RUNNING','worker_id':'a'} | CONNECT_STATUS
          order-status           | true  | status-task-1 | {'state':'RUNNING'} | ORDINARY
          order-status           | true  | | | ORDINARY
          audit-changelog        | true  | a | b | ORDINARY
          shop-audit-changelog   | true  | a | b | ORDINARY
          audit-counts-changelog | true  | a | b | STREAMS_CHANGELOG
          audit-counts-changelog | false | a | b | ORDINARY
          audit-KSTREAM-JOINTHIS-04-store-changelog | false | a | b | STREAMS_CHANGELOG
          audit-users-changelog  | true  | a | b | ORDINARY
          heartbeats             | true  | device-1 | alive | ORDINARY
          heartbeats             | true  | | | ORDINARY
          a.checkpoints.internal | true  | | | MIRROR_CHECKPOINTS
          registry               | true  | {'subject':'a','magic':1,'keytype':'SCHEMA'} | {} | SCHEMA_REGISTRY
          history                | false | | {'source' : {},'position' : {},'ddl' : 'x'} | SCHEMA_HISTORY
          schema-history         | false | | {'table':'t'} | ORDINARY
          """)
  void keys_count_for_more_than_names(
      String topic, boolean compacted, String key, String value, TopicKind expected) {
    List<TopicRecord> records =
        value == null ? List.of() : List.of(record(key == null ? "" : key, value));
    // The group reads audit-users-changelog, as Streams never does with its own.
    Map<TopicPartition, GroupCommit> commits =
        Map.of(
            new TopicPartition("audit-users-changelog", 0),
            new GroupCommit(1, OptionalInt.empty(), ""));
    ConsumerGroups groups =
        new ConsumerGroups(
            List.of(new ConsumerGroups.Group("audit", false, false, commits, Set.of())),
            Map.of(),
            Map.of(),
            List.of());
    assertThat(
            new TopicSigns(topic, compacted ? COMPACTED : DEFAULTS, records, groups).guess().kind())
        .isEqualTo(expected);
  }

  @Test
  void heartbeats_of_a_mirror_have_two_aliases_as_their_key() {
    List<TopicRecord> records = List.of(new TopicRecord("\0\4east\0\4west", "time"));
    assertThat(new TopicSigns("heartbeats", COMPACTED, records, ConsumerGroups.NONE).guess().kind())
        .isEqualTo(TopicKind.MIRROR_HEARTBEATS);
  }

  @Test
  void lost_changes_of_connectors_are_told_apart_by_the_earlier_records() {
    List<TopicRecord> earlier =
        List.of(record("connector-old", "{}"), record("connector-gone", "{}"));
    List<TopicRecord> lost =
        List.of(
            record("connector-old", "{}"),
            record("connector-new", "{}"),
            record("connector-gone", ""),
            record("target-state-gone", ""),
            record("task-new-0", "{}"));
    assertThat(LostChanges.of(TopicKind.CONNECT_CONFIGS, lost, Optional.of(earlier)).connectors())
        .isEqualTo(
            Map.of(
                "old",
                LostChanges.Change.CHANGED,
                "new",
                LostChanges.Change.CREATED,
                "gone",
                LostChanges.Change.DELETED));
    assertThat(LostChanges.of(TopicKind.CONNECT_CONFIGS, lost, Optional.empty()).connectors())
        .containsEntry("new", LostChanges.Change.CREATED_OR_CHANGED);
  }

  @Test
  void only_schema_ids_that_the_log_lacks_can_be_reused() {
    List<TopicRecord> lost =
        List.of(record("", "{'id':1}"), record("", "{'schema':'{\\'id\\':9}','id':2}"));
    assertThat(
            LostChanges.of(
                    TopicKind.SCHEMA_REGISTRY, lost, Optional.of(List.of(record("", "{'id':1}"))))
                .schemaIds())
        .containsExactly(2L);
  }

  @ParameterizedTest
  @CsvSource({
    "orders,delete,1000,0",
    "orders,delete,-1,1",
    "orders,compact,-1,25",
    "connect-offsets,delete,-1,25",
    "app-store-changelog,compact,-1,0"
  })
  void only_partitions_that_can_tell_the_kind_are_sampled(
      String topic, String cleanup, String retention, int of25) {
    TopicSigns signs =
        new TopicSigns(
            topic,
            Map.of("cleanup.policy", cleanup, "retention.ms", retention),
            List.of(),
            new ConsumerGroups(List.of(), Map.of(), Map.of(), List.of()));

    assertThat(Math.min(25, signs.partitionsToSample())).isEqualTo(of25);
  }
}

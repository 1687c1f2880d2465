package dev.kafkarecovery.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.ElectionTraces.Elected;
import dev.kafkarecovery.cluster.ElectionTraces.Source;
import dev.kafkarecovery.cluster.ElectionTraces.Truncated;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.ExternalElection.Tail;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class ExternalElectionsTest {

  private static final TopicPartition ID = new TopicPartition("orders", 0);
  private static final Instant NOW = Instant.parse("2026-11-29T12:00:00Z");
  private static final PartitionHealth PARTITION =
      new PartitionHealth(
          ID,
          "topic",
          2,
          6,
          List.of(3, 4, 2),
          List.of(2),
          List.of(3),
          Reassignment.NONE,
          OptionalInt.of(1),
          true,
          PartitionHealth.Service.READABLE,
          "");

  /** The leader has epoch 0 up to offset 100, and later ones only after epoch 5. */
  private static final Optional<LeaderLog> LEADER =
      Optional.of(new LeaderLog(0, 200, Map.of(0, new EpochEnd(0, 100), 5, new EpochEnd(0, 100))));

  private static final Optional<Instant> STOPPED = Optional.of(NOW.minusSeconds(60));

  private static Elected elected(Source source, List<Integer> rejoined) {
    return new Elected(
        ID,
        "topic",
        5,
        2,
        List.of(3),
        rejoined,
        Optional.empty(),
        Optional.of(new ElectionTraces.Time(NOW, true)),
        source);
  }

  private static Tail disk(int epoch, long from, long to, long committed) {
    return new Tail(
        3, Source.DISK, epoch, 100, from, to, committed, true, false, OptionalInt.empty());
  }

  private static List<ExternalElection> find(
      List<Divergence> own,
      List<ExternalElection> known,
      Consumer<ExternalElections> evidence,
      GroupCommit... commits) {
    ExternalElections elections = new ExternalElections(PARTITION, own, known);
    evidence.accept(elections);
    return elections.result(LEADER, List.of(commits), NOW);
  }

  private static List<String> shown(List<ExternalElection> elections) {
    return elections.stream()
        .map(one ->
            "epoch %d, %s, %d lost from %d, unread %s"
                .formatted(
                    one.epoch(),
                    one.proven() ? "proven" : "unproven",
                    one.lostAtLeast(),
                    one.from().orElseThrow(),
                    one.unread()))
        .toList();
  }

  @Test
  void a_tail_proves_an_election_only_with_committed_records() {
    assertThat(
            shown(find(List.of(), List.of(), found -> found.add(disk(4, 100, 150, 100), STOPPED))))
        .containsExactly("epoch 4, unproven, 50 lost from 100, unread []");
    assertThat(
            shown(find(List.of(), List.of(), found -> found.add(disk(4, 100, 150, 101), STOPPED))))
        .containsExactly("epoch 4, proven, 50 lost from 100, unread []");
  }

  @Test
  void only_a_disk_shows_that_each_dropped_offset_had_a_record() {
    Elected election = elected(Source.METADATA_LOG, List.of());
    Truncated logged = new Truncated(ID, "", 3, 0, 100, 150, 150, Optional.empty());
    GroupCommit commit = new GroupCommit(150, OptionalInt.of(4), "");
    List<ExternalElection> recorded = find(List.of(), List.of(), found -> found.add(election));

    assertThat(
            List.of(
                find(List.of(), recorded, found -> found.add(disk(4, 100, 150, 150), STOPPED)),
                find(List.of(), recorded, found -> found.add(logged, LEADER.orElseThrow())),
                find(List.of(), recorded, found -> {}, commit)))
        .map(found -> found.get(0).impact().loss())
        .map(loss -> loss.lost().orElseThrow() + " " + loss.upperBound().isPresent())
        .containsExactly("50 false", "50 true", "50 true");
  }

  @Test
  void a_tail_stays_with_its_election_after_a_later_leader_has_less() {
    List<ExternalElection> first =
        find(
            List.of(),
            List.of(),
            found -> {
              found.add(elected(Source.METADATA_LOG, List.of()));
              found.add(disk(4, 100, 150, 150), STOPPED);
            });
    Tail later = new Tail(3, Source.DISK, 4, 60, 100, 150, 150, true, false, OptionalInt.of(6));

    assertThat(shown(find(List.of(), first, found -> found.add(later, STOPPED))))
        .containsExactly("epoch 5, proven, 50 lost from 100, unread []");
  }

  @Test
  void a_later_record_of_the_election_joins_what_the_disk_showed() {
    List<ExternalElection> first =
        find(List.of(), List.of(), found -> found.add(disk(4, 80, 150, 100), STOPPED));

    List<ExternalElection> second =
        find(List.of(), first, found -> found.add(elected(Source.METADATA_LOG, List.of())));

    assertThat(shown(second)).containsExactly("epoch 5, proven, 70 lost from 80, unread []");
    assertThat(second.get(0).divergence().orElseThrow().rewindTo(90)).hasValue(80);
    assertThat(find(List.of(), second, found -> {})).isEqualTo(second);
  }

  @Test
  void what_the_disk_had_is_kept_after_its_broker_has_truncated() {
    List<ExternalElection> first =
        find(List.of(), List.of(), found -> found.add(disk(0, 100, 150, 150), STOPPED));

    assertThat(
            find(
                List.of(),
                first,
                found -> {
                  found.add(
                      new Truncated(ID, "", 3, 0, 100, 140, 140, Optional.empty()),
                      LEADER.orElseThrow());
                  found.add(disk(0, 100, 100, 100), STOPPED);
                }))
        .isEqualTo(first);
  }

  @Test
  void an_earlier_truncation_of_uncommitted_records_does_not_hide_the_loss_on_the_disk() {
    List<ExternalElection> found =
        find(
            List.of(),
            List.of(),
            all -> {
              all.add(
                  new Truncated(ID, "", 3, 0, 100, 122, 100, Optional.empty()),
                  LEADER.orElseThrow());
              all.add(disk(4, 100, 110, 110), STOPPED);
            });

    assertThat(shown(found)).containsExactly("epoch 4, proven, 10 lost from 100, unread []");
    assertThat(found.get(0).tails()).containsExactly(disk(4, 100, 110, 110));
  }

  @Test
  void a_disk_without_a_tail_shows_no_loss_unless_its_broker_had_returned() {
    for (List<Integer> rejoined : List.of(List.<Integer>of(), List.of(3))) {
      List<ExternalElection> found =
          find(
              List.of(),
              List.of(),
              all -> {
                all.add(elected(Source.METADATA_LOG, rejoined));
                all.add(disk(0, 100, 100, 100), STOPPED);
              });

      assertThat(found.get(0).impact().loss().none()).isEqualTo(rejoined.isEmpty());
      assertThat(found.get(0).divergence().orElseThrow().branches()).hasSize(rejoined.size());
    }
  }

  @Test
  void a_commit_in_the_lost_epoch_is_a_lower_bound() {
    List<ExternalElection> found =
        find(
            List.of(),
            List.of(),
            all -> all.add(elected(Source.LOG, List.of())),
            new GroupCommit(130, OptionalInt.of(4), ""),
            new GroupCommit(190, OptionalInt.of(6), ""),
            new GroupCommit(180, OptionalInt.empty(), ""));

    assertThat(shown(found)).containsExactly("epoch 5, proven, 30 lost from 100, unread [3]");
  }

  @Test
  void a_journalled_election_explains_its_traces_but_not_an_earlier_loss() {
    List<Divergence> own =
        List.of(new Divergence(ID, "topic", 5, 100, List.of(Divergence.Branch.unread(100))));

    assertThat(
            find(
                own,
                List.of(),
                found -> {
                  found.add(elected(Source.METADATA_LOG, List.of()));
                  found.add(disk(4, 100, 150, 150), STOPPED);
                }))
        .isEmpty();
    assertThat(
            shown(
                find(
                    own,
                    List.of(),
                    found ->
                        found.add(
                            new Tail(
                                3,
                                Source.DISK,
                                0,
                                60,
                                60,
                                90,
                                90,
                                true,
                                false,
                                OptionalInt.empty()),
                            STOPPED))))
        .containsExactly("epoch 0, proven, 30 lost from 60, unread []");
  }

  @Test
  void traces_of_a_deleted_topic_or_of_an_uncommitted_change_count_for_nothing() {
    assertThat(
            find(
                List.of(),
                List.of(),
                found -> {
                  found.add(
                      new Elected(
                          ID,
                          "deleted",
                          5,
                          2,
                          List.of(3),
                          List.of(),
                          Optional.empty(),
                          Optional.empty(),
                          Source.LOG));
                  found.add(
                      new Elected(
                          ID,
                          "topic",
                          6,
                          4,
                          List.of(2),
                          List.of(),
                          Optional.empty(),
                          Optional.empty(),
                          Source.LOG));
                  found.add(
                      new Truncated(ID, "deleted", 3, 0, 100, 140, 140, Optional.empty()),
                      LEADER.orElseThrow());
                }))
        .isEmpty();
  }

  @Test
  void a_commit_beyond_a_disk_shows_that_it_is_not_whole() {
    ExternalElection found =
        find(
                List.of(),
                List.of(),
                all -> {
                  all.add(elected(Source.METADATA_LOG, List.of()));
                  all.add(disk(0, 100, 100, 100), STOPPED);
                },
                new GroupCommit(150, OptionalInt.of(4), ""))
            .get(0);

    assertThat(shown(List.of(found)))
        .containsExactly("epoch 5, proven, 0 lost from 100, unread [3]");
    assertThat(found.divergence().orElseThrow().rewindTo(150)).hasValue(100);
  }

  @Test
  void a_divergence_that_retention_has_deleted_leaves_the_loss_unknown() {
    ExternalElections elections = new ExternalElections(PARTITION, List.of(), List.of());
    elections.add(elected(Source.METADATA_LOG, List.of()));
    elections.add(
        new Tail(3, Source.DISK, 0, 150, 150, 150, 150, true, false, OptionalInt.empty()), STOPPED);

    ExternalElection found =
        elections
            .result(
                Optional.of(new LeaderLog(150, 300, Map.of(5, new EpochEnd(5, 150)))),
                List.of(),
                NOW)
            .get(0);

    assertThat(found.impact().loss().lost()).isEmpty();
  }

  @Test
  void a_leader_that_missed_an_earlier_election_may_diverge_before_its_end() {
    for (List<Integer> followers : List.of(List.<Integer>of(), List.of(2))) {
      ExternalElections elections = new ExternalElections(PARTITION, List.of(), List.of());
      elections.add(
          new Elected(
              ID,
              "topic",
              0,
              3,
              List.of(2),
              followers,
              Optional.empty(),
              Optional.empty(),
              Source.METADATA_LOG));
      elections.add(elected(Source.METADATA_LOG, List.of()));

      ExternalElection second = elections.result(LEADER, List.of(), NOW).get(1);

      assertThat(second.divergence().orElseThrow().rewindTo(80))
          .isEqualTo(followers.isEmpty() ? OptionalLong.of(0) : OptionalLong.empty());
    }
  }

  @Test
  void a_disk_that_was_used_after_the_election_shows_nothing() {
    ExternalElection found =
        find(
                List.of(),
                List.of(),
                all -> {
                  all.add(elected(Source.METADATA_LOG, List.of()));
                  all.add(disk(0, 100, 100, 100), Optional.of(NOW.plusSeconds(1)));
                })
            .get(0);

    assertThat(found.unread()).containsExactly(3);
    assertThat(found.impact().loss().lost()).isEmpty();
  }

  @Test
  void two_disks_that_diverge_from_each_other_show_two_elections() {
    List<ExternalElection> found =
        find(
            List.of(),
            List.of(),
            all -> {
              all.add(
                  new Tail(3, Source.DISK, 0, 50, 100, 150, 150, true, false, OptionalInt.of(2)),
                  STOPPED);
              all.add(
                  new Tail(4, Source.DISK, 2, 50, 50, 120, 120, true, false, OptionalInt.empty()),
                  STOPPED);
            });

    assertThat(found).map(ExternalElection::lostAtLeast).containsExactly(50L, 70L);
  }

  @Test
  void an_election_right_after_ours_is_another_one() {
    List<Divergence> own = List.of(new Divergence(ID, "topic", 4, 200, List.of()));

    List<ExternalElection> found =
        find(
            own,
            List.of(),
            all -> {
              all.add(
                  new Elected(
                      ID,
                      "topic",
                      4,
                      3,
                      List.of(4),
                      List.of(2),
                      Optional.empty(),
                      Optional.empty(),
                      Source.METADATA_LOG));
              all.add(elected(Source.METADATA_LOG, List.of()));
            });

    assertThat(found).map(ExternalElection::epoch).containsExactly(5);
    assertThat(find(own, found, all -> {})).isEqualTo(found);
  }

  @Test
  void without_the_former_isr_the_loss_is_unknown_although_no_replica_is_left_to_read() {
    PartitionHealth shrunk =
        new PartitionHealth(
            ID,
            "topic",
            2,
            6,
            List.of(2),
            List.of(2),
            List.of(),
            Reassignment.NONE,
            OptionalInt.of(1),
            true,
            PartitionHealth.Service.READABLE,
            "");
    ExternalElections elections = new ExternalElections(shrunk, List.of(), List.of());
    elections.add(
        new Elected(
            ID, "", 5, 2, List.of(), List.of(), Optional.empty(), Optional.empty(), Source.LOG));

    ExternalElection found = elections.result(LEADER, List.of(), NOW).get(0);

    assertThat(found.impact().loss().lost()).isEmpty();
    assertThat(found.divergence().orElseThrow().rewindTo(150)).hasValue(100);
  }

  @Test
  void a_return_is_no_election_but_commits_in_what_it_cut_are_rewound() {
    Elected back =
        new Elected(
            ID,
            "topic",
            5,
            2,
            List.of(2),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Source.METADATA_LOG);
    assertThat(find(List.of(), List.of(), found -> found.add(back))).isEmpty();

    Consumer<ExternalElections> evidence =
        found -> {
          found.add(back);
          found.addSalvaged(3, 90, 120, 0);
        };
    List<ExternalElection> cut = find(List.of(), List.of(), evidence);
    assertThat(shown(cut)).containsExactly("epoch 5, unproven, 20 lost from 100, unread []");
    assertThat(cut.get(0).divergence().orElseThrow().rewindTo(110)).hasValue(100);
    assertThat(find(List.of(), cut, evidence)).isEqualTo(cut);

    Consumer<ExternalElections> writtenLater =
        found -> {
          found.add(back);
          found.addSalvaged(3, 90, 120, 6);
        };
    assertThat(find(List.of(), List.of(), writtenLater)).isEmpty();
  }

  @Test
  void an_idle_commit_beyond_a_returned_leader_leaves_the_loss_unknown() {
    GroupCommit commit = new GroupCommit(130, OptionalInt.of(4), "");
    Consumer<ExternalElections> returned =
        all -> all.add(elected(Source.METADATA_LOG, List.of()).asReturn());
    assertThat(find(List.of(), List.of(), returned, commit)).isEmpty();

    ExternalElection cut =
        find(List.of(), List.of(), returned.andThen(all -> all.addIdle(commit)), commit).get(0);

    assertThat(cut.proven()).isTrue();
    assertThat(cut.impact().loss()).isEqualTo(DataLoss.UNKNOWN);
    assertThat(cut.divergence().orElseThrow().rewindTo(120)).hasValue(100);
  }

  @Test
  void our_later_election_shows_where_the_logs_of_earlier_leaders_part() {
    ExternalElections elections =
        new ExternalElections(
            PARTITION,
            List.of(
                new Divergence(
                    ID,
                    "topic",
                    5,
                    100,
                    List.of(new Divergence.Branch(80, OptionalLong.of(90), true)))),
            List.of());
    for (int epoch : List.of(1, 3)) {
      elections.add(
          new Elected(
              ID,
              "topic",
              epoch,
              epoch + 1,
              List.of(3),
              List.of(),
              Optional.empty(),
              Optional.empty(),
              Source.METADATA_LOG));
    }
    LeaderLog leader =
        new LeaderLog(0, 200, Map.of(1, new EpochEnd(0, 100), 3, new EpochEnd(0, 100)));

    assertThat(elections.result(Optional.of(leader), List.of(), NOW).get(1).notBefore())
        .hasValue(80);
  }

  @Test
  void the_broker_that_others_elected_truncates_only_for_a_later_election() {
    List<Divergence> own =
        List.of(new Divergence(ID, "topic", 8, 100, List.of(Divergence.Branch.unread(100))));

    List<ExternalElection> found =
        find(
            own,
            List.of(),
            all -> {
              all.add(elected(Source.METADATA_LOG, List.of()));
              all.add(
                  new Truncated(ID, "", 2, 0, 100, 150, 150, Optional.empty()),
                  LEADER.orElseThrow());
            });

    assertThat(found).map(ExternalElection::lostAtLeast).containsExactly(0L);
  }

  @Test
  void an_elected_log_that_was_replaced_again_shows_where_it_parted() {
    Elected undone =
        new Elected(
            ID,
            "topic",
            0,
            3,
            List.of(2),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Source.METADATA_LOG);
    Divergence ours = new Divergence(ID, "topic", 5, 100, List.of(Divergence.Branch.unread(100)));
    List<ExternalElection> unread = find(List.of(ours), List.of(), found -> found.add(undone));

    List<ExternalElection> read =
        find(List.of(ours), unread, found -> found.add(disk(1, 60, 90, 90), STOPPED));

    assertThat(read.get(0).divergence().orElseThrow().lowest()).isEqualTo(60);
    assertThat(find(List.of(ours), read, found -> {})).isEqualTo(read);
  }

  @Test
  void the_disk_of_a_leader_that_wrote_nothing_shows_where_its_undone_election_cut() {
    Consumer<ExternalElections> evidence =
        all -> {
          all.add(
              new Elected(
                  ID,
                  "topic",
                  0,
                  3,
                  List.of(2),
                  List.of(),
                  Optional.empty(),
                  Optional.empty(),
                  Source.METADATA_LOG));
          all.add(disk(0, 50, 50, 50), STOPPED);
        };
    Divergence ours = new Divergence(ID, "topic", 5, 100, List.of());

    assertThat(find(List.of(ours), List.of(), evidence).get(0).divergence().orElseThrow().lowest())
        .isEqualTo(50);
    assertThat(find(List.of(), List.of(), evidence).get(0).divergence().orElseThrow().lowest())
        .isEqualTo(100);
  }

  @Test
  void an_undone_election_may_have_chosen_any_branch_that_a_later_one_cut() {
    Divergence earlier = new Divergence(ID, "topic", 3, 80, List.of(Divergence.Branch.unread(80)));
    List<Divergence.Branch> cut = List.of(new Divergence.Branch(50, OptionalLong.of(78), true));

    assertThat(earlier.lowestAmong(List.of(earlier, new Divergence(ID, "topic", 5, 80, cut))))
        .isEqualTo(50);
    assertThat(earlier.lowestAmong(List.of(earlier, new Divergence(ID, "topic", 5, 81, cut))))
        .isEqualTo(80);
  }
}

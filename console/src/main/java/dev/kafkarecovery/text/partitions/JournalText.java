package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.LastSeen;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.Uptimes;
import dev.kafkarecovery.journal.Declarations;
import dev.kafkarecovery.operation.ResumedIncident;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.text.Notice;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Messages about what earlier runs saw and decided, and about their journals. */
public final class JournalText {
  private JournalText() {}

  public static String unread(String what) {
    return "Journal not read in full, so unfinished work may be hidden: %s.".formatted(what);
  }

  public static String missing(Path journal) {
    return "The journal %s does not exist yet. If earlier steps were journalled elsewhere, check its name."
        .formatted(Words.place(journal));
  }

  public static String notRecorded(Exception cause) {
    return "What was seen and decided is not journalled: " + cause.getMessage();
  }

  /** For scripts, which never inherit a declaration. */
  public static String suggestLost(List<Declarations.Lost> lost, Set<Integer> given) {
    Set<Integer> all = new TreeSet<>(given);
    lost.forEach(declared -> all.add(declared.broker()));
    return "%s If that still holds, add %s".formatted(declared(lost), lostOption(all));
  }

  public static String stillLost(List<Declarations.Lost> lost) {
    return declared(lost)
        + " That holds until a broker starts again, or partitions --lost-brokers none takes it back.";
  }

  public static String lostOption(Collection<Integer> brokers) {
    return brokers.stream()
        .sorted()
        .map(String::valueOf)
        .collect(Collectors.joining(",", "--lost-brokers ", ""));
  }

  private static String declared(List<Declarations.Lost> lost) {
    Declarations.Lost last = Collections.max(lost, Comparator.comparing(Declarations.Lost::at));
    return "%s %s declared lost at %s%s."
        .formatted(
            Words.capital(Words.brokers(lost.stream().map(Declarations.Lost::broker).toList())),
            lost.size() == 1 ? "was" : "were",
            Words.moment(last.at()),
            last.by().isEmpty() ? "" : " by " + last.by());
  }

  /** What a console has taken over; empty if nothing. */
  public static Optional<String> resumed(ResumedIncident resumed, Collection<Integer> disks) {
    List<String> parts = new ArrayList<>();
    if (!resumed.lost().isEmpty()) {
      parts.add(
          Words.brokers(resumed.lost().stream().map(Declarations.Lost::broker).toList())
              + " declared lost");
    }
    if (!disks.isEmpty()) {
      parts.add((disks.size() == 1 ? "the disk of " : "the disks of ") + Words.brokers(disks));
    }
    Map<Boolean, Long> leaders =
        resumed.choices().all().stream()
            .flatMap(choice -> choice.designated().stream())
            .collect(
                Collectors.groupingBy(
                    named -> named.source() == LeaderChoice.Source.OVERRIDE,
                    Collectors.counting()));
    Optional.ofNullable(leaders.get(true))
        .ifPresent(count -> parts.add(Words.count(count, "override")));
    Optional.ofNullable(leaders.get(false))
        .ifPresent(count -> parts.add(Words.count(count, "planned leader")));
    long notes =
        resumed.choices().all().stream().filter(choice -> !choice.note().isEmpty()).count();
    if (notes > 0) {
      parts.add(Words.count(notes, "note"));
    }
    return parts.isEmpty()
        ? Optional.empty()
        : Optional.of("Resumed: %s.".formatted(String.join(", ", parts)));
  }

  public static String diskNotResumed(Declarations.Disk disk, String why) {
    return "The disk of broker %d is no longer read: %s.".formatted(disk.broker(), why);
  }

  public static String overtaken(int broker) {
    return "Broker %d was in sync before a new outage, and may have served. An earlier declaration or disk of it no longer counts."
        .formatted(broker);
  }

  /** Names a remembered directory. Nothing shows a run of its broker between two commands. */
  public static String diskResumed(int broker, String directory) {
    return "The disk of broker %d is read as before: %s (if that is a copy, and the broker has run since, name a new one)"
        .formatted(broker, directory);
  }

  public static String declaredElsewhere(int broker) {
    return "Another command has declared broker %d lost.".formatted(broker);
  }

  public static String noLongerLost(int broker) {
    return "Broker %d no longer counts as lost: it was started, or a command took that back."
        .formatted(broker);
  }

  public static String servesAgain(int broker) {
    return "Broker %d serves again, so it is no longer declared lost.".formatted(broker);
  }

  /** {@code the plan}. */
  public static String source(LeaderChoice.Source source) {
    return switch (source) {
      case OVERRIDE -> "your override";
      case PLAN -> "the plan";
      case APPROVAL -> "the approved election";
      case REVIEW -> "the previous review";
    };
  }

  /** A sentence for each pair of an earlier and a present leader, with all its partitions. */
  public static List<String> replaced(ElectionProposal proposal) {
    if (proposal.replaced().isEmpty()) {
      return List.of();
    }
    record Swap(LeaderChoice.Named earlier, int leader) {}
    Map<Swap, List<TopicPartition>> swaps = new LinkedHashMap<>();
    for (PlannedElection election : proposal.plan().elections()) {
      LeaderChoice.Named earlier = proposal.replaced().get(election.id());
      if (earlier != null) {
        Swap swap = new Swap(earlier, election.leader());
        swaps.computeIfAbsent(swap, any -> new ArrayList<>()).add(election.id());
      }
    }
    List<String> sentences = new ArrayList<>();
    swaps.forEach((swap, ids) -> {
      String differ = differ(ids.size(), source(swap.earlier().source()));
      sentences.add(
          "%s, broker %d instead of %d: %s."
              .formatted(differ, swap.leader(), swap.earlier().leader(), Words.partitions(ids)));
    });
    return List.copyOf(sentences);
  }

  private static String differ(int leaders, String from) {
    return Words.count(leaders, "leader")
        + (leaders == 1 ? " differs" : " differ")
        + " from "
        + from;
  }

  /** The same as one notice; empty if no leader differs. */
  public static Optional<Notice> replacedNotice(ElectionProposal proposal) {
    int count = proposal.replaced().size();
    if (count == 0) {
      return Optional.empty();
    }
    String sources =
        proposal.replaced().values().stream()
            .map(LeaderChoice.Named::source)
            .distinct()
            .sorted()
            .map(JournalText::source)
            .collect(Collectors.joining(" or "));
    return Optional.of(new Notice(differ(count, sources), replaced(proposal), List.of()));
  }

  /** {@code down twice in 30 min}. */
  public static String drops(Broker.Uptime uptime) {
    return "down %s in %s".formatted(Words.times(uptime.drops()), Words.duration(Uptimes.WINDOW));
  }

  /** What each replica that cannot be read held when it was last seen. */
  static List<String> lastSeen(Decision decision) {
    List<String> sentences = new ArrayList<>();
    for (Replica replica : decision.partition().replicas()) {
      if (replica.lastSeen().isPresent()) {
        LastSeen seen = replica.lastSeen().get();
        sentences.add(
            "Broker %d was last seen at %s with log end %s, epoch %s."
                .formatted(
                    replica.broker(),
                    Words.moment(seen.at()),
                    Words.number(seen.log().endOffset()),
                    ReplicaText.epoch(seen.log())));
      }
    }
    return sentences;
  }
}

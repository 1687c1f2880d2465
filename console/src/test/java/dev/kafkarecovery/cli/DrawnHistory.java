package dev.kafkarecovery.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cli.SimulatedPartition.Written;
import dev.kafkarecovery.fake.Replication;
import dev.kafkarecovery.fake.Replication.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;

/**
 * Plays the outages of one seed through the verbs, and judges each check that finds a leader.
 *
 * <p>Nothing may be left to show an outage that no run saw. Such outages are therefore drawn only
 * in histories whose checks are given the metadata log.
 */
final class DrawnHistory {
  private static final Pattern RESTORE =
      Pattern.compile(
          "kafka-recovery restore (\\S+(?: --(?:into|with|again)\\S*| --(?:topic|partition|broker)[ =]\\S+)*)");

  /** What can happen in a history. */
  enum Event {
    ELECTION_WITH_DISKS,
    ELECTION_WITHOUT_DISKS,
    ELECTION_WITH_SALVAGE,
    ELECTION_WITHOUT_SALVAGE,
    WORSE_LEADER,
    ELECTION_BY_OTHERS,
    LAST_LEADER_RETURNS,
    UNSEEN_OUTAGE,
    CLEAN_LEADER_CHANGE,
    UNCOMMITTED_TAIL,
    POWER_CUT,
    TRUNCATING_START,
    SAVE_WHILE_OFFLINE,
    SAVE_AFTER_ELECTION,
    SAVE_AFTER_TRUNCATION,
    RESTORE,
    RESTORE_CUT_AGAIN,
    RETENTION,
    FILE_VANISHES,
    DIRECTORY_VANISHES
  }

  /** The ways to break a claim of {@link RecordSumPropertyTest}. */
  enum Fault {
    SHOWS_LESS_LOSS,
    SHOWS_MORE_PUT_BACK,
    UNKNOWN_ALTHOUGH_READ,
    INEXACT_ALTHOUGH_READ,
    SAVED_STAYS_OUT,
    RUN_BROKE
  }

  /** A check's sum beside the truth. */
  record Judged(TrueSum truth, TrueSum.Shown shown, boolean readInTime) {}

  /**
   * A history that was played.
   *
   * @param faults each with the story up to its first occurrence
   */
  record Played(
      int seed,
      List<String> story,
      Set<Event> events,
      List<Judged> sums,
      Map<Fault, List<String>> faults) {}

  private final Played played;
  private final SplittableRandom random;
  private final SimulatedPartition partition = new SimulatedPartition();
  private final SimulatedFiles files;
  private final Rig rig;
  private final boolean keepsOutput;

  /** Whether the operator gives every run the disks, and looks at every outage. */
  private final boolean careful;

  private final boolean hasMetadataLog;

  /** The brokers whose logs no run was given since the last outage began. */
  private final Set<Integer> unread = new HashSet<>();

  /** The brokers that were still unread when another outage began. */
  private final Set<Integer> unreadSinceEarlier = new HashSet<>();

  /** The records that a power cut took, and that no run was given on another replica. */
  private final Set<Entry> cutUnread = new HashSet<>();

  /** Whether something that an exact sum needs went by unread. */
  private boolean tooLate;

  /** Whether an emptied log has skipped records of a leader at any time. */
  private boolean followerSkipped;

  /** Whether a run could ask the leader since the last outage, with all replicas read. */
  private boolean leaderAsked = true;

  private int directories;
  private int runs;

  /**
   * Prepares a history.
   *
   * @param keepsOutput whether each run's output is written into the folder
   */
  DrawnHistory(int seed, Path folder, boolean keepsOutput) {
    this.keepsOutput = keepsOutput;
    played =
        new Played(
            seed,
            new ArrayList<>(),
            EnumSet.noneOf(Event.class),
            new ArrayList<>(),
            new EnumMap<>(Fault.class));
    random = new SplittableRandom(seed);
    careful = chance(45);
    hasMetadataLog = chance(50);
    files = new SimulatedFiles(folder, partition);
    rig = new Rig(folder, ((InstantSource) () -> partition.now).withZone(ZoneOffset.UTC));
    rig.variables.put("XDG_CACHE_HOME", folder.resolve("cache").toString());
    SimulatedCluster cluster = new SimulatedCluster(partition, rig.fake);
    rig.clusters = (properties, addOns, disks, clock) -> cluster.open(disks);
  }

  Played play() throws IOException {
    write(95);
    for (int outages = chance(75) ? 2 : 3; outages > 0; outages--) {
      loseLeader();
      endOutage();
      for (int steps = random.nextInt(5); steps > 0; steps--) {
        stepWithLeader();
      }
    }
    restoreWhatIsListed();
    return played;
  }

  private void loseLeader() throws IOException {
    for (int broker : partition.stopped()) {
      if (chance(40)) {
        start(broker);
      }
    }
    if (partition.isr.size() > 1 && chance(10)) {
      partition.produce(random.nextInt(1, 4));
      tell("uncommitted writes", Event.UNCOMMITTED_TAIL);
      stop(partition.leader, /* clean= */ false);
    }
    while (partition.isr.size() > 1) {
      int follower = any(partition.inSyncFollowers());
      if (chance(50)) {
        stop(follower, chance(50));
      } else {
        partition.leaveIsr(follower);
        tell(follower + " leaves the ISR");
      }
      write(partition.isr.size() > 1 ? 60 : 0);
    }
    write(85);
    Set<Entry> cut = chance(12) ? partition.loseUnflushed(random.nextInt(1, 12)) : Set.of();
    if (!cut.isEmpty()) {
      cutUnread.addAll(cut);
      // A log that is seen to have shrunk was read too late: nobody can tell how much more it had.
      tooLate |=
          partition.records(partition.leader).isEmpty()
              || SimulatedPartition.BROKERS.stream()
                  .anyMatch(broker -> !Collections.disjoint(partition.log(broker).records(), cut));
      tell("a power cut takes " + cut.size(), Event.POWER_CUT);
    }
    stop(partition.leader, cut.isEmpty() && chance(50));
    unreadSinceEarlier.addAll(unread);
    unread.addAll(SimulatedPartition.BROKERS);
    leaderAsked = false;
  }

  private void endOutage() throws IOException {
    int last = partition.isr.iterator().next();
    List<Integer> others = partition.stopped().stream().filter(broker -> broker != last).toList();
    for (int broker : others) {
      if (chance(40)) {
        start(broker);
      }
    }
    int way = random.nextInt(100);
    boolean byUs = way < 60;
    boolean byStart = way >= 80;
    if (chance(15)) {
      save(Event.SAVE_WHILE_OFFLINE);
    } else if (!byUs && hasMetadataLog && !careful && chance(50)) {
      played.events().add(Event.UNSEEN_OUTAGE);
    } else if (!byUs || chance(10)) {
      var unused = check();
    }
    if (!byStart && partition.live.isEmpty()) {
      start(any(others));
    }
    if (byUs) {
      elect();
    } else if (!byStart) {
      partition.elect(any(partition.live));
      // Only the metadata log shows that others have elected nowhere else.
      tooLate |= !hasMetadataLog;
      tell("others elect " + partition.leader, Event.ELECTION_BY_OTHERS);
    }
    if (partition.offline()) {
      played.events().add(Event.LAST_LEADER_RETURNS);
      start(last);
    }
    Set<Entry> kept = partition.log(partition.leader).history();
    if (partition.written.entrySet().stream()
        .anyMatch(record -> record.getValue().restored() && !kept.contains(record.getKey()))) {
      played.events().add(Event.RESTORE_CUT_AGAIN);
    }
  }

  private void elect() throws IOException {
    boolean disks = careful || chance(35);
    boolean salvage = chance(70);
    List<Integer> ranked =
        partition.live.stream().sorted(Comparator.comparing(this::lastAppend)).toList();
    boolean worse =
        lastAppend(ranked.get(0)).isBefore(lastAppend(ranked.get(ranked.size() - 1))) && chance(40);
    String verb =
        worse
            ? "apply --topic=pay --partition=0 --designated-leader=" + ranked.get(0)
            : "elect --all-offline-partitions";
    var unused = run(verb + " --yes --salvage-dir=" + (salvage ? directory() : "none"), disks);
    if (!partition.offline()) {
      played.events().add(disks ? Event.ELECTION_WITH_DISKS : Event.ELECTION_WITHOUT_DISKS);
      played.events().add(salvage ? Event.ELECTION_WITH_SALVAGE : Event.ELECTION_WITHOUT_SALVAGE);
      if (worse) {
        played.events().add(Event.WORSE_LEADER);
      }
    }
  }

  private Instant lastAppend(int broker) {
    return partition.records(broker).stream()
        .map(Written::at)
        .reduce(Instant.MIN, (earlier, later) -> later);
  }

  /** Draws one step, and takes it if the state allows it. */
  private void stepWithLeader() throws IOException {
    boolean anyStopped = !partition.stopped().isEmpty();
    switch (random.nextInt(14)) {
      case 0, 1 -> write(100);
      case 2, 3 -> {
        var unused = check();
      }
      case 4, 5 -> {
        if (anyStopped) {
          save(Event.SAVE_AFTER_ELECTION);
        }
      }
      case 6 -> {
        if (anyStopped) {
          start(any(partition.stopped()));
        }
      }
      case 7 -> {
        if (anyStopped) {
          saveAfterRestart(any(partition.stopped()));
        }
      }
      case 8 -> changeLeader();
      case 9 -> expire();
      case 10 -> vanish();
      default -> {
        if (!files.salvageFiles().isEmpty()) {
          restore(files.folder().relativize(any(files.salvageFiles())).getName(0).toString());
        }
      }
    }
  }

  private void saveAfterRestart(int broker) throws IOException {
    Set<Entry> before = partition.log(broker).records();
    start(broker);
    stop(broker, chance(50));
    save(
        partition.log(broker).history().containsAll(before)
            ? Event.SAVE_AFTER_ELECTION
            : Event.SAVE_AFTER_TRUNCATION);
  }

  private void changeLeader() {
    if (partition.isr.size() > 1) {
      partition.elect(any(partition.inSyncFollowers()));
      tell("the lead moves cleanly", Event.CLEAN_LEADER_CHANGE);
    }
  }

  private void expire() {
    Replication.Log log = partition.log(partition.leader);
    if (log.start() < log.end()) {
      partition.deleteBefore(random.nextLong(log.start(), log.end()) + 1);
      // The leader forgets the epochs by which the other logs are compared with it.
      tooLate |= !leaderAsked;
      tell("retention", Event.RETENTION);
    }
  }

  private void vanish() throws IOException {
    if (!files.salvageFiles().isEmpty()) {
      Path file = files.folder().relativize(any(files.salvageFiles()));
      boolean whole = chance(60);
      Path gone = whole ? file.getName(0) : file;
      Utils.delete(files.folder().resolve(gone).toFile());
      tell(gone + " vanishes", whole ? Event.DIRECTORY_VANISHES : Event.FILE_VANISHES);
    }
  }

  private void write(int percent) {
    if (chance(percent)) {
      int count = random.nextInt(1, 10);
      partition.produce(count);
      partition.replicate();
      tell(count + " written");
    }
  }

  private void stop(int broker, boolean clean) throws IOException {
    files.writeDisk(broker, clean);
    partition.now = partition.now.plusSeconds(clean ? 0 : 9);
    partition.stop(broker);
    tell(broker + (clean ? " shuts down" : " crashes"));
  }

  private void start(int broker) throws IOException {
    Utils.delete(files.disk(broker).toFile());
    Set<Entry> before = partition.log(broker).records();
    partition.start(broker);
    // A disk that was written after an election proves nothing about that election.
    tooLate |= unreadSinceEarlier.contains(broker);
    if (!partition.log(broker).history().containsAll(before)) {
      played.events().add(Event.TRUNCATING_START);
    }
    boolean lags = !partition.offline() && broker != partition.leader && chance(25);
    if (lags) {
      partition.fetch(broker, random.nextInt(4));
    } else if (!partition.offline()) {
      partition.catchUp();
    }
    tell(broker + (lags ? " starts, and stays outside the ISR" : " starts"));
  }

  private String directory() {
    return "@"
        + SimulatedFiles.SALVAGE
        + (directories > 0 && chance(30) ? directories : ++directories);
  }

  private void save(Event when) throws IOException {
    played.events().add(when);
    var unused = run("save " + directory(), /* disks= */ true);
  }

  private void restore(String arguments) throws IOException {
    int before = partition.written.size();
    var unused = run("restore @" + arguments + " --yes", careful);
    if (partition.written.size() > before) {
      played.events().add(Event.RESTORE);
    }
  }

  /** Runs the restores that checks ask for, until they ask for no other. */
  private void restoreWhatIsListed() throws IOException {
    Set<String> tried = new HashSet<>();
    int before;
    do {
      before = tried.size();
      Matcher listed = RESTORE.matcher(String.join("\n", check().findValuesAsText("command")));
      while (listed.find()) {
        if (tried.add(listed.group(1))) {
          restore(listed.group(1));
        }
      }
    } while (tried.size() > before);
    fault(Fault.SAVED_STAYS_OUT, truth().saved() > 0);
  }

  private TrueSum truth() throws IOException {
    return TrueSum.of(partition, files.savedValues(), cutUnread);
  }

  private JsonNode check() throws IOException {
    boolean disks = careful || chance(50) || partition.stopped().isEmpty();
    JsonNode document = run("check", disks);
    if (!partition.offline()) {
      TrueSum truth = truth();
      TrueSum.Shown shown = TrueSum.Shown.of(document);
      boolean inTime = disks && !tooLate;
      played.sums().add(new Judged(truth, shown, inTime));
      played
          .story()
          .add(
              "    %s%s%n      %s %s %s"
                  .formatted(
                      truth,
                      inTime ? ", read in time" : "",
                      shown,
                      document.at("/netResult/text"),
                      document.at("/netResult/unknown")));
      fault(Fault.SHOWS_LESS_LOSS, shown.complete() && truth.exceedsLossOf(shown));
      fault(Fault.SHOWS_MORE_PUT_BACK, shown.complete() && truth.hasLessBackThan(shown));
      List<String> causes =
          new ArrayList<>(document.at("/netResult/unknown").findValuesAsText("cause"));
      // Missing files are listed among the causes, but leave the sum complete.
      causes.remove("FILES_MISSING");
      List<String> justified = new ArrayList<>();
      if (!hasMetadataLog) {
        // Only a list of the elections shows whom an emptied log has followed between two runs.
        justified.add("EMPTIED_LOG_LED");
      }
      if (followerSkipped) {
        justified.add("REPLICA_FLAWED");
      }
      boolean knowable = causes.isEmpty() || !justified.containsAll(causes);
      fault(Fault.UNKNOWN_ALTHOUGH_READ, inTime && !shown.complete() && knowable);
      fault(Fault.INEXACT_ALTHOUGH_READ, inTime && shown.complete() && !truth.matches(shown));
    }
    return document;
  }

  private JsonNode run(String words, boolean disks) throws IOException {
    List<String> options = new ArrayList<>(List.of("--output=json"));
    String sources = "";
    Set<Integer> readable = new HashSet<>(partition.offline() ? partition.live : Set.of());
    if (disks && !partition.stopped().isEmpty()) {
      readable.addAll(partition.stopped());
      options.add(
          partition.stopped().stream()
              .map(broker -> broker + "=" + files.disk(broker))
              .collect(Collectors.joining(",", "--log-dirs=", "")));
      sources += " +disks";
    }
    if (hasMetadataLog && words.equals("check")) {
      options.add("--metadata-log=" + files.writeMetadataLog());
      sources += " +metadata";
    }
    unread.removeAll(readable);
    unreadSinceEarlier.removeAll(readable);
    readable.forEach(broker -> cutUnread.removeAll(partition.log(broker).records()));

    Rig.Run run = rig.verb(words, options.toArray(String[]::new));
    runs++;
    if (keepsOutput) {
      Files.writeString(files.folder().resolve("run-" + runs + ".txt"), run.out() + run.err());
    }
    leaderAsked |= !partition.offline() && unread.isEmpty();
    String brief = words.replaceAll("@| --(yes|all-offline|into|topic=|partition=)\\S*", "");
    tell("#%d %s%s: exit %d".formatted(runs, brief, sources, run.status()));
    JsonNode document = run.tree();
    if (document.isMissingNode() || document.has("error")) {
      played.story().add("    " + document.path("error").asText(run.err().strip()));
      // A restore may refuse a directory that lacks files. What then stays out is judged at the
      // end.
      boolean anyVanished =
          !Collections.disjoint(
              played.events(), Set.of(Event.FILE_VANISHES, Event.DIRECTORY_VANISHES));
      fault(Fault.RUN_BROKE, !(words.startsWith("restore") && run.status() == 2 && anyVanished));
    }
    for (String problems : List.of("/result/blocked", "/result/problems", "/result/leftOut")) {
      if (!document.at(problems).isEmpty()) {
        played.story().add("    " + problems + " " + document.at(problems));
      }
    }
    return document;
  }

  private void fault(Fault fault, boolean found) {
    if (found) {
      played.faults().putIfAbsent(fault, List.copyOf(played.story()));
    }
  }

  /** Ends a step: adds it to the story, notes a replica that serves unread, and lets time pass. */
  private void tell(String what, Event... events) {
    played.events().addAll(List.of(events));
    played.story().add("%-48s %s".formatted(what, partition));
    followerSkipped |= !partition.offline() && partition.anyFollowerSkipped();
    tooLate |= !partition.offline() && !Collections.disjoint(unread, partition.live);
    partition.now = partition.now.plusSeconds(random.nextInt(30, 300));
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  private <T> T any(Collection<T> choices) {
    return List.copyOf(choices).get(random.nextInt(choices.size()));
  }
}

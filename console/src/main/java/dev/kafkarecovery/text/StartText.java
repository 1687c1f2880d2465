package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartFault.Fact;
import dev.kafkarecovery.plan.BrokerOutlook;
import dev.kafkarecovery.startup.StoppedCluster;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Why brokers do not start, and what to do. Commands are lines of their own, after {@link
 * #COMMAND}.
 */
public final class StartText {
  public static final String NO_CLUSTER =
      "No cluster was asked, so no partition is shown: add --bootstrap-server.";
  public static final String COMMAND = "    ";

  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private StartText() {}

  /** One broker's state. */
  public static String line(BrokerRecovery recovery) {
    String state =
        recovery.willNotStart()
            ? "will not start: " + recovery.start().why()
            : recovery.comingBack()
                ? RecoveryText.state(recovery) + ", " + RecoveryText.timeLeft(recovery)
                : !recovery.timeLeft().isUnknown(Observed.Reason.NOT_REQUESTED)
                    ? RecoveryText.state(recovery)
                        + (recovery.detail().isEmpty() ? "" : " (%s)".formatted(recovery.detail()))
                    : recovery.start().diskChecked()
                        ? "down; its disk shows no fault"
                        : "state unknown (%s)".formatted(recovery.detail());
    return "broker %d: %s".formatted(recovery.broker(), state);
  }

  /** All that is known when no broker serves. */
  public static List<String> withoutCluster(
      StoppedCluster stopped, Map<Integer, BrokerRecovery> recovery, Instant now) {
    List<String> lines = new ArrayList<>(recovery.values().stream().map(StartText::line).toList());
    lines.addAll(advice(stopped));
    lines.addAll(remedies(recovery, now));
    return lines;
  }

  /** The hosts that could not be read, and the start order. */
  public static List<String> advice(StoppedCluster stopped) {
    List<String> lines = new ArrayList<>(stopped.problems());
    if (stopped.brokers().isEmpty() && lines.isEmpty()) {
      lines.add("The options name no broker: write them as ID=VALUE, such as --broker-log 3=FILE.");
    }
    if (stopped.brokers().size() > 1) {
      String order =
          stopped.behind().size() < 2
              ? "the broker that stopped last, then the others. Their disks (--log-dirs) would show which has the newest logs"
              : stopped.behind().entrySet().stream()
                  .sorted(Map.Entry.comparingByValue())
                  .map(
                      one ->
                          "broker %d (%s)"
                              .formatted(
                                  one.getKey(),
                                  one.getValue() == 0
                                      ? "no log is behind"
                                      : "behind in " + Words.count(one.getValue(), "partition")))
                  .collect(Collectors.joining(", then "));
      lines.add(
          "Start order: a majority of the controllers, or ZooKeeper; then %s.".formatted(order));
      lines.add(
          "Where unclean.leader.election.enable is true, Kafka elects whichever starts first. Start none on an empty disk.");
    }
    return lines;
  }

  /** The order for brokers of a cluster that answers; empty unless several can be started. */
  public static Optional<String> order(
      Map<Integer, BrokerOutlook> outlooks, Map<Integer, BrokerRecovery> recovery) {
    List<String> order =
        outlooks.entrySet().stream()
            .filter(
                one ->
                    !one.getValue().warns()
                        && Optional.ofNullable(recovery.get(one.getKey()))
                            .filter(BrokerRecovery::comingBack)
                            .isEmpty())
            .sorted(Comparator.comparing(one -> -one.getValue().bringsBack()))
            .map(
                one ->
                    "broker %d (brings back %s)"
                        .formatted(
                            one.getKey(), Words.count(one.getValue().bringsBack(), "partition")))
            .toList();
    return Optional.of("Start order: %s.".formatted(String.join(", then ", order)))
        .filter(any -> order.size() > 1);
  }

  /** For each broker that has any, the faults with their remedies, and the notes. */
  public static List<String> remedies(Map<Integer, BrokerRecovery> recovery, Instant now) {
    List<String> lines = new ArrayList<>();
    for (BrokerRecovery broker : new TreeMap<>(recovery).values()) {
      Map<StartFault.Cause, List<StartFault>> byCause =
          broker.start().faults().stream()
              .collect(Collectors.groupingBy(StartFault::cause, TreeMap::new, Collectors.toList()));
      byCause
          .values()
          .forEach(
              faults -> remedy(broker.broker(), faults, "set-aside-" + STAMP.format(now), lines));
      if (broker.willNotStart()) {
        lines.add(
            broker.start().diskChecked()
                ? "Then start broker %d. Its disk shows no other fault.".formatted(broker.broker())
                : "Then start broker %d. Its disk was not checked for further faults: --log-dirs or --broker-shell does that."
                    .formatted(broker.broker()));
      }
      broker
          .start()
          .notes()
          .forEach(note -> lines.add("Broker %d: %s".formatted(broker.broker(), note)));
    }
    return lines;
  }

  private static void remedy(
      int broker, List<StartFault> faults, String suffix, List<String> lines) {
    lines.add("");
    for (StartFault fault : faults) {
      lines.add("Broker %d will not start: %s.".formatted(broker, fault.clause()));
      Optional.of(fault.fact(Fact.FINDING))
          .filter(text -> !text.isEmpty())
          .ifPresent(text -> lines.add("  " + text));
    }
    faults.stream()
        .map(one -> one.fact(Fact.LOG_LINE))
        .filter(text -> !text.isEmpty())
        .findFirst()
        .ifPresent(text -> lines.add("  Its log: " + text));
    List<Remedy> remedies = faults.stream().map(one -> Remedy.of(broker, one, suffix)).toList();
    remedies.stream()
        .flatMap(one -> one.advice().stream())
        .distinct()
        .forEach(text -> lines.add(text.startsWith(" ") ? "  -" + text : "  " + text));
    commands("  On its host:", remedies.stream().flatMap(one -> one.commands().stream()), lines);
    remedies.stream()
        .map(Remedy::cost)
        .filter(text -> !text.isEmpty())
        .distinct()
        .forEach(text -> lines.add("  Cost: " + text));
    commands(
        "  To undo, while it is stopped:",
        remedies.stream()
            .flatMap(one -> one.undo().stream())
            .map(command -> command.startsWith("#") ? command : "# " + command),
        lines);
    remedies.stream()
        .map(Remedy::warning)
        .filter(text -> !text.isEmpty())
        .distinct()
        .forEach(text -> lines.add("  " + text));
  }

  private static void commands(String heading, Stream<String> commands, List<String> lines) {
    List<String> all = commands.distinct().map(command -> COMMAND + command).toList();
    if (!all.isEmpty()) {
      lines.add(heading);
      lines.addAll(all);
    }
  }

  /** One broker's remedy for a shell on its host: all but the commands is a comment. */
  public static List<String> script(BrokerRecovery broker, Instant now) {
    return remedies(Map.of(broker.broker(), broker), now).stream()
        .filter(line -> !line.isEmpty())
        .map(line -> line.startsWith(COMMAND) ? line : "# " + line.strip())
        .toList();
  }
}

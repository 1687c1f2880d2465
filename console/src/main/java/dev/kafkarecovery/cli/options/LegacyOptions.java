package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.kafka.rpc.RpcCodes;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.SalvagedRecords;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.tui.screen.ConsoleSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Hidden options of the first release, as picocli mixins (docs/upgrading.md). */
public final class LegacyOptions {
  private LegacyOptions() {}

  private static Duration atLeast(long milliseconds, String option, Duration value) {
    if (value.toMillis() < milliseconds) {
      throw new UsageException("%s must be at least %d ms".formatted(option, milliseconds));
    }
    return value;
  }

  /** Of every command that connects to a cluster. */
  static final class Connection {
    private static final Map<String, String> KEY_SETTINGS =
        Map.of(
            "GetReplicaLogInfo",
            RpcCodes.LOG_INFO_SETTING,
            "DescribeLogRecovery",
            RpcCodes.RECOVERY_SETTING);
    private static final Pattern KEY = Pattern.compile("\\s*(\\w+)\\s*=\\s*(\\d{1,5})\\s*");

    @Option(names = "--progress-interval", converter = DurationText.class, hidden = true)
    private Duration interval = Duration.ofSeconds(5);

    @Option(names = "--progress-deadline", converter = DurationText.class, hidden = true)
    private Duration deadline = Duration.ofSeconds(5);

    @Option(names = "--addon-keys", hidden = true)
    private @Nullable String addOnKeys;

    @Option(names = "--rpc-keys", hidden = true)
    private @Nullable String rpcKeys;

    Duration progressInterval() {
      return atLeast(1, "--progress-interval", interval);
    }

    Duration progressDeadline() {
      return atLeast(1, "--progress-deadline", deadline);
    }

    /** The API keys as client properties for the add-ons. */
    Map<String, String> addOnKeys() {
      return keys("--addon-keys", addOnKeys);
    }

    /** A live broker's answers to Kafka's own requests always took precedence over this RPC. */
    Optional<String> rpcNotice() {
      return keys("--rpc-keys", rpcKeys).isEmpty()
          ? Optional.empty()
          : Optional.of(
              "--rpc-keys is not used: the logs of live brokers are read with Kafka's standard requests.");
    }

    private static Map<String, String> keys(String option, @Nullable String text) {
      Map<String, String> keys = new HashMap<>();
      for (String entry : text == null ? new String[0] : text.split(",", -1)) {
        Matcher key = KEY.matcher(entry);
        String setting = key.matches() ? KEY_SETTINGS.get(key.group(1)) : null;
        if (setting == null
            || Integer.parseInt(key.group(2)) > Short.MAX_VALUE
            || keys.put(setting, key.group(2)) != null) {
          throw new UsageException(
              option
                  + ": write GetReplicaLogInfo=KEY or DescribeLogRecovery=KEY, each once, with a key from 0 to 32767");
        }
      }
      return keys;
    }
  }

  /** Of every command that elects. */
  public static final class Election {
    @Option(names = "--elect-without-salvage", hidden = true)
    public boolean withoutSalvage;
  }

  /** Of kafka-unclean-recovery.sh. */
  public static final class Recovery {
    @Option(names = "--show-log-recovery", hidden = true)
    public boolean showLogRecovery;

    @Option(names = "--watch", hidden = true)
    public boolean watch;

    @Option(names = "--wait-for-clean", converter = WaitLimit.Converter.class, hidden = true)
    private @Nullable WaitLimit waitForClean;

    /** The value of {@code --wait} under either name. */
    public @Nullable WaitLimit waitLimit(@Nullable WaitLimit wait) {
      if (wait != null && waitForClean != null) {
        throw new UsageException("--wait-for-clean is the old name of --wait: specify only one");
      }
      return wait == null ? waitForClean : wait;
    }

    public void check(boolean otherTask, boolean savedSnapshot) {
      if (watch && (!showLogRecovery || otherTask)) {
        throw new UsageException("--watch requires --show-log-recovery and no other action");
      }
      if (showLogRecovery && savedSnapshot) {
        throw new UsageException("--show-log-recovery needs a live cluster, not --snapshot");
      }
    }
  }

  /** Of the console. */
  public static final class Console {
    @Option(names = "--refresh-interval-ms", hidden = true)
    private long refreshMs = ConsoleSettings.DEFAULT.refresh().toMillis();

    @Option(names = "--recovery-duration-ms", hidden = true)
    private int logTimeLimitMs = (int) ConsoleSettings.DEFAULT.logTimeLimit().toMillis();

    @Option(names = "--dump-folder", hidden = true)
    public Path dumpFolder = ConsoleSettings.DEFAULT.snapshotFolder();

    public Duration refresh() {
      return atLeast(100, "--refresh-interval-ms", Duration.ofMillis(refreshMs));
    }

    public Duration logTimeLimit() {
      return atLeast(1, "--recovery-duration-ms", Duration.ofMillis(logTimeLimitMs));
    }
  }

  /** Of kafka-recovery saved list and print. */
  public static final class Verbose {
    @Mixin
    @SuppressWarnings("unused") // See DebugLogOption.open.
    private final DebugLogOption debugLog = new DebugLogOption();

    @Option(names = "--verbose", hidden = true)
    @SuppressWarnings("unused") // Needed before the options are parsed: see Commands.logMore.
    private boolean verbose;
  }

  /** Of kafka-recovery restore. */
  public static final class Produce {
    @Option(names = "--plain", hidden = true)
    public boolean plain;

    @Option(names = "--resume-after", hidden = true)
    private @Nullable String resumeAfter;

    /** The position to resume after. A mistyped one would skip records, so it must be saved. */
    public Optional<Position> resumeAfter(SalvageContents salvage) {
      if (resumeAfter == null) {
        return Optional.empty();
      }
      Position position = Position.parse(resumeAfter);
      List<SavedRange> ranges =
          salvage.ranges().stream()
              .filter(saved -> saved.range().partition().equals(position.partition()))
              .toList();
      try (SalvagedRecords records = new SalvagedRecords(salvage, ranges)) {
        while (records.hasNext()) {
          if (records.next().position().equals(position)) {
            return Optional.of(position);
          }
        }
      }
      throw new UsageException(
          "--resume-after: %s is not among the chosen records; kafka-recovery saved print shows their epochs and offsets"
              .formatted(position));
    }
  }
}

package dev.kafkarecovery.salvage.topics;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A connector or a mirror that uses a topic, as its own bookkeeping shows.
 *
 * @param name the connector's, or the alias of the mirror's other cluster
 */
public record TopicApplication(boolean mirror, String name, String topic) {
  private static final Pattern ACTIVE_TOPIC =
      Pattern.compile("(?s)status-topic-([^:]+):connector-(.+)");
  private static final Pattern ALIAS = Pattern.compile("mm2-offset-syncs.(.+).internal");

  /** Whether a topic of this name may name the users of others. */
  public static boolean mayBeListedIn(String topic) {
    return topic.toLowerCase(Locale.ROOT).contains("status")
        || TopicKind.MIRROR_OFFSET_SYNCS.isUsualName(topic);
  }

  /** Those that the records of Connect's status topic, or of a mirror's offset syncs, name. */
  public static Set<TopicApplication> listedIn(Recognition list, List<TopicRecord> records) {
    Set<TopicApplication> users = new LinkedHashSet<>();
    Matcher alias = ALIAS.matcher(list.topic());
    String mirror = alias.matches() ? alias.group(1) : list.topic();
    for (TopicRecord record : records) {
      Matcher active = ACTIVE_TOPIC.matcher(record.key());
      if (list.kind() == TopicKind.MIRROR_OFFSET_SYNCS) {
        record
            .keyStrings(1, Integer.BYTES)
            .forEach(topic -> users.add(new TopicApplication(/* mirror= */ true, mirror, topic)));
      } else if (list.kind() == TopicKind.CONNECT_STATUS && active.matches()) {
        TopicApplication user =
            new TopicApplication(
                /* mirror= */ false, TopicRecord.decode(active.group(2)), active.group(1));
        if (record.value().isEmpty()) {
          users.remove(user);
        } else {
          users.add(user);
        }
      }
    }
    return users;
  }
}

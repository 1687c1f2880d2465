package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Map;

/**
 * What the log and the disk of a broker that does not serve tell about its start.
 *
 * @param loadedEnds the ends of the logs that it has loaded. No decision rests on them: they come
 *     without a leader epoch
 * @param notes sentences of advice, and what could not be looked at
 * @param diskChecked its log directories were checked for faults
 * @param pending the first reading is not complete yet
 */
public record BrokerStart(
    List<StartFault> faults,
    Map<TopicPartition, Long> loadedEnds,
    List<String> notes,
    boolean diskChecked,
    boolean pending) {
  public static final BrokerStart NONE =
      new BrokerStart(List.of(), Map.of(), List.of(), false, false);

  /** The first fault and how many more there are; empty if there is none. */
  public String why() {
    return faults.isEmpty()
        ? ""
        : faults.get(0).clause()
            + (faults.size() == 1 ? "" : ", and %d more".formatted(faults.size() - 1));
  }
}

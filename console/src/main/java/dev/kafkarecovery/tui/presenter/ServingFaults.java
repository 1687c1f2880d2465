package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.text.nodes.FaultText;
import dev.kafkarecovery.tui.widget.Jobs;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The faults in the logs of brokers that serve all the same. No check or election waits for those
 * logs.
 */
public final class ServingFaults {
  private final Jobs jobs;
  private final ErrorLog logs;
  private final Set<Integer> reading = new HashSet<>();
  private final Map<Integer, List<StartFault>> found = new TreeMap<>();

  public ServingFaults(Jobs jobs, ErrorLog logs) {
    this.jobs = jobs;
    this.logs = logs;
  }

  /** Reads each log in a job of its own, so that a slow one hides no other. */
  public void refresh(ClusterSnapshot snapshot) {
    List<Broker> watched = snapshot.brokers().stream().filter(logs::watches).toList();
    found.keySet().retainAll(watched.stream().map(Broker::id).toList());
    for (Broker broker : watched) {
      if (reading.add(broker.id())) {
        found.putIfAbsent(broker.id(), List.of());
        jobs.start(
            () -> logs.suspects(broker),
            faults -> {
              reading.remove(broker.id());
              found.replace(broker.id(), faults);
            },
            failure -> reading.remove(broker.id()));
      }
    }
  }

  public List<StepRow> rows() {
    List<StepRow> rows = new ArrayList<>();
    found.forEach((broker, faults) -> {
      if (!faults.isEmpty()) {
        rows.add(
            StepRow.of(
                "SERVING_FAULT " + broker,
                StepRow.State.OPTIONAL,
                "Correct the fault of broker " + broker,
                faults.get(0).clause(),
                FaultText.whileServing(broker, faults.get(0))));
      }
    });
    return rows;
  }
}

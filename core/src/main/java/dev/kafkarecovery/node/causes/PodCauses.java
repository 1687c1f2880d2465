package dev.kafkarecovery.node.causes;

import java.util.List;

/** What only Kubernetes knows about a pod. No log has a sign of these. */
public final class PodCauses {
  public static final Cause OOM_KILLED =
      new Cause("oom-killed", "it exceeded its container's memory limit")
          .advice(
              "Raise the limit in the cluster's resource or chart, or lower -Xmx: the JVM needs memory beside its heap. That replaces the pod, which ends a hold, so do it only once its start is safe.")
          .warning(Warnings.KEEP_LOGS);

  public static final Cause PROBE =
      new Cause("probe", "a failed probe ends it")
          .advice(
              "If it was loading its logs, give the liveness or startup probe more time in the cluster's resource or chart: each start repeats the recovery. That replaces the pod, which ends a hold, so do it only once its start is safe.")
          .warning(Warnings.KEEP_LOGS);

  public static final Cause POD_WAITING =
      new Cause("pod-waiting", "Kubernetes cannot start its pod")
          .advice(
              "The pod starts by itself once that obstacle is removed, so run any hold that is shown first. kubectl describe pod has all events.")
          .warning(
              "Do not delete its claim to get it scheduled: the new volume is formatted, and the broker could lead with empty logs.");

  static final List<Cause> ALL = List.of(POD_WAITING, OOM_KILLED, PROBE);

  private PodCauses() {}
}

package dev.kafkarecovery.lab;

import java.util.Set;

/**
 * What happened to a cluster. It is brought about once, and later labs start on the disks that it
 * left: {@link Lab#start(LabSpec, Incident, Progress)}.
 */
public interface Incident {

  /** Names it together with all that it depends on besides its code, such as its size. */
  default String label() {
    return getClass().getSimpleName();
  }

  /** The lab that it needs: the wanted one, with what that says nothing about filled in. */
  default LabSpec fit(LabSpec wanted) {
    return wanted;
  }

  /** True if it has more logs than one process may open files. */
  default boolean large() {
    return false;
  }

  /** False if disks cannot keep the incident, so that each lab brings it about anew. */
  default boolean savable() {
    return true;
  }

  /** Brokers that it kills while others run, and that need a JVM of their own for that. */
  default Set<Integer> ownJvms() {
    return Set.of();
  }

  /** Brings it about on a healthy cluster. Brokers that run at the end run in later labs too. */
  void bringAbout(Lab lab, Progress progress) throws Exception;

  /** Does what disks cannot keep, each time after a lab has started on them. */
  default void goOn(Lab lab, Progress progress) {}
}

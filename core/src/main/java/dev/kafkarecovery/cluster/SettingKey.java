package dev.kafkarecovery.cluster;

/**
 * A dynamic configuration key of one topic or one broker. It cannot name a cluster-wide default.
 */
public record SettingKey(Scope scope, String name, String key) {
  public static final String MIN_ISR = "min.insync.replicas";

  /** What the name refers to. */
  public enum Scope {
    TOPIC,
    BROKER
  }

  public SettingKey {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("a setting needs a topic or a broker");
    }
  }

  public static SettingKey minIsr(String topic) {
    return new SettingKey(Scope.TOPIC, topic, MIN_ISR);
  }

  public boolean isMinIsr() {
    return key.equals(MIN_ISR);
  }

  @Override
  public String toString() {
    return key + (scope == Scope.TOPIC ? " of topic " : " of broker ") + name;
  }
}

package dev.kafkarecovery.incident;

import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;

/** Switches the ELR of a cluster that has the feature. */
final class EligibleLeaders {
  private EligibleLeaders() {}

  static void set(Admin admin, boolean enabled) throws Exception {
    FeatureUpdate update =
        enabled
            ? new FeatureUpdate((short) 1, UpgradeType.UPGRADE)
            : new FeatureUpdate((short) 0, UpgradeType.SAFE_DOWNGRADE);
    admin
        .updateFeatures(
            Map.of("eligible.leader.replicas.version", update), new UpdateFeaturesOptions())
        .all()
        .get();
  }
}

package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.kafka.rpc.RpcCodes;
import dev.kafkarecovery.node.progress.BrokerAddresses;
import java.net.InetSocketAddress;
import java.util.Properties;

/**
 * The brokers' add-ons (docs/reference/addon.md): they tell of logs while a broker does not serve
 * yet.
 *
 * @param addresses where they listen
 * @param client client properties to log in to them
 */
public record AddOns(BrokerAddresses<InetSocketAddress> addresses, Properties client) {
  short logInfoKey() {
    return key(RpcCodes.LOG_INFO_SETTING, RpcCodes.GET_REPLICA_LOG_INFO);
  }

  short recoveryKey() {
    return key(RpcCodes.RECOVERY_SETTING, RpcCodes.DESCRIBE_LOG_RECOVERY);
  }

  private short key(String setting, short preset) {
    String number = client.getProperty(setting, "" + preset).strip();
    if (!number.matches("\\d{1,5}") || Integer.parseInt(number) > Short.MAX_VALUE) {
      throw new ClusterException(
          ClusterException.Kind.CONFIGURATION, setting + " must be an API key, as in the add-on");
    }
    return Short.parseShort(number);
  }

  /** Without the client properties, in which there may be a password. */
  @Override
  public String toString() {
    return "AddOns[]";
  }
}

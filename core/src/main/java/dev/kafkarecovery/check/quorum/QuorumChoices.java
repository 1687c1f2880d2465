package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.host.PerBroker;
import java.util.OptionalInt;
import java.util.Set;

/**
 * What only the operator knows.
 *
 * @param configs where the nodes' configuration files are; {@code {id}} stands for a node's ID
 * @param lost the nodes whose metadata logs are gone for good
 * @param keep a node of the history to keep, if there are several
 */
public record QuorumChoices(PerBroker configs, Set<Integer> lost, OptionalInt keep) {
  public static final QuorumChoices NONE =
      new QuorumChoices(PerBroker.NONE, Set.of(), OptionalInt.empty());
}

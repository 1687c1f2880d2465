package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.operation.RecoveryContext;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The cluster that the console shows, once its ID is known. */
public final class Connection {
  private final Optional<Function<String, RecoveryContext>> contexts;
  private final UnaryOperator<String> names;
  private final Optional<String> readOnly;
  private final Map<String, RecoveryContext> opened = new ConcurrentHashMap<>();
  private Optional<String> clusterId = Optional.empty();
  private Optional<RecoveryContext> context = Optional.empty();

  /**
   * Begins without an ID.
   *
   * @param contexts opens the context for a cluster ID; empty for a saved snapshot
   * @param names what people call the cluster with this ID, which is empty before it is known
   * @param readOnly why nothing can be changed, whatever the cluster
   */
  public Connection(
      Optional<Function<String, RecoveryContext>> contexts,
      UnaryOperator<String> names,
      Optional<String> readOnly) {
    this.contexts = contexts;
    this.names = names;
    this.readOnly = readOnly;
  }

  /** Takes the ID in a snapshot; true if it is a new one. */
  public boolean see(String id) {
    if (clusterId.equals(Optional.of(id))) {
      return false;
    }
    clusterId = Optional.of(id);
    context = contexts.map(any -> open(id));
    return true;
  }

  /** The context of the live cluster with this ID. From any thread. */
  public RecoveryContext open(String id) {
    return opened.computeIfAbsent(id, contexts.orElseThrow());
  }

  public String name() {
    return names.apply(clusterId.orElse(""));
  }

  public Optional<String> readOnly() {
    return context.map(RecoveryContext::readOnly).orElse(readOnly);
  }

  public Optional<RecoveryContext> live() {
    return context;
  }

  RecoveryContext context() {
    return context.orElseThrow();
  }
}

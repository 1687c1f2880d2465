package dev.kafkarecovery.incident;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.fake.FakeRepairs;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Ends a repair, as {@code kill -9} would, once before and once after each distinct change. */
final class KillPoints {
  private static final Set<String> CHANGES =
      Set.of("assign", "cancel", "configure", "commit", "abort", "fence");

  private final Set<List<Object>> passed = new HashSet<>();

  int kills() {
    return passed.size();
  }

  /** The same cluster, whose changes throw {@link FakeRepairs.Killed}. */
  Cluster around(Cluster cluster) {
    return proxy(Cluster.class, cluster);
  }

  private <T> T proxy(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> {
              pass("before", method.getName(), arguments);
              Object result;
              try {
                result = method.invoke(real, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
              pass("after", method.getName(), arguments);
              return result instanceof ClusterRepairs repairs
                  ? proxy(ClusterRepairs.class, repairs)
                  : result;
            }));
  }

  private void pass(String moment, String method, Object[] arguments) {
    if (CHANGES.contains(method)
        && passed.add(
            List.of(
                moment,
                method,
                Stream.of(arguments)
                    .filter(one -> !(one instanceof ClusterHealth))
                    .map(String::valueOf)
                    .toList()))) {
      throw new FakeRepairs.Killed();
    }
  }
}

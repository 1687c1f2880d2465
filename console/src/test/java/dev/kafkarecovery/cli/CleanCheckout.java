package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test class that leaves a file in the working directory, which is part of the checkout.
 * That happens when a test accepts a suggested name such as {@code plan.json}.
 */
public final class CleanCheckout implements AfterAllCallback {
  private final Set<String> known = names();

  private static Set<String> names() {
    return new TreeSet<>(List.of(Objects.requireNonNull(new File(".").list())));
  }

  @Override
  public synchronized void afterAll(ExtensionContext context) {
    Set<String> created = names();
    created.removeAll(known);
    known.addAll(created);
    assertThat(created).as("files written into the checkout; use a @TempDir").isEmpty();
  }
}

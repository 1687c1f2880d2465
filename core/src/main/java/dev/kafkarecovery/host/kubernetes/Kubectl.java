package dev.kafkarecovery.host.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.host.ShortCommand;
import dev.kafkarecovery.store.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The user's kubectl, for one namespace.
 *
 * @param words before each command. They name the context, so that a later switch changes nothing
 */
public record Kubectl(List<String> words) {
  private static final String PROGRAM = "kubectl";

  /** Takes the current context unless one is named. In a pod there is none. */
  static Kubectl of(String context, String namespace) {
    List<String> words = new ArrayList<>(List.of(PROGRAM));
    String chosen = context.isEmpty() ? currentContext() : context;
    if (!chosen.isEmpty()) {
      words.add("--context=" + chosen);
    }
    words.add("--namespace=" + namespace);
    return new Kubectl(List.copyOf(words));
  }

  private static String currentContext() {
    return new Kubectl(List.of(PROGRAM))
        .run("", List.of("config", "view", "--output=jsonpath={.current-context}"))
        .strip();
  }

  String context() {
    return words.stream()
        .filter(word -> word.startsWith("--context="))
        .map(word -> word.split("=", 2)[1])
        .findFirst()
        .orElse("");
  }

  /** No argument is a secret, so its messages are shown whole. */
  ShellCommand command(List<String> arguments) {
    return new ShellCommand(
        Stream.concat(words.stream(), arguments.stream()).toList(), List.of(PROGRAM));
  }

  /** Throws a {@link HostException} with the cause and the next step. */
  public String run(String input, List<String> arguments) {
    try {
      return ShortCommand.run(command(arguments), input);
    } catch (HostException e) {
      throw e.silent()
          ? e
          : new HostException(explained(String.valueOf(e.getMessage()), context()));
    }
  }

  private static String explained(String failure, String context) {
    if (failure.matches(
        "(?is).*(?:Unauthorized|must be logged in|provide credentials|getting credentials).*")) {
      return "the login to %s has expired or is refused: log in again, and check it with kubectl get pods"
          .formatted(context.isEmpty() ? "Kubernetes" : "the context " + context);
    }
    if (failure.matches("(?is).*setsid: failed to execute.*|.*cannot be run.*")) {
      return "kubectl cannot be run: install it, or put it on the PATH";
    }
    if (failure.matches("(?s).*context .* does not exist.*|.*context was not found.*")) {
      return "the kubeconfig has no context %s: kubectl config get-contexts lists them"
          .formatted(context);
    }
    return failure.contains("orbidden")
        ? failure + ". docs/setup/kubernetes.md has the Role that is needed"
        : failure;
  }

  List<JsonNode> items(String... arguments) {
    List<JsonNode> items = new ArrayList<>();
    get(arguments).path("items").forEach(items::add);
    return items;
  }

  JsonNode get(String... arguments) {
    List<String> all = new ArrayList<>(List.of("get", "--output=json"));
    all.addAll(List.of(arguments));
    try {
      return Json.parse(run("", all)).orElseThrow(IllegalArgumentException::new);
    } catch (IllegalArgumentException e) {
      throw new HostException(
          "kubectl get printed no JSON: check that no wrapper adds to its output");
    }
  }
}

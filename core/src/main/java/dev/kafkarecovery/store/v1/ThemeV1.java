package dev.kafkarecovery.store.v1;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Roles that only themes of the first release have. */
public final class ThemeV1 {
  private ThemeV1() {}

  /** Renames the role staged to selected, and drops unknown, which no screen draws. */
  public static Map<String, String> convert(Map<String, String> theme) {
    Map<String, String> converted = new TreeMap<>(theme);
    for (String part : List.of(".fg", ".bg", ".style")) {
      converted.remove("unknown" + part);
      String staged = converted.remove("staged" + part);
      if (staged != null) {
        converted.putIfAbsent("selected" + part, staged);
      }
    }
    return converted;
  }
}

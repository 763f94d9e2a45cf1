package meridian.config;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The configuration keys and options that a release has removed, each with its upgrade step.
public final class RemovedKeys {
  private static final Map<String, String> STEPS =
      Map.of(
          "postgres-conventions",
          "since release 0.6.0 a gateway always has PostgreSQL's conventions, so remove this option");

  private RemovedKeys() {}

  static Set<String> all() {
    return STEPS.keySet();
  }

  /// @param key a key of the configuration, or an option without its dashes
  public static Optional<String> upgradeStep(String key) {
    return Optional.ofNullable(STEPS.get(key));
  }
}

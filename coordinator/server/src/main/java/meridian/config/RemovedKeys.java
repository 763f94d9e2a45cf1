package meridian.config;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The configuration keys, options and commands that a release has removed, each with its upgrade
/// step.
public final class RemovedKeys {
  private static final Map<String, String> STEPS =
      Map.of(
          "postgres-conventions",
          "since release 0.6.0 a gateway always has PostgreSQL's conventions, so remove this option");

  private static final Map<String, String> STEPS_OF_COMMANDS =
      Map.of(
          "downgrade",
          "remove this command, since release 0.5.0 opens the same data directory until the upgrade is finished");

  private RemovedKeys() {}

  static Set<String> all() {
    return STEPS.keySet();
  }

  /// @param key a key of the configuration
  public static Optional<String> upgradeStep(String key) {
    return Optional.ofNullable(STEPS.get(key));
  }

  /// @param argument an option with its dashes, or the name of a command
  public static Optional<String> upgradeStepOfArgument(String argument) {
    return argument.startsWith("--")
        ? upgradeStep(argument.substring(2))
        : Optional.ofNullable(STEPS_OF_COMMANDS.get(argument));
  }
}

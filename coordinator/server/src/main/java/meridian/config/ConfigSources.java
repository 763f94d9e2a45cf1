package meridian.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The sources of a process's configuration. Flags override environment variables, which override
/// the file.
///
/// @param file the configuration file, if one was specified
/// @param flags the specified flags, by key
/// @param environment the whole environment; `MERIDIAN_LISTEN` sets the key `listen`
public record ConfigSources(
    Optional<Path> file, Map<String, String> flags, Map<String, String> environment) {
  private static final String PREFIX = "MERIDIAN_";

  /// Merges the sources. Environment variables are read only for the given keys, and for the
  /// [RemovedKeys], which must cause an error.
  ///
  /// @throws BadConfig if the file cannot be read
  public Yaml.Fields merged(List<String> keys) throws BadConfig {
    return merged(keys, Map.of());
  }

  /// @param renamed the keys whose environment variables are named after other keys
  Yaml.Fields merged(List<String> keys, Map<String, String> renamed) throws BadConfig {
    Path here = Path.of("");
    Map<String, Yaml> given = new LinkedHashMap<>();
    for (String key : Stream.concat(keys.stream(), RemovedKeys.all().stream().sorted()).toList()) {
      String variable =
          PREFIX + renamed.getOrDefault(key, key).replace('-', '_').toUpperCase(Locale.ROOT);
      String value = environment.get(variable);
      if (value != null) {
        given.put(key, new Yaml.Text(value, new ConfigLocation(variable, 0, here)));
      }
    }
    flags.forEach(
        (key, value) ->
            given.put(key, new Yaml.Text(value, new ConfigLocation("--" + key, 0, here))));
    Yaml.Fields below = file.isPresent() ? parsed(file.get()) : Yaml.Fields.empty(nowhere());
    return new Yaml.Fields(given, below.place()).over(below);
  }

  private static ConfigLocation nowhere() {
    return new ConfigLocation("configuration", 0, Path.of(""));
  }

  private static Yaml.Fields parsed(Path file) throws BadConfig {
    try {
      Path folder = Optional.ofNullable(file.getParent()).orElse(Path.of(""));
      return Yaml.parse(Yaml.read(file), file.toString(), folder);
    } catch (IOException unreadable) {
      List<String> complaint = new ArrayList<>();
      complaint.add(
          file + ": the configuration cannot be read: " + ClusterFile.explain(unreadable));
      throw new BadConfig(complaint);
    }
  }
}

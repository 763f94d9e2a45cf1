package meridian.directory;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;

/// The cluster-wide automation settings, policies and named settings.
///
/// @param policies keyed by prefix
/// @param settings keyed by name; the cluster file supplies all others
public record OperatorSettings(
    Automation automation, SortedMap<Key, Policy> policies, SortedMap<String, String> settings) {
  public static final OperatorSettings NONE =
      new OperatorSettings(Automation.NONE, new TreeMap<>(), new TreeMap<>());

  public OperatorSettings {
    policies = Collections.unmodifiableSortedMap(new TreeMap<>(policies));
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }

  /// Returns the policy with the longest prefix that covers the whole range, if any.
  Optional<Policy> policy(KeyRange keys) {
    return policies.values().stream()
        .filter(policy -> !keys.isEmpty() && policy.keys().covers(keys))
        .max(Comparator.comparingInt(policy -> policy.prefix().size()));
  }

  /// Returns a copy with a prefix's policy replaced, or removed if `policy` is empty.
  public OperatorSettings with(Key prefix, Optional<Policy> policy) {
    SortedMap<Key, Policy> all = new TreeMap<>(policies);
    policy.ifPresentOrElse(one -> all.put(prefix, one), () -> all.remove(prefix));
    return new OperatorSettings(automation, all, settings);
  }

  /// Returns a copy with these settings added or replaced.
  public OperatorSettings with(Map<String, String> more) {
    SortedMap<String, String> all = new TreeMap<>(settings);
    all.putAll(more);
    return new OperatorSettings(automation, policies, all);
  }

  /// Whether a setting that is off by default has been set to `true`.
  public boolean isEnabled(String name) {
    return Boolean.parseBoolean(settings.get(name));
  }
}

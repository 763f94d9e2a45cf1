package meridian.directory;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.model.Key;
import meridian.model.KeyRange;

/// What operators have told a cluster to keep to.
///
/// @param policies by their prefixes
/// @param settings by their names; the cluster file counts for all others
public record Wishes(
    Automation automation, SortedMap<Key, Policy> policies, SortedMap<String, String> settings) {
  public static final Wishes NONE = new Wishes(Automation.NONE, new TreeMap<>(), new TreeMap<>());

  public Wishes {
    policies = Collections.unmodifiableSortedMap(new TreeMap<>(policies));
    settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
  }

  /// The policy that holds for all of some keys, if one does.
  Optional<Policy> policy(KeyRange keys) {
    return policies.values().stream()
        .filter(policy -> !keys.isEmpty() && policy.keys().covers(keys))
        .max(Comparator.comparingInt(policy -> policy.prefix().size()));
  }

  /// The same with another policy for a prefix, or none.
  public Wishes with(Key prefix, Optional<Policy> policy) {
    SortedMap<Key, Policy> all = new TreeMap<>(policies);
    policy.ifPresentOrElse(one -> all.put(prefix, one), () -> all.remove(prefix));
    return new Wishes(automation, all, settings);
  }

  /// The same with more settings.
  public Wishes with(Map<String, String> more) {
    SortedMap<String, String> all = new TreeMap<>(settings);
    all.putAll(more);
    return new Wishes(automation, policies, all);
  }
}

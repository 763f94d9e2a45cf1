package meridian.federation.validate;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnPart;

/// The keys that one member may not lock at one time (rule Z6). In an overloaded shard these are
/// those of all its transactions, so a vote must not have to visit them (rule Z14).
final class BarredKeys {
  private final Timestamp time;
  private final List<KeyRange> all;
  private final List<KeyRange> ranges;
  private final Set<Key> points = new LinkedHashSet<>();

  BarredKeys(Timestamp time, List<KeyRange> all) {
    this.time = time;
    this.all = all;
    this.ranges = all.stream().filter(keys -> !keys.isPoint()).toList();
    all.stream().filter(KeyRange::isPoint).forEach(keys -> points.add(keys.start()));
  }

  Timestamp time() {
    return time;
  }

  List<KeyRange> all() {
    return all;
  }

  /// Looks up the single keys of a part among the single keys that are barred.
  Optional<Key> lookUp(TxnPart part) {
    return part.keys()
        .filter(keys -> keys.isPoint() && points.contains(keys.start()))
        .map(KeyRange::start)
        .findFirst();
  }

  /// Returns the barred keys that a part can overlap although [#lookUp] finds nothing.
  List<KeyRange> remainingFor(TxnPart part) {
    return part.keys().allMatch(keys -> keys.isPoint() || keys.isEmpty()) ? ranges : all;
  }
}

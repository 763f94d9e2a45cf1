package meridian.watch.replica;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import meridian.model.Change;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.state.ShardState;
import meridian.state.VersionCursor;
import meridian.storage.Version;

/// Reads the changes of one page, in the order of timestamps. On a large page it keeps a cursor for
/// each key: a search of a hot key's history for every change would stall the node.
final class PageReader {
  private static final int CHANGES_WITHOUT_CURSORS = 256;

  private record Last(Version version, VersionCursor newer) {}

  private final ShardState state;
  private final boolean hasOldValues;
  private final Map<Key, Last> lastByKey = new LinkedHashMap<>();
  private int changes;

  PageReader(ShardState state, boolean hasOldValues) {
    this.state = state;
    this.hasOldValues = hasOldValues;
  }

  /// Reads the change of a key at a timestamp.
  ///
  /// @throws meridian.storage.CorruptRecord if a version is damaged
  Change read(Key key, Timestamp ts) {
    Last last = lastByKey.get(key);
    if (last != null) {
      Optional<Version> next = last.newer.next().filter(version -> version.ts().equals(ts));
      if (next.isPresent()) {
        lastByKey.put(key, new Last(next.get(), last.newer));
        return change(key, next.get(), hasOldValues ? Optional.of(last.version) : Optional.empty());
      }
    }
    return search(key, ts);
  }

  private Change search(Key key, Timestamp ts) {
    Version version =
        Invariant.present(
            state.versions().asOf(key, ts).filter(found -> found.ts().equals(ts)).orElse(null),
            "%s: version %s of %s is missing above the horizon",
            state.shard(),
            ts,
            key);
    Optional<Version> previous =
        hasOldValues ? state.versions().asOf(key, Subscription.before(ts)) : Optional.empty();
    if (++changes > CHANGES_WITHOUT_CURSORS) {
      lastByKey.put(key, new Last(version, new VersionCursor(state.versions(), key, ts.next())));
    }
    return change(key, version, previous);
  }

  private static Change change(Key key, Version version, Optional<Version> previous) {
    Optional<Value> old = previous.flatMap(Version::value);
    Optional<Timestamp> oldTs = previous.filter(_ -> old.isPresent()).map(Version::ts);
    return new Change(key, version.ts(), version.value(), old, version.lifetime(), oldTs);
  }
}

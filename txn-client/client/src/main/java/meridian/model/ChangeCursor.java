package meridian.model;

import java.util.Optional;

/// Internal: a position among all changes, which are ordered by timestamp and then by key. It names
/// no shard, slot or server, so a split or failover cannot drop or repeat a change (rule W4).
///
/// @param key the cursor lies just after this key's change at `timestamp`; if empty, it lies after
///   all changes at `timestamp`
public record ChangeCursor(Timestamp timestamp, Optional<Key> key)
    implements Comparable<ChangeCursor> {
  public static final ChangeCursor MAX = after(Timestamp.MAX);

  public static ChangeCursor after(Timestamp timestamp) {
    return new ChangeCursor(timestamp, Optional.empty());
  }

  public static ChangeCursor after(Timestamp timestamp, Key key) {
    return new ChangeCursor(timestamp, Optional.of(key));
  }

  public static ChangeCursor min(ChangeCursor a, ChangeCursor b) {
    return a.isBefore(b) ? a : b;
  }

  public static ChangeCursor max(ChangeCursor a, ChangeCursor b) {
    return a.isBefore(b) ? b : a;
  }

  public boolean isBefore(ChangeCursor other) {
    return compareTo(other) < 0;
  }

  /// Whether all changes up to and including a timestamp precede this position.
  public boolean covers(Timestamp ts) {
    return key.isEmpty() ? !ts.isAfter(timestamp) : ts.isBefore(timestamp);
  }

  @Override
  public int compareTo(ChangeCursor other) {
    if (!timestamp.equals(other.timestamp)) {
      return timestamp.compareTo(other.timestamp);
    }
    return key.isPresent() && other.key.isPresent()
        ? key.get().compareTo(other.key.get())
        : Boolean.compare(key.isEmpty(), other.key.isEmpty());
  }
}

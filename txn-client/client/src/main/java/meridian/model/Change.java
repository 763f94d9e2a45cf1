package meridian.model;

import java.util.Optional;

/// A committed write of one key.
///
/// @param timestamp the commit timestamp
/// @param value the new value, or empty for a deletion
/// @param oldValue the previous value; empty if the key was absent or old values were not requested
/// @param lifetime the lifetime of the new value
/// @param oldTimestamp the commit timestamp of `oldValue`. Servers of release 0.5.0 omit it
public record Change(
    Key key,
    Timestamp timestamp,
    Optional<Value> value,
    Optional<Value> oldValue,
    Lifetime lifetime,
    Optional<Timestamp> oldTimestamp) {
  private static final int OVERHEAD_BYTES = 128;

  /// Creates a change without the timestamp of an old value.
  public Change(
      Key key,
      Timestamp timestamp,
      Optional<Value> value,
      Optional<Value> oldValue,
      Lifetime lifetime) {
    this(key, timestamp, value, oldValue, lifetime, Optional.empty());
  }

  /// Returns whether the key was deleted.
  public boolean isDeletion() {
    return value.isEmpty();
  }

  /// Internal: the position just after this change.
  public ChangeCursor cursor() {
    return ChangeCursor.after(timestamp, key);
  }

  /// Internal: the approximate size in memory, which exceeds that in a message.
  public int sizeBytes() {
    return OVERHEAD_BYTES
        + key.size()
        + value.map(Value::size).orElse(0)
        + oldValue.map(Value::size).orElse(0)
        + lifetime.sizeBytes();
  }
}

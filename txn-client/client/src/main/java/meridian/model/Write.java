package meridian.model;

import java.util.List;

/// Internal: a transaction's change to one key.
public sealed interface Write {
  Key key();

  /// Sets a value and its lifetime.
  record Put(Key key, Value value, Lifetime lifetime) implements Write {
    public Put(Key key, Value value) {
      this(key, value, Lifetime.none());
    }
  }

  /// Takes the key away.
  record Delete(Key key) implements Write {}

  /// Adds to a counter; no value counts as 0. The sum is made where the write is applied, in log
  /// order, so that nobody needs to have read the key (rule S2).
  record Add(Key key, long delta) implements Write {}

  /// Sets or deletes the key, or leaves it as it is, whatever the programs of the part come to.
  record Computed(Key key) implements Write {}

  /// Whether some writes leave more behind than they take away. A store without room still deletes.
  static boolean needRoom(List<Write> writes) {
    return writes.stream().anyMatch(write -> !(write instanceof Delete));
  }

  /// Whether it gives its key a lifetime.
  default boolean setsLifetime() {
    return this instanceof Put put && !put.lifetime().isNone();
  }

  /// Bytes of key and value, for limits.
  default int sizeBytes() {
    return switch (this) {
      case Put put -> put.key().size() + put.value().size() + put.lifetime().sizeBytes();
      case Delete delete -> delete.key().size();
      case Add add -> add.key().size() + Long.BYTES;
      case Computed computed -> computed.key().size();
    };
  }
}

package meridian.model;

import java.util.List;

/// Internal: a transaction's change to one key, or its deletion of a range.
public sealed interface Write {
  /// The first key that it changes.
  Key key();

  /// All keys that it changes.
  default KeyRange keys() {
    return KeyRange.point(key());
  }

  /// Sets a value and its lifetime.
  record Put(Key key, Value value, Lifetime lifetime) implements Write {
    public Put(Key key, Value value) {
      this(key, value, Lifetime.none());
    }
  }

  /// Takes the key away.
  record Delete(Key key) implements Write {}

  /// Deletes all keys of a range, except those that the same transaction writes (rule X12). In a
  /// list of writes these come first.
  record DeleteRange(KeyRange keys) implements Write {
    @Override
    public Key key() {
      return keys.start();
    }
  }

  /// Adds to a counter; no value counts as 0. The sum is made where the write is applied, in log
  /// order, so that nobody needs to have read the key (rule S2).
  record Add(Key key, long delta) implements Write {}

  /// Sets or deletes the key, or leaves it as it is, whatever the programs of the part come to.
  record Computed(Key key) implements Write {}

  /// Whether some writes leave more behind than they take away. A store without room still deletes.
  static boolean needRoom(List<Write> writes) {
    return writes.stream()
        .anyMatch(write -> !(write instanceof Delete || write instanceof DeleteRange));
  }

  /// The ranges that some writes delete.
  static List<KeyRange> deletedRanges(List<Write> writes) {
    int count = rangeCount(writes);
    return count == 0 ? List.of() : writes.subList(0, count).stream().map(Write::keys).toList();
  }

  /// The writes of single keys.
  static List<Write> ofSingleKeys(List<Write> writes) {
    int count = rangeCount(writes);
    return count == 0 ? writes : writes.subList(count, writes.size());
  }

  private static int rangeCount(List<Write> writes) {
    int count = 0;
    while (count < writes.size() && writes.get(count) instanceof DeleteRange) {
      count++;
    }
    return count;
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
      case DeleteRange range -> range.key().size() + range.keys().end().map(Key::size).orElse(0);
      case Add add -> add.key().size() + Long.BYTES;
      case Computed computed -> computed.key().size();
    };
  }
}

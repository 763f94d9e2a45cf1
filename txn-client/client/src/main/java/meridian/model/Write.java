package meridian.model;

import java.util.List;
import java.util.Optional;

/// Internal: a transaction's change to one key, or its deletion of a range.
public sealed interface Write {
  /// Returns the first key that this write changes.
  Key key();

  /// Returns all keys that this write changes.
  default KeyRange keys() {
    return KeyRange.point(key());
  }

  /// Sets a value and its lifetime.
  record Put(Key key, Value value, Lifetime lifetime) implements Write {
    public Put(Key key, Value value) {
      this(key, value, Lifetime.none());
    }
  }

  /// Deletes a key.
  record Delete(Key key) implements Write {}

  /// Deletes all keys of a range, except those that the same transaction writes. It locks the whole
  /// range, so that no earlier value survives (rule X12). Range deletions come first in a list of
  /// writes.
  record DeleteRange(KeyRange keys) implements Write {
    @Override
    public Key key() {
      return keys.start();
    }
  }

  /// Adds to a counter; an absent value counts as 0. Replicas compute the sum in log order, so the
  /// transaction need not read the key. If it does, it sees its own addition (rule S2).
  record Add(Key key, long delta) implements Write {}

  /// A write that the part's programs determine: they set the key, delete it or leave it unchanged.
  record Computed(Key key) implements Write {}

  /// All writes of a stage, and the only write of its part (rule L45).
  ///
  /// @param blocks the number of the stage's last block
  /// @param hash identifies the log entries of its blocks
  /// @param keys the smallest range around all that the stage reads and writes
  /// @param deleted the ranges that the stage deletes
  /// @param granted the ranges of the grants that have allowed its other writes (rule L70)
  record Staged(
      TxnId stage,
      int blocks,
      long hash,
      KeyRange keys,
      List<KeyRange> deleted,
      List<KeyRange> granted)
      implements Write {
    public Staged {
      deleted = List.copyOf(deleted);
      granted = List.copyOf(granted);
    }

    @Override
    public Key key() {
      return keys.start();
    }
  }

  /// Returns the stage that the writes of a part consist of, if they do.
  static Optional<Staged> staged(List<Write> writes) {
    return writes.size() == 1 && writes.getFirst() instanceof Staged staged
        ? Optional.of(staged)
        : Optional.empty();
  }

  /// Returns an unmodifiable copy. A [WriteBlock] remains one.
  static List<Write> copyOf(List<Write> writes) {
    return writes instanceof WriteBlock ? writes : List.copyOf(writes);
  }

  /// Returns the sum of [#sizeBytes].
  static long totalBytes(List<Write> writes) {
    return writes instanceof WriteBlock block
        ? block.sizeBytes()
        : Loops.sum(writes, Write::sizeBytes);
  }

  /// Returns the writes, or none for a [WriteBlock]. For searches that no valid put without a
  /// lifetime can match.
  static List<Write> unlessBlock(List<Write> writes) {
    return writes instanceof WriteBlock ? List.of() : writes;
  }

  /// Returns whether any of the writes changes a key of a range.
  static boolean anyIn(List<Write> writes, KeyRange range) {
    return writes instanceof WriteBlock block
        ? block.firstIn(range).isPresent()
        : Loops.any(writes, write -> range.overlaps(write.keys()));
  }

  /// Whether any of the writes needs disk space. A full store still accepts deletions.
  static boolean needRoom(List<Write> writes) {
    return Loops.any(
        writes,
        write ->
            !(write instanceof Delete || write instanceof DeleteRange || write instanceof Staged));
  }

  /// Returns the ranges that the given writes delete.
  static List<KeyRange> deletedRanges(List<Write> writes) {
    Optional<Staged> staged = staged(writes);
    if (staged.isPresent()) {
      return staged.get().deleted();
    }
    int count = rangeCount(writes);
    return count == 0 ? List.of() : writes.subList(0, count).stream().map(Write::keys).toList();
  }

  /// Returns the single-key writes of a list, omitting its range deletions.
  static List<Write> ofSingleKeys(List<Write> writes) {
    int count = staged(writes).isPresent() ? 1 : rangeCount(writes);
    return count == 0 ? writes : writes.subList(count, writes.size());
  }

  private static int rangeCount(List<Write> writes) {
    int count = 0;
    while (count < unlessBlock(writes).size() && writes.get(count) instanceof DeleteRange) {
      count++;
    }
    return count;
  }

  /// Whether this write gives its key a lifetime.
  default boolean setsLifetime() {
    return this instanceof Put put && !put.lifetime().isNone();
  }

  /// Returns the size of the key and value in bytes, as counted against size limits.
  default int sizeBytes() {
    return switch (this) {
      case Put put -> put.key().size() + put.value().size() + put.lifetime().sizeBytes();
      case Delete delete -> delete.key().size();
      case DeleteRange range -> range.key().size() + range.keys().end().map(Key::size).orElse(0);
      case Add add -> add.key().size() + Long.BYTES;
      case Computed computed -> computed.key().size();
      case Staged staged ->
          new DeleteRange(staged.keys()).sizeBytes()
              + (int) Loops.sum(staged.deleted(), keys -> new DeleteRange(keys).sizeBytes())
              + (int) Loops.sum(staged.granted(), keys -> new DeleteRange(keys).sizeBytes());
    };
  }
}

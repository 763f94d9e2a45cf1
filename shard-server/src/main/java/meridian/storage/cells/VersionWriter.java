package meridian.storage.cells;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.Version;

/// Writes versions to cells, and garbage-collects those that can no longer be read.
///
/// @param horizonSlot the oldest readable slot: of a key's versions at or before it, only the
///   newest is kept, unless that is a deletion
/// @param isPieced whether the state is partial, as during a snapshot transfer: added versions may
///   then be older than stored ones
/// @param garbage lists the keys that will have versions to drop
record VersionWriter(
    Cells.Writer cells, ShardId shard, long horizonSlot, boolean isPieced, GarbageLists garbage) {
  private static final byte[] NO_CONTENT = {};
  private static final int PAGE_BYTES = 4096;

  /// How many more keys a sweep visits for each deleted key that it removes.
  private static final int SWEPT_PER_DELETED = 4;

  /// Creates the writer for one flush.
  ///
  /// @param tables the flush's metadata, which bounds the slots of all versions stored after it
  static VersionWriter of(Cells.Writer cells, ShardId shard, ShardMetadata tables) {
    long slotLast = Math.max(tables.slot(), tables.wholeFromSlot());
    return new VersionWriter(
        cells,
        shard,
        tables.horizonSlot(),
        tables.slot() < tables.wholeFromSlot(),
        new GarbageLists(cells, shard, slotLast));
  }

  /// Adds each version of a row as a cell, and garbage-collects the key's obsolete versions.
  void write(SnapshotRow row) {
    if (!row.versions().isEmpty()) {
      unpack(row.key(), row.versions().getLast().ts());
    }
    add(row);
    collectChanged(row);
  }

  /// Copies a key's versions at or after a timestamp from the immutable history blocks into
  /// separate cells, where they can be changed. The next older version becomes the oldest cell and
  /// points to the rest, so the work does not depend on the length of the history.
  private void unpack(Key key, Timestamp changed) {
    if (!VersionCells.seekOldest(cells, shard, key)
        || KeyTrieLayer.timestampOf(cells.name()).isBefore(changed)) {
      return;
    }
    List<VersionPointer> pointers = VersionPointer.atCursor(cells);
    if (pointers.isEmpty()) {
      return;
    }
    put(cells.name(), cells.content(), List.of());
    KeyHistory history = new KeyHistory(cells, shard, key, pointers);
    boolean isOlder = false;
    while (!isOlder && history.next()) {
      isOlder = KeyTrieLayer.timestampOf(history.name()).isBefore(changed);
      put(history.name(), history.content(), isOlder ? history.pointers() : List.of());
    }
    garbage.add(key);
  }

  private void put(byte[] name, byte[] content, List<VersionPointer> pointers) {
    cells.put(name, VersionPointer.replace(name, content, pointers));
  }

  /// Adds the versions of a key. An existing intact version is kept; a damaged one is replaced,
  /// which is how repairs take effect.
  private void add(SnapshotRow row) {
    Key key = row.key();
    KeyTrieLayer layer = KeyTrieLayer.of(shard, key);
    for (Version version : row.versions()) {
      byte[] name = layer.version(key, version.ts());
      byte[] content = VersionContent.encode(name, version);
      if (!cells.putIfAbsent(name, content)
          && !VersionContent.isIntact(name, cells.get(name).orElseThrow())) {
        cells.put(name, content);
      }
    }
    if (!row.versions().isEmpty()) {
      link(key);
    }
  }

  /// Writes the links that lead to a key, if they are missing, damaged or without checksums.
  void link(Key key) {
    for (int depth = KeyTrieLayer.depthOf(key) - 1; depth >= 0; depth--) {
      byte[] name = KeyTrieLayer.of(shard, key, depth).link(key);
      byte[] content = VersionContent.encodeLink(name);
      if (!Arrays.equals(content, cells.get(name).orElse(NO_CONTENT))) {
        cells.put(name, content);
      }
    }
  }

  /// Replaces each damaged version with a peer's copy, but only if the two have the same header and
  /// checksums. An equal timestamp is not enough: a peer that is far ahead may store a synthetic
  /// version from a state transfer at that timestamp (rule M5), while this replica still needs the
  /// original.
  void substitute(SnapshotRow row) {
    unpackDamaged(row);
    KeyTrieLayer layer = KeyTrieLayer.of(shard, row.key());
    for (Version version : row.versions()) {
      byte[] name = layer.version(row.key(), version.ts());
      Optional<byte[]> damaged =
          cells.get(name).filter(cell -> !VersionContent.isIntact(name, cell));
      byte[] content = VersionContent.encode(name, version);
      if (damaged.isPresent() && CellNameVerifier.haveSameChecksums(damaged.get(), content)) {
        cells.put(name, content);
      }
    }
  }

  /// Copies a key's versions from history blocks into cells, down to the oldest damaged one that a
  /// peer's row may replace. It goes no further, because a lagging peer's row may be very old and
  /// usually replaces nothing.
  private void unpackDamaged(SnapshotRow row) {
    if (row.versions().isEmpty() || !VersionCells.seekOldest(cells, shard, row.key())) {
      return;
    }
    boolean isWhole = VersionContent.isIntact(cells.name(), cells.content());
    Timestamp damaged = isWhole ? Timestamp.MAX : KeyTrieLayer.timestampOf(cells.name());
    KeyHistory history = KeyHistory.of(cells, shard, row.key());
    boolean more = history.seek(row.versions().getFirst().ts());
    while (more
        && !KeyTrieLayer.timestampOf(history.name()).isBefore(row.versions().getLast().ts())) {
      if (!VersionContent.isIntact(history.name(), history.content())) {
        damaged = KeyTrieLayer.timestampOf(history.name());
      }
      more = history.next();
    }
    unpack(row.key(), damaged);
  }

  /// Drops a key's newest damaged version, which a peer is known to have collected. Also drops all
  /// older versions, since the damaged one may be their deletion.
  ///
  /// @param horizon versions in blocks that were overwritten before it are dropped unread
  void dropDamaged(Key key, Timestamp horizon) {
    unpack(key, horizon);
    if (VersionCells.seekOldest(cells, shard, key) && !VersionPointer.atCursor(cells).isEmpty()) {
      put(cells.name(), cells.content(), List.of());
    }
    byte[] prefix = KeyTrieLayer.of(shard, key).versions(key);
    List<byte[]> dropped = new ArrayList<>();
    boolean isSomeKept = false;
    boolean more = cells.seek(prefix);
    while (more && KeyTrieLayer.startsWith(cells.name(), prefix)) {
      if (dropped.isEmpty() && VersionContent.isIntact(cells.name(), cells.content())) {
        isSomeKept = true;
      } else {
        dropped.add(cells.name());
      }
      more = cells.next();
    }
    drop(key, dropped, isSomeKept);
  }

  /// Collects a key after versions were added. Lists it for later collection if it is deleted or
  /// still has older versions.
  private void collectChanged(SnapshotRow row) {
    if (!isPieced && isNewKey(row)) {
      return;
    }
    Optional<byte[]> oldest = collect(row.key());
    Optional<byte[]> newestWithValue =
        row.versions().stream()
            .limit(isPieced ? 0 : 1)
            .filter(version -> version.value().isPresent())
            .map(version -> KeyTrieLayer.of(shard, row.key()).version(row.key(), version.ts()))
            .findFirst();
    if (oldest.isPresent() && !Arrays.equals(oldest.get(), newestWithValue.orElse(NO_CONTENT))) {
      garbage.add(row.key());
    }
  }

  /// Whether the key's only version is one value. That holds for most keys of a bulk load or a
  /// restore, and is cheaper to check than to collect the key.
  private boolean isNewKey(SnapshotRow row) {
    if (row.versions().size() != 1 || row.versions().getFirst().value().isEmpty()) {
      return false;
    }
    byte[] prefix = KeyTrieLayer.of(shard, row.key()).versions(row.key());
    return cells.seek(prefix) && !(cells.next() && KeyTrieLayer.startsWith(cells.name(), prefix));
  }

  /// Collects a key after a repair, which may have changed any version, and lists it if any remain.
  void collectRepaired(Key key) {
    if (collect(key).isPresent()) {
      garbage.add(key);
    }
  }

  /// Collects a key whose garbage list the horizon has reached. Garbage too small to justify a page
  /// write is left for the key's next change or for the sweep.
  ///
  /// @param slotLast the slot of the list
  private void collectListed(Key key, long slotLast) {
    byte[] prefix = KeyTrieLayer.of(shard, key).versions(key);
    if (!cells.seek(prefix) || !KeyTrieLayer.startsWith(cells.name(), prefix)) {
      return;
    }
    Optional<ByteBuffer> head = headHere();
    if (head.isPresent() && head.get().getLong() > slotLast) {
      return; // A later flush has changed the key and listed it again.
    }
    boolean deleted = head.isPresent() && VersionContent.isDeletion(head.get());
    long bytesKept = Math.min(cells.contentBytes(), PAGE_BYTES);
    long bytesDead = 0;
    while (bytesDead <= bytesKept
        && cells.next()
        && KeyTrieLayer.startsWith(cells.name(), prefix)) {
      bytesDead += cells.contentBytes();
    }
    if (deleted || bytesDead > bytesKept) {
      collect(key);
    }
  }

  /// Collects up to about `keysMax` keys that earlier flushes have listed.
  void collectListed(int keysMax) {
    garbage.take(horizonSlot, keysMax, this::collectListed);
  }

  /// Drops the versions of a key that can no longer be read. Scans from the oldest, so retained
  /// versions cost nothing. A version with a damaged head makes no older one obsolete, and is kept
  /// unless a newer version makes it obsolete.
  ///
  /// @return the name of the oldest remaining version
  private Optional<byte[]> collect(Key key) {
    KeyTrieLayer layer = KeyTrieLayer.of(shard, key);
    byte[] prefix = layer.versions(key);
    List<byte[]> seen = new ArrayList<>();
    int dropped = 0;
    boolean isOver = false;
    boolean more = cells.seekBelow(layer.link(key));
    while (!isOver && more && KeyTrieLayer.startsWith(cells.name(), prefix)) {
      Optional<ByteBuffer> head = headHere();
      isOver = head.isPresent() && head.get().getLong() > horizonSlot;
      if (head.isPresent() && !isOver) {
        boolean deletion = VersionContent.isDeletion(head.get());
        dropped = seen.size() + (deletion ? 1 : 0);
      }
      seen.add(cells.name());
      more = !isOver && cells.previous();
    }
    Optional<byte[]> oldest = seen.stream().skip(dropped).findFirst();
    drop(key, seen.subList(0, dropped), oldest.isPresent());
    return oldest;
  }

  /// Erases up to `keysMax` of the shard's first keys, with all their cells.
  ///
  /// @return whether the shard had any keys
  boolean erase(int keysMax) {
    Optional<Key> first = VersionCells.from(cells, shard, Key.EMPTY);
    Optional<Key> key = first;
    for (int erased = 0; erased < keysMax && key.isPresent(); erased++) {
      byte[] prefix = KeyTrieLayer.of(shard, key.get()).versions(key.get());
      List<byte[]> names = new ArrayList<>();
      boolean more = cells.seek(prefix);
      while (more && KeyTrieLayer.startsWith(cells.name(), prefix)) {
        names.add(cells.name());
        more = cells.next();
      }
      drop(key.get(), names, false);
      key = VersionCells.from(cells, shard, Key.EMPTY);
    }
    return first.isPresent();
  }

  private void drop(Key key, List<byte[]> dropped, boolean isSomeKept) {
    dropped.forEach(cells::delete);
    if (!isSomeKept && !dropped.isEmpty()) {
      unlink(key);
    }
  }

  /// Collects keys from `start` on, and returns the key at which to continue, if any. Each deleted
  /// key extends the sweep.
  ///
  /// @param keysMin the number of keys to visit if none is deleted
  /// @param keysMax the maximum number of keys to visit
  Optional<Key> sweep(Key start, int keysMin, int keysMax) {
    Optional<Key> key = VersionCells.from(cells, shard, start);
    int goal = keysMin;
    for (int swept = 0; swept < Math.min(goal, keysMax) && key.isPresent(); swept++) {
      if (collect(key.get()).isPresent()) {
        link(key.get());
      } else {
        goal += SWEPT_PER_DELETED;
      }
      key = VersionCells.from(cells, shard, key.get().next());
    }
    return key;
  }

  /// Deletes the links to those of a key's layers that are now empty.
  private void unlink(Key key) {
    for (int depth = KeyTrieLayer.depthOf(key); depth > 0; depth--) {
      KeyTrieLayer layer = KeyTrieLayer.of(shard, key, depth);
      if (cells.seek(layer.start()) && layer.holds(cells.name())) {
        return;
      }
      cells.delete(KeyTrieLayer.of(shard, key, depth - 1).link(key));
    }
  }

  private Optional<ByteBuffer> headHere() {
    return VersionContent.head(cells);
  }
}

package meridian.storage.cells;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.SnapshotRow;
import meridian.storage.Tables;
import meridian.storage.Version;

/// Puts versions into cells and drops those that nobody will read again.
///
/// @param horizonSlot nobody reads as of a slot before this one: of a key's versions that were made
///   at or before it only the newest stays, and not even that one if it is a deletion
/// @param isPieced whether a snapshot is being pieced together: then what is added to a key may be
///   older than what it has
/// @param garbage lists the keys that will have versions to drop
record VersionWriter(
    Cells.Writer cells, ShardId shard, long horizonSlot, boolean isPieced, GarbageLists garbage) {
  private static final byte[] NO_CONTENT = {};
  private static final int PAGE_BYTES = 4096;

  /// How much further a sweep goes for each deleted key that it takes away.
  private static final int SWEPT_PER_DELETED = 4;

  /// @param tables of the flush: no version that is stored after it is of a later slot than they
  ///   know of
  static VersionWriter of(Cells.Writer cells, ShardId shard, Tables tables) {
    long slotLast = Math.max(tables.slot(), tables.wholeFromSlot());
    return new VersionWriter(
        cells,
        shard,
        tables.horizonSlot(),
        tables.slot() < tables.wholeFromSlot(),
        new GarbageLists(cells, shard, slotLast));
  }

  /// Adds each version of a row as a cell, and collects the key.
  void write(SnapshotRow row) {
    if (!row.versions().isEmpty()) {
      unpack(row.key(), row.versions().getLast().ts());
    }
    add(row);
    collectChanged(row);
  }

  /// Gives a cell without pointers to each version of a key from a timestamp on, because blocks are
  /// immutable. The next older version becomes the oldest cell and points to the rest, so the work
  /// does not depend on the length of the history.
  private void unpack(Key key, Timestamp changed) {
    if (!VersionCells.seekOldest(cells, shard, key)
        || Layer.timestampOf(cells.name()).isBefore(changed)) {
      return;
    }
    List<Pointer> pointers = Pointer.here(cells);
    if (pointers.isEmpty()) {
      return;
    }
    put(cells.name(), cells.content(), List.of());
    KeyHistory history = new KeyHistory(cells, shard, key, pointers);
    boolean isOlder = false;
    while (!isOlder && history.next()) {
      isOlder = Layer.timestampOf(history.name()).isBefore(changed);
      put(history.name(), history.content(), isOlder ? history.pointers() : List.of());
    }
    garbage.add(key);
  }

  private void put(byte[] name, byte[] content, List<Pointer> pointers) {
    cells.put(name, Pointer.replace(name, content, pointers));
  }

  /// Adds the versions of a key. One that is there and whole stays as it is; a damaged one gives
  /// way, which is how a repair comes in.
  private void add(SnapshotRow row) {
    Key key = row.key();
    Layer layer = Layer.of(shard, key);
    for (Version version : row.versions()) {
      byte[] name = layer.version(key, version.ts());
      byte[] content = VersionContent.encode(name, version);
      if (!cells.putIfAbsent(name, content)
          && !VersionContent.isWhole(name, cells.get(name).orElseThrow())) {
        cells.put(name, content);
      }
    }
    if (!row.versions().isEmpty()) {
      link(key);
    }
  }

  /// Writes the links that lead to a key, where they are missing, damaged or without a seal.
  void link(Key key) {
    for (int depth = Layer.depthOf(key) - 1; depth >= 0; depth--) {
      byte[] name = Layer.of(shard, key, depth).link(key);
      byte[] content = VersionContent.encodeLink(name);
      if (!Arrays.equals(content, cells.get(name).orElse(NO_CONTENT))) {
        cells.put(name, content);
      }
    }
  }

  /// Puts whole versions in the place of damaged ones, if the seal shows them to be the same. A
  /// peer that is far ahead may have a deletion or a sum of its own making at that timestamp,
  /// before its horizon (rule M5), while this replica still builds on the true version.
  void substitute(SnapshotRow row) {
    unpackDamaged(row);
    Layer layer = Layer.of(shard, row.key());
    for (Version version : row.versions()) {
      byte[] name = layer.version(row.key(), version.ts());
      Optional<byte[]> damaged =
          cells.get(name).filter(cell -> !VersionContent.isWhole(name, cell));
      byte[] content = VersionContent.encode(name, version);
      if (damaged.isPresent() && NameCheck.haveSameSeal(damaged.get(), content)) {
        cells.put(name, content);
      }
    }
  }

  /// Unpacks a key down to the oldest damaged version that a row may replace. The row of a lagging
  /// peer may lie far back, and usually replaces nothing.
  private void unpackDamaged(SnapshotRow row) {
    if (row.versions().isEmpty() || !VersionCells.seekOldest(cells, shard, row.key())) {
      return;
    }
    boolean isWhole = VersionContent.isWhole(cells.name(), cells.content());
    Timestamp damaged = isWhole ? Timestamp.MAX : Layer.timestampOf(cells.name());
    KeyHistory history = KeyHistory.of(cells, shard, row.key());
    boolean more = history.seek(row.versions().getFirst().ts());
    while (more && !Layer.timestampOf(history.name()).isBefore(row.versions().getLast().ts())) {
      if (!VersionContent.isWhole(history.name(), history.content())) {
        damaged = Layer.timestampOf(history.name());
      }
      more = history.next();
    }
    unpack(row.key(), damaged);
  }

  /// Drops the first damaged version of a key, of which it is known that it was collected
  /// elsewhere, and with it all below: it may be what deleted them.
  ///
  /// @param horizon versions in blocks that were overwritten before it are dropped unread
  void dropDamaged(Key key, Timestamp horizon) {
    unpack(key, horizon);
    if (VersionCells.seekOldest(cells, shard, key) && !Pointer.here(cells).isEmpty()) {
      put(cells.name(), cells.content(), List.of());
    }
    byte[] prefix = Layer.of(shard, key).versions(key);
    List<byte[]> dropped = new ArrayList<>();
    boolean isSomeKept = false;
    boolean more = cells.seek(prefix);
    while (more && Layer.startsWith(cells.name(), prefix)) {
      if (dropped.isEmpty() && VersionContent.isWhole(cells.name(), cells.content())) {
        isSomeKept = true;
      } else {
        dropped.add(cells.name());
      }
      more = cells.next();
    }
    drop(key, dropped, isSomeKept);
  }

  /// After versions of a key were added: drops what nobody will read again of it, and lists the key
  /// if there will be more of that: if it is deleted, or has other versions than the newest.
  private void collectChanged(SnapshotRow row) {
    if (!isPieced && isNewKey(row)) {
      return;
    }
    Optional<byte[]> oldest = collect(row.key());
    Optional<byte[]> newestWithValue =
        row.versions().stream()
            .limit(isPieced ? 0 : 1)
            .filter(version -> version.value().isPresent())
            .map(version -> Layer.of(shard, row.key()).version(row.key(), version.ts()))
            .findFirst();
    if (oldest.isPresent() && !Arrays.equals(oldest.get(), newestWithValue.orElse(NO_CONTENT))) {
      garbage.add(row.key());
    }
  }

  /// Whether the key has one value and nothing else. So have most keys of a load or a restore, and
  /// this is quicker to find out than what to collect.
  private boolean isNewKey(SnapshotRow row) {
    if (row.versions().size() != 1 || row.versions().getFirst().value().isEmpty()) {
      return false;
    }
    byte[] prefix = Layer.of(shard, row.key()).versions(row.key());
    return cells.seek(prefix) && !(cells.next() && Layer.startsWith(cells.name(), prefix));
  }

  /// The same after a repair, which may have changed anything.
  void collectRepaired(Key key) {
    if (collect(key).isPresent()) {
      garbage.add(key);
    }
  }

  /// The horizon has come to all that flushes had listed a key for: drops what that left behind,
  /// unless it is too little to write a page for. That goes with the key's next change, or when the
  /// sweep comes by.
  ///
  /// @param slotLast of the list
  private void collectListed(Key key, long slotLast) {
    byte[] prefix = Layer.of(shard, key).versions(key);
    if (!cells.seek(prefix) || !Layer.startsWith(cells.name(), prefix)) {
      return;
    }
    Optional<ByteBuffer> head = headHere();
    if (head.isPresent() && head.get().getLong() > slotLast) {
      return; // A later flush has changed and listed it again.
    }
    boolean deleted = head.isPresent() && VersionContent.isDeletion(head.get());
    long bytesKept = Math.min(cells.contentBytes(), PAGE_BYTES);
    long bytesDead = 0;
    while (bytesDead <= bytesKept && cells.next() && Layer.startsWith(cells.name(), prefix)) {
      bytesDead += cells.contentBytes();
    }
    if (deleted || bytesDead > bytesKept) {
      collect(key);
    }
  }

  /// Looks again at keys that earlier flushes have listed, about so many at most.
  void collectListed(int keysMax) {
    garbage.take(horizonSlot, keysMax, this::collectListed);
  }

  /// Drops the versions of a key that nobody will read again. They are looked for from the oldest
  /// on, so that what is kept costs nothing. One whose head is damaged stays, and tells nothing of
  /// those below it, unless one above it says that it is of no use.
  ///
  /// @return the name of the oldest that is left
  private Optional<byte[]> collect(Key key) {
    Layer layer = Layer.of(shard, key);
    byte[] prefix = layer.versions(key);
    List<byte[]> seen = new ArrayList<>();
    int dropped = 0;
    boolean isOver = false;
    boolean more = cells.seekBelow(layer.link(key));
    while (!isOver && more && Layer.startsWith(cells.name(), prefix)) {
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

  /// Erases the first keys of the shard, whatever they have.
  ///
  /// @return whether there were any
  boolean erase(int keysMax) {
    Optional<Key> first = VersionCells.from(cells, shard, Key.EMPTY);
    Optional<Key> key = first;
    for (int erased = 0; erased < keysMax && key.isPresent(); erased++) {
      byte[] prefix = Layer.of(shard, key.get()).versions(key.get());
      List<byte[]> names = new ArrayList<>();
      boolean more = cells.seek(prefix);
      while (more && Layer.startsWith(cells.name(), prefix)) {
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

  /// Collects keys from one on, and says where to go on, if there are more. Where many are deleted
  /// it goes further.
  ///
  /// @param keysMin how many keys, if none is deleted
  /// @param keysMax how many keys, however many are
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

  /// Takes away the links that led to a key's layers and lead to nothing any more.
  private void unlink(Key key) {
    for (int depth = Layer.depthOf(key); depth > 0; depth--) {
      Layer layer = Layer.of(shard, key, depth);
      if (cells.seek(layer.start()) && layer.holds(cells.name())) {
        return;
      }
      cells.delete(Layer.of(shard, key, depth - 1).link(key));
    }
  }

  private Optional<ByteBuffer> headHere() {
    return VersionContent.head(cells);
  }
}

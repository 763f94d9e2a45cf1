package meridian.storage.cells;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.storage.SnapshotRow;
import meridian.storage.StateFlush;
import meridian.storage.Version;

/// Adds versions during one flush so that each key keeps one cell: overwritten versions move to
/// [HistoryBlocks]. A large value is not copied. It keeps its cell, as do the key's newer versions,
/// until [VersionWriter] collects it.
final class VersionPacker {
  /// The largest version that is moved into a history block. A larger cell has its own LMDB pages,
  /// so leaving it in place does not spread out the live keys.
  private static final int PACKED_BYTES_MAX = 2_000;

  /// The maximum number of a key's existing cells that one flush packs, beyond an allowance for
  /// added versions. A key may have many after an upgrade or a state transfer.
  private static final int BACKLOG_CELLS_MAX = 64;

  /// The size of the new keys that are encoded at a time.
  private static final int NEW_BYTES_MAX = 64 * 1024;

  private final KeyTrieLayer firstLayer;
  private final VersionWriter versions;
  private final Cells.Writer cells;
  private final HistoryBlocks history;

  VersionPacker(VersionWriter versions) {
    this.firstLayer = KeyTrieLayer.of(versions.shard(), Key.EMPTY);
    this.versions = versions;
    this.cells = versions.cells();
    this.history = new HistoryBlocks(cells, versions.shard());
  }

  /// Adds rows with distinct keys in key order, and drops the blocks that the horizon has passed.
  void write(List<SnapshotRow> rows, StateFlush.Options options) {
    int next = 0;
    while (next < rows.size()) {
      SnapshotRow row = rows.get(next);
      Optional<byte[]> found =
          cells.seek(KeyTrieLayer.of(versions.shard(), row.key()).versions(row.key()))
              ? Optional.of(cells.name())
              : Optional.empty();
      List<VersionCell> fresh = newKeys(rows, next, found);
      next += Math.max(1, fresh.size());
      if (!fresh.isEmpty()) {
        fresh.forEach(version -> cells.put(version.name(), version.content()));
      } else if (versions.isPieced()) {
        versions.write(row); // Do not pack: later chunks may add versions in between.
      } else if (!isPackable(row.versions())
          || !overwrite(row.key(), row.versions(), found.isPresent())) {
        versions.write(row);
        pack(row.key(), BACKLOG_CELLS_MAX + 2 * row.versions().size());
      }
    }
    history.finish(versions.horizonSlot(), options);
  }

  /// Encodes the leading rows, from index `first` on, that are single values of new keys. They need
  /// no further search and leave no garbage, which makes loads, splits and transfers cheap.
  ///
  /// @param gapEnd the name of the first cell at or after the first row's key
  private List<VersionCell> newKeys(List<SnapshotRow> rows, int first, Optional<byte[]> gapEnd) {
    List<VersionCell> fresh = new ArrayList<>();
    long bytes = 0;
    for (int i = first; i < rows.size() && bytes < NEW_BYTES_MAX; i++) {
      Key key = rows.get(i).key();
      List<Version> added = rows.get(i).versions();
      if (added.size() != 1
          || added.getFirst().value().isEmpty()
          || KeyTrieLayer.depthOf(key) > 0
          || (gapEnd.isPresent()
              && Arrays.compareUnsigned(gapEnd.get(), firstLayer.link(key)) < 0)) {
        break;
      }
      fresh.add(VersionCell.of(firstLayer, key, added.getFirst()));
      bytes += fresh.getLast().bytes();
    }
    return fresh;
  }

  private boolean isPackable(List<Version> added) {
    for (int i = 1; i < added.size(); i++) {
      Version older = added.get(i);
      if (!older.ts().isBefore(added.get(i - 1).ts())
          || VersionCells.bytes(Key.EMPTY, older) > PACKED_BYTES_MAX) {
        return false;
      }
    }
    if (added.isEmpty() || added.getLast().slot() > versions.horizonSlot()) {
      return !added.isEmpty();
    }
    // One value may be behind the horizon, as most are when they leave a run.
    return added.getLast().value().isPresent()
        && (added.size() == 1 || added.get(added.size() - 2).slot() > versions.horizonSlot());
  }

  /// Handles the common case: the key has no cell, or one that is small and older than the added
  /// versions. Otherwise changes nothing and returns false.
  ///
  /// @param isAtCell whether the cursor is at the first cell at or after the key; false if none
  ///   exists
  private boolean overwrite(Key key, List<Version> added, boolean isAtCell) {
    KeyTrieLayer layer = KeyTrieLayer.of(versions.shard(), key);
    byte[] prefix = layer.versions(key);
    List<VersionPointer> pointers = List.of();
    if (isAtCell && KeyTrieLayer.startsWith(cells.name(), prefix)) {
      byte[] name = cells.name();
      if (cells.contentBytes() > PACKED_BYTES_MAX
          || !KeyTrieLayer.timestampOf(name).isBefore(added.getLast().ts())) {
        return false;
      }
      byte[] content = cells.content();
      if (!isOldestCell(prefix, content)) {
        return false;
      }
      boolean isObsolete = added.getLast().slot() <= versions.horizonSlot();
      if (isObsolete
          && VersionContent.head(cells)
              .filter(head -> head.getLong() <= versions.horizonSlot())
              .isEmpty()) {
        return false;
      }
      cells.deleteHere();
      if (!isObsolete) {
        pointers = history.append(name, content, added.getLast().slot());
      }
    }
    for (int i = added.size() - 1; i > 0; i--) {
      byte[] name = layer.version(key, added.get(i).ts());
      pointers =
          history.append(name, encode(name, added.get(i), pointers), added.get(i - 1).slot());
    }
    Version newest = added.getFirst();
    byte[] name = layer.version(key, newest.ts());
    cells.put(name, encode(name, newest, pointers));
    versions.link(key);
    if (newest.value().isEmpty()) {
      versions.garbage().add(key);
    }
    return true;
  }

  /// Whether the cursor is at the key's oldest cell. If so, it stays there.
  private boolean isOldestCell(byte[] prefix, byte[] content) {
    if (VersionPointer.bytesIn(content) > 0 && CellNameVerifier.isIntact(cells.name(), content)) {
      return true;
    }
    return cells.next()
        ? !KeyTrieLayer.startsWith(cells.name(), prefix) && cells.previous()
        : cells.last();
  }

  private static byte[] encode(byte[] name, Version version, List<VersionPointer> pointers) {
    byte[] content = VersionContent.encode(name, version);
    return pointers.isEmpty() ? content : VersionPointer.replace(name, content, pointers);
  }

  /// Moves a key's overwritten cells to the blocks, from the oldest up to the first large one.
  private void pack(Key key, int cellsMax) {
    byte[] prefix = KeyTrieLayer.of(versions.shard(), key).versions(key);
    for (int i = 0; i < cellsMax && VersionCells.seekOldest(cells, versions.shard(), key); i++) {
      if (cells.contentBytes() > PACKED_BYTES_MAX) {
        return;
      }
      byte[] name = cells.name();
      byte[] content = cells.content();
      boolean isOverwritten = cells.previous() && KeyTrieLayer.startsWith(cells.name(), prefix);
      Optional<ByteBuffer> head = isOverwritten ? VersionContent.head(cells) : Optional.empty();
      if (head.isEmpty()) {
        return;
      }
      byte[] newerName = cells.name();
      byte[] newer = cells.content();
      List<VersionPointer> pointers = history.append(name, content, head.get().getLong());
      cells.delete(name);
      cells.put(newerName, VersionPointer.replace(newerName, newer, pointers));
    }
  }
}

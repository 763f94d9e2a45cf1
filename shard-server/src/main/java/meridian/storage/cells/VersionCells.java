package meridian.storage.cells;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.storage.SnapshotRow;
import meridian.storage.StateChunk;
import meridian.storage.Version;

/// Reads versions from cells and blocks. See [KeyTrieLayer] and [KeyHistory] for the layout.
final class VersionCells {
  /// The approximate overhead of a version beyond its key and value.
  private static final int VERSION_BYTES = 16;

  private static final int STEPS_MAX = 3;

  private VersionCells() {}

  /// The newest version at or before a timestamp.
  static Optional<Version> newest(Cells.Cursor cells, ShardId shard, Key key, Timestamp atMost) {
    KeyTrieLayer layer = KeyTrieLayer.of(shard, key);
    if (cells.seek(layer.version(key, atMost))
        && KeyTrieLayer.startsWith(cells.name(), layer.versions(key))) {
      return Optional.of(VersionContent.read(cells, shard, key));
    }
    if (atMost.equals(Timestamp.MAX)) {
      return Optional.empty();
    }
    KeyHistory history = KeyHistory.of(cells, shard, key);
    return history.seek(atMost) ? Optional.of(history.version()) : Optional.empty();
  }

  /// Moves to the oldest cell of a key; false if it has none.
  static boolean seekOldest(Cells.Cursor cells, ShardId shard, Key key) {
    KeyTrieLayer layer = KeyTrieLayer.of(shard, key);
    return cells.seekBelow(layer.link(key))
        && KeyTrieLayer.startsWith(cells.name(), layer.versions(key));
  }

  /// See [meridian.storage.StateReader#versionsSince].
  static List<Version> oldest(
      Cells.Cursor cells, ShardId shard, Key key, Timestamp atLeast, int versionsMax) {
    KeyTrieLayer layer = KeyTrieLayer.of(shard, key);
    byte[] name = layer.version(key, atLeast);
    // Seek the last cell at or before `name`, by seeking below `name` plus a zero byte. Newer
    // versions sort first, so that is the oldest cell at or after `atLeast`.
    if (!cells.seekBelow(Arrays.copyOf(name, name.length + 1))
        || !KeyTrieLayer.startsWith(cells.name(), layer.versions(key))) {
      return List.of();
    }
    List<VersionPointer> pointers = VersionPointer.atCursor(cells);
    if (pointers.isEmpty() || pointers.getFirst().ts().isBefore(atLeast)) {
      return List.of(VersionContent.read(cells, shard, key));
    }
    Timestamp ofCell = KeyTrieLayer.timestampOf(cells.name());
    List<Version> packed = new KeyHistory(cells, shard, key, pointers).oldest(atLeast, versionsMax);
    return packed.isEmpty() ? newest(cells, shard, key, ofCell).stream().toList() : packed;
  }

  /// See [meridian.storage.StateReader#page].
  static StateChunk page(
      Cells.Cursor cells,
      ShardId shard,
      KeyRange range,
      boolean reverse,
      Timestamp at,
      int keysMax,
      long bytesMax) {
    List<SnapshotRow> rows = new ArrayList<>();
    long bytes = 0;
    Optional<Key> key =
        reverse ? below(cells, shard, range.end()) : from(cells, shard, range.start());
    while (rows.size() < keysMax && bytes < bytesMax && key.filter(range::contains).isPresent()) {
      Key found = key.get();
      KeyTrieLayer layer = KeyTrieLayer.of(shard, found);
      byte[] prefix = layer.versions(found);
      if (reverse) {
        var _ = cells.seek(prefix);
      }
      List<Version> versions = new ArrayList<>(2);
      versions.add(VersionContent.read(cells, shard, found));
      boolean isOnKey = true;
      if (versions.getFirst().ts().isAfter(at)) {
        newest(cells, shard, found, at).ifPresent(versions::add);
        isOnKey = versions.size() > 1 && KeyTrieLayer.startsWith(cells.name(), prefix);
      }
      rows.add(new SnapshotRow(found, versions));
      for (Version version : versions) {
        bytes += bytes(found, version);
      }
      if (reverse) {
        key = below(cells, shard, key);
      } else if (isOnKey && stepToNextKey(cells, layer, prefix)) {
        key = Optional.of(firstBehind(cells, layer, cells.name()));
      } else {
        key = from(cells, shard, found.next());
      }
    }
    return new StateChunk(rows, key.filter(range::contains).isEmpty());
  }

  /// Moves from a cell of a key to the newest version of the next key, and returns that key.
  static Optional<Key> after(Cells.Cursor cells, ShardId shard, Key key) {
    KeyTrieLayer layer = KeyTrieLayer.of(shard, key);
    return stepToNextKey(cells, layer, layer.versions(key))
        ? Optional.of(firstBehind(cells, layer, cells.name()))
        : from(cells, shard, key.next());
  }

  /// Moves to the next key if it is within a few cells. It nearly always is, which saves a much
  /// slower search.
  private static boolean stepToNextKey(
      Cells.Cursor cells, KeyTrieLayer layer, byte[] versionsBefore) {
    for (int i = 0; i < STEPS_MAX && cells.next(); i++) {
      if (!KeyTrieLayer.startsWith(cells.name(), versionsBefore)) {
        return layer.holds(cells.name());
      }
    }
    return false;
  }

  /// All versions, newest first.
  static List<Version> all(Cells.Cursor cells, ShardId shard, Key key) {
    return readVersions(cells, shard, key, Timestamp.MAX, false, Long.MAX_VALUE);
  }

  /// Returns the newest versions, until their size reaches `bytesMax` or one is damaged. Older ones
  /// are omitted, since the damaged one may be their deletion.
  static List<Version> intactVersions(Cells.Cursor cells, ShardId shard, Key key, long bytesMax) {
    return readVersions(cells, shard, key, Timestamp.MAX, true, bytesMax);
  }

  private static List<Version> readVersions(
      Cells.Cursor cells,
      ShardId shard,
      Key key,
      Timestamp atMost,
      boolean stopsAtDamage,
      long bytesMax) {
    KeyTrieLayer layer = KeyTrieLayer.of(shard, key);
    byte[] prefix = layer.versions(key);
    List<Version> versions = new ArrayList<>();
    long bytes = 0;
    boolean more = cells.seek(layer.version(key, atMost));
    while (more && bytes < bytesMax && KeyTrieLayer.startsWith(cells.name(), prefix)) {
      if (stopsAtDamage && !VersionContent.isIntact(cells.name(), cells.content())) {
        return versions;
      }
      versions.add(VersionContent.read(cells, shard, key));
      bytes += bytes(key, versions.getLast());
      more = cells.next();
    }
    if (bytes < bytesMax) {
      KeyHistory history = KeyHistory.of(cells, shard, key);
      more = history.seek(atMost);
      while (more
          && (!stopsAtDamage || VersionContent.isIntact(history.name(), history.content()))) {
        versions.add(history.version());
        bytes += bytes(key, versions.getLast());
        more = bytes < bytesMax && history.next();
      }
    }
    return versions;
  }

  /// Returns a range's versions until their size reaches `bytesMax`. For the first key, returns
  /// only those at or before `atMost`.
  static StateChunk piece(
      Cells.Cursor cells, ShardId shard, KeyRange range, Timestamp atMost, long bytesMax) {
    List<SnapshotRow> rows = new ArrayList<>();
    long bytesLeft = bytesMax;
    Optional<Key> key = from(cells, shard, range.start());
    while (bytesLeft > 0 && key.filter(range::contains).isPresent()) {
      Key found = key.get();
      List<Version> versions = new ArrayList<>(1);
      if (found.equals(range.start())) {
        versions.addAll(readVersions(cells, shard, found, atMost, false, bytesLeft));
        key = from(cells, shard, found.next());
      } else {
        key = readAndAdvance(cells, shard, found, versions, bytesLeft);
      }
      if (!versions.isEmpty()) {
        rows.add(new SnapshotRow(found, versions));
      }
      for (Version version : versions) {
        bytesLeft -= bytes(found, version);
      }
    }
    return new StateChunk(rows, bytesLeft > 0);
  }

  static long bytes(Key key, Version version) {
    return (long) VERSION_BYTES
        + key.size()
        + version.value().map(Value::size).orElse(0)
        + version.lifetime().sizeBytes();
  }

  /// The keys of a range with all their versions.
  static List<SnapshotRow> rows(
      Cells.Cursor cells, ShardId shard, KeyRange range, boolean reverse, int keysMax) {
    List<SnapshotRow> rows = new ArrayList<>();
    Optional<Key> key =
        reverse ? below(cells, shard, range.end()) : from(cells, shard, range.start());
    while (rows.size() < keysMax && key.filter(range::contains).isPresent()) {
      Key found = key.get();
      if (reverse) {
        rows.add(new SnapshotRow(found, all(cells, shard, found)));
        key = below(cells, shard, key);
      } else {
        List<Version> versions = new ArrayList<>(1);
        key = readAndAdvance(cells, shard, found, versions, Long.MAX_VALUE);
        rows.add(new SnapshotRow(found, versions));
      }
    }
    return rows;
  }

  /// Adds the versions of the key at the cursor to `versions`, newest first, and moves to the next
  /// key. That is nearly always in the next cell, which saves a much slower search.
  ///
  /// @return the next key; empty if there is none, or if the versions have reached `bytesMax`
  private static Optional<Key> readAndAdvance(
      Cells.Cursor cells, ShardId shard, Key key, List<Version> versions, long bytesMax) {
    long bytes = 0;
    KeyTrieLayer layer = KeyTrieLayer.of(shard, key);
    byte[] prefix = layer.versions(key);
    byte[] name = cells.name();
    boolean more = true;
    while (more && KeyTrieLayer.startsWith(name, prefix)) {
      versions.add(VersionContent.read(cells, shard, key));
      bytes += bytes(key, versions.getLast());
      if (bytes >= bytesMax) {
        return Optional.empty();
      }
      List<VersionPointer> pointers = VersionPointer.atCursor(cells);
      if (!pointers.isEmpty()) {
        KeyHistory history = new KeyHistory(cells, shard, key, pointers);
        while (bytes < bytesMax && history.next()) {
          versions.add(history.version());
          bytes += bytes(key, versions.getLast());
        }
        return bytes < bytesMax ? from(cells, shard, key.next()) : Optional.empty();
      }
      more = cells.next();
      name = more ? cells.name() : name;
    }
    return more && layer.holds(name)
        ? Optional.of(firstBehind(cells, layer, name))
        : from(cells, shard, key.next());
  }

  /// Returns the first key at or after `start`.
  static Optional<Key> from(Cells.Cursor cells, ShardId shard, Key start) {
    int deepest = KeyTrieLayer.depthOf(start);
    for (int depth = deepest; depth >= 0; depth--) {
      KeyTrieLayer layer = KeyTrieLayer.of(shard, start, depth);
      byte[] name = depth == deepest ? layer.versions(start) : layer.pastLink(start);
      if (cells.seek(name) && layer.holds(cells.name())) {
        return Optional.of(firstBehind(cells, layer, cells.name()));
      }
    }
    return Optional.empty();
  }

  /// Returns the last key before `end`, or the shard's last key if `end` is empty.
  static Optional<Key> below(Cells.Cursor cells, ShardId shard, Optional<Key> end) {
    if (end.isEmpty()) {
      KeyTrieLayer layer = KeyTrieLayer.of(shard, Key.EMPTY);
      return cells.seekBelow(layer.end()) && layer.holds(cells.name())
          ? Optional.of(lastBehind(cells, layer))
          : Optional.empty();
    }
    int deepest = KeyTrieLayer.depthOf(end.get());
    for (int depth = deepest; depth >= 0; depth--) {
      KeyTrieLayer layer = KeyTrieLayer.of(shard, end.get(), depth);
      byte[] name = depth == deepest ? layer.versions(end.get()) : layer.link(end.get());
      if (cells.seekBelow(name) && layer.holds(cells.name())) {
        return Optional.of(lastBehind(cells, layer));
      }
    }
    return Optional.empty();
  }

  /// Returns the key of the current cell or, if that cell is a link, the first key below it.
  ///
  /// @param here the name of the current cell
  private static Key firstBehind(Cells.Cursor cells, KeyTrieLayer start, byte[] here) {
    KeyTrieLayer layer = start;
    byte[] name = here;
    while (layer.isLink(name)) {
      KeyTrieLayer behind = layer.linkTarget(name);
      if (!cells.seek(behind.start()) || !behind.holds(cells.name())) {
        throw danglingLink(layer);
      }
      layer = behind;
      name = cells.name();
    }
    return layer.keyOf(name);
  }

  private static Key lastBehind(Cells.Cursor cells, KeyTrieLayer start) {
    KeyTrieLayer layer = start;
    while (layer.isLink(cells.name())) {
      byte[] link = cells.name();
      KeyTrieLayer behind = layer.linkTarget(link);
      if (!cells.seekBelow(behind.end()) || !behind.holds(cells.name())) {
        throw danglingLink(layer);
      }
      layer = behind;
    }
    return layer.keyOf(cells.name());
  }

  /// Returns the exception for a link to an empty layer. Deleting a layer's last key also deletes
  /// its links, so a dangling link indicates lost data.
  private static CorruptCellIndex danglingLink(KeyTrieLayer layer) {
    return new CorruptCellIndex("a link to long keys of " + layer.shard() + " leads to none");
  }
}

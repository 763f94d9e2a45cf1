package meridian.storage.cells;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.Version;

/// A cursor over the versions of one key that lie in [HistoryBlocks], from newest to oldest. They
/// are older than all of the key's cells, and only its oldest cell points to them. Every method may
/// move the cursor of the cells.
final class KeyHistory {
  private final Cells.Cursor cells;
  private final ShardId shard;
  private final Key key;
  private final long liveFrom;

  @SuppressWarnings("ArrayRecordComponent") // Positions are never compared.
  private record Position(byte[] name, byte[] content, List<VersionPointer> pointers) {}

  private Position position;

  /// Starts at the version that has these pointers.
  KeyHistory(Cells.Cursor cells, ShardId shard, Key key, List<VersionPointer> pointers) {
    this.cells = cells;
    this.shard = shard;
    this.key = key;
    this.position = new Position(new byte[0], new byte[0], pointers);
    this.liveFrom = pointers.isEmpty() ? 0 : HistoryBlocks.liveFrom(cells, shard);
  }

  /// Starts at the key's oldest cell.
  static KeyHistory of(Cells.Cursor cells, ShardId shard, Key key) {
    boolean exists = VersionCells.seekOldest(cells, shard, key);
    return new KeyHistory(cells, shard, key, exists ? VersionPointer.atCursor(cells) : List.of());
  }

  /// Moves to the next older version; false if there is none.
  boolean next() {
    return !pointers().isEmpty() && follow(pointers().getFirst());
  }

  /// Moves to the newest version at or before a timestamp; false if there is none.
  boolean seek(Timestamp atMost) {
    boolean hasMoved = true;
    while (hasMoved) {
      hasMoved = skip(ts -> ts.isAfter(atMost));
    }
    return next();
  }

  /// Returns the oldest versions at or after a timestamp, oldest first. Pointers lead only to older
  /// versions, so the search backtracks along its path, and reads each version once.
  ///
  /// @throws meridian.storage.CorruptRecord if one of them is damaged
  List<Version> oldest(Timestamp atLeast, int versionsMax) {
    List<Version> found = new ArrayList<>();
    Deque<Position> path = new ArrayDeque<>();
    while (found.size() < versionsMax) {
      Position newer = position;
      if (skip(ts -> found.isEmpty() ? !ts.isBefore(atLeast) : ts.isAfter(found.getLast().ts()))) {
        path.push(newer);
      } else if (path.isEmpty()) {
        break;
      } else {
        found.add(version());
        position = path.pop();
      }
    }
    return found;
  }

  /// Follows the farthest pointer to a version that is new enough; false if there is none.
  private boolean skip(Predicate<Timestamp> isNewEnough) {
    for (int i = pointers().size() - 1; i >= 0; i--) {
      VersionPointer pointer = pointers().get(i);
      if (isNewEnough.test(pointer.ts()) && follow(pointer)) {
        return true;
      }
    }
    return false;
  }

  private boolean follow(VersionPointer pointer) {
    if (pointer.position() < liveFrom) {
      return false;
    }
    byte[] name = KeyTrieLayer.of(shard, key).version(key, pointer.ts());
    byte[] content = HistoryBlocks.read(cells, shard, pointer);
    position = new Position(name, content, VersionPointer.in(name, content));
    return true;
  }

  /// The name that the version would have as a cell.
  byte[] name() {
    return position.name;
  }

  byte[] content() {
    return position.content;
  }

  List<VersionPointer> pointers() {
    return position.pointers;
  }

  /// Decodes the version at the cursor.
  ///
  /// @throws meridian.storage.CorruptRecord if the version is damaged
  Version version() {
    return VersionContent.decode(name(), content(), shard, key);
  }
}

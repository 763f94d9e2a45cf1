package meridian.storage.cells;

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
  private final Cells.Reader cells;
  private final ShardId shard;
  private final Key key;
  private final long liveFrom;

  private List<Pointer> pointers;
  private byte[] name = {};
  private byte[] content = {};

  /// Starts at the version that has these pointers.
  KeyHistory(Cells.Reader cells, ShardId shard, Key key, List<Pointer> pointers) {
    this.cells = cells;
    this.shard = shard;
    this.key = key;
    this.pointers = pointers;
    this.liveFrom = pointers.isEmpty() ? 0 : HistoryBlocks.liveFrom(cells, shard);
  }

  /// Starts at the key's oldest cell.
  static KeyHistory of(Cells.Reader cells, ShardId shard, Key key) {
    boolean exists = VersionCells.seekOldest(cells, shard, key);
    return new KeyHistory(cells, shard, key, exists ? Pointer.here(cells) : List.of());
  }

  /// Goes to the next older version; false if there is none.
  boolean next() {
    return !pointers.isEmpty() && follow(pointers.getFirst());
  }

  /// Goes to the newest version at or before a timestamp; false if there is none.
  boolean seek(Timestamp atMost) {
    var _ = skipWhile(ts -> ts.isAfter(atMost));
    return next();
  }

  /// Goes to the oldest version that is new enough; false if the cursor has not moved.
  boolean skipWhile(Predicate<Timestamp> isNewEnough) {
    boolean hasMoved = false;
    int untried = pointers.size();
    while (untried > 0) {
      Pointer farthest = pointers.get(--untried);
      if (isNewEnough.test(farthest.ts()) && follow(farthest)) {
        hasMoved = true;
        untried = pointers.size();
      }
    }
    return hasMoved;
  }

  private boolean follow(Pointer pointer) {
    if (pointer.position() < liveFrom) {
      return false;
    }
    name = Layer.of(shard, key).version(key, pointer.ts());
    content = HistoryBlocks.read(cells, shard, pointer);
    pointers = Pointer.in(name, content);
    return true;
  }

  /// The name that the version would have as a cell.
  byte[] name() {
    return name;
  }

  byte[] content() {
    return content;
  }

  /// @throws meridian.storage.CorruptRecord if it is damaged
  Version version() {
    return VersionContent.decode(name, content, shard, key);
  }
}

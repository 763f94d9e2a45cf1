package meridian.storage.upgrade;

import java.util.List;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.storage.cells.Cells;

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

  /// Moves to the next older version; false if there is none.
  boolean next() {
    return !position.pointers.isEmpty() && follow(position.pointers.getFirst());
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
}

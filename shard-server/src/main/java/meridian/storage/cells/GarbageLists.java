package meridian.storage.cells;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.model.Key;
import meridian.model.ShardId;

/// Which keys will have versions that nobody reads, and from which horizon on. A flush lists the
/// keys of which it has overwritten or deleted something; when the horizon has come to the last
/// slot of the list, a later flush looks at them again. So what is dead is found without a look at
/// what lives, however much that is.
///
/// A list is a row of cells. Damage to one loses nothing but room, until the sweep comes by.
/// Versions of this program that know nothing of lists leave them as they are.
final class GarbageLists {
  /// Two such cells share a page of LMDB; a larger one would need pages of its own.
  private static final int CELL_BYTES = 1_900;

  private final Cells.Writer cells;
  private final ShardId shard;

  /// No version is of a later slot when this flush is done.
  private final long slotLast;

  private final Set<Key> listed = new LinkedHashSet<>();

  GarbageLists(Cells.Writer cells, ShardId shard, long slotLast) {
    this.cells = cells;
    this.shard = shard;
    this.slotLast = slotLast;
  }

  /// Told of keys that were listed.
  interface Visitor {
    /// Takes one key, and the last slot that any of its versions was of when it was listed.
    void visit(Key key, long slotLast);
  }

  /// A key has something that will be of no use once the horizon has come as far as this flush.
  void add(Key key) {
    listed.add(key);
  }

  /// Puts what was listed into cells.
  void write() {
    int number = cellsThere();
    ByteBuffer content = ByteBuffer.allocate(CELL_BYTES);
    for (Key key : listed) {
      int bytes = Short.BYTES + key.size();
      if (content.remaining() < bytes) {
        number = put(number, content);
        content = ByteBuffer.allocate(Math.max(CELL_BYTES, bytes));
      }
      content.putShort((short) key.size()).put(key.unsafeBytes());
    }
    put(number, content);
  }

  /// @return the number of the next cell
  private int put(int number, ByteBuffer content) {
    if (content.position() == 0) {
      return number;
    }
    byte[] name = StateNames.garbage(shard, slotLast, number);
    byte[] body = new byte[content.position()];
    content.flip().get(body);
    cells.put(name, Seal.seal(name, body));
    return number + 1;
  }

  /// How many cells there are for the slot: the pieces of a snapshot may all end with the same.
  private int cellsThere() {
    byte[] first = StateNames.garbage(shard, slotLast, 0);
    byte[] past = StateNames.garbage(shard, slotLast, Integer.MAX_VALUE);
    return cells.seekBelow(past) && Arrays.compareUnsigned(cells.name(), first) >= 0
        ? StateNames.numberOfGarbage(cells.name()) + 1
        : 0;
  }

  /// Takes away the lists that a horizon has come to, the oldest first, until they had so many
  /// keys.
  void take(long horizonSlot, int keysMax, Visitor visitor) {
    byte[] start = StateNames.garbage(shard, 0, 0);
    byte[] past = StateNames.garbage(shard, horizonSlot, Integer.MAX_VALUE);
    int taken = 0;
    while (taken < keysMax && cells.seek(start) && Arrays.compareUnsigned(cells.name(), past) < 0) {
      byte[] name = cells.name();
      List<Key> keys = Seal.body(name, cells.content()).map(GarbageLists::keys).orElse(List.of());
      cells.delete(name);
      keys.forEach(key -> visitor.visit(key, StateNames.slotOfGarbage(name)));
      taken += Math.max(1, keys.size());
    }
  }

  /// See [meridian.storage.StateReader#listedKeys]. Cells are taken away from the first on, so a
  /// list that has its first cell is whole.
  static Optional<List<Key>> read(Cells.Reader cells, ShardId shard, long slot, int number) {
    byte[] name = StateNames.garbage(shard, slot, number);
    Optional<byte[]> content = cells.get(name);
    return content.isPresent()
        ? Seal.body(name, content.get()).map(GarbageLists::keys)
        : cells.get(StateNames.garbage(shard, slot, 0)).map(first -> List.of());
  }

  private static List<Key> keys(byte[] body) {
    ByteBuffer in = ByteBuffer.wrap(body);
    List<Key> keys = new ArrayList<>();
    while (in.hasRemaining()) {
      byte[] key = new byte[in.getShort()];
      in.get(key);
      keys.add(Key.wrap(key));
    }
    return keys;
  }
}

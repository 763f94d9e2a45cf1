package meridian.storage.cells;

import java.util.Arrays;

/// Modifies the state's cells, and verifies that each new cell is in order with its neighbours
/// (rule M3). A cell inserted next to a damaged name could be out of order, and hide the damage
/// from searches. So every method throws [DamagedName] at such a name, and the update restarts.
final class CheckedWriter extends CheckedReader implements Cells.Writer {
  /// Thrown when a cell is stored under a damaged name.
  static final class DamagedName extends RuntimeException {
    private static final long serialVersionUID = 1;

    final byte[] trueName;

    DamagedName(byte[] trueName) {
      this.trueName = trueName;
    }
  }

  private final Cells.Writer stored;

  /// The last inserted name and its verified successor. No cell lies between them.
  private byte[] gapStart = {};

  private byte[] gapEnd = {};

  CheckedWriter(Cells.Writer stored) {
    super(
        stored,
        trueName -> {
          throw new DamagedName(trueName);
        });
    this.stored = stored;
  }

  /// Writes a cell, after deleting any existing one. It never overwrites in place, because the
  /// existing cell may have this name only through damage.
  @Override
  public void put(byte[] name, byte[] content) {
    while (!putIfAbsent(name, content)) {
      deleteHere();
    }
  }

  @Override
  public boolean putIfAbsent(byte[] name, byte[] content) {
    return putCopyIfAbsent(name, content, content.length);
  }

  @Override
  public boolean putCopyIfAbsent(byte[] name, byte[] buffer, int length) {
    if (!stored.putCopyIfAbsent(name, buffer, length)) {
      var _ = identify();
      return false;
    }
    if (!isInGap(name)) {
      written(name);
      var _ = previous() ? stored.next() : stored.first();
      written(name);
      boolean hasNext = next();
      gapEnd = hasNext ? name() : new byte[] {(byte) 0xff};
      var _ = hasNext ? stored.previous() : stored.last();
    }
    gapStart = name;
    written(name);
    return true;
  }

  /// Whether the cell just inserted belongs in the known gap and has landed there. Consecutive
  /// insertions then need not verify the same neighbours again. The cursor stays at the cell.
  private boolean isInGap(byte[] name) {
    if (Arrays.compareUnsigned(name, gapStart) <= 0 || Arrays.compareUnsigned(name, gapEnd) >= 0) {
      return false;
    }
    boolean hasPrevious = stored.previous();
    boolean follows = hasPrevious && stored.isAt(gapStart);
    var _ = hasPrevious ? stored.next() : stored.first();
    return follows;
  }

  @Override
  public void append(byte[] name, byte[] content) {
    put(name, content);
  }

  @Override
  public void delete(byte[] name) {
    if (find(name)) {
      deleteHere();
    }
  }

  @Override
  public void deleteHere() {
    gapEnd = gapStart;
    stored.deleteHere();
  }
}

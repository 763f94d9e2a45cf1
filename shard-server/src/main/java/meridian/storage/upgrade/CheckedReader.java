package meridian.storage.upgrade;

import java.util.Arrays;
import java.util.Optional;
import meridian.storage.cells.Cells;

/// Reads the state's cells under their original names, correcting single flipped bits, so that
/// damage cannot hide a record (rule M3).
///
/// A cell with a damaged name keeps its position. A search for its original name misses it, and
/// searches for other names in its page may be misdirected. But a misdirected binary search ends
/// next to the damaged cell. So each search checks the cells on both sides of its result: if both
/// are intact and enclose the target, no cell was missed. Otherwise it scans to the correct
/// position.
///
/// Every move throws [CorruptCellIndex] if an original name cannot be recovered, or if original
/// names are out of order.
class CheckedReader implements Cells.Reader {
  private final Cells.Reader stored;

  /// The original name of the current cell.
  private byte[] name = {};

  /// Whether a damaged name was encountered since the last search began.
  private boolean hasSeenDamagedName;

  /// Wraps a cursor over the stored cells.
  CheckedReader(Cells.Reader stored) {
    this.stored = stored;
  }

  @Override
  public final boolean seek(byte[] target) {
    hasSeenDamagedName = false;
    if (!stored.seek(target)) {
      return last() && !isBefore(target) && back(target, true);
    }
    identify();
    if (!isBefore(target)) {
      return back(target, false);
    }
    checkMisled();
    boolean more = true;
    while (more && isBefore(target)) {
      more = next();
    }
    return more;
  }

  /// Moves back from a cell at or after `target` to the first such cell.
  ///
  /// @param isMisled whether the search is known to have ended at the wrong position
  private boolean back(byte[] target, boolean isMisled) {
    for (boolean isWrong = isMisled; ; isWrong = true) {
      if (isWrong) {
        checkMisled();
      }
      byte[] found = name;
      if (Arrays.equals(found, target)) {
        return true;
      }
      if (!previous()) {
        return first();
      }
      if (isBefore(target)) {
        name = found;
        return stored.next();
      }
    }
  }

  /// Throws unless a damaged cell name explains the misdirected search. Otherwise the damage is in
  /// the tree's branch pages, and would misdirect writes too.
  private void checkMisled() {
    if (!hasSeenDamagedName) {
      throw new CorruptCellIndex("a search among its records ends in the wrong place");
    }
  }

  @Override
  public final boolean seekBelow(byte[] target) {
    return seek(target) ? previous() : last();
  }

  @Override
  public final boolean next() {
    byte[] before = name;
    return stored.next() && checkOrder(before, identify());
  }

  @Override
  public final boolean previous() {
    byte[] after = name;
    return stored.previous() && checkOrder(identify(), after);
  }

  @Override
  public final boolean first() {
    return stored.first() && identify().length > 0;
  }

  @Override
  public final boolean last() {
    return stored.last() && identify().length > 0;
  }

  /// Recovers and returns the original name of the cell at the underlying cursor.
  final byte[] identify() {
    byte[] apparent = stored.name();
    name =
        CellNameVerifier.trueName(apparent, stored.contentStart(CellNameVerifier.START_BYTES))
            .orElseThrow(
                () -> new CorruptCellIndex("the name of a record is damaged beyond repair"));
    if (!Arrays.equals(name, apparent)) {
      hasSeenDamagedName = true;
    }
    return name;
  }

  private boolean isBefore(byte[] target) {
    return Arrays.compareUnsigned(name, target) < 0;
  }

  private static boolean checkOrder(byte[] lower, byte[] higher) {
    if (Arrays.compareUnsigned(lower, higher) >= 0) {
      throw new CorruptCellIndex("its records are out of order");
    }
    return true;
  }

  /// Moves to the named cell; false if there is none.
  final boolean find(byte[] target) {
    return seek(target) && Arrays.equals(name, target);
  }

  @Override
  public final Optional<byte[]> get(byte[] target) {
    return find(target) ? Optional.of(content()) : Optional.empty();
  }

  @Override
  public final byte[] name() {
    return name;
  }

  @Override
  public final byte[] content() {
    return stored.content();
  }

  @Override
  public final int contentBytes() {
    return stored.contentBytes();
  }

  @Override
  public final byte[] contentStart(int bytesMax) {
    return stored.contentStart(bytesMax);
  }

  @Override
  public final byte[] contentAfter(int bytes) {
    return stored.contentAfter(bytes);
  }

  @Override
  public final byte[] contentSlice(int offset, int bytesMax) {
    return stored.contentSlice(offset, bytesMax);
  }

  @Override
  public final long count() {
    return stored.count();
  }
}

package meridian.storage.cells;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;

/// Reads the state's cells under their true names, whatever a flipped bit has made of them (rule
/// M3).
///
/// A cell whose name is damaged stays in its place. It hides itself from a search for its true
/// name, and may lead searches for other names of its page astray. But a binary search that it has
/// misled ends next to it. So a search checks the cells on both sides of where it ends: if both are
/// intact and the name lies between them, no cell can be missing there. Otherwise it walks to the
/// right place.
///
/// Every move throws [NamesLost] at a cell whose true name cannot be told, and where true names are
/// out of order.
class CheckedReader implements Cells.Reader {
  private final Cells.Reader stored;
  private final Consumer<byte[]> renamed;

  /// The true name of the cell gone to.
  private byte[] name = {};

  /// Whether a cell with a damaged name was met since the last search began.
  private boolean hasMetRenamed;

  /// @param renamed is told the true name of each cell that is met under another
  CheckedReader(Cells.Reader stored, Consumer<byte[]> renamed) {
    this.stored = stored;
    this.renamed = renamed;
  }

  @Override
  public final boolean seek(byte[] target) {
    hasMetRenamed = false;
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

  /// From a cell at or after a name, goes to the first such cell.
  ///
  /// @param isMisled whether the search is known to have ended in the wrong place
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

  /// Only a damaged name of a cell explains a search that went astray and can be corrected. Else
  /// the damage is in the index above the cells, where writes would go astray too.
  private void checkMisled() {
    if (!hasMetRenamed) {
      throw new NamesLost("a search among its records ends in the wrong place");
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

  /// Finds out the true name of the cell that the stored cells are at, and returns it.
  final byte[] identify() {
    byte[] apparent = stored.name();
    name =
        NameCheck.trueName(apparent, stored.contentStart(NameCheck.START_BYTES))
            .orElseThrow(() -> new NamesLost("the name of a record is damaged beyond repair"));
    if (!Arrays.equals(name, apparent)) {
      hasMetRenamed = true;
      renamed.accept(name);
    }
    return name;
  }

  /// The stored cells are at a cell that was just written under this name.
  final void written(byte[] trueName) {
    name = trueName;
  }

  private boolean isBefore(byte[] target) {
    return Arrays.compareUnsigned(name, target) < 0;
  }

  private static boolean checkOrder(byte[] lower, byte[] higher) {
    if (Arrays.compareUnsigned(lower, higher) >= 0) {
      throw new NamesLost("its records are out of order");
    }
    return true;
  }

  /// Goes to the cell of a name; false if there is none.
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

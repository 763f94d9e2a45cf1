package meridian.storage.upgrade;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.storage.cells.Cells;

/// A position in a [SortedRun]. It keeps a copy of its block, so nearby searches read no cell.
final class RunCursor {
  private static final byte[] NOWHERE = {};

  private final SortedRun run;
  private final Supplier<Cells.Reader> cells;

  /// The block with the first version at or after `loadedFrom`; empty if there is none.
  private Optional<RunBlock> block = Optional.empty();

  private byte[] loadedFrom = {(byte) 0xff};
  private int index;
  private byte[] name = NOWHERE;

  /// @param cells supplies a cursor whenever this one must move it to read a block
  RunCursor(SortedRun run, Supplier<Cells.Reader> cells) {
    this.run = run;
    this.cells = cells;
  }

  /// Moves to the first version at or after a name, if there is one.
  void seek(byte[] target) {
    index = countBefore(target);
    boolean isPastBlock = block.isPresent() && index == block.get().size();
    if (isPastBlock || (index == 0 && Arrays.compareUnsigned(target, loadedFrom) < 0)) {
      block = run.blockFrom(cells.get(), target);
      loadedFrom = target;
      index = countBefore(target);
    }
    name = block.isPresent() ? block.get().name(index) : NOWHERE;
  }

  /// Moves to the last version before a name, if there is one.
  void seekBelow(byte[] target) {
    seek(target);
    if (index == 0) {
      Optional<RunBlock> earlier = run.blockBelow(cells.get(), target);
      if (earlier.isEmpty()) {
        name = NOWHERE;
        return;
      }
      block = earlier;
      loadedFrom = earlier.get().name(0);
      index = earlier.get().size();
    }
    name = block.orElseThrow().name(--index);
  }

  private int countBefore(byte[] target) {
    return block.isPresent() ? block.get().countBefore(target) : 0;
  }

  boolean isAtVersion() {
    return name.length > 0;
  }

  byte[] name() {
    return name;
  }

  byte[] content() {
    return block.orElseThrow().content(index);
  }
}

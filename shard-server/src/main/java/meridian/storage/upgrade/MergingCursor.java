package meridian.storage.upgrade;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import meridian.storage.cells.Cells;

/// Shows the versions in some [SortedRuns] as if they were cells of the base. Every read of
/// versions goes through it. After a search for another kind of cell, it shows only the base.
final class MergingCursor implements Cells.Cursor {
  private static final byte[] NOTHING = {};

  private final Cells.Reader base;
  private final List<RunCursor> runs = new ArrayList<>();

  /// Whether each source is at its first cell at or after the current name. Otherwise it is at its
  /// last cell at or before that name.
  private boolean isAscending;

  private boolean hasBaseCell;

  /// Whether a run has used the base's cursor to read a block.
  private boolean isBaseMoved;

  /// The run whose version comes first in the current direction.
  private Optional<RunCursor> nearest = Optional.empty();

  private boolean isInRun;
  private byte[] name = NOTHING;
  private byte[] runContent = NOTHING;

  private MergingCursor(Cells.Reader base) {
    this.base = base;
  }

  static Cells.Cursor of(Cells.Reader base, List<SortedRun> runs) {
    if (runs.isEmpty()) {
      return base;
    }
    var cursor = new MergingCursor(base);
    runs.forEach(run -> cursor.runs.add(new RunCursor(run, cursor::lendBase)));
    return cursor;
  }

  private Cells.Reader lendBase() {
    isBaseMoved = true;
    return base;
  }

  @Override
  public boolean seek(byte[] target) {
    isAscending = true;
    moveRuns(target, RunCursor::seek);
    hasBaseCell = base.seek(target);
    return choose();
  }

  @Override
  public boolean seekBelow(byte[] target) {
    isAscending = false;
    moveRuns(target, RunCursor::seekBelow);
    hasBaseCell = base.seekBelow(target);
    return choose();
  }

  @Override
  public boolean next() {
    if (isAscending && !isInRun) {
      hasBaseCell = base.next();
      return choose();
    }
    byte[] successor = Arrays.copyOf(name, name.length + 1);
    if (!isAscending) {
      return seek(successor);
    }
    isBaseMoved = false;
    nearest.orElseThrow().seek(successor);
    findNearest();
    if (isBaseMoved) {
      hasBaseCell = base.seek(successor);
    }
    return choose();
  }

  private void moveRuns(byte[] target, BiConsumer<RunCursor, byte[]> move) {
    nearest = Optional.empty();
    if (StateCellNames.isVersion(target)) {
      runs.forEach(run -> move.accept(run, target));
      findNearest();
    }
  }

  private void findNearest() {
    RunCursor best = null;
    for (RunCursor run : runs) {
      if (run.isAtVersion() && (best == null || precedes(run.name(), best.name()))) {
        best = run;
      }
    }
    nearest = Optional.ofNullable(best);
  }

  /// Makes the first of the sources' cells the current one; false if all sources have ended.
  private boolean choose() {
    isInRun = nearest.isPresent() && (!hasBaseCell || precedes(nearest.get().name(), base.name()));
    name = isInRun ? nearest.orElseThrow().name() : base.name();
    runContent = isInRun ? nearest.orElseThrow().content() : NOTHING;
    return isInRun || hasBaseCell;
  }

  private boolean precedes(byte[] a, byte[] b) {
    int order = Arrays.compareUnsigned(a, b);
    if (order == 0) {
      throw new CorruptCellIndex("a version is stored twice");
    }
    return (order < 0) == isAscending;
  }

  @Override
  public byte[] name() {
    return name;
  }

  @Override
  public byte[] content() {
    return isInRun ? runContent : base.content();
  }

  @Override
  public int contentBytes() {
    return isInRun ? runContent.length : base.contentBytes();
  }

  @Override
  public byte[] contentStart(int bytesMax) {
    return isInRun ? contentSlice(0, bytesMax) : base.contentStart(bytesMax);
  }

  @Override
  public byte[] contentAfter(int bytes) {
    return isInRun ? contentSlice(bytes, runContent.length) : base.contentAfter(bytes);
  }

  @Override
  public byte[] contentSlice(int offset, int bytesMax) {
    int length = runContent.length;
    return isInRun
        ? Arrays.copyOfRange(
            runContent, Math.min(offset, length), Math.min(offset + bytesMax, length))
        : base.contentSlice(offset, bytesMax);
  }
}

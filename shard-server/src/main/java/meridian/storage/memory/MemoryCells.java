package meridian.storage.memory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import meridian.model.Digest;
import meridian.model.Invariant;
import meridian.storage.LogStore;
import meridian.storage.cells.Cells;
import meridian.storage.cells.SingleWriterVariable;

/// Simulates a cell store in memory. An update is visible immediately and durable after the next
/// `sync`; a crash may lose unsynced updates. Contents are immutable, so copies can share them.
///
/// The cells are kept in a list and found by binary search, as within an LMDB page. A cell with a
/// damaged name therefore keeps its position, and misdirects searches and writes as it would in
/// LMDB.
final class MemoryCells {
  private final List<Cell> cells = new ArrayList<>();

  /// The undo records of the updates since the last sync, oldest first.
  private final Deque<List<Change>> unsynced = new ArrayDeque<>();

  private List<Change> lastUpdate = List.of();
  private boolean full;

  @SuppressWarnings("ArrayRecordComponent") // Cells are never compared.
  private record Cell(byte[] name, byte[] content) {}

  /// An undo record.
  ///
  /// @param before the previous cell at the index; empty for an insertion
  private record Change(int index, Optional<Cell> before, boolean isRemoval) {}

  /// One simulated process's access to the cells. A crash closes it.
  final class Handle implements Cells {
    private final boolean syncsAtOnce;
    private boolean open = true;

    /// Opens the cells for a simulated process.
    Handle(boolean syncsAtOnce) {
      this.syncsAtOnce = syncsAtOnce;
    }

    @Override
    public void update(Consumer<Writer> step) {
      checkOpen();
      if (full) {
        throw new LogStore.NoSpace("the simulated disk is full");
      }
      List<Change> changes = new ArrayList<>();
      try {
        step.accept(new View(changes));
      } catch (RuntimeException notDone) {
        undo(changes);
        throw notDone;
      }
      unsynced.addLast(changes);
      lastUpdate = changes;
      if (syncsAtOnce) {
        sync();
      }
    }

    @Override
    public <R> R read(Function<Reader, R> query) {
      checkOpen();
      return query.apply(new View(List.of()));
    }

    @Override
    public String location() {
      return "memory";
    }

    @Override
    public <T> SingleWriterVariable<T> publish(T initial) {
      return new SingleThreadedVariable<>(initial);
    }

    @Override
    public void close() {
      open = false;
    }

    void sync() {
      checkOpen();
      unsynced.clear();
    }

    private void checkOpen() {
      Invariant.check(open, "a process used its disk after it had crashed or closed it");
    }
  }

  MemoryCells copy() {
    MemoryCells copy = new MemoryCells();
    copy.cells.addAll(cells);

    copy.unsynced.addAll(unsynced);
    copy.full = full;
    return copy;
  }

  /// Undoes all unsynced updates except the first `updatesKept`, which count as having reached the
  /// disk.
  void crash(int updatesKept) {
    while (unsynced.size() > updatesKept) {
      undo(unsynced.removeLast());
    }
    unsynced.clear();
  }

  /// Undoes the last update, which must have been synced, unless that was done already.
  void undoLastUpdate() {
    undo(lastUpdate);
    lastUpdate = List.of();
  }

  void setFull(boolean nowFull) {
    full = nowFull;
  }

  void wipe() {
    cells.clear();
    lastUpdate = List.of();

    unsynced.clear();
  }

  /// The names of cells in order.
  List<byte[]> names() {
    return names((_, _) -> true);
  }

  /// Returns the names of the cells whose name and content match, in order.
  List<byte[]> names(BiPredicate<byte[], byte[]> which) {
    return cells.stream().filter(c -> which.test(c.name(), c.content())).map(Cell::name).toList();
  }

  /// Alters one bit of a content.
  void flip(byte[] name, int bit) {
    int index = indexOf(name);
    cells.set(index, new Cell(name, flipped(cells.get(index).content(), bit)));
  }

  byte[] content(byte[] name) {
    return cells.get(indexOf(name)).content();
  }

  int bitsOf(byte[] name) {
    return cells.get(indexOf(name)).content().length * Byte.SIZE;
  }

  void addTo(Digest digest) {
    digest.add(cells.size());
    cells.forEach(cell -> digest.add(cell.name()).add(cell.content()));
  }

  /// Finds a cell by the identity of an array from [#names], since a damaged name may equal another
  /// or misdirect a search.
  @SuppressWarnings("ReferenceEquality")
  private int indexOf(byte[] name) {
    return IntStream.range(0, cells.size())
        .filter(index -> cells.get(index).name() == name)
        .findFirst()
        .orElseThrow();
  }

  private static byte[] flipped(byte[] bytes, int bit) {
    byte[] copy = bytes.clone();
    copy[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
    return copy;
  }

  private void undo(List<Change> changes) {
    for (Change change : changes.reversed()) {
      if (change.before().isEmpty()) {
        cells.remove(change.index());
      } else if (change.isRemoval()) {
        cells.add(change.index(), change.before().get());
      } else {
        cells.set(change.index(), change.before().get());
      }
    }
  }

  /// Returns the index of the named cell, or `-1 - insertionPoint` if there is none.
  private int search(byte[] name) {
    int low = 0;
    int high = cells.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int order = Arrays.compareUnsigned(cells.get(middle).name(), name);
      if (order == 0) {
        return middle;
      }
      low = order < 0 ? middle + 1 : low;
      high = order < 0 ? high : middle - 1;
    }
    return -1 - low;
  }

  /// A read-write cursor that records its changes for undo.
  private final class View implements Cells.Writer {
    private final List<Change> changes;
    private int here = -1;

    private View(List<Change> changes) {
      this.changes = changes;
    }

    @Override
    public boolean seek(byte[] name) {
      return moveTo(ceiling(name));
    }

    @Override
    public boolean seekBelow(byte[] name) {
      return moveTo(ceiling(name) - 1);
    }

    private int ceiling(byte[] name) {
      int found = search(name);
      return found < 0 ? -1 - found : found;
    }

    @Override
    public boolean next() {
      return moveTo(here + 1);
    }

    @Override
    public boolean previous() {
      return moveTo(here - 1);
    }

    @Override
    public boolean first() {
      return moveTo(0);
    }

    @Override
    public boolean last() {
      return moveTo(cells.size() - 1);
    }

    private boolean moveTo(int index) {
      here = index;
      return index >= 0 && index < cells.size();
    }

    @Override
    public byte[] name() {
      return cells.get(here).name();
    }

    @Override
    public byte[] content() {
      return cells.get(here).content();
    }

    @Override
    public int contentBytes() {
      return content().length;
    }

    @Override
    public byte[] contentAfter(int bytes) {
      byte[] content = content();
      return Arrays.copyOfRange(content, Math.min(bytes, content.length), content.length);
    }

    @Override
    public byte[] contentStart(int bytesMax) {
      byte[] content = content();
      return Arrays.copyOf(content, Math.min(bytesMax, content.length));
    }

    @Override
    public Optional<byte[]> get(byte[] name) {
      int found = search(name);
      return found < 0 ? Optional.empty() : Optional.of(cells.get(found).content());
    }

    @Override
    public long count() {
      return cells.size();
    }

    @Override
    public void put(byte[] name, byte[] content) {
      if (!putIfAbsent(name, content)) {
        Cell before = cells.set(here, new Cell(name, content));
        changes.add(new Change(here, Optional.of(before), false));
      }
    }

    private boolean putIfAbsent(byte[] name, byte[] content) {
      Invariant.check(
          name.length > 0 && name.length <= Cells.NAME_BYTES_MAX,
          "a name of %s bytes",
          name.length);
      int found = search(name);
      here = found < 0 ? -1 - found : found;
      if (found < 0) {
        cells.add(here, new Cell(name, content));
        changes.add(new Change(here, Optional.empty(), false));
      }
      return found < 0;
    }

    @Override
    public void delete(byte[] name) {
      if (moveTo(search(name))) {
        deleteHere();
      }
    }

    private void deleteHere() {
      changes.add(new Change(here, Optional.of(cells.remove(here)), true));
      here--;
    }
  }
}

package meridian.storage.cells;

import java.util.Arrays;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.storage.StoreUnusable;

/// The state's cells, with every name checked before it is relied on (rule M3). Reads see through
/// one flipped bit of a name, and the next update stores the cell under its true name again. After
/// any worse damage to a name the store is marked as damaged, and the call throws [StoreUnusable].
final class CheckedCells {
  private final Cells cells;

  CheckedCells(Cells cells) {
    this.cells = cells;
  }

  /// See [Cells#read].
  <R> R read(Function<Cells.Reader, R> query) {
    try {
      return cells.read(stored -> query.apply(new CheckedReader(stored, cells::noteRenamed)));
    } catch (NamesLost lost) {
      throw giveUp(lost);
    }
  }

  /// See [Cells#update].
  void update(Consumer<Cells.Writer> step) {
    NavigableSet<byte[]> renamed = new TreeSet<>(Arrays::compareUnsigned);
    renamed.addAll(cells.takeRenamed());
    while (true) {
      try {
        cells.update(
            stored -> {
              restore(stored, renamed);
              step.accept(new CheckedWriter(stored));
            });
        return;
      } catch (CheckedWriter.Renamed met) {
        if (!renamed.add(met.trueName)) {
          throw giveUp(new NamesLost("a record cannot be put back under its name"));
        }
        cells.noteRenamed(met.trueName);
      } catch (NamesLost lost) {
        throw giveUp(lost);
      }
    }
  }

  /// Takes all cells out before it puts one back, since each may lead the search for another
  /// astray.
  private void restore(Cells.Writer stored, NavigableSet<byte[]> renamed) {
    NavigableMap<byte[], byte[]> contents = new TreeMap<>(Arrays::compareUnsigned);
    CheckedReader reader = new CheckedReader(stored, _ -> {});
    for (byte[] name : renamed) {
      if (reader.find(name) && !Arrays.equals(stored.name(), name)) {
        contents.put(name, stored.content());
        stored.deleteHere();
      }
    }
    contents.forEach(new CheckedWriter(stored)::put);
  }

  private StoreUnusable giveUp(NamesLost lost) {
    String fault = "The state in " + cells.place() + " cannot be used: " + lost.getMessage();
    cells.markDamaged(fault);
    return StoreUnusable.damaged(fault);
  }

  void close() {
    cells.close();
  }
}

package meridian.storage.cells;

import java.util.Arrays;
import java.util.Collection;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Deletes entries and votes from the log without trusting a lookup (rule M10).
///
/// A damaged key in the index, or a damaged name of a neighbour, can hide an intact record from a
/// lookup. The next start walks through all records and would find it. It would take a truncated
/// entry for the one that has replaced it.
final class LogDeletion {
  private static final int START_BYTES = Seal.bytesBeforeBody(LogBatch.HEAD_BYTES);

  private LogDeletion() {}

  /// Afterwards none of these cells has an intact record.
  static void delete(Cells.Writer cells, Collection<Long> doomed) {
    NavigableSet<byte[]> missed = new TreeSet<>(Arrays::compareUnsigned);
    for (long cell : doomed) {
      byte[] name = LogNames.name(cell);
      if (cells.seek(name) && Arrays.equals(cells.name(), name) && isIntact(cells)) {
        cells.deleteHere();
      } else {
        missed.add(name);
      }
    }
    boolean more = !missed.isEmpty() && cells.first();
    while (more) {
      if (isIntact(cells) && missed.remove(cells.name())) {
        cells.deleteHere();
      }
      more = !missed.isEmpty() && cells.next();
    }
    // These records are damaged. If one stays, the next start reports it.
    missed.forEach(cells::delete);
  }

  /// A record that fails its checksum may be another one, whose damaged name equals this one's.
  private static boolean isIntact(Cells.Reader cells) {
    return Seal.isHeadWhole(cells.name(), cells.contentStart(START_BYTES), LogBatch.HEAD_BYTES);
  }
}

package meridian.storage.upgrade;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import meridian.storage.cells.CellChecksums;
import meridian.storage.cells.Cells;

/// A cell with consecutive outcomes. Its name is that of its last outcome, followed by the numbers
/// of outcomes and participants. Blocks overlap neither each other nor cells with a single outcome,
/// so one search finds any transaction.
///
/// The body is an index followed by the records. Each record has its own checksum, so damage to one
/// is repaired like that of a single outcome. An instance reads the block at the cursor, and is
/// valid until the cursor moves.
final class OutcomeBlock {
  private static final int ID_AT = StateCellNames.PREFIX_BYTES;
  private static final int ID_BYTES = StateCellNames.TXN_BYTES;
  private static final int COUNTS_AT = ID_AT + ID_BYTES;
  private static final int INDEX_AT = CellChecksums.bytesBeforeBody(0);

  /// The size of an index entry: the transaction ID, the record's end offset and its checksum.
  private static final int ENTRY_BYTES = ID_BYTES + 2 * Integer.BYTES;

  private final Cells.Reader cells;
  private final int size;
  private final ByteBuffer index;

  OutcomeBlock(Cells.Reader cells) {
    this.cells = cells;
    ByteBuffer counts = ByteBuffer.wrap(cells.name()).position(COUNTS_AT);
    size = counts.getInt();
    int shards = counts.getInt();
    index =
        ByteBuffer.wrap(
            IndexChecksums.corrected(cells.contentSlice(INDEX_AT, indexBytes(size, shards))));
  }

  static boolean isBlock(byte[] name) {
    return StateCellNames.isOutcome(name) && name.length > COUNTS_AT;
  }

  private static int indexBytes(int outcomes, int shards) {
    return outcomes * ENTRY_BYTES + shards * Integer.BYTES + IndexChecksums.CHECKSUM_BYTES;
  }

  int size() {
    return size;
  }

  byte[] name(int i) {
    byte[] name = Arrays.copyOf(cells.name(), COUNTS_AT);
    index.get(i * ENTRY_BYTES, name, ID_AT, ID_BYTES);
    return name;
  }

  /// Returns an encoded outcome, unless it is damaged.
  Optional<byte[]> record(int i) {
    int endAt = i * ENTRY_BYTES + ID_BYTES;
    int start = i == 0 ? 0 : index.getInt(endAt - ENTRY_BYTES);
    byte[] record =
        cells.contentSlice(INDEX_AT + index.capacity() + start, index.getInt(endAt) - start);
    return Optional.of(record)
        .filter(
            _ ->
                index.getInt(endAt + Integer.BYTES)
                    == IndexChecksums.checksum(record, 0, record.length));
  }
}

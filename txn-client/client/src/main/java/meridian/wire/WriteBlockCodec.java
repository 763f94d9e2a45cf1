package meridian.wire;

import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import meridian.model.TimedBlock;
import meridian.model.Write;
import meridian.model.WriteBlock;

/// Converts between a [WriteBlock] and a repeated field of rows. The encoding is that of ordinary
/// rows, so each receiver decides for itself whether to make a block.
public final class WriteBlockCodec {
  private static final int KEY = 1;
  private static final int VALUE = 2;

  // In a migrated row, a timestamp precedes the value.
  private static final int TIMESTAMP = 2;
  private static final int TIMED_VALUE = 3;

  private static final int ROW_BYTES_MIN = 6;
  private static final int ROW_OVERHEAD_BYTES_MAX = 18;

  private WriteBlockCodec() {}

  static void writes(WireWriter out, int field, List<Write> writes) {
    if (writes instanceof WriteBlock block) {
      write(out, field, block, VALUE, row -> {});
    } else {
      out.list(field, writes, ModelCodec::write);
    }
  }

  /// Reads a transaction's writes, as a block if they qualify.
  static List<Write> writes(WireReader in, int field) throws BadMessage {
    Optional<WriteBlock> block = read(in, field, VALUE, ts -> {});
    return block.isPresent() ? block.get() : in.list(field, ModelCodec::write);
  }

  public static void migratedRows(WireWriter out, int field, TimedBlock rows) {
    write(out, field, rows.puts(), TIMED_VALUE, row -> ModelCodec.ts(out, TIMESTAMP, rows.ts(row)));
  }

  /// Reads the rows of a migration's chunk if they qualify for a block, and otherwise nothing.
  public static Optional<TimedBlock> migratedRows(WireReader in, int field) throws BadMessage {
    LongStream.Builder timestamps = LongStream.builder();
    return read(in, field, TIMED_VALUE, timestamps)
        .map(puts -> new TimedBlock(puts, timestamps.build().toArray()));
  }

  private static void write(
      WireWriter out, int field, WriteBlock block, int valueField, IntConsumer afterKey) {
    out.reserve(block.sizeBytes() + ROW_OVERHEAD_BYTES_MAX * block.size());
    for (int row = 0; row < block.size(); row++) {
      int start = out.openPacked(field);
      out.slice(KEY, block.unsafeBytes(), block.keyStart(row), block.valueStart(row));
      afterKey.accept(row);
      out.slice(valueField, block.unsafeBytes(), block.valueStart(row), block.end(row));
      out.close(start);
    }
  }

  private static Optional<WriteBlock> read(
      WireReader in, int field, int valueField, LongConsumer timestamps) throws BadMessage {
    if (in.remaining() / ROW_BYTES_MIN < in.blockRowsMin()) {
      return Optional.empty();
    }
    var size = new Measurer(valueField);
    for (WireReader ahead = in.fork(); ahead.has(field); ) {
      if (!ahead.message(field, size)) {
        return Optional.empty();
      }
    }
    if (size.rows < in.blockRowsMin()) {
      return Optional.empty();
    }
    var builder = new WriteBlock.Builder(size.rows, size.bytes);
    WireReader.Body<WriteBlock.Builder> copier =
        row -> {
          row.copyBytes(KEY, builder);
          if (valueField == TIMED_VALUE) {
            timestamps.accept(ModelCodec.ts(row, TIMESTAMP).packed());
          }
          row.copyBytes(valueField, builder);
          return builder;
        };
    WireReader ahead = in.fork();
    while (ahead.has(field)) {
      ahead.countElement(field);
      ahead.message(field, copier);
    }
    Optional<WriteBlock> block = builder.build();
    if (block.isPresent()) {
      in.continueFrom(ahead);
    }
    return block;
  }

  /// Adds up the sizes of rows, and tells for each whether a block can hold it.
  private static final class Measurer implements WireReader.Body<Boolean> {
    private final int valueField;
    int rows;
    int bytes;

    Measurer(int valueField) {
      this.valueField = valueField;
    }

    @Override
    public Boolean read(WireReader row) throws BadMessage {
      int keyBytes = row.skipBytes(KEY);
      if (valueField == TIMED_VALUE) {
        row.fixed(TIMESTAMP);
      }
      if (row.field() != valueField) {
        return false;
      }
      int valueBytes = row.skipBytes(valueField);
      rows++;
      bytes += keyBytes + valueBytes;
      return WriteBlock.fits(keyBytes, valueBytes);
    }
  }
}

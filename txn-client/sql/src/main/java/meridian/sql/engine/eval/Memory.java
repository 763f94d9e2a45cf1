package meridian.sql.engine.eval;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import org.jspecify.annotations.Nullable;

/// Accounts for the rows that one run of a statement holds, and bounds them.
public final class Memory {
  private static final int OBJECT_BYTES = 24;
  private static final int REFERENCE_BYTES = 8;

  private final long bytesMax;
  private long bytes;

  public Memory(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Estimates the size of a value or a row.
  public static long sizeOf(@Nullable Object value) {
    return switch (value) {
      case null -> 0;
      case String text -> 2 * OBJECT_BYTES + text.length();
      case byte[] data -> OBJECT_BYTES + data.length;
      case BigDecimal number -> 2 * OBJECT_BYTES + number.precision() / 2;
      case Object[] row -> sizeOfAll(Arrays.asList(row));
      case ArrayValue array -> sizeOfAll(array.elements());
      case RecordValue record -> sizeOfAll(record.values());
      default -> OBJECT_BYTES;
    };
  }

  private static long sizeOfAll(List<@Nullable Object> values) {
    long size = 2 * OBJECT_BYTES;
    for (Object value : values) {
      size += REFERENCE_BYTES + sizeOf(value);
    }
    return size;
  }

  public Account open() {
    return new Account();
  }

  /// The memory of one operator.
  public final class Account {
    private long held;

    private Account() {}

    /// Accounts for a value or a row that the operator keeps.
    public void hold(@Nullable Object value) {
      long size = sizeOf(value);
      held += size;
      bytes += size;
      if (bytes > bytesMax) {
        throw SqlState.OUT_OF_MEMORY.error(
            "the statement needs more than %d bytes of memory: select fewer rows or columns",
            bytesMax);
      }
    }

    /// Gives back all that the operator holds.
    public void release() {
      bytes -= held;
      held = 0;
    }
  }
}

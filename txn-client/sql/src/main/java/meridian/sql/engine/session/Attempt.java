package meridian.sql.engine.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.LongSupplier;
import meridian.base.Sha256;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import org.jspecify.annotations.Nullable;

/// What one run of a statement in a [Journal] returns to the client and draws from sequences.
final class Attempt {
  /// The value of a sequence's counter after a draw.
  record Draw(long sequence, long taken) {}

  private final ArrayDeque<Draw> earlierDraws;
  private final List<Draw> draws = new ArrayList<>();
  private @Nullable MessageDigest digest;

  /// @param earlierDraws those of the run that this one repeats
  Attempt(List<Draw> earlierDraws) {
    this.earlierDraws = new ArrayDeque<>(earlierDraws);
  }

  /// Repeats the next draw of the earlier run, or else makes a new one.
  long draw(long sequence, LongSupplier fresh) {
    Draw earlier = earlierDraws.poll();
    long taken =
        earlier != null && earlier.sequence() == sequence ? earlier.taken() : fresh.getAsLong();
    draws.add(new Draw(sequence, taken));
    return taken;
  }

  boolean isRepeating() {
    return !earlierDraws.isEmpty();
  }

  List<Draw> draws() {
    return draws;
  }

  void addRow(@Nullable Object[] row, List<Field> fields, Context context) {
    for (int i = 0; i < row.length; i++) {
      Object value = row[i];
      if (value == null) {
        add(-1, new byte[0]);
      } else {
        // The text form of a floating-point number may be rounded.
        String text =
            value instanceof Number
                ? value.toString()
                : fields.get(i).type().erased().format(value, context);
        byte[] bytes = text.getBytes(UTF_8);
        add(bytes.length, bytes);
      }
    }
  }

  /// Notes an error that ends the rows, but not the statement.
  void addFailure(String state) {
    add(-2, state.getBytes(UTF_8));
  }

  private void add(int length, byte[] bytes) {
    if (digest == null) {
      digest = Sha256.start();
    }
    digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
    digest.update(bytes);
  }

  /// Returns a hash of the rows, once they are complete.
  String rowsHash() {
    return digest == null ? "" : HexFormat.of().formatHex(digest.digest());
  }
}

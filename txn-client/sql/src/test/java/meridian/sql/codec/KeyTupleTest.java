package meridian.sql.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import com.apple.foundationdb.tuple.Tuple;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.UUID;
import meridian.model.Key;
import org.junit.jupiter.api.Test;

/// Compares `Key.tuple` with FoundationDB's library, which only this module's tests have.
class KeyTupleTest {

  @Test
  void partsHaveFoundationDbsBytesExceptForTheTypeCodesOfStrings() {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      byte[] bytes = new byte[random.nextInt(6)];
      for (int at = 0; at < bytes.length; at++) {
        bytes[at] = (byte) (random.nextInt(3) - 1);
      }
      UUID id = new UUID(random.nextLong(), random.nextLong());
      compare(1, new String(bytes, StandardCharsets.ISO_8859_1), id, random.nextBoolean());
      compare(3, bytes, random.nextBoolean(), id);
    }
  }

  private static void compare(int firstCode, Object... parts) {
    byte[] expected = Tuple.from(parts).pack();
    expected[0] = (byte) firstCode;
    assertArrayEquals(expected, Key.tuple(parts).toByteArray());
    assertArrayEquals(parts, Key.of(expected).toTuple().toArray());
  }
}

package meridian.sql.engine.schema;

import java.nio.charset.StandardCharsets;
import meridian.sql.syntax.Identifiers;

/// Builds the names that PostgreSQL gives to unnamed objects, such as `orders_customer_fkey`.
public final class DefaultNames {
  private static final int BYTES_MAX = 63;

  private DefaultNames() {}

  /// Shortens the longer of the first two parts until the whole fits.
  public static String joined(String owner, String middle, String label) {
    int room = BYTES_MAX - label.length() - (middle.isEmpty() ? 1 : 2);
    int ownerBytes = bytes(owner);
    int middleBytes = bytes(middle);
    while (ownerBytes + middleBytes > room) {
      if (ownerBytes > middleBytes) {
        ownerBytes--;
      } else {
        middleBytes--;
      }
    }
    return clipped(owner, ownerBytes)
        + (middle.isEmpty() ? "" : "_" + clipped(middle, middleBytes))
        + "_"
        + label;
  }

  private static String clipped(String name, int bytesMax) {
    String clipped = Identifiers.truncated(name);
    while (bytes(clipped) > bytesMax) {
      clipped = clipped.substring(0, clipped.offsetByCodePoints(clipped.length(), -1));
    }
    return clipped;
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }
}

package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;

/// The type `uuid`, which sorts by its unsigned bytes.
public final class UuidType extends Type<UUID> {
  public static final UuidType UUID = new UuidType();

  private UuidType() {
    super(new Identity(2950, 2951, "uuid", "uuid", Category.USER, false));
  }

  /// Reads eight groups of four digits. Hyphens between them, and braces around them, are optional.
  @Override
  public UUID parse(String text, Context context) {
    boolean hasBraces = text.startsWith("{") && text.endsWith("}");
    int at = hasBraces ? 1 : 0;
    long[] halves = new long[2];
    for (int digit = 0; digit < 32; digit++, at++) {
      at += digit > 0 && digit % 4 == 0 && text.startsWith("-", at) ? 1 : 0;
      if (at >= text.length() || !HexFormat.isHexDigit(text.charAt(at))) {
        throw invalidText(text);
      }
      halves[digit / 16] = halves[digit / 16] << 4 | HexFormat.fromHexDigit(text.charAt(at));
    }
    if (at != text.length() - (hasBraces ? 1 : 0)) {
      throw invalidText(text);
    }
    return new UUID(halves[0], halves[1]);
  }

  @Override
  public String format(UUID value, Context context) {
    return value.toString();
  }

  @Override
  protected UUID receive(ByteBuffer in, Context context) {
    return new UUID(in.getLong(), in.getLong());
  }

  @Override
  public byte[] toBinary(UUID value, Context context) {
    return ByteBuffer.allocate(16)
        .putLong(value.getMostSignificantBits())
        .putLong(value.getLeastSignificantBits())
        .array();
  }

  @Override
  public int compare(UUID left, UUID right) {
    int order = Long.compareUnsigned(left.getMostSignificantBits(), right.getMostSignificantBits());
    return order != 0
        ? order
        : Long.compareUnsigned(left.getLeastSignificantBits(), right.getLeastSignificantBits());
  }

  @Override
  public void store(TupleWriter out, UUID value, int modifier) {
    out.uuid(value.getMostSignificantBits(), value.getLeastSignificantBits());
  }

  @Override
  public UUID load(TupleReader in, int modifier) {
    return in.uuid();
  }

  @Override
  public boolean hasExactKeys(int modifier) {
    return true;
  }
}

package meridian.sql.engine.time;

import java.nio.ByteBuffer;
import java.time.ZoneId;
import java.time.ZoneOffset;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Context;

/// The types `timestamp without time zone` and `timestamp with time zone`.
public final class TimestampType extends FractionalType<Timestamp> {
  public static final TimestampType TIMESTAMP =
      new TimestampType(1114, 1115, "timestamp", "timestamp without time zone", false);
  public static final TimestampType TIMESTAMPTZ =
      new TimestampType(1184, 1185, "timestamptz", "timestamp with time zone", true);

  private final boolean isZoned;

  private TimestampType(int oid, int arrayOid, String name, String sqlName, boolean isZoned) {
    super(new Identity(oid, arrayOid, name, sqlName, Category.DATETIME, isZoned));
    this.isZoned = isZoned;
  }

  /// Returns the zone on whose calendar the values of this type are shown and computed.
  public ZoneId zone(Context context) {
    return isZoned ? context.zone() : ZoneOffset.UTC;
  }

  @Override
  public Timestamp parse(String text, Context context) {
    return isZoned
        ? DateTimeParser.timestampTz(text, context)
        : DateTimeParser.timestamp(text, context);
  }

  @Override
  public String format(Timestamp value, Context context) {
    return TimeText.timestamp(value, zone(context), isZoned);
  }

  public String formatForJson(Timestamp value, Context context) {
    return TimeText.json(value, zone(context), isZoned);
  }

  @Override
  protected Timestamp receive(ByteBuffer in, Context context) {
    var value = new Timestamp(in.getLong());
    return value.isFinite() ? Timestamp.ofMicros(value.micros()) : value;
  }

  @Override
  public byte[] toBinary(Timestamp value, Context context) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value.micros()).array();
  }

  @Override
  public Timestamp fit(Timestamp value, int modifier, boolean isExplicit) {
    return value.round(modifier);
  }

  /// In a row, an instant is followed by an offset, which does not affect its value.
  @Override
  public void store(TupleWriter out, Timestamp value, int modifier) {
    if (!value.isFinite()) {
      requireNewForms(out, "an infinite timestamp");
    }
    if (isZoned) {
      out.bytes(new TupleWriter().integer(value.toUnixNanos()).integer(0).toBytes());
    } else {
      storeKey(out, value, modifier);
    }
  }

  @Override
  public Timestamp load(TupleReader in, int modifier) {
    return Timestamp.ofUnixNanos((isZoned ? new TupleReader(in.bytes()) : in).big());
  }

  @Override
  public void storeKey(TupleWriter out, Timestamp value, int modifier) {
    out.integer(value.toUnixNanos());
  }

  @Override
  public Timestamp loadKey(TupleReader in, int modifier) {
    return Timestamp.ofUnixNanos(in.big());
  }
}

package meridian.sql.engine.time;

import java.nio.ByteBuffer;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;

/// The type `time with time zone`. Its binary and stored forms count the offset westwards.
public final class TimeTzType extends FractionalType<TimeTz> {
  public static final TimeTzType TIMETZ = new TimeTzType();

  private static final int OFFSET_SECONDS_LIMIT = 16 * 3600;

  private TimeTzType() {
    super(new Identity(1266, 1270, "timetz", "time with time zone", Category.DATETIME, false));
  }

  @Override
  public TimeTz parse(String text, Context context) {
    return DateTimeParser.timeTz(text, context);
  }

  @Override
  public String format(TimeTz value, Context context) {
    return value.toString();
  }

  @Override
  protected TimeTz receive(ByteBuffer in, Context context) {
    Time time = Time.ofMicros(in.getLong());
    int west = in.getInt();
    if (west <= -OFFSET_SECONDS_LIMIT || west >= OFFSET_SECONDS_LIMIT) {
      throw SqlState.INVALID_TIME_ZONE_DISPLACEMENT_VALUE.error(
          "time zone displacement out of range");
    }
    return new TimeTz(time, -west);
  }

  @Override
  public byte[] toBinary(TimeTz value, Context context) {
    return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
        .putLong(value.time().micros())
        .putInt(-value.offsetSeconds())
        .array();
  }

  @Override
  public TimeTz fit(TimeTz value, int modifier, boolean isExplicit) {
    return value.with(value.time().round(modifier));
  }

  @Override
  public void store(TupleWriter out, TimeTz value, int modifier) {
    out.bytes(
        new TupleWriter().integer(value.utcMicros()).integer(-value.offsetSeconds()).toBytes());
  }

  @Override
  public TimeTz load(TupleReader in, int modifier) {
    var parts = new TupleReader(in.bytes());
    long utcMicros = parts.integer();
    int offset = (int) -parts.integer();
    return new TimeTz(new Time(utcMicros + offset * Micros.SECOND), offset);
  }
}

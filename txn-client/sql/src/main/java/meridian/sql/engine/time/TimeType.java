package meridian.sql.engine.time;

import java.nio.ByteBuffer;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Context;

/// The type `time without time zone`.
public final class TimeType extends FractionalType<Time> {
  public static final TimeType TIME = new TimeType();

  private TimeType() {
    super(new Identity(1083, 1183, "time", "time without time zone", Category.DATETIME, false));
  }

  @Override
  public Time parse(String text, Context context) {
    return DateTimeParser.time(text, context);
  }

  @Override
  public String format(Time value, Context context) {
    return value.toString();
  }

  @Override
  protected Time receive(ByteBuffer in, Context context) {
    return Time.ofMicros(in.getLong());
  }

  @Override
  public byte[] toBinary(Time value, Context context) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value.micros()).array();
  }

  @Override
  public Time fit(Time value, int modifier, boolean isExplicit) {
    return value.round(modifier);
  }

  /// Stores the nanoseconds since midnight.
  @Override
  public void store(TupleWriter out, Time value, int modifier) {
    if (value.micros() == Micros.DAY) {
      requireNewForms(out, "the time 24:00:00");
    }
    out.integer(value.micros() * 1000 + value.nanos());
  }

  @Override
  public Time load(TupleReader in, int modifier) {
    long nanos = in.integer();
    return new Time(nanos / 1000, (int) (nanos % 1000));
  }
}

package meridian.sql.engine.time;

import java.nio.ByteBuffer;
import java.util.List;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;

/// The type `interval`. Its modifier has the mask of its [IntervalFields] in the upper half, and
/// the decimal places of the seconds in the lower half.
public final class IntervalType extends Type<Interval> {
  public static final IntervalType INTERVAL = new IntervalType();

  private static final int ANY_PRECISION = 0xffff;

  private IntervalType() {
    super(new Identity(1186, 1187, "interval", "interval", Category.TIMESPAN, true));
  }

  @Override
  public Interval parse(String text, Context context) {
    return parse(text, NO_MODIFIER, context);
  }

  /// The fields decide what a number without a unit means.
  @Override
  public Interval parse(String text, int modifier, Context context) {
    if (modifier == NO_MODIFIER) {
      return IntervalParser.parse(text, IntervalFields.ALL, IntervalStyle.of(context));
    }
    return fit(
        IntervalParser.parse(text, fields(modifier >> 16), IntervalStyle.of(context)),
        modifier,
        false);
  }

  @Override
  public String format(Interval value, Context context) {
    return IntervalStyle.of(context).format(value);
  }

  @Override
  protected Interval receive(ByteBuffer in, Context context) {
    long micros = in.getLong();
    int days = in.getInt();
    return new Interval(in.getInt(), days, micros);
  }

  @Override
  public byte[] toBinary(Interval value, Context context) {
    return ByteBuffer.allocate(16)
        .putLong(value.micros())
        .putInt(value.days())
        .putInt(value.months())
        .array();
  }

  @Override
  public int compare(Interval left, Interval right) {
    return left.compareTo(right);
  }

  @Override
  public int hash(Interval value) {
    return 31 * Long.hashCode(value.spanDays()) + Long.hashCode(value.spanMicros());
  }

  /// Takes the mask of the fields, and optionally the precision.
  @Override
  public int modifier(List<Integer> arguments) {
    IntervalFields fields =
        fields(arguments.isEmpty() || arguments.size() > 2 ? 0 : arguments.getFirst());
    if (arguments.size() == 2) {
      return fields.mask() << 16 | FractionalType.precision(this, arguments.get(1));
    }
    return fields == IntervalFields.ALL ? NO_MODIFIER : fields.mask() << 16 | ANY_PRECISION;
  }

  @Override
  public String sqlName(int modifier) {
    int precision = modifier & ANY_PRECISION;
    return ("interval " + fields(modifier >> 16).words()).strip()
        + (precision == ANY_PRECISION ? "" : "(" + precision + ")");
  }

  @Override
  public Interval fit(Interval value, int modifier, boolean isExplicit) {
    return fields(modifier >> 16).restrict(value, modifier & ANY_PRECISION);
  }

  private static IntervalFields fields(int mask) {
    return IntervalFields.ofMask(mask)
        .orElseThrow(
            () -> SqlState.INVALID_PARAMETER_VALUE.error("invalid INTERVAL type modifier"));
  }

  @Override
  public void store(TupleWriter out, Interval value, int modifier) {
    out.bytes(
        new TupleWriter()
            .integer(value.months())
            .integer(value.days())
            .integer(value.micros())
            .toBytes());
  }

  @Override
  public Interval load(TupleReader in, int modifier) {
    var parts = new TupleReader(in.bytes());
    return new Interval((int) parts.integer(), (int) parts.integer(), parts.integer());
  }

  @Override
  public void storeKey(TupleWriter out, Interval value, int modifier) {
    out.bytes(new TupleWriter().integer(value.spanDays()).integer(value.spanMicros()).toBytes());
  }
}

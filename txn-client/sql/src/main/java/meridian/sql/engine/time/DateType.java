package meridian.sql.engine.time;

import java.nio.ByteBuffer;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;

/// The type `date`.
public final class DateType extends Type<Date> {
  public static final DateType DATE = new DateType();

  private DateType() {
    super(new Identity(1082, 1182, "date", "date", Category.DATETIME, false));
  }

  @Override
  public Date parse(String text, Context context) {
    return DateTimeParser.date(text, context);
  }

  @Override
  public String format(Date value, Context context) {
    return value.toString();
  }

  @Override
  protected Date receive(ByteBuffer in, Context context) {
    var date = new Date(in.getInt());
    return date.isFinite() ? Date.ofDays(date.days()) : date;
  }

  @Override
  public byte[] toBinary(Date value, Context context) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(value.days()).array();
  }

  @Override
  public int compare(Date left, Date right) {
    return left.compareTo(right);
  }

  /// Stores the days since 1970.
  @Override
  public void store(TupleWriter out, Date value, int modifier) {
    if (!value.isFinite()) {
      requireNewForms(out, "an infinite date");
    }
    out.integer((long) value.days() + Date.UNIX_DAYS);
  }

  @Override
  public Date load(TupleReader in, int modifier) {
    long days = in.integer() - Date.UNIX_DAYS;
    return days == (int) days ? new Date((int) days) : Date.ofDays(days);
  }

  @Override
  public boolean hasExactKeys(int modifier) {
    return true;
  }
}

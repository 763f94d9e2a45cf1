package meridian.sql.engine.types;

import java.nio.ByteBuffer;
import meridian.sql.syntax.SqlError;

/// A type that PostgreSQL has and Meridian lacks. It occurs in signatures, but has no values.
public final class MissingType extends Type<Object> {
  public MissingType(Identity identity) {
    super(identity);
  }

  public SqlError refusal() {
    return SqlError.unsupported("the type " + this, "see docs/sql/differences.md");
  }

  @Override
  public Object parse(String text, Context context) {
    throw refusal();
  }

  @Override
  public String format(Object value, Context context) {
    throw refusal();
  }

  @Override
  protected Object receive(ByteBuffer in, Context context) {
    throw refusal();
  }

  @Override
  public byte[] toBinary(Object value, Context context) {
    throw refusal();
  }

  @Override
  @SuppressWarnings("UnusedVariable")
  public int compare(Object left, Object right) {
    throw refusal();
  }
}

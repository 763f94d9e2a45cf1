package meridian.sql.h2.correct;

import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import org.h2.api.JavaObjectSerializer;

/// Disables Java serialization in H2. With it enabled, the author of a view could make the view's
/// readers deserialize arbitrary bytes. This class is public because H2 instantiates it by name.
public final class RejectingJavaObjectSerializer implements JavaObjectSerializer {
  public RejectingJavaObjectSerializer() {}

  @Override
  public byte[] serialize(Object object) throws SQLException {
    throw new SQLFeatureNotSupportedException(
        object.getClass().getName() + " has no SQL type: pass a string, a number or bytes",
        "0A000");
  }

  @Override
  public Object deserialize(byte[] bytes) throws SQLException {
    throw new SQLFeatureNotSupportedException(
        "Java objects are never deserialized: read the value with getBytes", "0A000");
  }
}

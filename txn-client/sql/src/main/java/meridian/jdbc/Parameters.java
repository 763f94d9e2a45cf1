package meridian.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLType;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.Set;
import meridian.model.Limits;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PGobject;

/// Sets the parameters that pgjdbc would refuse, or store as PostgreSQL's large objects. Here a
/// BLOB is a `bytea` and a CLOB is a text.
final class Parameters {
  /// One more than the maximum row size. A stream that reaches this length is rejected without
  /// being read to its end.
  private static final int LENGTH_MAX = Limits.VALUE_BYTES_MAX + 1;

  /// The JDBC types for which the value's class, or else the statement, determines the SQL type.
  private static final Set<Integer> IGNORED_TYPES =
      Set.of(
          Types.BLOB,
          Types.CLOB,
          Types.NCLOB,
          Types.NCHAR,
          Types.NVARCHAR,
          Types.LONGNVARCHAR,
          Types.JAVA_OBJECT);

  private static final Set<String> OF_CONTENT =
      Set.of(
          "setAsciiStream",
          "setBinaryStream",
          "setBlob",
          "setCharacterStream",
          "setClob",
          "setNCharacterStream",
          "setNClob",
          "setNString");

  private Parameters() {}

  /// Implements the `set` methods of a prepared statement.
  static void set(PreparedStatement to, Method method, Object[] given) throws SQLException {
    int position = (int) given[0];
    String name = method.getName();
    if (OF_CONTENT.contains(name)) {
      long length = given.length > 2 ? ((Number) given[2]).longValue() : -1;
      Object content = content(given[1], length < 0 ? LENGTH_MAX : length);
      to.setObject(
          position,
          name.equals("setAsciiStream") && content instanceof byte[] ascii
              ? new String(ascii, StandardCharsets.US_ASCII)
              : content);
    } else if (name.equals("setObject")) {
      setObject(to, position, converted(content(given[1], LENGTH_MAX)), given);
    } else if (name.equals("setNull") && IGNORED_TYPES.contains((Integer) given[1])) {
      to.setNull(position, Types.OTHER);
    } else {
      Proxies.delegate(method, to, given);
    }
  }

  private static void setObject(
      PreparedStatement to, int position, @Nullable Object value, Object[] given)
      throws SQLException {
    int type =
        given.length < 3
            ? Types.JAVA_OBJECT
            : given[2] instanceof SQLType named ? named.getVendorTypeNumber() : (int) given[2];
    if (IGNORED_TYPES.contains(type)) {
      to.setObject(position, value);
    } else if (type == Types.TIMESTAMP_WITH_TIMEZONE && value instanceof Timestamp time) {
      to.setObject(position, converted(time.toInstant()));
    } else {
      to.setObject(position, value, type, given.length > 3 ? (int) given[3] : -1);
    }
  }

  @SuppressWarnings("JavaUtilDate")
  private static @Nullable Object converted(@Nullable Object value) {
    return switch (value) {
      case null -> null;
      case Instant instant -> instant.atOffset(ZoneOffset.UTC);
      case ZonedDateTime time -> time.toOffsetDateTime();
      case Calendar time -> Timestamp.from(time.toInstant());
      case Date time when time.getClass() == Date.class -> Timestamp.from(time.toInstant());
      default -> isOfOtherDriver(value) ? value.toString() : value;
    };
  }

  /// Whether it is a `PGobject` of the application's own pgjdbc. Frameworks use that class if they
  /// find it.
  private static boolean isOfOtherDriver(Object value) {
    for (Class<?> type = value.getClass(); type != null; type = type.getSuperclass()) {
      if (type.getName().endsWith(".util.PGobject")) {
        return type != PGobject.class;
      }
    }
    return false;
  }

  /// Returns the content of a stream or large object, or any other object unchanged. pgjdbc would
  /// copy a stream to a temporary file, and could not send it twice.
  private static @Nullable Object content(@Nullable Object given, long length) throws SQLException {
    int most = (int) Math.min(length, LENGTH_MAX);
    try {
      return switch (given) {
        case InputStream in -> bytes(in, most);
        case Reader in -> text(in, most);
        case Blob blob -> bytes(blob.getBinaryStream(), most);
        case Clob clob -> text(clob.getCharacterStream(), most);
        case null, default -> given;
      };
    } catch (IOException e) {
      throw new SQLException("a parameter cannot be read: " + e.getMessage(), "58030", e);
    }
  }

  private static byte[] bytes(InputStream in, int length) throws IOException, SQLException {
    byte[] bytes = in.readNBytes(length);
    checkLength(bytes.length);
    return bytes;
  }

  private static String text(Reader in, int length) throws IOException, SQLException {
    var text = new StringBuilder();
    var some = new char[Math.min(length, 8_192)];
    int read = 0;
    while (read >= 0 && text.length() < length) {
      text.append(some, 0, read);
      read = in.read(some, 0, Math.min(some.length, length - text.length()));
    }
    checkLength(text.length());
    return text.toString();
  }

  private static void checkLength(int length) throws SQLException {
    if (length == LENGTH_MAX) {
      throw new SQLException(
          "a stream is longer than the %d bytes that a row may have: store it in parts"
              .formatted(Limits.VALUE_BYTES_MAX),
          "54000");
    }
  }
}

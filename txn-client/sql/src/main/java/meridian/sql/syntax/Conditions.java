package meridian.sql.syntax;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/// PostgreSQL's SQLSTATEs, and the names by which programs raise and handle them.
public final class Conditions {
  private static final Properties STATES = new Properties();

  static {
    try (InputStream in = Conditions.class.getResourceAsStream("conditions.properties")) {
      STATES.load(in);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private Conditions() {}

  /// Returns the SQLSTATE with a name, or the text itself if it is one.
  ///
  /// @throws SqlError if it is neither
  public static String state(String text) {
    String state = STATES.getProperty(text, text);
    if (!state.matches("[0-9A-Z]{5}")) {
      throw new SqlError("42704", "unrecognized exception condition \"" + text + '"');
    }
    return state;
  }
}

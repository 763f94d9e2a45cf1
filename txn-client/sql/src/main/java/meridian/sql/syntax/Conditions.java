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

  /// Translates an SQLSTATE of the engine, which may be H2's.
  public static String ofEngine(String engine) {
    return switch (engine) {
      case "42000", "42001", "21S02" -> "42601";
      case "42S01", "42S11", "90035", "90038" -> "42P07";
      case "42S02", "42S03", "42S04", "90036", "90037" -> "42P01";
      case "42S12", "90057", "HY004", "90120" -> "42704";
      case "42S21" -> "42701";
      case "42S22" -> "42703";
      case "23506" -> "23503";
      case "23507", "90081" -> "23502";
      case "23513" -> "23514";
      case "22018", "90003", "90004" -> "22P02";
      case "22004" -> "22003";
      case "90006" -> "2200H";
      case "90008", "90009", "90010", "90150", "90151" -> "22023";
      case "90012" -> "42P02";
      case "90014", "90056" -> "22007";
      case "07001", "90015", "90022", "90087", "90110" -> "42883";
      case "90016", "90054", "90157" -> "42803";
      case "90017", "90023" -> "42P16";
      case "90040", "90096" -> "42501";
      case "90045" -> "42710";
      case "90053" -> "21000";
      case "90059" -> "42702";
      case "90063" -> "3B001";
      case "90068" -> "42P10";
      case "90079" -> "3F000";
      case "90082", "90083", "90085", "90107", "90152" -> "2BP01";
      case "90108" -> "53200";
      case "90148" -> "55000";
      case "90153" -> "42804";
      case "90154" -> "428C9";
      case "HYC00", "90106" -> "0A000";
      case "HYT00" -> "57014";
      default ->
          engine.startsWith("42S")
              ? "42000"
              : engine.startsWith("90") || engine.startsWith("HY") ? "XX000" : engine;
    };
  }
}

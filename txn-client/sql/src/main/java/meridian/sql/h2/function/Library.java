package meridian.sql.h2.function;

import java.sql.Connection;
import java.time.DateTimeException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import meridian.sql.syntax.SqlError;
import org.h2.message.DbException;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.h2.value.ValueRow;

/// Finds and calls functions by name. Stored views contain these names, so a function's results
/// must never change: give a corrected function a new name.
public final class Library {
  private static final Map<String, Function<Arguments, Object>> FUNCTIONS = new HashMap<>();

  static {
    ArrayLibrary.register();
    IntervalLibrary.register();
    FormatChecks.register();
    JsonLibrary.register();
    NumberLibrary.register();
    TextLibrary.register();
    TableLibrary.register();
    NetworkLibrary.register();
  }

  private Library() {}

  /// Adds a function that returns NULL if any argument is NULL.
  static void strict(String name, Function<Arguments, Object> body) {
    FUNCTIONS.put(
        name, in -> in.values().contains(ValueNull.INSTANCE) ? ValueNull.INSTANCE : body.apply(in));
  }

  /// Adds a function that returns NULL if its first argument is NULL.
  static void strictInFirst(String name, Function<Arguments, Object> body) {
    FUNCTIONS.put(name, in -> in.has(0) ? body.apply(in) : ValueNull.INSTANCE);
  }

  static void acceptingNull(String name, Function<Arguments, Object> body) {
    FUNCTIONS.put(name, body);
  }

  /// The SQL function MERIDIAN_CALL.
  public static Value call(Connection connection, Value name, Value... values) {
    var in = new Arguments(DateFunctions.session(connection), Arrays.asList(values));
    Function<Arguments, Object> function = FUNCTIONS.get(name.getString());
    if (function == null) {
      throw DbException.fromUser("0A000", "the function " + name + " needs a later release");
    }
    try {
      return in.value(function.apply(in));
    } catch (SqlError invalid) {
      throw DbException.fromUser(invalid.state(), invalid.getMessage());
    } catch (ArithmeticException overflow) {
      throw DbException.fromUser("22003", "a value is out of range in " + name.getString());
    } catch (DateTimeException invalid) {
      throw DbException.fromUser("22008", invalid.getMessage());
    }
  }

  /// The SQL function MERIDIAN_ARGUMENTS, which packs the arguments of an operator without
  /// converting them.
  public static Value arguments(Value... values) {
    return ValueRow.get(values);
  }
}

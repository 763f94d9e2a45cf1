package meridian.sql.h2;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.h2.engine.Database;
import org.h2.engine.SessionLocal;
import org.h2.message.DbException;
import org.h2.schema.FunctionAlias;

/// Makes the [Functions] known to H2, and keeps them out of stored definitions.
final class FunctionAliases {
  /// The prefix of those that H2 itself does not have.
  private static final String OWN = "MERIDIAN_";

  private static final Map<String, String> METHODS =
      Map.ofEntries(
          Map.entry("UPPER", "upper"),
          Map.entry("UCASE", "upper"),
          Map.entry("LOWER", "lower"),
          Map.entry("LCASE", "lower"),
          Map.entry("LPAD", "lpad"),
          Map.entry("RPAD", "rpad"),
          Map.entry("WEEK", "week"),
          Map.entry("DAY_OF_WEEK", "dayOfWeek"),
          Map.entry("DAYOFWEEK", "dayOfWeek"),
          Map.entry("REGEXP_LIKE", "regexpLike"),
          Map.entry("REGEXP_REPLACE", "regexpReplace"),
          Map.entry("REGEXP_SUBSTR", "regexpSubstr"),
          Map.entry(OWN + "BYTEA", "bytea"),
          Map.entry(OWN + "JSON_GET", "jsonGet"),
          Map.entry(OWN + "JSON_TEXT", "jsonText"),
          Map.entry(OWN + "IN_ZONE", "inZone"),
          Map.entry(OWN + "LOCAL_TIME", "localTime"));

  /// A call of one as H2 writes it, or quoted text that may look like one.
  private static final Pattern CALL =
      Pattern.compile("\"PUBLIC\"\\.\"(\\w+)\"\\(|'[^']*'|\"[^\"]*\"");

  private FunctionAliases() {}

  static void create(SessionLocal admin) {
    Database database = admin.getDatabase();
    admin.lock();
    try {
      METHODS.forEach(
          (name, method) -> {
            FunctionAlias alias =
                FunctionAlias.newInstance(
                    database.getMainSchema(),
                    database.allocateObjectId(),
                    name,
                    Functions.class.getName() + "." + method,
                    false);
            alias.setDeterministic(true);
            database.addSchemaObject(admin, alias);
          });
      admin.commit(true);
    } finally {
      admin.unlock();
    }
  }

  /// A view's query as it is stored. Earlier releases resolve the plain names to H2's functions.
  static String inView(String sql) {
    return portable(sql, false);
  }

  /// A default, a check or a generated column as it is stored. An earlier release could not open
  /// any table if one of these called a function that it lacks.
  static String inTable(String sql) {
    return portable(sql, true);
  }

  private static String portable(String sql, boolean refusesOwn) {
    return CALL.matcher(sql)
        .replaceAll(
            found -> {
              String name = found.group(1);
              if (name != null && refusesOwn && name.startsWith(OWN)) {
                throw DbException.fromUser(
                    "0A000",
                    "->, ->>, AT TIME ZONE and casts to bytea are not supported in the definition"
                        + " of a table: use them in queries and views");
              }
              return Matcher.quoteReplacement(name == null ? found.group() : name + "(");
            });
  }
}

package meridian.sql.h2;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.catalog.RoutineCatalog;
import meridian.sql.h2.correct.FrameOffset;
import meridian.sql.h2.function.DateFunctions;
import meridian.sql.h2.function.FormatFunctions;
import meridian.sql.h2.function.Functions;
import meridian.sql.h2.function.JsonFunctions;
import meridian.sql.h2.function.JsonOrder;
import meridian.sql.h2.function.Library;
import meridian.sql.h2.function.LongTexts;
import meridian.sql.h2.function.RegexFunctions;
import meridian.sql.h2.function.StoredFormats;
import meridian.sql.h2.function.TextFunctions;
import org.h2.engine.Database;
import org.h2.engine.SessionLocal;
import org.h2.message.DbException;
import org.h2.schema.FunctionAlias;

/// Registers Meridian's SQL functions with H2, and keeps them out of stored definitions.
final class FunctionAliases {
  /// @param method the class and the name of a static method
  private record Alias(String name, String method) {}

  /// The functions that replace H2's built-in functions.
  private static final List<Alias> REPLACED =
      Stream.of(
              of(
                  Functions.class,
                  "UPPER UCASE=upper LOWER LCASE=lower LPAD RPAD ASCII CHR TRANSLATE SQRT"),
              of(TextFunctions.class, "LENGTH CHAR_LENGTH=length CHARACTER_LENGTH=length"),
              of(TextFunctions.class, "SUBSTR LOCATE REPLACE"),
              of(LongTexts.class, "REPEAT"),
              of(RegexFunctions.class, "REGEXP_LIKE REGEXP_REPLACE REGEXP_SUBSTR"),
              of(DateFunctions.class, "WEEK DAY_OF_WEEK DAYOFWEEK=dayOfWeek"),
              of(FormatFunctions.class, "TO_CHAR TO_DATE TO_TIMESTAMP"))
          .flatMap(List::stream)
          .toList();

  /// The functions that H2 lacks.
  private static final List<Alias> ADDED =
      Stream.of(
              of(Functions.class, "STARTS_WITH REVERSE INITCAP SPLIT_PART MD5 ENCODE"),
              of(Functions.class, "MERIDIAN_BYTEA MERIDIAN_IS_COMPARABLE MERIDIAN_DIFFERS"),
              of(Functions.class, "MERIDIAN_FACTOR MERIDIAN_DIVISOR MERIDIAN_ROUND_EVEN"),
              of(TextFunctions.class, "STRPOS MERIDIAN_LEFT MERIDIAN_RIGHT MERIDIAN_TEXT"),
              of(
                  DateFunctions.class,
                  "MERIDIAN_WITH_OFFSET MERIDIAN_WITHOUT_OFFSET MERIDIAN_SHIFT MERIDIAN_SHIFT_CORRECTION"),
              of(DeclaredTypes.class, "MERIDIAN_DOMAIN"),
              of(SessionPlacement.class, "MERIDIAN_HOME=nameOfHome"),
              of(Library.class, "MERIDIAN_CALL MERIDIAN_ARGUMENTS"),
              of(EffectFunctions.class, EffectFunctions.ALIAS),
              of(JsonOrder.class, "MERIDIAN_JSON_ORDER=sortKey"),
              of(FrameOffset.class, FrameOffset.FUNCTION),
              of(RegexFunctions.class, "MERIDIAN_SUBSTRING"),
              of(
                  DateFunctions.class,
                  "CLOCK_TIMESTAMP DATE MAKE_DATE MERIDIAN_SECONDS MERIDIAN_IN_ZONE MERIDIAN_LOCAL_TIME"),
              of(DateFunctions.class, "MERIDIAN_EXTRACT MERIDIAN_TRUNCATION MERIDIAN_FROM_EPOCH"),
              of(
                  JsonFunctions.class,
                  "MERIDIAN_JSON MERIDIAN_JSON_EQUAL=equal MERIDIAN_JSON_GET=get MERIDIAN_JSON_TEXT=text"),
              of(
                  JsonFunctions.class,
                  "MERIDIAN_JSON_CONCAT=concat MERIDIAN_JSON_CONTAINS=contains MERIDIAN_JSON_KEY=key"),
              of(JsonFunctions.class, "JSON_TYPEOF=typeOf JSON_ARRAY_LENGTH=arrayLength"),
              of(JsonFunctions.class, "JSONB_TYPEOF=typeOf JSONB_ARRAY_LENGTH=arrayLength"))
          .flatMap(List::stream)
          .toList();

  /// The functions that only a table of format 2 may call.
  private static final List<Alias> OF_ENUMS =
      of(
          EnumFunctions.class,
          "MERIDIAN_ENUM=checked MERIDIAN_ENUM_RANK=rank MERIDIAN_ENUM_AT=at MERIDIAN_ENUM_RANGE=range");

  private static final List<Alias> OF_USERS = of(Routines.class, RoutineCatalog.CALL);

  /// The name prefix of the function variants that defaults, checks and generated columns call.
  /// Unlike the functions for queries, these variants must give the same results in every release.
  private static final String STORED = "MERIDIAN_STORED_";

  private static final List<Alias> IN_TABLES =
      Stream.of(
              of(StoredFormats.class, "TO_CHAR TO_DATE TO_TIMESTAMP"),
              of(RegexFunctions.InTables.class, "REGEXP_LIKE REGEXP_REPLACE REGEXP_SUBSTR"))
          .flatMap(List::stream)
          .map(one -> new Alias(STORED + one.name(), one.method()))
          .toList();

  /// Matches a call to a function that has a variant for table definitions, or quoted text, which
  /// must be skipped.
  private static final Pattern STORED_CALL =
      Pattern.compile(
          "\\b((?:TO_(?:CHAR|DATE|TIMESTAMP)|REGEXP_(?:LIKE|REPLACE|SUBSTR))\\()|'[^']*'|\"[^\"]*\"");

  /// Matches a call to an alias as H2 prints it, or quoted text, which must be skipped.
  private static final Pattern CALL =
      Pattern.compile("\"PUBLIC\"\\.\"(\\w+)\"\\(|'[^']*'|\"[^\"]*\"");

  /// The added functions that the definition of a table may call.
  private static final Set<String> ALLOWED_IN_TABLES =
      Set.of(
"""
STARTS_WITH REVERSE INITCAP SPLIT_PART STRPOS MD5 ENCODE MAKE_DATE CLOCK_TIMESTAMP JSON_TYPEOF
JSON_ARRAY_LENGTH MERIDIAN_CALL MERIDIAN_BYTEA MERIDIAN_SUBSTRING MERIDIAN_IN_ZONE MERIDIAN_LOCAL_TIME
MERIDIAN_JSON_GET MERIDIAN_JSON_TEXT MERIDIAN_JSON_CONCAT MERIDIAN_JSON_CONTAINS MERIDIAN_ROUND_EVEN
MERIDIAN_JSON_EQUAL MERIDIAN_JSON_KEY MERIDIAN_JSON_ORDER MERIDIAN_LEFT MERIDIAN_RIGHT MERIDIAN_SECONDS
MERIDIAN_WITH_OFFSET MERIDIAN_WITHOUT_OFFSET MERIDIAN_DOMAIN MERIDIAN_HOME"""
              .split("\\s+"));

  private FunctionAliases() {}

  /// @param names space-separated entries: `NAME=method`, or just `NAME` if the method has that
  ///   name in camel case, without the `MERIDIAN_` prefix
  private static List<Alias> of(Class<?> owner, String names) {
    var aliases = new ArrayList<Alias>();
    for (String entry : names.split(" ", -1)) {
      String[] parts = entry.split("=", -1);
      String method =
          parts.length > 1
              ? parts[1]
              : Pattern.compile("_(.)")
                  .matcher(entry.replace("MERIDIAN_", "").toLowerCase(Locale.ROOT))
                  .replaceAll(letter -> letter.group(1).toUpperCase(Locale.ROOT));
      aliases.add(new Alias(parts[0], owner.getName() + "." + method));
    }
    return aliases;
  }

  static void create(SessionLocal admin) {
    admin.lock();
    try {
      Stream.of(REPLACED, ADDED, IN_TABLES, OF_ENUMS, OF_USERS)
          .flatMap(List::stream)
          .forEach(one -> add(admin, one));
      admin.commit(true);
    } finally {
      admin.unlock();
    }
  }

  static void replaceTextCast(SessionLocal session, Class<?> owner) {
    Alias cast = of(owner, "MERIDIAN_TEXT").getFirst();
    Database database = session.getDatabase();
    database.removeSchemaObject(session, database.getMainSchema().findFunction(cast.name()));
    add(session, cast);
  }

  private static void add(SessionLocal session, Alias one) {
    Database database = session.getDatabase();
    FunctionAlias alias =
        FunctionAlias.newInstance(
            database.getMainSchema(), database.allocateObjectId(), one.name(), one.method(), false);
    // H2 must not fold a label's position into stored SQL.
    alias.setDeterministic(
        !one.name().startsWith("MERIDIAN_ENUM_")
            && !one.name().equals(EffectFunctions.ALIAS)
            && !one.name().equals(RoutineCatalog.CALL)
            && !one.name().equals("MERIDIAN_HOME")
            && !one.name().equals("CLOCK_TIMESTAMP"));
    database.addSchemaObject(session, alias);
  }

  /// Converts a view's query to its stored form, with plain function names. Stored text does not
  /// depend on the aliases.
  static String inView(String sql) {
    return portable(sql, false);
  }

  /// Converts the expression of a default, a check or a generated column to its stored form, and
  /// rejects the functions of Meridian that a table may not call.
  static String inTable(String sql) {
    return portable(sql, true);
  }

  /// Rewrites a table's stored expressions to call the function variants for table definitions.
  static String ofTable(String sql) {
    return STORED_CALL
        .matcher(sql)
        .replaceAll(found -> found.group(1) == null ? "$0" : STORED + "$0");
  }

  private static String portable(String sql, boolean refusesOwn) {
    return CALL.matcher(sql)
        .replaceAll(
            found -> {
              String name = found.group(1);
              if (FrameOffset.FUNCTION.equals(name)) {
                return "(";
              }
              if (name != null
                  && refusesOwn
                  && !ALLOWED_IN_TABLES.contains(name)
                  && ADDED.stream().anyMatch(one -> one.name().equals(name))) {
                throw DbException.fromUser(
                    "0A000",
                    (name.startsWith("MERIDIAN_")
                            ? "to_timestamp of a number, or a computed fraction of months,"
                            : name)
                        + " is not supported in the definition of a table: use it in queries and views");
              }
              return Matcher.quoteReplacement(
                  name == null ? found.group() : name.replace(STORED, "") + "(");
            });
  }
}

package meridian.gateway.pg.dialect;

import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.dialect.ConstraintNames;
import meridian.sql.routine.Report;
import meridian.sql.syntax.Conditions;

/// Translates the SQL engine's errors to PostgreSQL's.
public final class SqlStates {
  private static final int QUOTED_CHARS_MAX = 60;
  private static final Pattern FIRST_NAME = Pattern.compile("^[^\"]*+\"([^\":]++)");
  private static final Pattern NO_TABLE = Pattern.compile("Table \"([^\"]++)\" not found");
  private static final Pattern DUPLICATE =
      Pattern.compile(
          "(?s)^[^\"]*+\"(?>(.+?) on )([^(]++)(?>(\\(.*?\\)): (?=\\())(\\(.*\\)) already exists");
  private static final Pattern NUMERIC_OVERFLOW =
      Pattern.compile("Value too long for column \"([^\"]* )?NUMERIC\\([0-9, ]+\\)\": ");
  private static final Pattern DATETIME_OVERFLOW =
      Pattern.compile(
          "Cannot parse \"[A-Z ]+\" constant \"(\\d{4}-\\d\\d-\\d\\d[ T\"]|\\d\\d:\\d\\d)[0-9:.+Z\"-]*");

  private SqlStates() {}

  public static SQLException unsupported(String feature, String remedy) {
    return new SQLException(feature + " is not supported: " + remedy, "0A000");
  }

  static SQLException syntax(String message) {
    return new SQLException(message, "42601");
  }

  /// Whether an error of the gateway or the engine reaches the client as a syntax error.
  public static boolean isSyntaxError(SQLException error) {
    return Conditions.ofEngine(String.valueOf(error.getSQLState())).equals("42601");
  }

  public static SQLException syntaxAt(String token) {
    return syntax(
        "syntax error at or near \""
            + token.substring(0, Math.min(token.length(), QUOTED_CHARS_MAX))
            + '"');
  }

  /// Translates an error of the SQL engine.
  ///
  /// @param catalog the schema in which to look up the name of a violated constraint
  public static PgError of(SQLException error, Catalog catalog) {
    Report report = Report.of(error);
    String state = report.state();
    String message = report.message();
    // H2 reports a number that is too large like a long string, and 30 February like bad syntax.
    if (state.equals("22001") && NUMERIC_OVERFLOW.matcher(message).lookingAt()) {
      return new PgError("22003", "numeric field overflow", Map.of('D', message));
    }
    if (state.equals("22007") && DATETIME_OVERFLOW.matcher(message).matches()) {
      return new PgError("22008", "date/time field value out of range", Map.of('D', message));
    }
    Matcher missing = NO_TABLE.matcher(message);
    if (state.equals("42P01") && missing.lookingAt()) {
      return new PgError(state, otherCase(missing.group(1), catalog).orElse(message), Map.of());
    }
    Matcher duplicate = DUPLICATE.matcher(message);
    if (state.equals("23505") && duplicate.find()) {
      return duplicate(duplicate, catalog);
    }
    Matcher name = FIRST_NAME.matcher(message);
    if (!state.startsWith("235") || !name.find()) {
      return new PgError(state, message, Map.of());
    }
    if (state.equals("23502")) {
      return new PgError(
          state,
          "null value in column \"%s\" violates not-null constraint".formatted(name.group(1)),
          Map.of('c', name.group(1)));
    }
    for (TableDefinition table : catalog.all(TableDefinition.class)) {
      if (table.constraint(name.group(1)).isPresent()) {
        String shown = ConstraintNames.shown(table, name.group(1));
        boolean lacksParent = "23506".equals(error.getSQLState());
        String pattern =
            state.equals("23514")
                ? "new row for relation \"%s\" violates check constraint \"%s\""
                : lacksParent
                    ? "insert or update on table \"%s\" violates foreign key constraint \"%s\""
                    : "update or delete on table \"%3$s\" violates foreign key constraint \"%2$s\" on table \"%1$s\"";
        return new PgError(
            state,
            pattern.formatted(
                catalog.qualified(table.name()).name(),
                shown,
                table.constraint(name.group(1)).orElseThrow()
                        instanceof ConstraintDefinition.ForeignKey key
                    ? catalog.qualified(catalog.table(key.parent()).orElseThrow().name()).name()
                    : ""),
            fields(
                shown,
                catalog.qualified(table.name()),
                ErrorDetails.foreignKey(table, name.group(1), message, lacksParent, catalog)
                    .orElse(message.replace(name.group(1), shown))));
      }
    }
    return new PgError(state, message, Map.of());
  }

  /// Explains that a relation has the name in another letter case, if one does. The engine appends
  /// blanks to such a name, so that H2 does not find it.
  private static Optional<String> otherCase(String missing, Catalog catalog) {
    String name = missing.stripTrailing();
    return catalog
        .named(name)
        .map(Definition.Named::name)
        .filter(existing -> !existing.equals(name))
        .map(
            existing ->
                "Table \"%s\" not found; did you mean \"%s\"? Unquoted names are folded to lower case, so quote the name or rename the table"
                    .formatted(name, existing));
  }

  private static PgError duplicate(Matcher parts, Catalog catalog) {
    String name =
        catalog.named(parts.group(2)).orElse(null) instanceof TableDefinition table
            ? keyName(catalog, table, parts.group(1), parts.group(3))
            : parts.group(1);
    return new PgError(
        "23505",
        "duplicate key value violates unique constraint \"" + name + '"',
        fields(
            name,
            catalog.qualified(parts.group(2)),
            ErrorDetails.duplicate(parts.group(3), parts.group(4))));
  }

  private static Map<Character, String> fields(
      String constraint, QualifiedName table, String detail) {
    return Map.of('n', constraint, 's', table.schema(), 't', table.name(), 'D', detail);
  }

  /// Returns the name of a violated primary or unique key. The SQL engine's message identifies an
  /// unnamed key only by its kind and columns.
  private static String keyName(
      Catalog catalog, TableDefinition table, String description, String columns) {
    for (ConstraintDefinition constraint : table.constraints()) {
      if (constraint instanceof ConstraintDefinition.Unique key
          && description.equals(key.isPrimary() ? "primary key" : "unique constraint")
          && columns.equals("(" + String.join(", ", table.columnNames(key.places())) + ")")) {
        return ConstraintNames.shown(table, key.name());
      }
    }
    String stored = description.replaceFirst("^(primary key|unique constraint) ", "");
    return table.constraint(stored).isPresent()
        ? ConstraintNames.shown(table, stored)
        : catalog.qualified(stored).name();
  }
}

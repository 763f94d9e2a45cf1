package meridian.sql.catalog;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.syntax.Token;

/// Declares that the rows of a table expire at the time in one column. Clients delete them with
/// ordinary statements, so that indexes and foreign keys do not break (rule X11).
///
/// The policy is stored as a CHECK constraint that always holds, marked by its name and form. So it
/// follows renames, TRUNCATE and dumps like any constraint.
public record ExpiryPolicy(TableDefinition table, String constraint, ColumnDefinition column) {
  private static final String NAME_PREFIX = "row_expiry_";

  public static List<ExpiryPolicy> all(Catalog catalog) {
    return catalog.all(TableDefinition.class).stream()
        .flatMap(table -> of(table).stream())
        .toList();
  }

  public static Optional<ExpiryPolicy> of(TableDefinition table) {
    for (ConstraintDefinition constraint : table.constraints()) {
      if (constraint instanceof ConstraintDefinition.Check check
          && check.name().startsWith(NAME_PREFIX)) {
        for (ColumnDefinition column : table.columns()) {
          if (check.expression().equals(expression(column))) {
            return Optional.of(new ExpiryPolicy(table, check.name(), column));
          }
        }
      }
    }
    return Optional.empty();
  }

  /// The constraint that stores a new policy. Its name is unique in the schema.
  public static ConstraintDefinition.Check constraintFor(ColumnDefinition column, Catalog catalog) {
    List<TableDefinition> tables = catalog.all(TableDefinition.class);
    String name =
        Stream.iterate(1, number -> number + 1)
            .map(number -> NAME_PREFIX + number)
            .filter(free -> tables.stream().allMatch(table -> table.constraint(free).isEmpty()))
            .findFirst()
            .orElseThrow();
    return new ConstraintDefinition.Check(name, expression(column));
  }

  /// Returns the text to store for a new check. If a dump has written the check for a policy, that
  /// is the form which marks one.
  ///
  /// @param normalized the condition in the form of [StoredSql]
  public static String storedForm(TableDefinition table, String name, String normalized) {
    return table.columns().stream()
        .filter(_ -> name.startsWith(NAME_PREFIX))
        .filter(
            column ->
                normalized.matches(
                    "%1$s\\(*%2$s (?i:IS NOT DISTINCT FROM) %2$s\\)*"
                        .formatted(
                            Pattern.quote(StoredSql.MARK),
                            Pattern.quote(Token.quoted(column.name())))))
        .findFirst()
        .map(ExpiryPolicy::expression)
        .orElse(normalized);
  }

  private static String expression(ColumnDefinition column) {
    return "%1$s IS NOT DISTINCT FROM %1$s".formatted(Token.quoted(column.name()));
  }

  /// Whether a column is a TIMESTAMP WITH TIME ZONE, as an expiry column must be. Without a time
  /// zone, the deadline would depend on which process deletes the row.
  public static boolean holdsInstants(ColumnDefinition column) {
    return column.type().matches("TIMESTAMP(\\(\\d\\))? WITH TIME ZONE");
  }

  /// The columns by which expired rows are deleted: the primary key, or else the deadline.
  public List<ColumnDefinition> keyColumns() {
    return table
        .primaryKey()
        .map(key -> key.places().stream().map(table::columnAt).toList())
        .orElse(List.of(column));
  }
}

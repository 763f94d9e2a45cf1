package meridian.sql.define;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnTypeChange;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.dialect.ConstraintNames;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.Profile;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Keeps stored expressions correct when a column's type changes. They were translated for the old
/// type.
record TypeChanges(DefinitionChange change) {
  /// Returns the statements that turn a quoted default into a value of its column's old type.
  Stream<String> prerequisites() {
    return retyped()
        .flatMap(
            column ->
                column.filling() instanceof ColumnDefinition.Filling.Default(String text)
                        && text.matches("'[^']*+'")
                        && column
                            .type()
                            .matches(
                                "BOOLEAN|\\w*INT(EGER)?|REAL|DOUBLE PRECISION|(NUMERIC|DEC\\w+)[\\d(), ]*")
                    ? Stream.of(
                        "ALTER TABLE %s ALTER COLUMN %s SET DEFAULT CAST(%s AS %s)"
                            .formatted(
                                Token.quoted(change.subject()),
                                Token.quoted(column.name()),
                                text,
                                column.type()))
                    : Stream.empty());
  }

  /// Refuses a change that could alter what an expression computes. JDBC allows it, as documented,
  /// except under a materialized view, whose columns would no longer fit.
  void check(Catalog after) {
    for (ColumnDefinition old : retyped().toList()) {
      TableDefinition table = CatalogNames.table(change.before(), change.subject());
      String type = CatalogNames.column(CatalogNames.table(after, table.name()), old.name()).type();
      boolean isUnsafe =
          change.profile() == Profile.GATEWAY
              && (ColumnTypeChange.of(old.type(), type) instanceof ColumnTypeChange.Rewrite
                  || (isPadded(old) && !type.equals(old.type())));
      for (ViewDefinition view : change.before().all(ViewDefinition.class)) {
        Optional<TableDefinition> owner = MaterializedViews.owner(change.before(), view);
        if ((isUnsafe || (owner.isPresent() && !type.equals(old.type())))
            && view.tables().contains(table.number())
            && reads(view.query(), table, old)) {
          throw refusal(old, "the view " + owner.map(TableDefinition::name).orElse(view.name()));
        }
      }
      if (isUnsafe) {
        checkOwnExpressions(table, old);
      }
    }
  }

  private static void checkOwnExpressions(TableDefinition table, ColumnDefinition old) {
    for (ColumnDefinition other : table.visibleColumns()) {
      if (other.filling() instanceof ColumnDefinition.Filling.Generated(String sql)
          && reads(sql, table, old)) {
        throw refusal(old, "the generated column " + other.name());
      }
    }
    for (ConstraintDefinition.Check check : table.constraints(ConstraintDefinition.Check.class)) {
      // H2 rounds a remainder to the type of its divisor, which was chosen for the old type.
      if ((check.expression().contains("MOD(")
              || (isPadded(old) && check.expression().contains("RPAD(")))
          && reads(check.expression(), table, old)) {
        throw refusal(old, "the check " + ConstraintNames.shown(table, check.name()));
      }
    }
  }

  private static SqlError refusal(ColumnDefinition column, String user) {
    return SqlError.unsupported(
        "changing the type of column %s, which %s uses,".formatted(column.name(), user),
        "drop that first, and create it again afterwards");
  }

  private Stream<ColumnDefinition> retyped() {
    return change.bound().columns().stream()
        .filter(one -> !one.written().isNew())
        .flatMap(one -> change.oldColumn(one.written().column()).stream());
  }

  /// Whether stored SQL names a column: alone, or after its table's name or alias.
  private static boolean reads(String sql, TableDefinition table, ColumnDefinition column) {
    List<Token> tokens = Lexer.tokens("(" + sql + ")", Profile.JDBC);
    Set<String> qualifiers =
        positions(tokens, table.name())
            .map(i -> tokens.get(i + 1).category() == Token.Category.QUOTED ? i + 1 : i)
            .mapToObj(i -> tokens.get(i).value())
            .collect(Collectors.toSet());
    return positions(tokens, column.name())
        .anyMatch(
            i ->
                tokens.get(i - 1).is(".")
                    ? qualifiers.contains(tokens.get(i - 2).value())
                    : !tokens.get(i - 1).is("AS"));
  }

  private static IntStream positions(List<Token> tokens, String name) {
    return IntStream.range(0, tokens.size())
        .filter(
            i ->
                tokens.get(i).category() == Token.Category.QUOTED
                    && tokens.get(i).value().equalsIgnoreCase(name));
  }

  /// Whether a column is a CHAR(n), which stored expressions pad to its length.
  private static boolean isPadded(ColumnDefinition column) {
    return column.type().matches("CHARACTER(\\(\\d+\\))?");
  }
}

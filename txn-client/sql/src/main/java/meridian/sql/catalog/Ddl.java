package meridian.sql.catalog;

import static meridian.sql.syntax.Token.literal;
import static meridian.sql.syntax.Token.quoted;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.syntax.Token;

/// Generates the DDL statements that recreate definitions in H2.
public final class Ddl {
  private Ddl() {}

  /// Returns the CREATE SEQUENCE statement.
  public static String create(Definition.Sequence sequence) {
    return "CREATE SEQUENCE %s %s%s"
        .formatted(
            quoted(sequence.name()),
            sequence.options(),
            sequence.isOfColumn() ? " BELONGS_TO_TABLE" : "");
  }

  /// Returns a CREATE TABLE statement with only the columns, and no indexes or table constraints.
  public static String createColumns(TableDefinition table, Catalog all) {
    return createColumns(table, all, UnaryOperator.identity());
  }

  /// Returns a CREATE TABLE statement with only the columns, and applies `rewrite` to each
  /// expression.
  public static String createColumns(
      TableDefinition table, Catalog all, UnaryOperator<String> rewrite) {
    var columns = new ArrayList<String>();
    for (ColumnDefinition column : table.columns()) {
      String identity =
          column.filling() instanceof Filling.Identity(long number, boolean isAlways)
              ? " SEQUENCE " + quoted(((Definition.Sequence) all.get(number)).name())
              : "";
      columns.add(column(column, identity, rewrite));
    }
    return "CREATE TABLE " + quoted(table.name()) + "(" + String.join(", ", columns) + ")";
  }

  private static String column(
      ColumnDefinition column, String identity, UnaryOperator<String> rewrite) {
    String filling =
        switch (column.filling()) {
          case Filling.Nothing nothing -> "";
          case Filling.Default(String expression) -> " DEFAULT " + rewrite.apply(expression);
          case Filling.Generated(String expression) ->
              " GENERATED ALWAYS AS (" + rewrite.apply(expression) + ")";
          case Filling.Identity(long sequence, boolean isAlways) ->
              " GENERATED " + (isAlways ? "ALWAYS" : "BY DEFAULT") + " AS IDENTITY" + identity;
        };
    return quoted(column.name())
        + " "
        + column.type()
        + (SchemaChangeGuards.isGuard(column.name()) ? " INVISIBLE" : "")
        + filling
        + column.onUpdate().map(rewrite).map(expression -> " ON UPDATE " + expression).orElse("")
        + (column.comment().isEmpty() ? "" : " COMMENT " + literal(column.comment()))
        + (column.isNullable() ? "" : " NOT NULL");
  }

  /// Returns a CREATE VIEW statement that succeeds even if table changes have made the view
  /// invalid.
  public static String create(ViewDefinition view) {
    return "CREATE FORCE VIEW %s(%s) AS %s"
        .formatted(quoted(view.name()), names(view.columns()), view.query());
  }

  /// Returns the statement that replaces the query of an existing view.
  public static String replace(ViewDefinition view, String query) {
    return "CREATE OR REPLACE FORCE VIEW %s(%s) AS %s"
        .formatted(quoted(view.name()), names(view.columns()), query);
  }

  /// Returns the statement that adds a CHECK constraint without validating existing rows.
  public static String add(TableDefinition table, ConstraintDefinition.Check check) {
    return "ALTER TABLE main.%s ADD CONSTRAINT %s CHECK (%s) NOCHECK"
        .formatted(quoted(table.name()), quoted(check.name()), check.expression());
  }

  static String names(List<String> names) {
    return names.stream().map(Token::quoted).collect(Collectors.joining(", "));
  }
}

package meridian.sql.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import meridian.sql.catalog.ColumnDefinition.Filling;

/// The SQL that definitions come from, as H2 takes it.
public final class Ddl {
  private Ddl() {}

  /// A name in SQL, whatever characters it has.
  public static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /// A text in SQL.
  public static String literal(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  /// Makes a sequence.
  public static String create(Definition.Sequence sequence) {
    return "CREATE SEQUENCE %s START WITH %d INCREMENT BY %d MINVALUE %d MAXVALUE %d%s"
        .formatted(
            quoted(sequence.name()),
            sequence.first(),
            sequence.step(),
            sequence.least(),
            sequence.most(),
            sequence.isOfColumn() ? " BELONGS_TO_TABLE" : "");
  }

  /// Makes a table with its columns, and without anything else.
  public static String createColumns(TableDefinition table, Catalog all) {
    return createColumns(table, all, UnaryOperator.identity());
  }

  /// The same with each expression rewritten.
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
        + (Guards.isGuard(column.name()) ? " INVISIBLE" : "")
        + filling
        + column.onUpdate().map(rewrite).map(expression -> " ON UPDATE " + expression).orElse("")
        + (column.comment().isEmpty() ? "" : " COMMENT " + literal(column.comment()))
        + (column.isNullable() ? "" : " NOT NULL");
  }

  /// Makes a view, even one whose tables have changed so that it cannot be read any more.
  public static String create(ViewDefinition view) {
    return "CREATE FORCE VIEW %s(%s) AS %s"
        .formatted(quoted(view.name()), names(view.columns()), view.query());
  }

  /// Makes a view anew that is there, with another query.
  public static String replace(ViewDefinition view, String query) {
    return "CREATE OR REPLACE FORCE VIEW %s(%s) AS %s"
        .formatted(quoted(view.name()), names(view.columns()), query);
  }

  /// Adds a constraint that needs no index.
  public static String add(TableDefinition table, ConstraintDefinition.Check check) {
    return "ALTER TABLE %s ADD CONSTRAINT %s CHECK (%s) NOCHECK"
        .formatted(quoted(table.name()), quoted(check.name()), check.expression());
  }

  static String names(List<String> names) {
    return names.stream().map(Ddl::quoted).collect(Collectors.joining(", "));
  }
}

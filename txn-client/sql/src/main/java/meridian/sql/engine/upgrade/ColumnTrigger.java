package meridian.sql.engine.upgrade;

import static meridian.sql.syntax.Identifiers.quoteIdent;

import java.util.List;
import java.util.stream.Collectors;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.syntax.Token;

/// Writes the triggers that set a column in a way for which only earlier releases had a syntax.
///
/// @param columns the table's columns that are not generated
/// @param value an expression in PostgreSQL's dialect
public record ColumnTrigger(
    QualifiedName table, List<String> columns, String column, String value) {
  public static ColumnTrigger of(
      Names names, TableDefinition table, ColumnDefinition column, String value) {
    List<String> writable =
        table.visibleColumns().stream()
            .filter(one -> !(one.filling() instanceof ColumnDefinition.Filling.Generated))
            .map(ColumnDefinition::name)
            .toList();
    return new ColumnTrigger(names.of(table), writable, column.name(), value);
  }

  /// Replaces ON UPDATE, which sets the column if an update changes only others.
  public List<String> onUpdate() {
    return statements(
        "on_update",
        "UPDATE",
        "IF %s = %s AND %s <> %s THEN NEW.%s := %s; END IF"
            .formatted(
                row("NEW", List.of(column)),
                row("OLD", List.of(column)),
                row("NEW", columns),
                row("OLD", columns),
                quoteIdent(column),
                value));
  }

  public static boolean isImmutable(Scalar value) {
    return !value.contains(
        part ->
            part instanceof Scalar.Call call
                && call.function().volatility() != Overload.Volatility.IMMUTABLE
                && !call.is(Forms.CHECK));
  }

  /// Replaces a generated value that is not immutable.
  public List<String> generated() {
    String fields =
        columns.stream().map(one -> "NEW." + quoteIdent(one)).collect(Collectors.joining(", "));
    return statements(
        "generated",
        "INSERT OR UPDATE",
        "NEW.%s := (SELECT %s FROM (SELECT %s) fields %s)"
            .formatted(quoteIdent(column), value, fields, DumpedText.list(columns)));
  }

  private List<String> statements(String suffix, String events, String action) {
    String name = column + "_" + suffix;
    String function = new QualifiedName(table.schema(), table.name() + "_" + name).sql();
    return List.of(
        "CREATE FUNCTION %s() RETURNS trigger LANGUAGE plpgsql AS %s"
            .formatted(function, Token.literal("BEGIN " + action + "; RETURN NEW; END")),
        "CREATE TRIGGER %s BEFORE %s ON %s FOR EACH ROW EXECUTE FUNCTION %s()"
            .formatted(quoteIdent(name), events, table.sql(), function));
  }

  /// Rows are compared as texts, since not every type has an equality.
  private static String row(String record, List<String> columns) {
    return columns.stream()
        .map(column -> record + "." + quoteIdent(column))
        .collect(Collectors.joining(", ", "ROW(", ")::text"));
  }
}

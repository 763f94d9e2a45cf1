package meridian.shell.sql;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.TableDefinition;

/// An INSERT of a dump whose values are all literals, so that a [RowLoader] can take its rows.
record LiteralInsert(
    TableDefinition table, List<ColumnDefinition> columns, List<List<Optional<String>>> rows) {
  private static final Pattern INSERT =
      MaskedStatement.pattern(
          "INSERT INTO (<name>) ?(?:\\(([^()]*)\\) ?)?(?:OVERRIDING SYSTEM VALUE )?VALUES ?(\\(.*\\))");

  /// Looks up a table's definition by name.
  interface Tables {
    Optional<TableDefinition> named(String name) throws SQLException;
  }

  /// Parses an INSERT of literals. Returns empty for any other statement, and for an invalid one,
  /// whose error the engine then reports.
  static Optional<LiteralInsert> of(DumpDialect source, MaskedStatement statement, Tables tables)
      throws SQLException {
    Matcher insert = INSERT.matcher(source.unqualified(statement));
    Optional<TableDefinition> table =
        insert.matches() ? tables.named(statement.value(insert.group(1))) : Optional.empty();
    if (table.isEmpty()) {
      return Optional.empty();
    }
    var rows = new ArrayList<List<Optional<String>>>();
    List<ColumnDefinition> named = List.of();
    for (String row : MaskedStatement.split(insert.group(3))) {
      if (!row.startsWith("(") || !row.endsWith(")")) {
        return Optional.empty();
      }
      List<String> literals = MaskedStatement.split(row.substring(1, row.length() - 1));
      if (rows.isEmpty()) {
        named =
            insert.group(2) == null
                ? implied(table.get(), literals.size())
                : MetaCommands.columns(table.get(), statement, insert.group(2));
      }
      Optional<List<Optional<String>>> fields = fields(source, statement, named, literals);
      if (fields.isEmpty()) {
        return Optional.empty();
      }
      rows.add(fields.get());
    }
    List<ColumnDefinition> written = CsvColumnMapping.writable(named);
    return Optional.of(new LiteralInsert(table.get(), written, rows))
        .filter(any -> !written.isEmpty());
  }

  /// Returns the columns of an INSERT without a column list. For a generated column, PostgreSQL
  /// dumps DEFAULT and SQLite omits the value.
  private static List<ColumnDefinition> implied(TableDefinition table, int values) {
    List<ColumnDefinition> all = table.columns();
    return values == all.size() ? all : CsvColumnMapping.writable(all);
  }

  private static Optional<List<Optional<String>>> fields(
      DumpDialect source,
      MaskedStatement statement,
      List<ColumnDefinition> columns,
      List<String> literals) {
    if (literals.size() != columns.size()) {
      return Optional.empty();
    }
    var fields = new ArrayList<Optional<String>>();
    for (int i = 0; i < literals.size(); i++) {
      String literal = literals.get(i);
      if (CsvColumnMapping.isGenerated(columns.get(i))) {
        if (!literal.equalsIgnoreCase("DEFAULT")) {
          return Optional.empty();
        }
      } else if (literal.equalsIgnoreCase("NULL")) {
        fields.add(Optional.empty());
      } else {
        Optional<String> field =
            source.field(statement, literal, FieldConverter.Kind.of(columns.get(i)));
        if (field.isEmpty()) {
          return Optional.empty();
        }
        fields.add(field);
      }
    }
    return Optional.of(fields);
  }
}

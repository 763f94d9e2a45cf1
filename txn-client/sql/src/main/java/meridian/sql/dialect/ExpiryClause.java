package meridian.sql.dialect;

import java.sql.SQLException;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Ddl;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.SearchPath;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.Token;

/// Translates `ALTER TABLE t SET EXPIRY (column)` and `ALTER TABLE t DROP EXPIRY POLICY` to changes
/// of the constraint that stores an [ExpiryPolicy].
public final class ExpiryClause {
  private ExpiryClause() {}

  public static String translate(Statement.Expiry statement, SearchPath path) throws SQLException {
    String name = path.relation(statement.table());
    if (!(path.catalog().named(name).orElse(null) instanceof TableDefinition table)) {
      throw new SQLException("there is no table " + name, "42S02");
    }
    return statement.column().isEmpty()
        ? drop(table)
        : set(table, statement.column().get(), path.catalog());
  }

  private static String set(TableDefinition table, String name, Catalog catalog)
      throws SQLException {
    ColumnDefinition column =
        table
            .columnNamed(name)
            .orElseThrow(() -> new SQLException(table.name() + " has no column " + name, "42S22"));
    if (!ExpiryPolicy.holdsInstants(column)) {
      throw new SQLException(
          "the expiry column %s has type %s: use TIMESTAMP WITH TIME ZONE"
              .formatted(name, column.type()),
          "42804");
    }
    if (table.indexes().stream()
        .noneMatch(
            index ->
                index.isFilled()
                    && index.computed().isEmpty()
                    && index.places().indexOf(column.place()) == 0)) {
      throw new SQLException(
          "row expiry needs an index: run CREATE INDEX ON %s (%s) first"
              .formatted(table.name(), name),
          "55000");
    }
    if (ExpiryPolicy.of(table).isPresent()) {
      throw new SQLException(
          "%1$s already has an expiry policy: run ALTER TABLE %1$s DROP EXPIRY POLICY first"
              .formatted(table.name()),
          "42710");
    }
    return Ddl.add(table, ExpiryPolicy.constraintFor(column, catalog));
  }

  private static String drop(TableDefinition table) throws SQLException {
    ExpiryPolicy policy =
        ExpiryPolicy.of(table)
            .orElseThrow(() -> new SQLException(table.name() + " has no expiry policy", "42704"));
    return "ALTER TABLE main.%s DROP CONSTRAINT %s"
        .formatted(Token.quoted(table.name()), Token.quoted(policy.constraint()));
  }
}

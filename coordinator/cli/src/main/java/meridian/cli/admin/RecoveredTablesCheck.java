package meridian.cli.admin;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.directory.RecoveryFinding;
import meridian.jdbc.MeridianDriver;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.CatalogFence;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.StoredTexts;
import meridian.sql.engine.upgrade.Upgrade;
import meridian.sql.syntax.Token;

/// Advances sequences beyond the values in their columns, and runs `CHECK TABLE` on every table.
final class RecoveredTablesCheck {
  /// A default that is only a call of `nextval`, perhaps with parentheses and casts.
  private static final Pattern NEXT_VALUE =
      Pattern.compile(
          "(?i)/\\*5\\*/[ (]*(pg_catalog\\.)?nextval ?\\('([^']|'')*'[ )]*(::[\\w )]+)*");

  private final Database database;
  private final PrintWriter progress;
  private final List<RecoveryFinding> findings = new ArrayList<>();

  /// What follows a table's name, to tell the database that is being checked.
  private String suffix = "";

  RecoveredTablesCheck(Database database, PrintWriter progress) {
    this.database = database;
    this.progress = progress;
  }

  List<RecoveryFinding> run() throws SQLException {
    for (var named : database.read(ReadOptions.STRICT, Databases::all).entrySet()) {
      DatabaseId id = named.getValue();
      suffix = id.isDefault() ? "" : " of database " + named.getKey();
      check(id);
    }
    return findings;
  }

  private void check(DatabaseId id) throws SQLException {
    Catalog catalog = new Upgrade(database.read(ReadOptions.STRICT, id::catalog)).catalog();
    if (catalog.version() > 0 && !catalog.isOfOtherEpoch(Catalog.EMPTY)) {
      CatalogFence.raiseOverCopy(database);
    }
    List<TableDefinition> tables = catalog.all(TableDefinition.class);
    if (tables.isEmpty()) {
      return;
    }
    try (Connection connection = MeridianDriver.connect(database, id);
        Statement sql = connection.createStatement()) {
      for (TableDefinition table : tables) {
        progress.println("checking table " + table.name() + suffix);
        try {
          advanceSequences(sql, catalog, table);
          check(sql, catalog.qualified(table.name()));
        } catch (SQLException failure) {
          findings.add(
              new RecoveryFinding(
                  "unchecked", table.name() + suffix, String.valueOf(failure.getMessage())));
        }
      }
    }
  }

  private void advanceSequences(Statement sql, Catalog catalog, TableDefinition table)
      throws SQLException {
    for (ColumnDefinition column : table.columns()) {
      for (Definition.Sequence sequence : catalog.all(Definition.Sequence.class)) {
        if (fills(sequence, column)) {
          advance(sql, sequence, catalog.qualified(table.name()), column);
        }
      }
    }
  }

  private static boolean fills(Definition.Sequence sequence, ColumnDefinition column) {
    return switch (column.filling()) {
      case Filling.Identity identity -> identity.sequence() == sequence.number();
      case Filling.Default(String expression) ->
          NEXT_VALUE.matcher(expression).matches()
              && StoredTexts.objects(expression).contains(sequence.number());
      case Filling.Nothing _, Filling.Generated _ -> false;
    };
  }

  private void advance(
      Statement sql, Definition.Sequence sequence, QualifiedName table, ColumnDefinition column)
      throws SQLException {
    String query =
        "SELECT %s(%s) FROM %s"
            .formatted(
                sequence.step() > 0 ? "max" : "min", Token.quoted(column.name()), table.sql());
    try (ResultSet result = sql.executeQuery(query)) {
      if (result.next()
          && result.getObject(1) instanceof Number used
          && used.longValue() >= sequence.least()
          && used.longValue() <= sequence.most()
          && CatalogFence.advancePast(database, sequence, used.longValue())) {
        findings.add(
            new RecoveryFinding(
                "advanced",
                table.stored() + "." + column.name() + suffix,
                "its sequence continues after " + used));
      }
    }
  }

  private void check(Statement sql, QualifiedName table) throws SQLException {
    try (ResultSet result = sql.executeQuery("CHECK TABLE " + table.sql())) {
      while (result.next()) {
        String finding = result.getString(2);
        findings.add(
            new RecoveryFinding(
                finding.matches("\\d+ rows, all well") ? "checked" : "damaged",
                result.getString(1) + suffix,
                finding));
      }
    }
  }
}

package meridian.frameworks;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.TreeSet;
import liquibase.database.Database;
import liquibase.exception.UnexpectedLiquibaseException;
import liquibase.exception.ValidationErrors;
import liquibase.sql.Sql;
import liquibase.sql.UnparsedSql;
import liquibase.sqlgenerator.SqlGeneratorChain;
import liquibase.sqlgenerator.core.AbstractSqlGenerator;
import liquibase.sqlgenerator.core.InsertGenerator;
import liquibase.statement.core.InsertOrUpdateStatement;
import liquibase.statement.core.InsertStatement;
import liquibase.structure.core.Column;

/// Writes a row of `loadUpdateData` as a MERGE. Liquibase's block for PostgreSQL misses the row if
/// `primaryKey` spells a column in another case, and breaks if a value contains `$$`.
public final class LiquibaseUpsert extends AbstractSqlGenerator<InsertOrUpdateStatement> {
  public LiquibaseUpsert() {}

  @Override
  public int getPriority() {
    return PRIORITY_DATABASE + 1; // above the generator for PostgreSQL
  }

  @Override
  public boolean supports(InsertOrUpdateStatement row, Database database) {
    return database instanceof LiquibaseDatabase;
  }

  @Override
  public ValidationErrors validate(
      InsertOrUpdateStatement row,
      Database database,
      SqlGeneratorChain<InsertOrUpdateStatement> chain) {
    return chain.validate(row, database);
  }

  @Override
  public Sql[] generateSql(
      InsertOrUpdateStatement row,
      Database database,
      SqlGeneratorChain<InsertOrUpdateStatement> chain) {
    var inserted = new LinkedHashMap<String, String>();
    var matches = new LinkedHashMap<String, String>();
    var updates = new ArrayList<String>();
    Set<String> keys = keys(row);
    for (String column : row.getColumnValues().keySet()) {
      String name = database.escapeObjectName(column, Column.class);
      String value = value(row, column, database);
      inserted.put(name, value);
      if (keys.remove(column.strip())) {
        boolean isNull = value.equals("NULL");
        matches.put(name, name + (isNull ? " IS " : " = ") + value);
      } else if (row.getAllowColumnUpdate(column)) {
        updates.add(name + " = " + value);
      }
    }
    if (!keys.isEmpty()) {
      throw new UnexpectedLiquibaseException("the file lacks columns of primaryKey: " + keys);
    }
    String table =
        database.escapeTableName(row.getCatalogName(), row.getSchemaName(), row.getTableName());
    String columns = String.join(", ", inserted.keySet());
    String values = String.join(", ", inserted.values());
    String actions = "";
    if (!updates.isEmpty()) {
      actions += " WHEN MATCHED THEN UPDATE SET " + String.join(", ", updates);
    }
    if (!row.getOnlyUpdate()) {
      actions += " WHEN NOT MATCHED THEN INSERT (%s) VALUES (%s)".formatted(columns, values);
    }
    if (actions.isEmpty()) {
      return new Sql[0];
    }
    return sql(
        "MERGE INTO %s USING (SELECT 1 AS meridian_row) meridian_row ON %s%s"
            .formatted(table, String.join(" AND ", matches.values()), actions));
  }

  private static Sql[] sql(String text) {
    return new Sql[] {new UnparsedSql(text)};
  }

  private static Set<String> keys(InsertOrUpdateStatement row) {
    var keys = new TreeSet<String>(String.CASE_INSENSITIVE_ORDER);
    for (String key : row.getPrimaryKey().split(",", -1)) {
      keys.add(key.strip().replace("\"", ""));
    }
    return keys;
  }

  /// Formats a value as Liquibase does in an INSERT.
  private static String value(InsertStatement row, String column, Database database) {
    var single = new InsertStatement(row.getCatalogName(), row.getSchemaName(), row.getTableName());
    single.addColumnValue(column, row.getColumnValue(column));
    var parenthesized = new StringBuilder();
    new InsertGenerator().generateValues(parenthesized, single, database);
    return parenthesized.substring(1, parenthesized.length() - 1);
  }
}

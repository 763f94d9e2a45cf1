package meridian.sql.h2.correct;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import meridian.sql.h2.internals.H2Field;
import org.h2.engine.Database;
import org.h2.engine.SessionLocal;
import org.h2.schema.MetaSchema;
import org.h2.schema.Schema;
import org.h2.table.Table;
import org.jspecify.annotations.Nullable;

/// An `information_schema` that does not list the tables which PostgreSQL lacks. They can still be
/// queried, but a search for an application's table `users` or `settings` does not find them.
public final class SystemTables extends MetaSchema {
  private static final H2Field<Map<String, Schema>> SCHEMAS = H2Field.of(Database.class, "schemas");

  private static final Set<String> UNLISTED =
      Set.of(
          "CONSTANTS",
          "ENUM_VALUES",
          "FIELDS",
          "INDEXES",
          "INDEX_COLUMNS",
          "IN_DOUBT",
          "LOCKS",
          "QUERY_STATISTICS",
          "RIGHTS",
          "ROLES",
          "SESSIONS",
          "SESSION_STATE",
          "SETTINGS",
          "SYNONYMS",
          "USERS");

  private final Schema original;
  private final Map<String, Table> tables;

  private SystemTables(Database database, Schema original) {
    super(database, original.getId(), original.getName(), database.getSystemUser());
    this.original = original;
    this.tables = database.newStringMap();
  }

  public static void install(Database database) {
    var schema = new SystemTables(database, database.getSchema("INFORMATION_SCHEMA"));
    SCHEMAS.get(database).put(schema.getName(), schema);
  }

  /// Returns the system tables by name, or none for a null session, which H2 passes when it wants
  /// none.
  @Override
  protected Map<String, Table> getMap(@Nullable SessionLocal session) {
    if (session == null) {
      return Map.of();
    }
    original.getAllTablesAndViews(session).forEach(table -> tables.put(table.getName(), table));
    return tables;
  }

  @Override
  public Collection<Table> getAllTablesAndViews(@Nullable SessionLocal session) {
    return original.getAllTablesAndViews(session).stream().filter(SystemTables::isListed).toList();
  }

  /// Looks up a table, unless it is unlisted. H2's metadata listings call this for a condition on
  /// `table_name`; the parser does not, so unlisted tables can still be queried.
  @Override
  public @Nullable Table getTableOrViewByName(SessionLocal session, String name) {
    Table table = original.getTableOrViewByName(session, name);
    return table != null && isListed(table) ? table : null;
  }

  private static boolean isListed(Table table) {
    return !UNLISTED.contains(table.getName());
  }
}

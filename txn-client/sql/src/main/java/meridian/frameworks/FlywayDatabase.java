package meridian.frameworks;

import java.sql.SQLException;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.configuration.Configuration;
import org.flywaydb.core.internal.database.base.Connection;
import org.flywaydb.core.internal.database.base.Database;
import org.flywaydb.core.internal.database.base.Schema;
import org.flywaydb.core.internal.database.base.Table;
import org.flywaydb.core.internal.jdbc.JdbcConnectionFactory;
import org.flywaydb.core.internal.jdbc.JdbcTemplate;
import org.flywaydb.core.internal.jdbc.StatementInterceptor;

/// Adapts Meridian to Flyway. Meridian has no table locks, so a migration and its row in the
/// history table are one transaction: of two processes that run the same migration, only one
/// commits.
@SuppressWarnings("rawtypes") // Flyway's own signatures have raw types.
final class FlywayDatabase extends Database<FlywayDatabase.Session> {
  FlywayDatabase(
      Configuration configuration,
      JdbcConnectionFactory connections,
      StatementInterceptor interceptor) {
    super(configuration, connections, interceptor);
  }

  @Override
  protected Session doGetConnection(java.sql.Connection connection) {
    return new Session(this, connection);
  }

  @Override
  public void ensureSupported(Configuration configuration) {}

  @Override
  public boolean supportsDdlTransactions() {
    return true;
  }

  @Override
  public boolean useSingleConnection() {
    return true;
  }

  @Override
  public String getBooleanTrue() {
    return "TRUE";
  }

  @Override
  public String getBooleanFalse() {
    return "FALSE";
  }

  @Override
  public boolean catalogIsSchema() {
    return false;
  }

  @Override
  public String getRawCreateScript(Table table, boolean baseline) {
    String columns =
        """
        installed_rank INT PRIMARY KEY, version VARCHAR(50), description VARCHAR(200) NOT NULL,
        type VARCHAR(20) NOT NULL, script VARCHAR(1000) NOT NULL, checksum INT,
        installed_by VARCHAR(100) NOT NULL, installed_on TIMESTAMP DEFAULT LOCALTIMESTAMP NOT NULL,
        execution_time INT NOT NULL, success BOOLEAN NOT NULL\
        """;
    return "CREATE TABLE "
        + table
        + " ("
        + columns
        + ");\n"
        + (baseline ? getBaselineStatement(table) + ";\n" : "");
  }

  static final class Session extends Connection<FlywayDatabase> {
    Session(FlywayDatabase database, java.sql.Connection connection) {
      super(database, connection);
    }

    @Override
    protected String getCurrentSchemaNameOrSearchPath() throws SQLException {
      return jdbcTemplate.queryForString("SHOW search_path");
    }

    @Override
    protected Schema doGetCurrentSchema() throws SQLException {
      return getSchema(jdbcTemplate.queryForString("SELECT coalesce(current_schema(), 'public')"));
    }

    /// Puts the schema before those of the original search path.
    @Override
    public void changeCurrentSchemaTo(Schema schema) {
      try {
        doChangeCurrentSchemaOrSearchPathTo(
            schema
                + (originalSchemaNameOrSearchPath.isBlank() ? "" : ", ")
                + originalSchemaNameOrSearchPath);
      } catch (SQLException failed) {
        throw new FlywayException("cannot change to the schema " + schema, failed);
      }
    }

    @Override
    protected void doChangeCurrentSchemaOrSearchPathTo(String path) throws SQLException {
      jdbcTemplate.queryForString("SELECT set_config('search_path', ?, false)", path);
    }

    @Override
    public Schema getSchema(String name) {
      return new OneSchema(jdbcTemplate, database, name);
    }
  }

  private static final class OneSchema extends Schema<FlywayDatabase, OneTable> {
    OneSchema(JdbcTemplate jdbc, FlywayDatabase database, String name) {
      super(jdbc, database, name);
    }

    @Override
    protected boolean doExists() throws SQLException {
      return jdbcTemplate.queryForBoolean(
          "SELECT EXISTS (SELECT FROM pg_namespace WHERE nspname = ?)", name);
    }

    @Override
    protected boolean doEmpty() throws SQLException {
      return jdbcTemplate.queryForBoolean(
          "SELECT NOT EXISTS (SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"
              + " WHERE nspname = ?)",
          name);
    }

    @Override
    protected void doCreate() throws SQLException {
      jdbcTemplate.execute("CREATE SCHEMA IF NOT EXISTS " + this);
    }

    @Override
    protected void doDrop() throws SQLException {
      jdbcTemplate.execute("DROP SCHEMA " + this + " CASCADE");
    }

    @Override
    protected void doClean() throws SQLException {
      doDrop();
      doCreate();
    }

    @Override
    protected OneTable[] doAllTables() throws SQLException {
      return jdbcTemplate
          .queryForStringList("SELECT tablename FROM pg_tables WHERE schemaname = ?", name)
          .stream()
          .map(this::getTable)
          .toArray(OneTable[]::new);
    }

    @Override
    public OneTable getTable(String table) {
      return new OneTable(jdbcTemplate, database, this, table);
    }
  }

  private static final class OneTable extends Table<FlywayDatabase, OneSchema> {
    OneTable(JdbcTemplate jdbc, FlywayDatabase database, OneSchema schema, String name) {
      super(jdbc, database, schema, name);
    }

    @Override
    protected boolean doExists() throws SQLException {
      return jdbcTemplate.queryForBoolean(
          "SELECT EXISTS (SELECT FROM pg_tables WHERE schemaname = ? AND tablename = ?)",
          schema.getName(),
          name);
    }

    /// Reads the whole table, since row locks alone would not cover a new row. The commit validates
    /// this read, and fails if another process has changed the table. A federation has no row
    /// locks.
    @Override
    protected void doLock() throws SQLException {
      var store = jdbcTemplate.getConnection().unwrap(meridian.client.Database.class);
      boolean isFederation = store.stateless().organization() != 0;
      jdbcTemplate.execute("SELECT * FROM " + this + (isFederation ? "" : " FOR UPDATE"));
    }

    @Override
    protected void doDrop() throws SQLException {
      jdbcTemplate.execute("DROP TABLE " + this + " CASCADE");
    }
  }
}

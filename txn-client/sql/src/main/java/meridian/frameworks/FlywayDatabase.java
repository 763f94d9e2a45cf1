package meridian.frameworks;

import java.sql.SQLException;
import java.util.List;
import meridian.sql.SqlSession;
import meridian.sql.h2.Engine;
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
    protected String getCurrentSchemaNameOrSearchPath() {
      return Engine.SCHEMA;
    }

    @Override
    public Schema getSchema(String name) {
      return new OnlySchema(jdbcTemplate, database, name);
    }
  }

  private static final class OnlySchema extends Schema<FlywayDatabase, OneTable> {
    OnlySchema(JdbcTemplate jdbc, FlywayDatabase database, String name) {
      super(jdbc, database, name);
    }

    @Override
    protected boolean doExists() {
      return name.equals(Engine.SCHEMA);
    }

    @Override
    protected boolean doEmpty() throws SQLException {
      return tables("%").isEmpty() && sequences().isEmpty();
    }

    @Override
    protected void doCreate() throws SQLException {
      throw new SQLException("Meridian has only the schema " + Engine.SCHEMA, "0A000");
    }

    @Override
    protected void doDrop() throws SQLException {
      doClean();
    }

    @Override
    protected void doClean() throws SQLException {
      for (String view : tables("VIEW")) {
        jdbcTemplate.execute("DROP VIEW IF EXISTS " + database.quote(view) + " CASCADE");
      }
      for (OneTable table : doAllTables()) {
        table.drop();
      }
      for (String sequence : sequences()) {
        jdbcTemplate.execute("DROP SEQUENCE " + database.quote(sequence));
      }
    }

    @Override
    protected OneTable[] doAllTables() throws SQLException {
      return tables("BASE TABLE").stream().map(this::getTable).toArray(OneTable[]::new);
    }

    @Override
    public OneTable getTable(String table) {
      return new OneTable(jdbcTemplate, database, this, table);
    }

    private List<String> tables(String type) throws SQLException {
      return jdbcTemplate.queryForStringList(
          "SELECT table_name FROM information_schema.tables WHERE table_schema = ? AND table_type LIKE ?",
          name,
          type);
    }

    private List<String> sequences() throws SQLException {
      return jdbcTemplate.queryForStringList(
          "SELECT sequence_name FROM information_schema.sequences WHERE sequence_schema = ?", name);
    }
  }

  private static final class OneTable extends Table<FlywayDatabase, OnlySchema> {
    OneTable(JdbcTemplate jdbc, FlywayDatabase database, OnlySchema schema, String name) {
      super(jdbc, database, schema, name);
    }

    @Override
    protected boolean doExists() throws SQLException {
      return exists(null, schema, name);
    }

    /// Reads the whole table, since row locks alone would not cover a new row. The commit validates
    /// this read, and fails if another process has changed the table. A federation has no row
    /// locks.
    @Override
    protected void doLock() throws SQLException {
      var store = jdbcTemplate.getConnection().unwrap(SqlSession.class).database();
      boolean isFederation = store.stateless().organization() != 0;
      jdbcTemplate.execute("SELECT * FROM " + this + (isFederation ? "" : " FOR UPDATE"));
    }

    @Override
    protected void doDrop() throws SQLException {
      jdbcTemplate.execute("DROP TABLE " + this + " CASCADE");
    }
  }
}

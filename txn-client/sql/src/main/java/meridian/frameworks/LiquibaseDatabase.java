package meridian.frameworks;

import liquibase.CatalogAndSchema;
import liquibase.database.DatabaseConnection;
import liquibase.database.core.H2Database;
import liquibase.exception.DatabaseException;
import liquibase.structure.DatabaseObject;
import meridian.jdbc.MeridianDriver;
import meridian.sql.h2.Engine;
import org.jspecify.annotations.Nullable;

/// H2's adapter, with names that keep their letter case and the one schema that there is.
public final class LiquibaseDatabase extends H2Database {
  public LiquibaseDatabase() {}

  @Override
  public String getShortName() {
    return "meridian";
  }

  @Override
  protected String getDefaultDatabaseProductName() {
    return "Meridian";
  }

  @Override
  public boolean isCorrectDatabaseImplementation(DatabaseConnection connection)
      throws DatabaseException {
    return getDefaultDatabaseProductName().equals(connection.getDatabaseProductName());
  }

  @Override
  public @Nullable String getDefaultDriver(String url) {
    return url.startsWith("jdbc:meridian:") ? MeridianDriver.class.getName() : null;
  }

  /// Liquibase chooses H2's syntax by this.
  @Override
  public int getDatabaseMajorVersion() {
    return 2;
  }

  @Override
  public int getDatabaseMinorVersion() {
    return 5;
  }

  @Override
  protected String getConnectionSchemaName() {
    return Engine.SCHEMA;
  }

  @Override
  public boolean supportsDDLInTransaction() {
    return true;
  }

  @Override
  public CatalogAndSchema.CatalogAndSchemaCase getSchemaAndCatalogCase() {
    return CatalogAndSchema.CatalogAndSchemaCase.ORIGINAL_CASE;
  }

  @Override
  public String correctObjectName(String name, Class<? extends DatabaseObject> type) {
    return name;
  }
}

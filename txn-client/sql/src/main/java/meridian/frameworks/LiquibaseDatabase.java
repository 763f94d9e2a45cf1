package meridian.frameworks;

import liquibase.database.DatabaseConnection;
import liquibase.database.core.PostgresDatabase;
import liquibase.exception.DatabaseException;
import meridian.jdbc.MeridianDriver;
import org.jspecify.annotations.Nullable;

/// Makes Liquibase treat Meridian as PostgreSQL 15, under the `dbms` name `meridian`.
public final class LiquibaseDatabase extends PostgresDatabase {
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

  /// Returns PostgreSQL's major version, which Liquibase uses to choose the syntax.
  @Override
  public int getDatabaseMajorVersion() {
    return 15;
  }

  @Override
  public int getDatabaseMinorVersion() {
    return 0;
  }

  /// Returns false, so that a name such as `OrderLine` is not quoted. Existing changelogs and their
  /// applications refer to it without quotes.
  @Override
  protected boolean hasMixedCase(String name) {
    return false;
  }
}

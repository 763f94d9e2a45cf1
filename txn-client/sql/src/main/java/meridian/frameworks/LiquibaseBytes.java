package meridian.frameworks;

import liquibase.database.Database;
import liquibase.datatype.DataTypeInfo;
import liquibase.datatype.DatabaseDataType;
import liquibase.datatype.LiquibaseDataType;
import liquibase.datatype.core.BlobType;

/// Makes Liquibase's `binary` a VARBINARY. H2's BINARY pads a value with zeros, so that it no
/// longer equals what was stored; on PostgreSQL the column is a BYTEA.
@DataTypeInfo(
    name = "binary",
    aliases = "java.sql.Types.BINARY",
    minParameters = 0,
    maxParameters = 1,
    priority = LiquibaseDataType.PRIORITY_DATABASE)
public final class LiquibaseBytes extends BlobType {
  public LiquibaseBytes() {}

  @Override
  public boolean supports(Database database) {
    return database instanceof LiquibaseDatabase;
  }

  @Override
  public DatabaseDataType toDatabaseDataType(Database database) {
    return new DatabaseDataType("VARBINARY", getParameters());
  }
}

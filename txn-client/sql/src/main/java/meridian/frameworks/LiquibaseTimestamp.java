package meridian.frameworks;

import liquibase.database.Database;
import liquibase.datatype.DataTypeInfo;
import liquibase.datatype.DatabaseDataType;
import liquibase.datatype.LiquibaseDataType;
import liquibase.datatype.core.TimestampType;

/// Keeps the time zone of `timestamptz`, which Liquibase 4 makes a plain TIMESTAMP for H2.
@DataTypeInfo(
    name = "timestamp",
    aliases = "timestamptz",
    minParameters = 0,
    maxParameters = 1,
    priority = LiquibaseDataType.PRIORITY_DATABASE)
public final class LiquibaseTimestamp extends TimestampType {
  public LiquibaseTimestamp() {}

  @Override
  public boolean supports(Database database) {
    return database instanceof LiquibaseDatabase;
  }

  @Override
  public DatabaseDataType toDatabaseDataType(Database database) {
    DatabaseDataType type = super.toDatabaseDataType(database);
    if (String.valueOf(getRawDefinition()).matches("(?is)\\W*timestamptz.*")
        && !type.getType().endsWith("WITH TIME ZONE")) {
      type.setType(type.getType().replaceFirst("^TIMESTAMP(\\(\\d+\\))?", "$0 WITH TIME ZONE"));
    }
    return type;
  }
}

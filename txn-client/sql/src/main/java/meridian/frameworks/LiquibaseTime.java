package meridian.frameworks;

import liquibase.database.Database;
import liquibase.datatype.DataTypeInfo;
import liquibase.datatype.DatabaseDataType;
import liquibase.datatype.LiquibaseDataType;
import liquibase.datatype.core.TimeType;

/// Keeps the precision and the time zone of `time`, which Liquibase drops for H2. A column with a
/// time zone is then refused, instead of losing its offsets.
@DataTypeInfo(
    name = "time",
    aliases = "timetz",
    minParameters = 0,
    maxParameters = 1,
    priority = LiquibaseDataType.PRIORITY_DATABASE)
public final class LiquibaseTime extends TimeType {
  public LiquibaseTime() {}

  @Override
  public boolean supports(Database database) {
    return database instanceof LiquibaseDatabase;
  }

  @Override
  public DatabaseDataType toDatabaseDataType(Database database) {
    String definition = String.valueOf(getRawDefinition());
    var type = new DatabaseDataType("TIME", getParameters());
    if (definition.matches("(?is).*(timetz|with\\s+time\\s*zone).*")) {
      type.addAdditionalInformation("WITH TIME ZONE");
    }
    return type;
  }
}

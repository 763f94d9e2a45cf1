package meridian.backup.format;

import java.sql.SQLException;
import java.util.Optional;
import meridian.backup.BackupException;
import meridian.client.Database;
import meridian.exit.ExitCode;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Databases;

/// The SQL database whose tables a command names.
public record SqlDatabase(String name, DatabaseId id) {
  public static final SqlDatabase DEFAULT =
      new SqlDatabase(Databases.DEFAULT_NAME, DatabaseId.DEFAULT);

  /// Looks up the value of `--database` in a cluster.
  public static SqlDatabase of(Database cluster, Optional<String> option) {
    String name = option.orElse(DEFAULT.name);
    try {
      return new SqlDatabase(name, Databases.open(cluster, name, false));
    } catch (SQLException unknown) {
      throw new BackupException(
          ExitCode.USAGE, "database \"" + name + "\" does not exist: check --database");
    }
  }
}

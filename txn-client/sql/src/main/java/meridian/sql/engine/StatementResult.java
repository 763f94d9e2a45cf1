package meridian.sql.engine;

import java.util.List;
import java.util.Optional;
import meridian.sql.engine.catalog.Batches;
import meridian.sql.engine.types.Field;

/// The result of a statement. All its changes have been made, but the rows of a query may be
/// computed as they are read.
///
/// @param command its name in PostgreSQL's command tag, such as `INSERT` or `CREATE TABLE`
/// @param fields empty if it is not a statement that returns rows
/// @param count how many rows a change has changed; 0 for a query
public record StatementResult(
    String command, Optional<List<Field>> fields, Batches rows, long count) {
  public static StatementResult of(String command, long count) {
    return new StatementResult(command, Optional.empty(), _ -> List.of(), count);
  }

  public static StatementResult of(String command) {
    return of(command, 0);
  }
}

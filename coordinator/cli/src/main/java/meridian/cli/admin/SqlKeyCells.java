package meridian.cli.admin;

import java.util.HashMap;
import java.util.List;
import java.util.function.Supplier;
import meridian.admin.AdminException;
import meridian.admin.Routes;
import meridian.admin.SqlRequest;
import meridian.admin.client.AdminClient;
import meridian.sql.engine.recorded.SqlKeyNames;

/// Shows the SQL keys in a table's cells as `orders(id=1)`.
final class SqlKeyCells {
  /// Keeps a request within the API's limit.
  private static final int CELLS_PER_REQUEST = 200;

  private SqlKeyCells() {}

  /// The keys stay in hexadecimal if the server does not name them.
  static List<List<String>> named(List<List<String>> table, Supplier<AdminClient> server) {
    List<String> cells =
        table.stream().flatMap(List::stream).filter(SqlKeyNames.IN_TEXT.asPredicate()).toList();
    var names = new HashMap<String, String>();
    try {
      for (int i = 0; i < cells.size(); i += CELLS_PER_REQUEST) {
        names.putAll(
            server
                .get()
                .send(
                    Routes.SQL_KEY_NAMES,
                    new SqlRequest.KeyNames(
                        cells.subList(i, Math.min(cells.size(), i + CELLS_PER_REQUEST)))));
      }
    } catch (AdminException refusedOrEarlierRelease) {
      // The table is still correct.
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return table.stream()
        .map(row -> row.stream().map(cell -> names.getOrDefault(cell, cell)).toList())
        .toList();
  }
}

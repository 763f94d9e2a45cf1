package meridian.sql.h2;

import meridian.client.Wanted;
import meridian.sql.catalog.Keys;
import org.h2.constraint.Constraint;
import org.h2.message.DbException;
import org.h2.table.Table;

/// Keeps TRUNCATE, which checks no row, from leaving children without parents.
final class Referrers {
  private Referrers() {}

  /// @throws DbException if another table that has rows references this one
  static void checkEmpty(KvTable table) {
    for (Constraint constraint : table.getConstraints()) {
      if (constraint.getTable() instanceof KvTable child && !child.equals(table)) {
        child.lock(table.session(), Table.READ_LOCK);
        var anyRow = new Wanted(Keys.under(child.scan().prefix()), 1, false);
        if (!child.run().rows(anyRow, true).rows().isEmpty()) {
          throw DbException.fromUser(
              "0A000",
              "cannot truncate %s, which the rows of %s reference: truncate that first, or use DELETE"
                  .formatted(table.getName(), child.getName()));
        }
      }
    }
  }
}

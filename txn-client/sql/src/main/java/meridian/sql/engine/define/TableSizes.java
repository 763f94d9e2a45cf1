package meridian.sql.engine.define;

import java.util.List;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.Definer;
import meridian.sql.engine.Steps;
import meridian.sql.engine.functions.GinTerms;
import meridian.txn.Entry;

/// Finds out how large tables are, by reading their first rows.
///
/// @param rowsMax the most rows that one transaction should process
record TableSizes(Definer definer, Definer.Step step, int rowsMax, boolean mayRenumber)
    implements SchemaChange.Sizes {
  /// An open transaction deletes the keys of this many steps, so that TRUNCATE needs no more rights
  /// than DELETE: it would learn of a missing right only at its commit.
  private static final int CLEARED_STEPS = 10;

  @Override
  public boolean isLarge(TableDefinition table) {
    return exceeds(table, rowsMax);
  }

  @Override
  public boolean canCopyAnyTable() {
    return step.transaction().growth().isPossible();
  }

  @Override
  public boolean isTooLargeToClear(TableDefinition table) {
    long inverted =
        table.indexes().stream()
            .flatMap(index -> index.computed().stream())
            .filter(IndexExpressions::isInverted)
            .count();
    long keysPerRow =
        (table.indexNumbers().size() + inverted * GinTerms.TERMS_MAX)
            * (1 + table.keys().mirrors().size());
    int rows = (int) Math.min(Limits.TXN_KEYS_MAX, (long) CLEARED_STEPS * rowsMax / keysPerRow);
    return mayRenumber
        && !table.isTemporary()
        && (definer.isInTransaction()
            ? exceeds(step.transaction(), table, rows, Limits.TXN_READ_BYTES_MAX / 2)
            : isLarge(table));
  }

  /// The answer only chooses between two correct ways. So it is read outside the step if possible,
  /// whose commit would otherwise conflict with every writer of a busy table.
  @Override
  public boolean exceeds(TableDefinition table, int rows) {
    if (table.isTemporary()) {
      return false; // No limit of a transaction applies to its rows.
    }
    return definer.isInTransaction()
        ? exceeds(step.transaction(), table, rows, Steps.BYTES)
        : definer
            .database()
            .<Boolean>reading(ReadOptions.SESSION, tx -> exceeds(tx, table, rows, Steps.BYTES));
  }

  private static boolean exceeds(
      ReadTransaction tx, TableDefinition table, int limit, long bytesMax) {
    long rows = 0;
    long bytes = 0;
    for (KeyRange part : table.keys().rows()) {
      for (List<Entry> page :
          tx.scan(part).limit((int) Math.min(Integer.MAX_VALUE, limit + 1L - rows)).pages()) {
        rows += page.size();
        bytes += page.stream().mapToLong(row -> row.value().size()).sum();
        if (rows > limit || bytes > bytesMax) {
          return true;
        }
      }
    }
    return false;
  }
}

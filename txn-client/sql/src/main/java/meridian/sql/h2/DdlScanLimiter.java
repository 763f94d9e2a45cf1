package meridian.sql.h2;

import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import meridian.sql.syntax.SqlError;
import meridian.txn.Entry;
import org.h2.message.DbException;

/// Controls how many stored rows H2 sees while it runs a schema change.
///
/// H2 reads a whole table to index, validate or truncate it. A first attempt has a budget, so that
/// it gives up early on a large table. A second attempt hides all rows: it yields the definitions
/// that the statement asks for, and the caller then does the work on the rows in steps.
public final class DdlScanLimiter {
  private long rowsMax = Long.MAX_VALUE;
  private long bytesMax = Long.MAX_VALUE;
  private long rows;
  private long bytes;
  private boolean isHidden;
  private final Set<Long> tablesScanned = new TreeSet<>();

  /// Runs work that fails with SQLSTATE 54000 once its scans exceed a budget.
  public <T> T limited(long rowBudget, long byteBudget, SqlError.Checked<T> work)
      throws SQLException {
    rowsMax = rowBudget;
    bytesMax = byteBudget;
    rows = 0;
    bytes = 0;
    try {
      return work.get();
    } finally {
      rowsMax = Long.MAX_VALUE;
      bytesMax = Long.MAX_VALUE;
    }
  }

  /// Whether the last call of [#limited] scanned more than the given number of rows or bytes.
  public boolean exceeded(long rowCount, long byteCount) {
    return rows > rowCount || bytes > byteCount;
  }

  /// Runs work to which all tables appear empty. The indexes that it creates are not filled.
  public <T> T hidden(SqlError.Checked<T> work) throws SQLException {
    isHidden = true;
    tablesScanned.clear();
    try {
      return work.get();
    } finally {
      isHidden = false;
    }
  }

  /// Returns the numbers of the tables that the last call of [#hidden] tried to scan in full.
  public Set<Long> tablesScanned() {
    return new TreeSet<>(tablesScanned);
  }

  public boolean isHidden() {
    return isHidden;
  }

  void scanned(long table) {
    tablesScanned.add(table);
  }

  /// Uses up the budget, if there is one, so that the change is tried in steps.
  void exhaust() {
    if (rowsMax != Long.MAX_VALUE) {
      rows = Long.MAX_VALUE;
    }
  }

  /// Charges a page of a scan to the budget.
  void charge(List<Entry> page) {
    if (rowsMax == Long.MAX_VALUE) {
      return;
    }
    rows += page.size();
    page.forEach(entry -> bytes += entry.key().size() + entry.value().size());
    if (exceeded(rowsMax, bytesMax)) {
      throw DbException.fromUser("54000", "the table is too large for one transaction");
    }
  }
}

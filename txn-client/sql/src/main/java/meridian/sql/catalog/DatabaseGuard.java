package meridian.sql.catalog;

import meridian.client.Transaction;
import meridian.model.ClusterEpoch;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.codec.TupleWriter;

/// Keeps earlier releases from loading the default database's catalog while another database
/// exists. Their gateways open the default database under every name, so a statement would reach
/// the wrong tables. Their JDBC drivers load the same keys, and cannot be spared.
///
/// The guard is two definitions with negative numbers, which they fail to decode.
public final class DatabaseGuard {
  /// Release 0.4.0 reads this first, and quotes the unknown kind of contents in its error.
  private static final Key EXPLAINED = SqlKeyLayout.definition(-4);

  /// Release 0.3.0 skips definitions of format 2, but fails on an unknown kind of format 1.
  private static final Key OF_FIRST_FORMAT = SqlKeyLayout.definition(-3);

  private static final String REMEDY =
      " This cluster has several SQL databases: upgrade this gateway or driver to 0.5.0 or later";

  private DatabaseGuard() {}

  /// Sets or lifts the guard to match the list of databases.
  ///
  /// @param mayAddName whether sessions must check the name by which they opened the default one
  public static void update(Transaction tx, ClusterEpoch epoch, boolean mayAddName) {
    if (Databases.all(tx).size() > 1) {
      tx.put(EXPLAINED, emptyTable());
      tx.put(
          OF_FIRST_FORMAT, Value.wrap(new TupleWriter().integer(1).text("").integer(0).toBytes()));
      if (mayAddName) {
        CatalogFence.forceReload(tx, epoch);
      }
    } else {
      tx.delete(EXPLAINED);
      tx.delete(OF_FIRST_FORMAT);
    }
  }

  private static Value emptyTable() {
    TupleWriter out = new TupleWriter().integer(2).text("").integer(1); // format, name and kind
    out.integer(0).integer(0).integer(0); // stamp, columns and places used
    out.integer(0).integer(0).integer(0); // indexes, indexes used and constraints
    return Value.wrap(out.text("").text(REMEDY).toBytes()); // comment and contents
  }
}

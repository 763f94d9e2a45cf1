package meridian.sql.catalog;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.client.ReadTransaction;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.Value;
import meridian.sql.codec.TupleReader;
import meridian.sql.codec.TupleWriter;
import meridian.txn.Entry;

/// A default that ALTER DATABASE or ALTER ROLE has given a setting. All are stored beside the list
/// of [Databases], where every user of SQL may read them.
///
/// @param database empty for all
/// @param role empty for all
public record StoredSetting(Optional<DatabaseId> database, String role, String name, String value) {
  private static final long ALL_DATABASES = -1;

  public static List<StoredSetting> all(ReadTransaction tx) {
    byte[] prefix = prefix().toBytes();
    var all = new ArrayList<StoredSetting>();
    for (Entry entry : tx.scan(SqlKeyLayout.under(prefix)).list()) {
      var in = new TupleReader(entry.key().unsafeBytes(), prefix.length);
      Optional<DatabaseId> database =
          Optional.of(in.integer()).filter(number -> number != ALL_DATABASES).map(DatabaseId::new);
      all.add(new StoredSetting(database, in.text(), in.text(), entry.value().toUtf8()));
    }
    return all;
  }

  /// Returns those for a new session, of which a later one takes precedence.
  public static List<StoredSetting> of(ReadTransaction tx, DatabaseId database, String user) {
    return all(tx).stream()
        .filter(
            one ->
                one.database.map(database::equals).orElse(true)
                    && (one.role.isEmpty() || one.role.equals(user)))
        .sorted(
            Comparator.<StoredSetting, Boolean>comparing(one -> !one.role.isEmpty())
                .thenComparing(one -> one.database.isPresent()))
        .toList();
  }

  public void store(Transaction tx) {
    tx.put(key(), Value.utf8(value));
  }

  public static void delete(Transaction tx, Predicate<StoredSetting> selected) {
    all(tx).stream().filter(selected).forEach(one -> tx.delete(one.key()));
  }

  private Key key() {
    return Key.wrap(
        prefix()
            .integer(database.map(DatabaseId::number).orElse(ALL_DATABASES))
            .text(role)
            .text(name)
            .toBytes());
  }

  /// Bytes sort before the names of the databases.
  private static TupleWriter prefix() {
    return new TupleWriter().raw(SqlKeyLayout.databases().unsafeBytes()).bytes(new byte[0]);
  }
}

package meridian.gateway.etcd.kv;

import java.util.Optional;
import java.util.function.Predicate;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.Entry;

/// The stored rows as one attempt sees them, including its own writes.
interface Rows {
  Optional<Entry> get(Key key);

  /// Passes the rows of a range to a visitor, for as long as it returns true.
  ///
  /// @param limit 0 for none
  void scan(KeyRange range, int limit, boolean reverse, Predicate<Entry> visitor);

  /// Like [#scan], but the rows may lack the clients' values.
  default void scanKeys(KeyRange range, int limit, boolean reverse, Predicate<Entry> visitor) {
    scan(range, limit, reverse, visitor);
  }

  long count(KeyRange range);

  /// The timestamp whose state the rows show exactly, if there is one.
  Optional<Timestamp> snapshot();

  void put(Key key, Value value);

  void delete(Key key);
}

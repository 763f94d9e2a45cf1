package meridian.gateway.etcd.kv;

import java.util.Optional;
import java.util.function.Predicate;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.Attempt;
import meridian.txn.Entry;

/// The rows of single keys that an attempt has already read. No method blocks.
record PrefetchedRows(Attempt attempt) implements Rows {
  @Override
  public Optional<Entry> get(Key key) {
    return attempt.buffer().get(key);
  }

  @Override
  public void scan(KeyRange range, int limit, boolean reverse, Predicate<Entry> visitor) {
    var _ = get(range.start()).filter(visitor);
  }

  @Override
  public long count(KeyRange range) {
    return get(range.start()).isPresent() ? 1 : 0;
  }

  @Override
  public Optional<Timestamp> snapshot() {
    return Optional.empty();
  }

  @Override
  public void put(Key key, Value value) {
    attempt.put(key, value);
  }

  @Override
  public void delete(Key key) {
    attempt.delete(key);
  }
}

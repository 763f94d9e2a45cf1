package meridian.gateway.etcd.kv;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.Attempt;
import meridian.txn.Entry;

/// The rows of single keys that have been read already. No method blocks.
sealed interface PrefetchedRows extends Rows {
  @Override
  default void scan(KeyRange range, int limit, boolean reverse, Predicate<Entry> visitor) {
    var _ = get(range.start()).filter(visitor);
  }

  @Override
  default long count(KeyRange range) {
    return get(range.start()).isPresent() ? 1 : 0;
  }

  @Override
  default Optional<Timestamp> snapshot() {
    return Optional.empty();
  }

  /// The rows of a request that may write.
  record OfAttempt(Attempt attempt) implements PrefetchedRows {
    @Override
    public Optional<Entry> get(Key key) {
      return attempt.buffer().get(key);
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

  /// The rows of a request that only reads, in the order of its keys.
  record ReadOnly(List<Key> keys, List<Optional<Entry>> rows) implements PrefetchedRows {
    @Override
    public Optional<Entry> get(Key key) {
      return rows.get(keys.indexOf(key));
    }

    @Override
    public void put(Key key, Value value) {
      throw new IllegalStateException("a read has put " + key);
    }

    @Override
    public void delete(Key key) {
      throw new IllegalStateException("a read has deleted " + key);
    }
  }
}

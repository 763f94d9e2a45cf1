package meridian.gateway.etcd.kv;

import java.util.Optional;
import java.util.function.Predicate;
import meridian.client.Transaction;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.Value;
import meridian.txn.Entry;
import meridian.txn.Projection;
import meridian.txn.Reading;
import meridian.txn.Stretch;

/// Rows that a thread reads on demand.
record TransactionRows(Transaction tx) implements Rows {
  @Override
  public Optional<Entry> get(Key key) {
    return tx.getEntry(key);
  }

  @Override
  public void scan(KeyRange range, int limit, boolean reverse, Predicate<Entry> visitor) {
    if (range.isEmpty()) {
      return;
    }
    if (range.isPoint()) {
      var _ = get(range.start()).filter(visitor);
    } else if (tx.hasWrites()) {
      var scan = reverse ? tx.scan(range).reverse() : tx.scan(range);
      var _ = (limit == 0 ? scan : scan.limit(limit)).stream().allMatch(visitor);
    } else {
      scanWithoutKeeping(new Reading.Range(range, limit, reverse), visitor);
    }
  }

  @Override
  public void scanKeys(KeyRange range, int limit, boolean reverse, Predicate<Entry> visitor) {
    if (range.isEmpty() || range.isPoint() || tx.hasWrites()) {
      scan(range, limit, reverse, visitor);
    } else {
      scanWithoutKeeping(
          new Reading.Range(range, limit, reverse, Projection.Plain.HEADERS), visitor);
    }
  }

  private void scanWithoutKeeping(Reading.Range range, Predicate<Entry> visitor) {
    for (var left = Optional.of(range); left.isPresent(); ) {
      Stretch stretch = tx.stretch(left.get());
      for (Reading.Row row : stretch.rows()) {
        var version = Optional.of(row.version()).filter(at -> !at.equals(Reading.Row.UNCOMMITTED));
        if (!visitor.test(new Entry(row.key(), row.value(), version))) {
          return;
        }
      }
      left = stretch.continuation(left.get());
    }
  }

  @Override
  public long count(KeyRange range) {
    return range.isEmpty() ? 0 : tx.scan(range).count();
  }

  @Override
  public Optional<Timestamp> snapshot() {
    return tx.hasWrites() ? Optional.empty() : tx.snapshot();
  }

  @Override
  public void put(Key key, Value value) {
    tx.put(key, value);
  }

  @Override
  public void delete(Key key) {
    tx.delete(key);
  }
}

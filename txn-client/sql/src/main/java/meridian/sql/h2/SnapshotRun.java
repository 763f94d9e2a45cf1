package meridian.sql.h2;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.client.Known;
import meridian.client.RangeScan;
import meridian.client.Snapshot;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.txn.Entry;

/// A read-only run that reads a snapshot page by page and caches nothing, for queries of any size.
final class SnapshotRun implements StatementRun {
  /// A page of this size suggests that the query will need the next one.
  private static final int LONG_SCAN_ROWS = 100;

  /// A page that the store reads while the query processes the previous one.
  private record NextPage(KeyRange range, boolean reverse, Supplier<List<Entry>> rows) {
    boolean continues(Wanted wanted) {
      return range.equals(wanted.range()) && reverse == wanted.reverse();
    }
  }

  private final Snapshot then;
  private Optional<NextPage> next = Optional.empty();

  SnapshotRun(Snapshot then) {
    this.then = then;
  }

  /// Does nothing: the catalog was read from the same snapshot.
  @Override
  public void use(Key stampKey, long stamp) {}

  /// Does nothing: no log records the reads of a snapshot.
  @Override
  public void useValuesOf(long tablespace) {}

  @Override
  public boolean isFirst(Object reader) {
    return true;
  }

  @Override
  public boolean isTaken(KvIndex index, Key key) {
    return then.get(key).isPresent();
  }

  @Override
  public Known rows(Wanted wanted, boolean waits) {
    List<Entry> page = List.of();
    if (next.isPresent() && next.get().continues(wanted)) {
      page = next.get().rows().get();
      next = Optional.empty();
    }
    if (page.isEmpty()) {
      RangeScan scan = then.scan(wanted.range());
      Iterator<List<Entry>> pages = (wanted.reverse() ? scan.reverse() : scan).pages().iterator();
      page = pages.hasNext() ? pages.next() : List.of();
    }
    if (page.size() >= LONG_SCAN_ROWS && wanted.limit() >= page.size()) {
      KeyRange rest = KvIndex.after(page.getLast().key(), wanted);
      next =
          Optional.of(
              new NextPage(rest, wanted.reverse(), then.requestPage(rest, wanted.reverse())));
    }
    return new Known(page, page.isEmpty());
  }

  @Override
  public Known own(Wanted wanted) {
    return new Known(List.of(), true);
  }

  @Override
  public List<Entry> getAll(List<Key> keys, boolean waits) {
    return then.getAll(keys).entrySet().stream()
        .map(found -> new Entry(found.getKey(), found.getValue(), Optional.empty()))
        .toList(); // in the order of the keys
  }

  @Override
  public void put(Key key, Value value) {
    throw new IllegalStateException("a query attempted to write");
  }

  @Override
  public void delete(Key key) {
    throw new IllegalStateException("a query attempted to write");
  }

  @Override
  public void check(Runnable constraint) {
    constraint.run();
  }
}

package meridian.sql.h2.snapshot;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import meridian.client.Snapshot;
import meridian.model.KeyRange;
import meridian.sql.h2.KvTable;
import meridian.txn.Entry;

/// The pages of several ranges in a snapshot, read on demand.
public record TablePages(Snapshot then, List<KeyRange> ranges) implements Iterable<List<Entry>> {
  public static TablePages ofRows(Snapshot then, KvTable table) {
    return new TablePages(then, table.layout().keys().rows());
  }

  @Override
  public Iterator<List<Entry>> iterator() {
    Iterator<KeyRange> left = ranges.iterator();
    return new Iterator<>() {
      private Iterator<List<Entry>> pages = Collections.emptyIterator();

      @Override
      public boolean hasNext() {
        while (!pages.hasNext() && left.hasNext()) {
          pages = then.scan(left.next()).pages().iterator();
        }
        return pages.hasNext();
      }

      @Override
      public List<Entry> next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return pages.next();
      }
    };
  }
}

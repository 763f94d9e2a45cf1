package meridian.gateway.etcd.kv;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.KeyValue;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RangeRequest.SortOrder;
import dev.meridian.etcd.RangeRequest.SortTarget;
import dev.meridian.etcd.RangeResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.model.EtcdSpace;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.txn.Entry;

/// Reads, filters and sorts one range. With a limit, it keeps at most about twice as many rows.
final class RangeReader {
  private static final Comparator<ByteString> BYTES =
      ByteString.unsignedLexicographicalComparator();
  private static final Comparator<KeyValue> BY_KEY = Comparator.comparing(KeyValue::getKey, BYTES);

  private final RangeRequest request;
  private final KeyRange range;
  private final HeldRows held;

  /// One more than the limit, to learn whether there are more; 0 without a limit.
  private final int wanted;

  /// The committed rows that pass the filters and may be within the limit.
  private final List<KeyValue> found = new ArrayList<>();

  /// The transaction's own writes, which can be filtered and sorted only once it has a revision.
  private final List<KeyValue> pending = new ArrayList<>();

  private long count;

  RangeReader(RangeRequest request, HeldRows held) {
    this.request = request;
    this.range = KeyRanges.of(request.getKey(), request.getRangeEnd());
    this.held = held;
    long limit = request.getLimit();
    this.wanted = limit > 0 && limit < Integer.MAX_VALUE ? (int) limit + 1 : 0;
  }

  RangeReader read(Rows rows, RemainingCounts counts) {
    if (request.getCountOnly()) {
      count = rows.count(range);
      return this;
    }
    boolean isByKey = request.getSortTarget() == SortTarget.KEY;
    // Without an explicit order, etcd too applies the limit before it sorts.
    boolean stopsEarly =
        wanted > 0 && !hasFilter() && (isByKey || request.getSortOrder() == SortOrder.NONE);
    boolean reverse = isByKey && request.getSortOrder() == SortOrder.DESCEND;
    if (needsValues()) {
      rows.scan(range, stopsEarly ? wanted : 0, reverse, this::add);
    } else {
      rows.scanKeys(range, stopsEarly ? wanted : 0, reverse, this::add);
    }
    if (stopsEarly && count == wanted) {
      countAll(rows, counts, isByKey && !reverse);
    }
    return this;
  }

  private boolean needsValues() {
    return !request.getKeysOnly() || request.getSortTarget() == SortTarget.VALUE;
  }

  private boolean add(Entry row) {
    count++;
    KeyValue kv = KeyValues.of(row);
    if (!needsValues()) {
      kv = withoutValue(kv);
    }
    if (KeyValues.isPending(kv)) {
      pending.add(held.add(kv));
    } else if (passesFilters(kv)) {
      found.add(held.add(kv));
      if (wanted > 0 && found.size() > 2L * wanted) {
        found.sort(order());
        List<KeyValue> excess = found.subList(wanted, found.size());
        excess.forEach(held::remove);
        excess.clear();
      }
    }
    return true;
  }

  /// @param isPage whether the caller may next ask for the keys after the last one that it gets
  private void countAll(Rows rows, RemainingCounts counts, boolean isPage) {
    Optional<Timestamp> snapshot = rows.snapshot();
    count =
        snapshot.map(at -> counts.count(at, range, rows::count)).orElseGet(() -> rows.count(range));
    if (snapshot.isPresent() && isPage) {
      byte[] last = found.get(wanted - 2).getKey().toByteArray();
      var rest = new KeyRange(EtcdSpace.stored(last).next(), range.end());
      counts.remember(snapshot.get(), rest, count - request.getLimit());
    }
  }

  /// Returns the response without its header.
  ///
  /// @param revision that of the transaction's own writes
  RangeResponse.Builder response(long revision) {
    List<KeyValue> all = new ArrayList<>(found);
    for (KeyValue own : pending) {
      Optional.of(KeyValues.committedAt(own, revision))
          .filter(this::passesFilters)
          .ifPresent(all::add);
    }
    if (all.size() > 1) {
      all.sort(order());
    }
    boolean hasMore = wanted > 0 && all.size() >= wanted;
    var response = RangeResponse.newBuilder().setCount(count).setMore(hasMore);
    for (KeyValue kv : hasMore ? all.subList(0, wanted - 1) : all) {
      response.addKvs(request.getKeysOnly() ? withoutValue(kv) : kv);
    }
    return response;
  }

  private static KeyValue withoutValue(KeyValue kv) {
    return kv.toBuilder().clearValue().build();
  }

  private boolean hasFilter() {
    return request.getMinModRevision() != 0
        || request.getMaxModRevision() != 0
        || request.getMinCreateRevision() != 0
        || request.getMaxCreateRevision() != 0;
  }

  private boolean passesFilters(KeyValue kv) {
    return isWithin(kv.getModRevision(), request.getMinModRevision(), request.getMaxModRevision())
        && isWithin(
            kv.getCreateRevision(), request.getMinCreateRevision(), request.getMaxCreateRevision());
  }

  private static boolean isWithin(long revision, long least, long most) {
    return revision >= least && (most == 0 || revision <= most);
  }

  private Comparator<KeyValue> order() {
    Comparator<KeyValue> ascending =
        switch (request.getSortTarget()) {
          case KEY, UNRECOGNIZED -> BY_KEY;
          case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
          case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
          case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
          case VALUE -> Comparator.comparing(KeyValue::getValue, BYTES);
        };
    return (request.getSortOrder() == SortOrder.DESCEND ? ascending.reversed() : ascending)
        .thenComparing(BY_KEY);
  }
}

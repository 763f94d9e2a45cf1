package meridian.backup.etcd.source;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.KeyValue;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RangeResponse;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import meridian.backup.BackupException;
import meridian.exit.ExitCode;
import meridian.model.Key;

/// Reads a range at one revision, in key order. etcd limits a page only by its number of keys, so
/// that number adapts to the size of the values.
///
/// For each page, etcd counts all keys of the requested range, whatever the limit. Requests
/// therefore end after a [ScanWindow]; otherwise a scan would take quadratic time.
public final class EtcdScan {
  private static final long PAGE_BYTES = 4 * 1024 * 1024;
  private static final long PAGE_KEYS_MAX = 2_000;
  private static final long GROWTH = 8;

  /// Counting this many keys costs less than the additional requests of a window.
  private static final long COUNTED_KEYS_MAX = 16_000;

  /// Limits the requests that search for the next key.
  private static final int EMPTY_PAGES_MAX = 32;

  private final Function<RangeRequest, RangeResponse> etcd;
  private final ByteString end;
  private final RangeRequest.Builder request;
  private Iterator<KeyValue> page = Collections.emptyIterator();
  private boolean hasMore = true;
  private long keysLeft;
  private int emptyPages;
  private Optional<ScanWindow> window = Optional.empty();

  EtcdScan(Function<RangeRequest, RangeResponse> etcd, RangeRequest.Builder request) {
    this.etcd = etcd;
    this.end = request.getRangeEnd();
    this.request = request.setLimit(GROWTH);
  }

  /// Returns the next entry, or empty at the end.
  public Optional<EtcdEntry> next() {
    while (!page.hasNext() && hasMore) {
      try {
        accept(etcd.apply(request.build()));
      } catch (CallException tooLarge) {
        if (request.getLimit() == 1) {
          throw new BackupException(
              ExitCode.DATA,
              "cannot read etcd's first key at or after %s, because %s: delete or shorten it"
                  .formatted(Key.wrap(request.getKey().toByteArray()), tooLarge.getMessage()));
        }
        request.setLimit(Math.ceilDiv(request.getLimit(), GROWTH));
      }
    }
    return page.hasNext() ? Optional.of(EtcdEntry.of(page.next(), false)) : Optional.empty();
  }

  public void forEach(Consumer<EtcdEntry> action) {
    for (var entry = next(); entry.isPresent(); entry = next()) {
      action.accept(entry.get());
    }
  }

  private void accept(RangeResponse response) {
    page = response.getKvsList().iterator();
    boolean reachesEnd = request.getRangeEnd().equals(end);
    hasMore = response.getMore() || !reachesEnd;
    keysLeft = (reachesEnd ? response.getCount() : keysLeft) - response.getKvsCount();
    emptyPages = page.hasNext() ? 0 : emptyPages + 1;
    if (response.getMore()) {
      ByteString first =
          response.getKvsCount() > 1 ? response.getKvs(0).getKey() : request.getKey();
      ByteString last = response.getKvsList().getLast().getKey();
      window = Optional.of(ScanWindow.around(first, last));
      request.setKey(last.concat(EtcdClient.ZERO));
      long fitting = PAGE_BYTES * response.getKvsCount() / response.getSerializedSize();
      request.setLimit(
          Math.clamp(fitting, 1, Math.min(PAGE_KEYS_MAX, GROWTH * request.getLimit())));
    } else {
      window = window.map(narrow -> narrow.times(emptyPages == 0 ? 4 : 256));
      request.setKey(request.getRangeEnd());
    }
    request.setRangeEnd(nextEnd());
  }

  private ByteString nextEnd() {
    if (keysLeft <= COUNTED_KEYS_MAX || emptyPages >= EMPTY_PAGES_MAX) {
      return end;
    }
    return window.flatMap(next -> next.end(request.getKey())).filter(this::isBeforeEnd).orElse(end);
  }

  private boolean isBeforeEnd(ByteString key) {
    return end.equals(EtcdClient.ZERO)
        || ByteString.unsignedLexicographicalComparator().compare(key, end) < 0;
  }
}

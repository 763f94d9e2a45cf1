package meridian.backup.etcd.source;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.backup.BackupException;
import meridian.backup.etcd.source.EtcdWire.KeyValue;
import meridian.backup.etcd.source.EtcdWire.RangeRequest;
import meridian.backup.etcd.source.EtcdWire.RangeResponse;
import meridian.exit.ExitCode;
import meridian.model.Key;

/// Reads a range at one revision, in key order. etcd limits a page only by its number of keys, so
/// that number adapts to the size of the values.
public final class EtcdScan {
  private static final long PAGE_BYTES = 4 * 1024 * 1024;
  private static final long PAGE_KEYS_MAX = 2_000;
  private static final long GROWTH = 8;

  private final EtcdClient etcd;
  private final RangeRequest.Builder request;
  private Iterator<KeyValue> page = Collections.emptyIterator();
  private boolean hasMore = true;

  EtcdScan(EtcdClient etcd, RangeRequest.Builder request) {
    this.etcd = etcd;
    this.request = request.setLimit(GROWTH);
  }

  /// Returns the next entry, or empty at the end.
  public Optional<EtcdEntry> next() {
    while (!page.hasNext() && hasMore) {
      try {
        accept(etcd.range(request.build()));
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
    hasMore = response.getMore();
    if (hasMore) {
      request.setKey(
          response.getKvsList().getLast().getKey().concat(ByteString.copyFrom(new byte[1])));
      long fitting = PAGE_BYTES * response.getKvsCount() / response.getSerializedSize();
      request.setLimit(
          Math.clamp(fitting, 1, Math.min(PAGE_KEYS_MAX, GROWTH * request.getLimit())));
    }
  }
}

package meridian.gateway.etcd.kv;

import dev.meridian.etcd.DeleteRangeRequest;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RequestOp;
import dev.meridian.etcd.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import meridian.model.EtcdLeaseRows;
import meridian.model.Key;
import meridian.model.KeyRange;

/// What a request may touch, on any of its branches.
final class Footprint {
  private final List<KeyRange> reads = new ArrayList<>();
  private final List<KeyRange> writes = new ArrayList<>();
  private final Set<Long> leases = new TreeSet<>();
  private final Set<Key> singleKeys = new TreeSet<>();
  private boolean hasOnlySingleKeys = true;
  private boolean mayWrite;
  private boolean hasRange;
  private boolean hasLinearizableRange;

  Footprint(RequestOp request) {
    add(request);
  }

  private void add(RequestOp request) {
    switch (request.getRequestCase()) {
      case REQUEST_RANGE -> {
        RangeRequest range = request.getRequestRange();
        hasRange = true;
        hasLinearizableRange |= !range.getSerializable();
        KeyRange keys = KeyRanges.of(range.getKey(), range.getRangeEnd());
        add(reads, keys, range.getRevision() == 0);
      }
      case REQUEST_PUT -> {
        PutRequest put = request.getRequestPut();
        mayWrite = true;
        add(writes, KeyRanges.of(put.getKey()), true);
        if (put.getLease() != 0) {
          leases.add(put.getLease());
          singleKeys.add(EtcdLeaseRows.state(put.getLease()));
        }
      }
      case REQUEST_DELETE_RANGE -> {
        DeleteRangeRequest delete = request.getRequestDeleteRange();
        mayWrite = true;
        add(writes, KeyRanges.of(delete.getKey(), delete.getRangeEnd()), true);
      }
      case REQUEST_TXN -> {
        TxnRequest txn = request.getRequestTxn();
        txn.getCompareList()
            .forEach(test -> add(reads, KeyRanges.of(test.getKey(), test.getRangeEnd()), true));
        txn.getSuccessList().forEach(this::add);
        txn.getFailureList().forEach(this::add);
      }
      case REQUEST_NOT_SET -> {}
    }
  }

  private void add(List<KeyRange> ranges, KeyRange keys, boolean isCurrent) {
    if (!keys.isEmpty()) {
      ranges.add(keys);
    }
    if (keys.isPoint() && isCurrent) {
      singleKeys.add(keys.start());
    } else {
      hasOnlySingleKeys = false;
    }
  }

  List<KeyRange> reads() {
    return reads;
  }

  List<KeyRange> writes() {
    return writes;
  }

  /// The key under which the request waits for others that would abort it. That is the start of a
  /// range that it reads and writes into, as the contenders for a lock do, or else the only key
  /// that it may write.
  Optional<Key> contendedKey() {
    return Stream.concat(reads.stream(), writes.stream())
        .filter(range -> !range.isPoint() && writes.stream().anyMatch(range::overlaps))
        .findFirst()
        .map(KeyRange::start)
        .or(this::onlyWrittenKey);
  }

  private Optional<Key> onlyWrittenKey() {
    return writes.stream()
        .findFirst()
        .filter(first -> first.isPoint() && writes.stream().allMatch(first::equals))
        .map(KeyRange::start);
  }

  /// The leases to which keys may be attached.
  Set<Long> leases() {
    return leases;
  }

  /// The rows that can be read in advance.
  List<Key> singleKeys() {
    return List.copyOf(singleKeys);
  }

  boolean isReadInAdvance(KeyRange keys) {
    return keys.isPoint() && singleKeys.contains(keys.start());
  }

  boolean hasOnlySingleKeys() {
    return hasOnlySingleKeys;
  }

  boolean mayWrite() {
    return mayWrite;
  }

  /// Whether a read must be current. It need not if it has ranges, and all are `serializable`.
  boolean isLinearizable() {
    return hasLinearizableRange || !hasRange;
  }
}

package meridian.gateway.etcd.lock;

import com.google.protobuf.ByteString;
import dev.meridian.etcd.Compare;
import dev.meridian.etcd.DeleteRangeRequest;
import dev.meridian.etcd.KeyValue;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.PutResponse;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RangeResponse;
import dev.meridian.etcd.RequestOp;
import dev.meridian.etcd.ResponseHeader;
import dev.meridian.etcd.TxnRequest;
import dev.meridian.etcd.TxnResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import meridian.client.From;
import meridian.client.Revision;
import meridian.client.Watch;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.EtcdException;
import meridian.gateway.etcd.kv.KeyRanges;
import meridian.gateway.etcd.kv.KeyValueService;
import meridian.model.Change;
import meridian.model.EtcdSpace;
import meridian.model.KeyRange;

/// The contenders for a name, as one call sees them. Each has the key `name/lease`, and the one
/// with the lowest creation revision owns the name (rule X35).
final class KeyQueue {
  /// The place of a contender that has become the owner.
  record Owner(ResponseHeader header, ByteString key, long createRevision) {}

  private final KeyValueService kv;
  private final LongCall call;
  private final ByteString prefix;
  private final ByteString end;

  KeyQueue(KeyValueService kv, LongCall call, ByteString name) {
    this.kv = kv;
    this.call = call;
    this.prefix = name.concat(ByteString.copyFromUtf8("/"));
    this.end = name.concat(ByteString.copyFromUtf8("0"));
  }

  /// Joins the queue, and waits to own the name. If the caller gives up, its key is removed.
  ///
  /// A client may repeat a call while the first still runs, and both then share a key. Each writes
  /// it, and removes it only if it is unchanged, so that neither ends the other's ownership (rule
  /// X36).
  ///
  /// @return empty if the key was deleted meanwhile
  Optional<Owner> acquire(long lease, ByteString value) {
    ByteString key = prefix.concat(ByteString.copyFromUtf8(Long.toString(lease, 16)));
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key).setLease(lease);
    PutResponse joined = kv.put(put.clone().setValue(value).setPrevKv(true).build(), call);
    long written = joined.getHeader().getRevision();
    long created = joined.hasPrevKv() ? joined.getPrevKv().getCreateRevision() : written;
    // A key that existed may be the owner, on which an earlier caller relies.
    boolean mayRemove = !joined.hasPrevKv();
    try {
      while (true) {
        TxnResponse place = look(key, created);
        if (!place.getSucceeded()) {
          return Optional.empty();
        }
        List<KeyValue> ahead = place.getResponses(1).getResponseRange().getKvsList();
        if (ahead.isEmpty()) {
          boolean isShared =
              place.getResponses(0).getResponseRange().getKvs(0).getModRevision() != written;
          TxnResponse last = isShared ? putIfCreatedAt(put.setIgnoreValue(true), created) : place;
          mayRemove &= call.hasEnded();
          return Optional.of(new Owner(last.getHeader(), key, created))
              .filter(_ -> last.getSucceeded());
        }
        mayRemove = true;
        awaitDeletion(ahead.getFirst().getKey(), place.getHeader().getRevision());
      }
    } finally {
      if (mayRemove) {
        var _ = deleteIf(compare(key, Compare.CompareTarget.MOD).setModRevision(written));
      }
    }
  }

  /// Reads a contender's key, and the last one ahead of it.
  private TxnResponse look(ByteString key, long created) {
    RangeRequest.Builder own = RangeRequest.newBuilder().setKey(key).setKeysOnly(true);
    RangeRequest.Builder ahead =
        byCreation(RangeRequest.SortOrder.DESCEND)
            .setMaxCreateRevision(created - 1)
            .setKeysOnly(true);
    return kv.txn(
        TxnRequest.newBuilder()
            .addCompare(createdAt(key, created))
            .addSuccess(RequestOp.newBuilder().setRequestRange(own))
            .addSuccess(RequestOp.newBuilder().setRequestRange(ahead))
            .build(),
        call);
  }

  private void awaitDeletion(ByteString key, long after) {
    follow(
        KeyRanges.of(key, ByteString.EMPTY),
        after,
        (_, changes) -> changes.stream().noneMatch(Change::isDeletion));
  }

  /// Reads the owner, if any.
  ///
  /// @param revision 0 for the current one
  RangeResponse owner(long revision) {
    return kv.range(byCreation(RangeRequest.SortOrder.ASCEND).setRevision(revision).build(), call);
  }

  /// Like [#follow], for the keys of all contenders.
  void followAll(long after, BiPredicate<Long, List<Change>> reader) {
    follow(KeyRanges.of(prefix, end), after, reader);
  }

  /// Passes the published changes of a range and their revisions to a reader, until that returns
  /// false or they are no longer retained.
  ///
  /// @throws EtcdException if the call ends
  private void follow(KeyRange keys, long after, BiPredicate<Long, List<Change>> reader) {
    try (Watch watch = call.database().watch(keys, From.after(EtcdSpace.timestamp(after)))) {
      call.closeWhenEnded(watch);
      for (Revision next : watch) {
        long revision = EtcdSpace.revision(next.timestamp());
        if (!next.changes().isEmpty()) {
          var _ = call.database().revisions().publish(revision);
          if (!reader.test(revision, next.changes())) {
            return;
          }
        }
      }
      throw EtcdError.STOPPED.exception();
    } catch (RuntimeException failure) {
      EtcdException known = EtcdException.of(failure);
      if (!known.is(EtcdError.COMPACTED)) {
        throw known;
      }
    }
  }

  TxnResponse putIfCreatedAt(PutRequest.Builder put, long created) {
    return runIf(createdAt(put.getKey(), created), RequestOp.newBuilder().setRequestPut(put));
  }

  TxnResponse deleteIfCreatedAt(ByteString key, long created) {
    return deleteIf(createdAt(key, created));
  }

  private TxnResponse deleteIf(Compare.Builder condition) {
    var delete = DeleteRangeRequest.newBuilder().setKey(condition.getKey());
    return runIf(condition, RequestOp.newBuilder().setRequestDeleteRange(delete));
  }

  private TxnResponse runIf(Compare.Builder condition, RequestOp.Builder write) {
    return kv.txn(TxnRequest.newBuilder().addCompare(condition).addSuccess(write).build(), call);
  }

  private RangeRequest.Builder byCreation(RangeRequest.SortOrder order) {
    return RangeRequest.newBuilder()
        .setKey(prefix)
        .setRangeEnd(end)
        .setSortTarget(RangeRequest.SortTarget.CREATE)
        .setSortOrder(order)
        .setLimit(1);
  }

  private static Compare.Builder createdAt(ByteString key, long revision) {
    return compare(key, Compare.CompareTarget.CREATE).setCreateRevision(revision);
  }

  private static Compare.Builder compare(ByteString key, Compare.CompareTarget target) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(target)
        .setResult(Compare.CompareResult.EQUAL);
  }
}

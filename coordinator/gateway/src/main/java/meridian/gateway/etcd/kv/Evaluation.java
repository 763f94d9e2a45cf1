package meridian.gateway.etcd.kv;

import dev.meridian.etcd.DeleteRangeRequest;
import dev.meridian.etcd.DeleteRangeResponse;
import dev.meridian.etcd.KeyValue;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.PutResponse;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RequestOp;
import dev.meridian.etcd.ResponseHeader;
import dev.meridian.etcd.ResponseOp;
import dev.meridian.etcd.TxnRequest;
import dev.meridian.etcd.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import meridian.gateway.etcd.call.Headers;
import meridian.model.EtcdSpace;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.revision.AtRevision;

/// One attempt to run a request.
final class Evaluation {
  /// A response that lacks only revisions.
  @FunctionalInterface
  interface Draft {
    /// @param before a revision that shows what the request has read
    /// @param after the revision of the request's writes; `before` if it has none
    ResponseOp complete(long before, long after);

    /// @param old what the put has replaced, if the request has asked for it
    static Draft ofPut(Optional<KeyValue> old) {
      return (_, after) -> {
        var response = PutResponse.newBuilder().setHeader(Headers.at(after));
        old.ifPresent(response::setPrevKv);
        return ResponseOp.newBuilder().setResponsePut(response).build();
      };
    }

    static ResponseOp of(AtRevision<Draft> result) {
      long revision = result.revision();
      return result.value().complete(result.hasWritten() ? revision - 1 : revision, revision);
    }
  }

  /// An operation on the path that the comparisons have chosen.
  ///
  /// @param branch the chosen operations, if this is a transaction
  private record Step(RequestOp operation, boolean succeeded, List<Step> branch) {}

  private final Rows rows;
  private final Writer writer;
  private final HeldRows held;
  private final RemainingCounts counts;
  private final Function<RangeRequest, RangeReader> history;
  private final Set<Key> written = new TreeSet<>();

  /// @param history reads a range at its own revision
  Evaluation(
      Rows rows,
      HeldRows held,
      RemainingCounts counts,
      Function<RangeRequest, RangeReader> history) {
    this.rows = rows;
    this.writer = new Writer(rows);
    this.held = held;
    this.counts = counts;
    this.history = history;
    held.clear();
  }

  /// The stored keys that have been put or deleted.
  Set<Key> written() {
    return written;
  }

  /// All comparisons, also nested ones, see the state before the first write.
  Draft run(RequestOp request) {
    Step path = choose(request);
    path.branch().forEach(this::checkPuts);
    return run(path, true);
  }

  private Step choose(RequestOp operation) {
    if (!operation.hasRequestTxn()) {
      return new Step(operation, true, List.of());
    }
    TxnRequest txn = operation.getRequestTxn();
    boolean holds = !Loops.any(txn.getCompareList(), test -> !Comparisons.holds(test, rows));
    return new Step(
        operation,
        holds,
        Loops.map(holds ? txn.getSuccessList() : txn.getFailureList(), this::choose));
  }

  private void checkPuts(Step step) {
    if (step.operation().hasRequestPut()) {
      writer.requireKey(step.operation().getRequestPut());
      writer.requireLease(step.operation().getRequestPut());
    }
    step.branch().forEach(this::checkPuts);
  }

  private Draft run(Step step, boolean isOutermost) {
    RequestOp operation = step.operation();
    return switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> range(operation.getRequestRange());
      case REQUEST_PUT -> put(operation.getRequestPut());
      case REQUEST_DELETE_RANGE -> delete(operation.getRequestDeleteRange());
      case REQUEST_TXN, REQUEST_NOT_SET -> txn(step, isOutermost);
    };
  }

  private Draft range(RangeRequest request) {
    RangeReader reader =
        request.getRevision() == 0
            ? new RangeReader(request, held).read(rows, counts)
            : history.apply(request);
    boolean followsWrite = !written.isEmpty();
    return (before, after) ->
        ResponseOp.newBuilder()
            .setResponseRange(
                reader.response(after).setHeader(Headers.at(followsWrite ? after : before)))
            .build();
  }

  private Draft put(PutRequest request) {
    Optional<KeyValue> old = writer.put(request).filter(_ -> request.getPrevKv()).map(held::add);
    written.add(Writer.storedKey(request));
    return Draft.ofPut(old);
  }

  private Draft delete(DeleteRangeRequest request) {
    List<KeyValue> old = new ArrayList<>();
    rows.scan(
        KeyRanges.of(request.getKey(), request.getRangeEnd()),
        0,
        false,
        row -> {
          KeyValue kv = KeyValues.of(row);
          return old.add(held.add(request.getPrevKv() ? kv : kv.toBuilder().clearValue().build()));
        });
    for (KeyValue kv : old) {
      Key key = EtcdSpace.stored(kv.getKey().toByteArray());
      writer.delete(key, kv.getLease());
      written.add(key);
    }
    boolean followsWrite = !written.isEmpty();
    return (before, after) -> {
      var response =
          DeleteRangeResponse.newBuilder()
              .setHeader(Headers.at(followsWrite ? after : before))
              .setDeleted(old.size());
      if (request.getPrevKv()) {
        old.forEach(kv -> response.addPrevKvs(KeyValues.committedAt(kv, after)));
      }
      return ResponseOp.newBuilder().setResponseDeleteRange(response).build();
    };
  }

  private Draft txn(Step step, boolean isOutermost) {
    List<Draft> drafts = Loops.map(step.branch(), inner -> run(inner, false));
    return (before, after) -> {
      var response =
          TxnResponse.newBuilder()
              .setHeader(isOutermost ? Headers.at(after) : ResponseHeader.getDefaultInstance())
              .setSucceeded(step.succeeded());
      drafts.forEach(draft -> response.addResponses(draft.complete(before, after)));
      return ResponseOp.newBuilder().setResponseTxn(response).build();
    };
  }
}

package meridian.gateway.etcd.kv;

import com.google.protobuf.Message;
import dev.meridian.etcd.CompactionRequest;
import dev.meridian.etcd.CompactionResponse;
import dev.meridian.etcd.DeleteRangeRequest;
import dev.meridian.etcd.DeleteRangeResponse;
import dev.meridian.etcd.PutRequest;
import dev.meridian.etcd.PutResponse;
import dev.meridian.etcd.RangeRequest;
import dev.meridian.etcd.RangeResponse;
import dev.meridian.etcd.RequestOp;
import dev.meridian.etcd.ResponseOp;
import dev.meridian.etcd.TxnRequest;
import dev.meridian.etcd.TxnResponse;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.ReadTransaction;
import meridian.client.Revisions;
import meridian.client.Transaction;
import meridian.gateway.etcd.call.Call;
import meridian.gateway.etcd.call.EtcdError;
import meridian.gateway.etcd.call.Headers;
import meridian.gateway.etcd.call.Methods;
import meridian.gateway.etcd.kv.Evaluation.Draft;
import meridian.model.EtcdSpace;
import meridian.model.Value;
import meridian.revision.AtRevision;
import meridian.revision.Body;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;

/// etcd's `KV` service. Each request but `Compact` runs as one [RequestOp]. Thread-safe.
public final class KeyValueService {
  /// The most keys that a request may name and still run without a thread.
  private static final int NON_BLOCKING_KEYS_MAX = 16;

  /// A list can have hundreds of megabytes. Kubernetes waits for one as long as this.
  private static final Duration LIST_TIMEOUT = Duration.ofMinutes(1);

  private final RemainingCounts counts = new RemainingCounts();
  private final Rights rights = new Rights();

  public void register(Methods methods) {
    register(
        methods,
        "KV/Range",
        RangeRequest.getDefaultInstance(),
        KeyValueService::asOperation,
        ResponseOp::getResponseRange);
    register(
        methods,
        "KV/Put",
        PutRequest.getDefaultInstance(),
        KeyValueService::asOperation,
        ResponseOp::getResponsePut);
    register(
        methods,
        "KV/DeleteRange",
        DeleteRangeRequest.getDefaultInstance(),
        KeyValueService::asOperation,
        ResponseOp::getResponseDeleteRange);
    register(
        methods,
        "KV/Txn",
        TxnRequest.getDefaultInstance(),
        KeyValueService::asOperation,
        ResponseOp::getResponseTxn);
    methods.unary("KV/Compact", CompactionRequest.getDefaultInstance(), this::compact);
  }

  private <Q extends Message> void register(
      Methods methods,
      String name,
      Q type,
      Function<Q, RequestOp> wrap,
      Function<ResponseOp, Message> unwrap) {
    methods.unary(
        name,
        type,
        (request, call) -> unwrap.apply(run(wrap.apply(request), call)),
        (request, call, done) ->
            tryStart(
                wrap.apply(request),
                call,
                result -> done.accept(() -> unwrap.apply(result.get()))));
  }

  public RangeResponse range(RangeRequest request, Call call) {
    return run(asOperation(request), call).getResponseRange();
  }

  public PutResponse put(PutRequest request, Call call) {
    return run(asOperation(request), call).getResponsePut();
  }

  public DeleteRangeResponse deleteRange(DeleteRangeRequest request, Call call) {
    return run(asOperation(request), call).getResponseDeleteRange();
  }

  public TxnResponse txn(TxnRequest request, Call call) {
    return run(asOperation(request), call).getResponseTxn();
  }

  /// Makes earlier revisions unreadable at once. The servers remove them later.
  private CompactionResponse compact(CompactionRequest request, Call call) {
    Revisions revisions = call.database().revisions();
    long revision = request.getRevision();
    RequestChecker.refuseIf(revision > revisions.current(), EtcdError.FUTURE_REVISION);
    AtRevision<Boolean> result =
        revisions.write(
            tx -> {
              long oldest =
                  tx.get(EtcdSpace.COMPACTION).map(row -> row.asNumber().orElse(0)).orElse(-1L);
              RequestChecker.refuseIf(revision <= oldest, EtcdError.COMPACTED);
              tx.put(EtcdSpace.COMPACTION, Value.number(revision));
              return true;
            });
    return CompactionResponse.newBuilder().setHeader(Headers.at(result.revision())).build();
  }

  private ResponseOp run(RequestOp request, Call call) {
    var held = new HeldRows(call::charge);
    try {
      return run(request, call, held);
    } finally {
      held.clear(); // From here on, the encoded response counts instead.
    }
  }

  private ResponseOp run(RequestOp request, Call call, HeldRows held) {
    Footprint footprint = check(request);
    boolean isList = !request.getRequestRange().getRangeEnd().isEmpty();
    Database database = isList ? call.database().withTimeout(LIST_TIMEOUT) : call.database();
    Revisions revisions = database.revisions();
    if (request.getRequestRange().getRevision() > 0) {
      AtRevision<RangeReader> past = readAt(request.getRequestRange(), revisions, held);
      RangeResponse.Builder response = past.value().response(past.revision());
      return ResponseOp.newBuilder()
          .setResponseRange(response.setHeader(Headers.at(past.revision())))
          .build();
    }
    rights.requireLeases(call, footprint);
    Function<Transaction, Draft> attempt =
        tx -> {
          var _ = tx.getAll(footprint.singleKeys());
          var evaluation =
              new Evaluation(
                  new TransactionRows(tx),
                  held,
                  counts,
                  range -> readPast(range, tx, revisions, held));
          Draft draft = evaluation.run(request);
          if (!request.hasRequestRange()) {
            Rights.requireAll(call, footprint, evaluation.written());
          }
          return draft;
        };
    return Draft.of(
        footprint.mayWrite()
            ? revisions.write(footprint.onlyWrittenKey(), attempt)
            : revisions.read(footprint.isLinearizable(), tx -> attempt.apply((Transaction) tx)));
  }

  /// Starts a request that needs no thread, because one round of reads fetches all its rows.
  private boolean tryStart(RequestOp request, Call call, Consumer<Supplier<ResponseOp>> done) {
    Footprint footprint = check(request);
    boolean serversCheckAllRights =
        call.user().isEmpty() || request.hasRequestRange() || request.hasRequestPut();
    if (!footprint.hasOnlySingleKeys()
        || footprint.singleKeys().size() > NON_BLOCKING_KEYS_MAX
        || !serversCheckAllRights
        || !rights.hasCheckedLeases(call, footprint)) {
      return false;
    }
    var held = new HeldRows(call::charge);
    Body<Draft> body =
        (attempt, then) ->
            attempt.getAll(
                footprint.singleKeys(),
                read ->
                    then.accept(
                        read instanceof CallbackResult.Failed<?>(RuntimeException why)
                            ? new CallbackResult.Failed<>(why)
                            : evaluate(request, attempt, held)));
    Consumer<Supplier<AtRevision<Draft>>> respond =
        result -> done.accept(() -> Draft.of(result.get()));
    Revisions revisions = call.database().revisions();
    if (footprint.mayWrite()) {
      revisions.startWrite(footprint.onlyWrittenKey(), body, respond);
    } else {
      revisions.startRead(footprint.isLinearizable(), body, respond);
    }
    return true;
  }

  private CallbackResult<Draft> evaluate(RequestOp request, Attempt attempt, HeldRows held) {
    try {
      Function<RangeRequest, RangeReader> noHistory =
          range -> {
            throw new IllegalStateException("an earlier revision cannot be prefetched");
          };
      return new CallbackResult.Ok<>(
          new Evaluation(new PrefetchedRows(attempt), held, counts, noHistory).run(request));
    } catch (RuntimeException failure) {
      return new CallbackResult.Failed<>(failure);
    }
  }

  private static Footprint check(RequestOp request) {
    RequestChecker.check(request);
    var footprint = new Footprint(request);
    RequestChecker.refuseIf(
        footprint.mayWrite() && request.getSerializedSize() > RequestChecker.WRITE_BYTES_MAX,
        EtcdError.REQUEST_TOO_LARGE);
    return footprint;
  }

  /// Reads an earlier revision for a transaction.
  private RangeReader readPast(
      RangeRequest range, ReadTransaction tx, Revisions revisions, HeldRows held) {
    long revision = range.getRevision();
    RequestChecker.refuseIf(revision < 0, EtcdError.COMPACTED);
    RequestChecker.refuseIf(
        tx.snapshot().filter(at -> revision > EtcdSpace.revision(at)).isPresent(),
        EtcdError.FUTURE_REVISION);
    return readAt(range, revisions, held).value();
  }

  private AtRevision<RangeReader> readAt(RangeRequest range, Revisions revisions, HeldRows held) {
    return revisions.readAt(
        range.getRevision(),
        tx -> new RangeReader(range, held).read(new TransactionRows((Transaction) tx), counts));
  }

  private static RequestOp asOperation(RangeRequest request) {
    return RequestOp.newBuilder()
        .setRequestRange(
            request.getRevision() < 0 ? request.toBuilder().clearRevision().build() : request)
        .build();
  }

  private static RequestOp asOperation(PutRequest request) {
    return RequestOp.newBuilder().setRequestPut(request).build();
  }

  private static RequestOp asOperation(DeleteRangeRequest request) {
    return RequestOp.newBuilder().setRequestDeleteRange(request).build();
  }

  private static RequestOp asOperation(TxnRequest request) {
    return RequestOp.newBuilder().setRequestTxn(request).build();
  }
}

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
import java.util.List;
import java.util.Optional;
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
import meridian.model.Key;
import meridian.model.Value;
import meridian.revision.AtRevision;
import meridian.revision.Body;
import meridian.revision.PlainPut;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;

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
    RemainingCounts own = counts.of(call.user());
    if (request.getRequestRange().getRevision() > 0) {
      AtRevision<RangeReader> past = readAt(request.getRequestRange(), revisions, held, own);
      RangeResponse.Builder response = past.value().response(past.revision());
      return ResponseOp.newBuilder()
          .setResponseRange(response.setHeader(Headers.at(past.revision())))
          .build();
    }
    if (isPlainPut(request)) {
      return Draft.of(
          revisions.put(plainPut(request), withRead(request, footprint.singleKeys(), held)));
    }
    rights.requireLeases(call, footprint);
    Function<Transaction, Draft> attempt =
        tx -> {
          var _ = tx.getAll(footprint.singleKeys());
          var evaluation =
              new Evaluation(
                  new TransactionRows(tx),
                  held,
                  own,
                  range -> readPast(range, tx, revisions, held, own));
          Draft draft = evaluation.run(request);
          if (!request.hasRequestRange()) {
            Rights.requireAll(call, footprint, evaluation.written());
          }
          return draft;
        };
    return Draft.of(
        footprint.mayWrite()
            ? revisions.write(footprint.contendedKey(), attempt)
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
    Revisions revisions = call.database().revisions();
    List<Key> keys = footprint.singleKeys();
    Consumer<Supplier<AtRevision<Draft>>> respond =
        result -> done.accept(() -> Draft.of(result.get()));
    if (isPlainPut(request)) {
      revisions.startPut(plainPut(request), withRead(request, keys, held), respond);
    } else if (footprint.mayWrite()) {
      revisions.startWrite(footprint.contendedKey(), withRead(request, keys, held), respond);
    } else {
      revisions.startGet(
          footprint.isLinearizable(),
          keys,
          found -> done.accept(() -> answer(request, keys, found.get(), held)));
    }
    return true;
  }

  /// Whether a request is a put that depends neither on its key's value nor on a lease (rule K40).
  private static boolean isPlainPut(RequestOp request) {
    PutRequest put = request.getRequestPut();
    return request.hasRequestPut()
        && put.getLease() == 0
        && !put.getPrevKv()
        && !put.getIgnoreValue()
        && !put.getIgnoreLease();
  }

  private static PlainPut<Draft> plainPut(RequestOp request) {
    PutRequest put = request.getRequestPut();
    return new PlainPut<>(
        Writer.storedKey(put),
        put.getValue().asReadOnlyByteBuffer(),
        Draft.ofPut(Optional.empty()));
  }

  /// Returns the body of a request that may write, and needs only these rows.
  private Body<Draft> withRead(RequestOp request, List<Key> keys, HeldRows held) {
    return (attempt, then) ->
        attempt.getAll(
            keys,
            read ->
                then.accept(
                    read instanceof CallbackResult.Failed<?>(RuntimeException why)
                        ? new CallbackResult.Failed<>(why)
                        : tryEvaluate(request, attempt, held)));
  }

  private CallbackResult<Draft> tryEvaluate(RequestOp request, Attempt attempt, HeldRows held) {
    try {
      return new CallbackResult.Ok<>(
          evaluate(request, new PrefetchedRows.OfAttempt(attempt), held));
    } catch (RuntimeException failure) {
      return new CallbackResult.Failed<>(failure);
    }
  }

  private ResponseOp answer(
      RequestOp request, List<Key> keys, AtRevision<List<Optional<Entry>>> found, HeldRows held) {
    return evaluate(request, new PrefetchedRows.ReadOnly(keys, found.value()), held)
        .complete(found.revision(), found.revision());
  }

  private Draft evaluate(RequestOp request, PrefetchedRows rows, HeldRows held) {
    Function<RangeRequest, RangeReader> noHistory =
        _ -> {
          throw new IllegalStateException("an earlier revision cannot be prefetched");
        };
    return new Evaluation(rows, held, counts, noHistory).run(request);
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
      RangeRequest range,
      ReadTransaction tx,
      Revisions revisions,
      HeldRows held,
      RemainingCounts own) {
    long revision = range.getRevision();
    RequestChecker.refuseIf(revision < 0, EtcdError.COMPACTED);
    RequestChecker.refuseIf(
        tx.snapshot().filter(at -> revision > EtcdSpace.revision(at)).isPresent(),
        EtcdError.FUTURE_REVISION);
    return readAt(range, revisions, held, own).value();
  }

  private AtRevision<RangeReader> readAt(
      RangeRequest range, Revisions revisions, HeldRows held, RemainingCounts own) {
    return revisions.readAt(
        range.getRevision(),
        tx -> new RangeReader(range, held).read(new TransactionRows((Transaction) tx), own));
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

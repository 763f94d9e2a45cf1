package meridian.gateway.kv;

import com.google.protobuf.Message;
import dev.meridian.v1.DeleteRequest;
import dev.meridian.v1.GetRequest;
import dev.meridian.v1.PutRequest;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.NonBlockingSession;
import meridian.client.ReadOptions;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.PortLoop;
import meridian.model.Key;
import meridian.model.Loops;
import meridian.model.Timestamp;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;

/// Implements the most frequent calls with callbacks on the event loop. The responses are those of
/// [KeyValueService].
///
/// @param session the non-blocking form of `db`
record NonBlockingCallHandler(
    PortLoop loop,
    Database db,
    NonBlockingSession session,
    String user,
    CallMemoryBudget allowance) {
  private static final int KEYS_MAX = 16;

  static boolean accepts(Database db, Message request) {
    return (request instanceof GetRequest get
            && get.getKeysCount() + get.getBinaryKeysCount() + get.getTupleKeysCount() <= KEYS_MAX
            && get.getPendingCount() == 0
            && !get.getLifetimes()
            && !get.getForUpdate()
            && get.getHold().isEmpty())
        || (request instanceof PutRequest put
            && (put.hasRecentVersion() ? DirectWrite.suits(db, put) : !put.hasRequestId())
            && !put.hasFirstEpoch()
            && !put.hasLease())
        || (request instanceof DeleteRequest delete
            && (delete.hasRecentVersion() ? DirectWrite.suits(db, delete) : !delete.hasRequestId())
            && !delete.hasFirstEpoch());
  }

  /// Starts a call that this class [accepts][#accepts].
  Future<Message> start(Message request) {
    if (request instanceof GetRequest get) {
      return get(get);
    }
    if (request instanceof PutRequest asked) {
      Mutation.Put put = Mutation.putWithoutLease(request);
      return asked.hasRecentVersion()
          ? writeOnce(DirectWrite.of(db, user, request, put))
          : write(done -> session.put(put.key(), put.value(), put.ttl(), done));
    }
    Mutation.Delete delete = Mutation.delete(request);
    return ((DeleteRequest) request).hasRecentVersion()
        ? writeOnce(DirectWrite.of(db, user, request, delete))
        : write(done -> session.delete(delete.key(), done));
  }

  private Future<Message> get(GetRequest request) {
    List<Key> keys = ReadCallHandler.keys(request);
    ReadOptions how = ReadCallHandler.options(db, request.getReads());
    var reads = new ReadCallHandler(db, allowance);
    Future<List<Optional<Entry>>> found =
        loop.fromCallback(done -> session.getAll(keys, how, done));
    return found
        .map(entries -> Loops.map(entries, entry -> entry.map(ReadRow::new)))
        .compose(
            rows ->
                loop.compute(
                    ReadCallHandler.bytes(rows),
                    () -> reads.response(request, keys, rows, PendingWrites.NONE).build()));
  }

  private Future<Message> write(Consumer<Consumer<CallbackResult<Timestamp>>> operation) {
    return loop.fromCallback(operation).map(at -> WriteCallResult.ofWrite(at, false).complete(db));
  }

  private Future<Message> writeOnce(DirectWrite write) {
    return loop.<Timestamp>fromCallback(done -> session.writeOnce(write.txn(), write.batch(), done))
        .compose(
            at -> Future.succeededFuture(write.committed(at)),
            failure ->
                failure instanceof MeridianException known
                    ? loop.onThread(() -> write.recover(known))
                    : Future.failedFuture(failure));
  }
}

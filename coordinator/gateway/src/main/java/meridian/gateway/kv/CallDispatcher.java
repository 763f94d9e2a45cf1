package meridian.gateway.kv;

import com.google.protobuf.Message;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.NonBlockingSession;
import meridian.gateway.access.CallerConnectionPool;
import meridian.gateway.access.CallerConnectionPool.Lease;
import meridian.gateway.http.CallMemoryBudget;
import meridian.gateway.http.PortLoop;
import meridian.model.ErrorReason;

/// Executes calls on a caller's cluster connection, and chooses their thread. A small call of a
/// caller who has logged in stays on the event loop if [NonBlockingCallHandler] accepts it. Any
/// other runs on a virtual thread.
record CallDispatcher(PortLoop loop, CallerConnectionPool callers, Caller caller) {
  /// Checks the caller's credentials.
  Future<?> logIn() {
    return onThread(_ -> true);
  }

  /// Executes a call that has one response.
  ///
  /// @param decoder supplies the request; it is called only after a successful login
  Future<Message> execute(int requestBytes, Supplier<Message> decoder, CallMemoryBudget allowance) {
    Optional<Lease> known =
        requestBytes <= PortLoop.SMALL_BYTES
            ? callers.leaseIfLoggedIn(caller.claim(), caller.address())
            : Optional.empty();
    if (known.isEmpty()) {
      return onThread(db -> service(db, allowance).execute(decoder.get()));
    }
    Lease lease = known.get();
    return PortLoop.catching(() -> start(lease, decoder.get(), allowance))
        .andThen(
            result -> {
              if (result.failed()) {
                invalidateIfRevoked(lease, result.cause());
              }
              lease.close();
            });
  }

  /// Executes a call that [waits][Rpc#waits].
  Future<Message> await(
      Supplier<Message> decoder, CallMemoryBudget allowance, Responder responder) {
    return onThread(db -> service(db, allowance).await(decoder.get(), responder));
  }

  /// Runs a call that reads its own request.
  Future<Message> serve(CallMemoryBudget allowance, Function<KeyValueService, Message> call) {
    return onThread(db -> call.apply(service(db, allowance)));
  }

  private Future<Message> start(Lease lease, Message request, CallMemoryBudget allowance) {
    if (NonBlockingCallHandler.accepts(lease.database(), request)) {
      Optional<Database> db =
          service(lease.databaseOn(loop.context()), allowance).sessionWithoutBlocking(request);
      Optional<NonBlockingSession> session = db.flatMap(Database::nonBlocking);
      if (session.isPresent()) {
        return new NonBlockingCallHandler(
                loop, db.orElseThrow(), session.get(), caller.claim().user().orElse(""), allowance)
            .start(request);
      }
    }
    return loop.onThread(() -> service(lease.database(), allowance).execute(request));
  }

  private <T> Future<T> onThread(Function<Database, T> work) {
    return loop.onThread(
        () -> {
          try (Lease lease = callers.lease(caller.claim(), caller.address())) {
            try {
              return work.apply(lease.database());
            } catch (MeridianException failure) {
              invalidateIfRevoked(lease, failure);
              throw failure;
            }
          }
        });
  }

  private KeyValueService service(Database connection, CallMemoryBudget allowance) {
    return new KeyValueService(connection, caller.claim(), allowance);
  }

  private static void invalidateIfRevoked(Lease lease, Throwable failure) {
    if (failure instanceof MeridianException known
        && known.errorReason() == ErrorReason.UNAUTHENTICATED) {
      lease.invalidate();
    }
  }
}

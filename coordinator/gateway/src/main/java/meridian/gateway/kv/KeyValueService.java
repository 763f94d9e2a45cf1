package meridian.gateway.kv;

import com.google.protobuf.Message;
import dev.meridian.v1.AddRequest;
import dev.meridian.v1.CallRequest;
import dev.meridian.v1.CommitRequest;
import dev.meridian.v1.GetRequest;
import dev.meridian.v1.OutcomeRequest;
import dev.meridian.v1.RunRequest;
import dev.meridian.v1.ScanRequest;
import dev.meridian.v1.WatchRequest;
import java.time.Duration;
import meridian.client.Database;
import meridian.gateway.access.CallerCredentials;
import meridian.model.Limits;

/// Executes a parsed call with its caller's rights, in a separate session. Execution blocks.
record KeyValueService(Database connection, CallerCredentials claim, CallMemoryBudget allowance) {
  /// Executes a call that has one response.
  Message execute(Message request) {
    Database db = session(request);
    var reads = new ReadCallHandler(db, allowance);
    var writes = new WriteCallHandler(db, claim.user().orElse(""));
    return switch (Rpc.of(request)) {
      case GET -> reads.get((GetRequest) request);
      case SCAN -> reads.scan((ScanRequest) request);
      case PUT -> writes.commit(request, ConditionalCommit.of(Mutation.put(request)));
      case DELETE -> writes.commit(request, ConditionalCommit.of(Mutation.delete(request)));
      case ADD -> writes.add((AddRequest) request);
      case COMMIT -> writes.commit(request, ConditionalCommit.of((CommitRequest) request));
      case RUN -> writes.run((RunRequest) request);
      case CALL -> writes.call((CallRequest) request);
      case OUTCOME -> writes.outcome((OutcomeRequest) request);
      case WATCH, PIPELINE -> throw new IllegalArgumentException("a stream has no single response");
    };
  }

  /// Executes a call that streams responses. It ends only by throwing.
  void stream(Message request, Responder responder) {
    WatchCallHandler.stream(session(request), (WatchRequest) request, responder);
  }

  /// Returns a new session with the request's token and timeout. This does not block.
  Database session(Message request) {
    Database db = connection.newSession(allowance);
    MessageFields.text(request, "session").ifPresent(db::resume);
    return MessageFields.text(request, "timeout")
        .map(KeyValueService::timeout)
        .map(db::withTimeout)
        .orElse(db);
  }

  private static Duration timeout(String text) {
    Duration timeout = MessageFields.duration("timeout", text);
    if (timeout.isZero() || timeout.compareTo(Duration.ofMillis(Limits.TXN_MILLIS_MAX)) > 0) {
      throw CallFailure.invalid(
          "timeout: expected 1ms to %dms, not %s".formatted(Limits.TXN_MILLIS_MAX, text));
    }
    return timeout;
  }
}

package meridian.gateway.kv;

import com.google.protobuf.Message;
import dev.meridian.v1.AddRequest;
import dev.meridian.v1.CallRequest;
import dev.meridian.v1.CommitRequest;
import dev.meridian.v1.ConfirmFeedRequest;
import dev.meridian.v1.CountRequest;
import dev.meridian.v1.CreateFeedRequest;
import dev.meridian.v1.DropFeedRequest;
import dev.meridian.v1.EmptyResponse;
import dev.meridian.v1.EstimateRequest;
import dev.meridian.v1.GetFeedRequest;
import dev.meridian.v1.GetLeaseRequest;
import dev.meridian.v1.GetRequest;
import dev.meridian.v1.GrantRequest;
import dev.meridian.v1.KeepAliveRequest;
import dev.meridian.v1.LeaderRequest;
import dev.meridian.v1.ObserveRequest;
import dev.meridian.v1.OutcomeRequest;
import dev.meridian.v1.ReleaseRequest;
import dev.meridian.v1.RunRequest;
import dev.meridian.v1.ScanRequest;
import dev.meridian.v1.StatusResponse;
import dev.meridian.v1.WatchRequest;
import java.time.Duration;
import java.util.Optional;
import meridian.client.Database;
import meridian.gateway.access.CallerCredentials;
import meridian.gateway.http.CallMemoryBudget;
import meridian.model.Limits;
import meridian.txn.ReadBudget;

/// Executes a parsed call with its caller's rights, in a separate session. Execution blocks.
record KeyValueService(Database connection, CallerCredentials claim, CallMemoryBudget allowance) {
  /// Executes a call that does not [wait][Rpc#waits].
  Message execute(Message request) {
    Database db = session(request);
    var writes = new WriteCallHandler(db, claim.user().orElse(""));
    return switch (Rpc.of(request)) {
      case GET -> new ReadCallHandler(db, allowance).get((GetRequest) request);
      case SCAN -> new ScanCallHandler(db, allowance).scan((ScanRequest) request);
      case COUNT -> new CountCallHandler(db).count((CountRequest) request);
      case ESTIMATE -> new CountCallHandler(db).estimate((EstimateRequest) request);
      case PUT -> writes.writeKey(request, Mutation.put(request));
      case DELETE -> writes.writeKey(request, Mutation.delete(request));
      case DELETE_RANGE -> writes.write(request, Mutation.deleteRange(request));
      case ADD -> writes.add((AddRequest) request);
      case COMMIT -> writes.commit((CommitRequest) request);
      case RUN -> writes.run((RunRequest) request);
      case CALL -> writes.call((CallRequest) request);
      case OUTCOME -> writes.outcome((OutcomeRequest) request);
      case STATUS ->
          StatusResponse.newBuilder()
              .setEpoch(EpochToken.format(db.epoch()))
              .setSession(db.sessionToken())
              .build();
      case RELEASE ->
          perform(
              db,
              () ->
                  db.stateless()
                      .release(HoldToken.parse(((ReleaseRequest) request).getHold()).turns()));
      case GRANT -> new LeaseCallHandler(db).grant((GrantRequest) request);
      case KEEP_ALIVE -> new LeaseCallHandler(db).keepAlive((KeepAliveRequest) request);
      case GET_LEASE -> new LeaseCallHandler(db).get((GetLeaseRequest) request);
      case REVOKE -> perform(db, () -> db.leases().revoke(MessageFields.lease(request)));
      case UNLOCK, RESIGN -> perform(db, () -> new LockCallHandler(db).release(request));
      case LEADER -> new LockCallHandler(db).leader((LeaderRequest) request);
      case CREATE_FEED -> new FeedCallHandler(db).create((CreateFeedRequest) request);
      case GET_FEED -> new FeedCallHandler(db).get((GetFeedRequest) request);
      case CONFIRM_FEED ->
          perform(db, () -> new FeedCallHandler(db).confirm((ConfirmFeedRequest) request));
      case DROP_FEED -> perform(db, () -> new FeedCallHandler(db).drop((DropFeedRequest) request));
      case WATCH, OBSERVE, LOCK, CAMPAIGN, PIPELINE ->
          throw new IllegalArgumentException("this call needs a responder");
    };
  }

  /// The timeout applies to each step, and [StreamedCommitCall] bounds the memory.
  Message commit(StreamedCommit commit) {
    Database db =
        session(commit.head(), ReadBudget.UNLIMITED)
            .withTimeout(Duration.ofMillis(Limits.TXN_MILLIS_MAX));
    return new WriteCallHandler(db, claim.user().orElse("")).commit(commit);
  }

  private static EmptyResponse perform(Database db, Runnable action) {
    action.run();
    return EmptyResponse.newBuilder().setSession(db.sessionToken()).build();
  }

  /// Executes a call that [waits][Rpc#waits]. A stream ends only by throwing.
  Message await(Message request, Responder responder) {
    Database db = session(request);
    if (request instanceof WatchRequest watch) {
      throw WatchCallHandler.stream(db, watch, responder);
    }
    if (request instanceof ObserveRequest observe) {
      throw new ObserveCallHandler(db, observe, allowance, responder).stream();
    }
    return new LockCallHandler(db).acquire(request, responder::isWanted);
  }

  /// Returns a new session with the request's token and timeout.
  Database session(Message request) {
    return session(request, allowance);
  }

  /// Returns the same as [#session], or empty if that would block.
  Optional<Database> sessionWithoutBlocking(Message request) {
    Database db = newSession(request, allowance);
    boolean isResumed = SessionToken.of(request).map(token -> token.tryResume(db)).orElse(true);
    return isResumed ? Optional.of(db) : Optional.empty();
  }

  private Database session(Message request, ReadBudget reads) {
    Database db = newSession(request, reads);
    SessionToken.of(request).ifPresent(token -> token.resume(db));
    return db;
  }

  private Database newSession(Message request, ReadBudget reads) {
    Database db = connection.newSession(reads).withReservedKeys();
    return MessageFields.text(request, "timeout")
        .map(text -> MessageFields.shortDuration("timeout", text, 1))
        .map(db::withTimeout)
        .orElse(db);
  }
}

package meridian.gateway.kv;

import com.google.protobuf.Message;
import dev.meridian.v1.CampaignRequest;
import dev.meridian.v1.Holder;
import dev.meridian.v1.LeaderRequest;
import dev.meridian.v1.LeaderResponse;
import dev.meridian.v1.LockResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import meridian.client.Database;
import meridian.client.NamedLockClaim;
import meridian.client.NamedLockClaim.State;
import meridian.client.ReadOptions;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.model.Value;

/// Implements the calls on locks and elections. An election is a lock with a value.
record LockCallHandler(Database db) {
  LockResponse acquire(Message request, BooleanSupplier isWanted) {
    Duration wait =
        MessageFields.text(request, "wait")
            .map(text -> MessageFields.shortDuration("wait", text, 0))
            .orElse(Duration.ZERO);
    Value value = request instanceof CampaignRequest ? MessageFields.value(request) : Value.EMPTY;
    Optional<String> tooLarge = Limits.complaintAbout(value);
    if (tooLarge.isPresent()) {
      throw new CallFailure(FailureReason.LIMIT_EXCEEDED, tooLarge.get());
    }
    LockResponse.Builder response =
        switch (claim(request).acquire(value, wait, isWanted)) {
          case State.Held(Timestamp token) ->
              LockResponse.newBuilder().setAcquired(true).setToken(token.packed());
          case State.Queued _, State.Refused _ -> LockResponse.newBuilder();
          case State.Ended _ ->
              throw new CallFailure(
                  FailureReason.LOCK_LOST,
                  "this claim on lock "
                      + MessageFields.key(request)
                      + " has ended: use a new claim");
          case State.LeaseEnded _ -> throw CallFailure.leaseEnded(MessageFields.lease(request));
        };
    return response.setSession(db.sessionToken()).build();
  }

  void release(Message request) {
    claim(request).end();
  }

  private NamedLockClaim claim(Message request) {
    return db.stateless()
        .claim(
            Mutation.writableKey(request),
            MessageFields.lease(request),
            MessageFields.id("claim", MessageFields.text(request, "claim").orElse("")));
  }

  LeaderResponse leader(LeaderRequest request) {
    Key key = MessageFields.key(request);
    var response = LeaderResponse.newBuilder();
    db.reading(ReadOptions.STRICT, tx -> tx.getEntry(key))
        .ifPresent(
            row ->
                response.setLeader(
                    holder(row.value(), row.version().orElseThrow(), request.getBinary())));
    return response.setSession(db.sessionToken()).build();
  }

  static Holder holder(Value value, Timestamp token, boolean isBinary) {
    var holder = Holder.newBuilder().setToken(token.packed());
    MessageFields.setBytes(holder, "value", value.unsafeBytes(), isBinary);
    return holder.build();
  }
}

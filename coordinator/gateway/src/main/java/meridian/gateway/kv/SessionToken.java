package meridian.gateway.kv;

import com.google.protobuf.Message;
import java.util.Optional;
import meridian.client.Database;
import meridian.client.PermanentException;
import meridian.client.Tokens;
import meridian.model.KeyRange;
import meridian.model.Timestamp;

/// The latest timestamp that a caller has seen.
///
/// A token can be in the future if clocks have jumped, and is then of no use to the servers (rule
/// K6). Clients keep their highest token, so refusing it would fail all their calls. A timestamp
/// after all acknowledged commits takes its place, since that covers whatever the caller has seen.
record SessionToken(Timestamp seen) {
  static Optional<SessionToken> of(Message request) {
    return MessageFields.text(request, "session")
        .map(text -> CallFailure.parsing("session", () -> Tokens.parseSession(text)))
        .map(SessionToken::new);
  }

  /// Orders a session after this token without blocking. Returns false if it is in the future.
  boolean tryResume(Database db) {
    try {
      db.saw(seen);
      return true;
    } catch (PermanentException inTheFuture) {
      return false;
    }
  }

  /// Orders a session after all that the caller has seen. Blocks if this token is in the future.
  void resume(Database db) {
    if (tryResume(db)) {
      return;
    }
    // A learner does not know which commits have been acknowledged.
    if (db.isOnLearner() || !new SessionToken(db.afterAllCommits(KeyRange.ALL)).tryResume(db)) {
      throw new CallFailure(
          FailureReason.UNAVAILABLE,
          "the session token is ahead of this gateway's time: try again, and compare the servers' clocks if this persists");
    }
  }
}

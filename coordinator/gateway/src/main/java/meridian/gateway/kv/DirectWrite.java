package meridian.gateway.kv;

import com.google.protobuf.Message;
import dev.meridian.v1.PutRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.client.Batch;
import meridian.client.Database;
import meridian.client.MeridianException;
import meridian.client.RetriableException;
import meridian.client.UnknownOutcomeException;
import meridian.model.Outcome;
import meridian.model.Timestamp;
import meridian.model.TxnId;

/// A put or delete that takes effect at most once, normally without an [IdempotencyReceipt], and so
/// with one commit in one shard (rule C41).
///
/// Every gateway derives the same transaction id from the request, and a shard votes only once on
/// an id. The id needs a recent begin time, which is the request's `recentVersion`. If that one
/// attempt fails, the request is executed with a receipt, but only after the shard has logged the
/// abort. A coordinator's refusal is not enough, since another copy could still commit.
///
/// @param deadline when the call's timeout ends
record DirectWrite(
    Database db,
    String user,
    Message request,
    Mutation.OfKey mutation,
    TxnId txn,
    Timestamp deadline) {
  private static final String RECENT_VERSION = "recent_version";

  /// Whether a put or delete is such a write. All copies of a request get the same answer. A lease
  /// must be read, and the transaction ids of a federation must name their member.
  static boolean suits(Database db, Message request) {
    return MessageFields.optional(request, RECENT_VERSION, Long.class).isPresent()
        && !(request instanceof PutRequest put && put.hasLease())
        && db.stateless().organization() == 0;
  }

  static DirectWrite of(Database db, String user, Message request, Mutation.OfKey mutation) {
    String id =
        MessageFields.text(request, "request_id")
            .map(text -> MessageFields.id("requestId", text))
            .orElseThrow(() -> CallFailure.invalid("recentVersion needs a requestId"));
    Version recent =
        Version.parse(
            "recentVersion",
            MessageFields.optional(request, RECENT_VERSION, Long.class).orElseThrow());
    Timestamp deadline = db.now().plusMillis(db.options().timeout().toMillis());
    return new DirectWrite(
        db, user, request, mutation, txnId(user, id, recent.timestamp()), deadline);
  }

  static TxnId txnId(String user, String requestId, Timestamp begin) {
    long incarnation =
        new SequenceHasher()
            .add(user.getBytes(StandardCharsets.UTF_8))
            .add(requestId.getBytes(StandardCharsets.UTF_8))
            .finish()
            .asReadOnlyByteBuffer()
            .getLong();
    return new TxnId(begin, incarnation, 1, 0);
  }

  Message execute() {
    Optional<String> firstEpoch = MessageFields.text(request, "first_epoch");
    if (firstEpoch.isPresent()) {
      IdempotencyReceipt.requireEpoch(db, EpochToken.parse(firstEpoch.get()));
      return settle(IdempotencyReceipt.unknownOutcome());
    }
    try {
      return committed(db.stateless().writeOnce(txn, batch()));
    } catch (MeridianException failure) {
      return recover(failure);
    }
  }

  Batch batch() {
    var batch = new Batch();
    mutation.addTo(batch);
    return batch;
  }

  Message committed(Timestamp at) {
    return WriteCallResult.ofWrite(at, false).complete(db);
  }

  /// Continues after the attempt has failed. This blocks.
  Message recover(MeridianException failure) {
    return switch (failure) {
      case RetriableException aborted -> settle(aborted);
      // The outcome token would mislead: another copy may commit with a receipt.
      case UnknownOutcomeException _ -> throw IdempotencyReceipt.unknownOutcome();
      default -> throw failure;
    };
  }

  /// Asks the key's shard for the attempt's outcome, which aborts it unless it has committed (rule
  /// R1).
  ///
  /// @param unsettled is thrown if there is no answer in time
  private Message settle(RuntimeException unsettled) {
    return switch (untilDeadline().outcome(new Outcome.Token(txn, List.of(), mutation.key()))) {
      case Outcome.Committed(Timestamp at) -> WriteCallResult.ofWrite(at, true).complete(db);
      case Outcome.Aborted _ ->
          new WriteCallHandler(untilDeadline(), user).write(request, mutation);
      case Outcome.Unknown _ -> throw unsettled;
    };
  }

  /// The cluster's time can step back in a recovery, which must not lengthen the wait by as much.
  private Database untilDeadline() {
    long leftMillis = deadline.millis() - db.now().millis();
    return db.withTimeout(
        Duration.ofMillis(Math.clamp(leftMillis, 1, db.options().timeout().toMillis())));
  }
}

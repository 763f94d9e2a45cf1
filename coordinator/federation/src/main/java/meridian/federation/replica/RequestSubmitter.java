package meridian.federation.replica;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import meridian.federation.agreement.Agreement;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.membership.Committee;
import meridian.federation.membership.ReplicaSignature;
import meridian.federation.validate.Retention;
import meridian.federation.validate.Validator;
import meridian.ledger.format.Hash;
import meridian.model.AbortReason;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnPart;
import meridian.node.Now;
import meridian.state.SnapshotClaims;
import meridian.storage.ShardMetadata;

/// Signs this server's requests in batches, and sends them to the leader until they are applied.
final class RequestSubmitter {
  private static final long RESEND_MICROS = 500_000;
  private static final long RESEND_BYTES_MAX = 128 * 1024;
  private static final long RENEW_MICROS = 15_000_000;

  /// Exceeds the chain's minimum, which is measured by the wall clock.
  private static final long CLAIM_GAP_MICROS = 1_000 * Retention.CLAIM_GAP_MILLIS + 500_000;

  /// The time that a `Retain` request is given to commit before the previous one expires.
  private static final long CLAIM_MARGIN_MILLIS = 10_000;

  private final Validator validator;
  private final SubmissionPool pool;
  private final BatchingPolicy batching;
  private final ReplicaHost host;
  private final Map<Hash, Request> unsigned = new LinkedHashMap<>();
  private long unsignedBytes;
  private long resendAtMicros;
  private boolean hasNewLeader;

  private final SnapshotClaims claims = new SnapshotClaims();
  private Timestamp submittedClaim = Timestamp.MAX;
  private long mayClaimAtMicros;
  private long renewAtMicros;

  RequestSubmitter(
      Validator validator, SubmissionPool pool, BatchingPolicy batching, ReplicaHost host) {
    this.validator = validator;
    this.pool = pool;
    this.batching = batching;
    this.host = host;
  }

  Optional<AbortReason> submit(Request request, Now now) {
    Hash id = request.id(host.self());
    if (unsigned.containsKey(id) || queue().get(id).isPresent()) {
      return Optional.empty();
    }
    Optional<AbortReason> refusal =
        validator
            .admission()
            .refusal(host.self(), request)
            .or(() -> validator.applied().quotas().refusal(host.self(), request))
            .or(() -> queueingRefusal(request, now));
    if (refusal.isEmpty()) {
      unsigned.put(id, request);
      unsignedBytes += queuedBytes(request);
    }
    return refusal;
  }

  private static long queuedBytes(Request request) {
    return sizeBytes(request) + SubmissionQueue.OVERHEAD_BYTES;
  }

  /// Returns an upper bound on the bytes that the request takes in the leader's queue. Counting
  /// this size locally ensures that the leader has space for every request that this server queues.
  private static long sizeBytes(Request request) {
    return SubmissionQueue.OVERHEAD_BYTES
        + (request instanceof Request.Vote(TxnPart part) ? ShardMetadata.sizeBytes(part) : 0);
  }

  private Optional<AbortReason> queueingRefusal(Request request, Now now) {
    if (request instanceof Request.OfTxn ofTxn
        && !ofTxn.txn().begin().isAfter(validator.state().watermark())) {
      return Optional.of(
          AbortReason.of(AbortReason.Kind.TOO_OLD, "it began before the shard's watermark"));
    }
    if (SubmissionPool.hasExpired(request, sizeBytes(request), now)) {
      return Optional.of(
          AbortReason.of(
              AbortReason.Kind.TOO_OLD, "its deadline has passed: allow more time, or write less"));
    }
    if (SubmissionPool.isEarly(request, now)) {
      return Optional.of(
          AbortReason.of(
              AbortReason.Kind.CLOCK_SKEW,
              "its timestamp is over a second ahead of this server's clock: set the clocks"));
    }
    return queue().hasCapacity(unsignedBytes)
        ? Optional.empty()
        : Optional.of(
            AbortReason.of(
                AbortReason.Kind.OVERLOADED,
                "too many requests of this member wait for the shard"));
  }

  void keep(Timestamp snapshot, Now now) {
    claims.add(snapshot, now);
  }

  void leaderChanged() {
    hasNewLeader = true;
  }

  /// Sends new and overdue requests to the leader, and reports those sent for the first time.
  void send(Agreement agreement, Now now, Consumer<List<SignedRequest>> whenSent) {
    renewClaim(now);
    resend(agreement.leader(), now);
    if (unsigned.isEmpty() || batching.delaysRequests(agreement, validator.tipHeight(), now)) {
      return;
    }
    batching.signed(agreement, now);
    List<Request> requests = List.copyOf(unsigned.values());
    unsigned.clear();
    unsignedBytes = 0;
    Committee committee = validator.admission().committee();
    for (int i = 0; i < requests.size(); i += SignedRequest.BATCH_MAX) {
      var batch =
          new SignedRequest.Unsigned(
              requests.subList(i, Math.min(requests.size(), i + SignedRequest.BATCH_MAX)));
      Consumer<ReplicaSignature> whenSigned =
          signature ->
              whenSent.accept(
                  dispatch(
                      stillAdmitted(batch.with(signature), committee), agreement.leader(), now));
      if (batching.signsRequestsAlone(agreement)) {
        whenSigned.accept(batch.statement(committee).signAlone(host.self(), host.signer()));
      } else {
        host.sign(batch.statement(committee), whenSigned);
      }
    }
  }

  /// Checks requests again if the configuration has changed while they waited for their signature.
  private List<SignedRequest> stillAdmitted(List<SignedRequest> signed, Committee checkedBy) {
    return checkedBy.equals(validator.admission().committee())
        ? signed
        : signed.stream().filter(validator.admission()::admits).toList();
  }

  private List<SignedRequest> dispatch(List<SignedRequest> signed, NodeId leader, Now now) {
    for (SignedRequest one : signed) {
      var item = new SubmissionQueue.Item(one, sizeBytes(one.request()), now);
      var _ = item.trySend(leader, now); // Records the first send, which is always allowed.
      pool.add(item, queue());
    }
    host.send(List.of(leader), false, signed);
    return signed;
  }

  /// Drops the unsigned requests that the new configuration forbids.
  void configurationChanged() {
    unsigned
        .values()
        .removeIf(request -> validator.admission().refusal(host.self(), request).isPresent());
    unsignedBytes = unsigned.values().stream().mapToLong(RequestSubmitter::queuedBytes).sum();
  }

  private void resend(NodeId leader, Now now) {
    if (hasNewLeader || now.monotonicMicros() >= resendAtMicros) {
      // Drop requests whose timestamps are too far in the future, as happens when this server's
      // clock is set back. They would otherwise fill the queue until the clock catches up.
      queue()
          .removeIf(
              item ->
                  item.submission instanceof SignedRequest signed
                      && SubmissionPool.isEarly(signed.request(), now));
      host.send(List.of(leader), false, takeOverdue(leader, now));
      hasNewLeader = false;
      resendAtMicros = now.monotonicMicros() + RESEND_MICROS;
    }
  }

  /// Returns the requests to resend. An unchanged leader gets only the oldest ones, since all may
  /// still be in transit, and copies would congest the link (rule V5).
  private List<Submission> takeOverdue(NodeId leader, Now now) {
    long cutoff = now.monotonicMicros() - RESEND_MICROS;
    List<Submission> overdue = new ArrayList<>();
    long bytes = 0;
    for (SubmissionQueue.Item item : queue().items()) {
      boolean isDue =
          hasNewLeader || (item.isOpen() && item.sinceMicros < cutoff && bytes < RESEND_BYTES_MAX);
      if (isDue) {
        bytes += item.bytes;
        if (item.trySend(leader, now)) {
          overdue.add(item.submission);
        }
      }
    }
    return overdue;
  }

  private void renewClaim(Now now) {
    if (now.monotonicMicros() < mayClaimAtMicros) {
      return;
    }
    Timestamp oldest = claims.oldest(now);
    boolean isDue = now.monotonicMicros() >= renewAtMicros || oldest.isBefore(submittedClaim);
    if (isDue
        && oldest.isBefore(Timestamp.MAX)
        && !isCoveredByInheritedClaim(oldest)
        && submit(new Request.Retain(host.clock(), oldest, false), now).isEmpty()) {
      renewAtMicros = now.monotonicMicros() + RENEW_MICROS;
      mayClaimAtMicros = now.monotonicMicros() + CLAIM_GAP_MICROS;
      submittedClaim = oldest;
    }
  }

  /// Whether a claim from before a restart, repair or transfer still retains more than a snapshot.
  /// Replacing it could end a reader that has not renewed yet, and renewing it could keep it in
  /// effect after its reader has finished (rule G5).
  private boolean isCoveredByInheritedClaim(Timestamp snapshot) {
    return submittedClaim.equals(Timestamp.MAX)
        && validator
            .applied()
            .retention()
            .claimOf(host.self(), host.clock().plusMillis(CLAIM_MARGIN_MILLIS))
            .isBefore(snapshot);
  }

  private SubmissionQueue queue() {
    return pool.requestsOf(host.self());
  }
}

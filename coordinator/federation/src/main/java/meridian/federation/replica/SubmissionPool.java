package meridian.federation.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.federation.block.Header;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.entry.Submission;
import meridian.federation.membership.CodecSupport;
import meridian.federation.validate.Eligibility;
import meridian.federation.validate.SubmissionVerifier;
import meridian.federation.validate.Validator;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.InvalidChain;
import meridian.model.Limits;
import meridian.model.NodeId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.TxnPart;
import meridian.model.Value;
import meridian.node.Now;

/// Holds the submissions that await a block. Each replica can fill only its own two queues, one for
/// its requests and one for those that it forwards, so a flood cannot displace other replicas'
/// submissions (rule V3).
final class SubmissionPool {
  private static final long QUEUE_BYTES_MAX = 2L * 1024 * 1024;

  /// How far a queued request's timestamp may be ahead of the local clock. It is half of what a
  /// block allows (rule J5), as a margin for clock skew. Otherwise a follower could queue a request
  /// that the leader must omit, and blame the leader for the delay.
  private static final long AHEAD_MILLIS_MAX = Limits.AHEAD_MILLIS_MAX / 2;

  /// How long the sender of an invalid submission is ignored. This bounds the signature checks that
  /// a faulty peer can waste.
  private static final long PENALTY_MICROS = 100_000;

  /// Only queued requests of at least this size expire. All fast-path requests are smaller. They
  /// must not expire, because the leader has to log a request for which replicas have cast votes.
  private static final long EXPIRING_BYTES_MIN = 16 * 1024;

  /// How long a large request stays queued after its deadline. Strict reads need this grace period:
  /// they submit requests whose deadline is the current time, and then wait for several seconds.
  private static final long GRACE_MILLIS = 10_000;

  private static final long EXPIRY_CHECK_MICROS = 100_000;

  private final Validator validator;
  private final MemoryBudget budget;
  private final Map<NodeId, SubmissionQueue> direct = new TreeMap<>();
  private final Map<NodeId, SubmissionQueue> forwarded = new TreeMap<>();

  /// The queues of cross-shard decisions and forced NO votes, keyed by the transaction's member.
  /// Key 0 holds other shards' certified headers.
  private final Map<Integer, SubmissionQueue> proofs = new TreeMap<>();

  private final Map<NodeId, Long> ignoredUntilMicros = new TreeMap<>();
  private boolean hasChanged;
  private long expiryCheckMicros;

  SubmissionPool(Validator validator, MemoryBudget budget) {
    this.budget = budget;
    this.validator = validator;
  }

  static boolean isEarly(Request request, Now now) {
    return request
        .time()
        .isAfter(Timestamp.ofMicros(now.wallMicros()).plusMillis(AHEAD_MILLIS_MAX));
  }

  /// Whether a large request has expired. This uses the local clock, because the chain's time
  /// advances only when a block commits. If the block with this request takes longer to send than a
  /// view lasts, every leader would propose it in vain, and the chain's time would stop (rule V7).
  static boolean hasExpired(Request request, long bytes, Now now) {
    return bytes >= EXPIRING_BYTES_MIN
        && request instanceof Request.Vote(TxnPart part)
        && part.deadline().plusMillis(GRACE_MILLIS).isBefore(Timestamp.ofMicros(now.wallMicros()));
  }

  private static boolean hasExpired(Submission submission, long bytes, Now now) {
    return submission instanceof SignedRequest signed && hasExpired(signed.request(), bytes, now);
  }

  void dropExpired(Now now) {
    if (now.monotonicMicros() >= expiryCheckMicros) {
      expiryCheckMicros = now.monotonicMicros() + EXPIRY_CHECK_MICROS;
      forEachQueue(queue -> queue.removeIf(item -> hasExpired(item.submission, item.bytes, now)));
    }
  }

  void receive(NodeId from, ReplicaMessage.Submit message, Now now) {
    if (!validator.admission().committee().contains(from)
        || now.monotonicMicros() < ignoredUntilMicros.getOrDefault(from, Long.MIN_VALUE)) {
      return;
    }
    SubmissionQueue queue = queue(message.forwarded() ? forwarded : direct, from);
    try {
      for (Value bytes : message.submissions()) {
        if (queue.hasCapacity(0)
            && budget.allows(
                from,
                message.forwarded(),
                queue.heapBytes() + SubmissionQueue.EXPANSION_MAX * bytes.size())) {
          receive(Decoder.decode(bytes.unsafeBytes(), Submission::read), bytes.size(), queue, now);
        }
      }
    } catch (InvalidChain invalid) {
      ignoredUntilMicros.put(from, now.monotonicMicros() + PENALTY_MICROS);
    }
  }

  private void receive(Submission submission, long bytes, SubmissionQueue queue, Now now) {
    if (queue.get(submission.id()).isPresent() || hasExpired(submission, bytes, now)) {
      return;
    }
    CodecSupport.require(
        validator.admission().admits(submission), "a submission is not admissible");
    if (!(submission instanceof SignedRequest signed && isEarly(signed.request(), now))) {
      add(submission, bytes, queue, now);
    }
  }

  /// Queues a submission that this replica has assembled from relayed proofs. If it does not fit,
  /// the caller must try again later.
  ///
  /// @return false if the queue or the memory budget is full
  boolean addProof(int member, Submission submission, Now now) {
    SubmissionQueue queue = queue(proofs, member);
    if (queue.get(submission.id()).isPresent()) {
      return true;
    }
    if (!queue.hasCapacity(0)) {
      return false;
    }
    long bytes = Encoder.encode(submission::write).length;
    boolean fits =
        budget.allowsProofs(member, queue.heapBytes() + SubmissionQueue.EXPANSION_MAX * bytes);
    if (fits && validator.admission().admits(submission)) {
      add(submission, bytes, queue, now);
    }
    return fits;
  }

  /// Whether this replica has assembled a decision for the transaction.
  boolean hasDecision(TxnId txn) {
    Hash id = new Submission.Decide(txn, List.of()).id();
    return queue(proofs, MemberTxnIds.memberOf(txn)).get(id).isPresent();
  }

  void add(Submission submission, long bytes, SubmissionQueue queue, Now now) {
    add(new SubmissionQueue.Item(submission, bytes, now), queue);
  }

  void add(SubmissionQueue.Item item, SubmissionQueue queue) {
    queue.add(item);
    hasChanged = true;
  }

  long heapBytes(NodeId peer, boolean isForwarded) {
    SubmissionQueue queue = (isForwarded ? forwarded : direct).get(peer);
    return queue == null ? 0 : queue.heapBytes();
  }

  long proofBytes(int member) {
    SubmissionQueue queue = proofs.get(member);
    return queue == null ? 0 : queue.heapBytes();
  }

  SubmissionQueue requestsOf(NodeId server) {
    return queue(direct, server);
  }

  private static <K> SubmissionQueue queue(Map<K, SubmissionQueue> queues, K source) {
    return queues.computeIfAbsent(source, _ -> new SubmissionQueue(QUEUE_BYTES_MAX));
  }

  /// Returns the queues whose items never wait for locks. Decisions come first, since they release
  /// locks.
  List<SubmissionQueue> urgent() {
    List<SubmissionQueue> urgent = new ArrayList<>(proofs.values());
    urgent.addAll(forwarded.values());
    return urgent;
  }

  List<SubmissionQueue> ordinary() {
    return List.copyOf(direct.values());
  }

  void forEachQueue(Consumer<SubmissionQueue> action) {
    proofs.values().forEach(action);
    forwarded.values().forEach(action);
    direct.values().forEach(action);
  }

  private Stream<SubmissionQueue> queues() {
    return Stream.concat(urgent().stream(), direct.values().stream());
  }

  /// Returns the ids of the submissions that this replica expects the leader to propose before a
  /// timeout: the oldest item of each queue that the next block could include.
  ///
  /// Obsolete items do not count. No leader can propose one, so a faulty peer could depose every
  /// leader by resending it. That also excludes items that are already in an uncommitted block. If
  /// the block never commits, the chain's time falls behind, which triggers the view change
  /// instead.
  List<Hash> awaited() {
    List<Hash> ids = new ArrayList<>();
    forEachQueue(
        queue -> {
          for (SubmissionQueue.Item item : queue.items()) {
            item.closeIfObsolete(validator); // The next call need not check it again.
            if (isProposable(item)) {
              ids.add(item.id);
              break;
            }
          }
        });
    return ids;
  }

  boolean isProposable(SubmissionQueue.Item item) {
    return item.isOpen() && validator.eligibility(item.submission) == Eligibility.READY;
  }

  Optional<Submission> find(Hash id) {
    return findProposable(id).map(item -> item.submission);
  }

  Optional<SubmissionQueue.Item> findProposable(Hash id) {
    return queues().flatMap(queue -> queue.get(id).stream()).filter(this::isProposable).findFirst();
  }

  void applied(Header header) {
    if (header.endsConfiguration()) {
      SubmissionVerifier admission = validator.admission();
      direct.keySet().retainAll(admission.committee().replicas());
      forwarded.keySet().retainAll(admission.committee().replicas());
      forEachQueue(queue -> queue.removeIf(item -> !admission.admits(item.submission)));
    }
    forEachQueue(queue -> queue.sweep(validator));
    forwarded.values().forEach(queue -> queue.removeIf(this::isBlockedRequest));
  }

  /// Whether a forwarded request cannot go into the next block. Such a request is dropped, and
  /// forwarded again once it is ready. Keeping it could crowd out a ready request, whose delay the
  /// forwarder would blame on the leader (rule V3).
  private boolean isBlockedRequest(SubmissionQueue.Item item) {
    return item.submission instanceof SignedRequest
        && validator.eligibility(item.submission) == Eligibility.NOT_YET;
  }

  void clear() {
    direct.clear();
    forwarded.clear();
    proofs.clear();
  }

  void reopen() {
    forEachQueue(SubmissionQueue::reopen);
    hasChanged = true;
  }

  /// Whether there is new work since the last call.
  boolean takeChanged() {
    boolean had = hasChanged;
    hasChanged = false;
    return had;
  }
}

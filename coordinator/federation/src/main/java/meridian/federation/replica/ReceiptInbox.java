package meridian.federation.replica;

import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.federation.agreement.ShardMemoryUsage;
import meridian.federation.entry.MemberTxnIds;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.entry.Submission;
import meridian.federation.validate.DecisionRules;
import meridian.federation.validate.Eligibility;
import meridian.federation.validate.Validator;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.node.Now;
import meridian.storage.ShardMetadata;

/// Collects other shards' certified votes (receipts), and submits the decisions and forced NO votes
/// (fences) that they justify. Requiring this proof keeps a leader from inventing outcomes (rules
/// Z1, Z4). Dropping a receipt is safe, because a shard with a prepared transaction requests it
/// again.
final class ReceiptInbox {
  /// Limits one member's receipts across all shards of the server. Receipts that arrive before this
  /// shard's vote may use only half, so that they cannot block a prepared transaction's decision.
  static final long MEMBER_BYTES_MAX = 16L * 1024 * 1024;

  /// How long to keep receipts that arrive before this shard's vote. That lasts until their senders
  /// repeat them unasked, which a view change can take (rule Z13). A prepared transaction's
  /// receipts do not expire, since busy shards may resend them at different times.
  static final long KEEP_MICROS = 6_000_000;

  private record ReceiptSet(long sinceMicros, SortedMap<ShardId, ProvenReceipt> receipts) {}

  private final Validator validator;
  private final SubmissionPool pool;
  private final MemoryBudget budget;

  /// The collected receipts by member, oldest transaction first.
  private final Map<Integer, NavigableMap<TxnId, ReceiptSet>> gathered = new TreeMap<>();

  private final Map<Integer, Long> bytesByMember = new TreeMap<>();

  ReceiptInbox(Validator validator, SubmissionPool pool, MemoryBudget budget) {
    this.budget = budget;
    this.validator = validator;
    this.pool = pool;
  }

  void receive(ProvenReceipt proven, Now now) {
    TxnId txn = proven.receipt().txn();
    int member = MemberTxnIds.memberOf(txn);
    boolean isPrepared = validator.state().prepared().containsKey(txn);
    if (!isPrepared) {
      var fence = new Submission.Fence(proven);
      if (validator.eligibility(fence) == Eligibility.READY) {
        pool.addProof(member, fence, now);
        return;
      }
      if (validator.state().versions().outcome(txn).isPresent()) {
        return;
      }
    }
    ReceiptSet known =
        gatheredOf(txn)
            .computeIfAbsent(txn, _ -> new ReceiptSet(now.monotonicMicros(), new TreeMap<>()));
    if (known.receipts.putIfAbsent(proven.shard(), proven) == null) {
      charge(member, proven.sizeBytes());
    }
    decideIfPossible(txn, now);
    if (!isPrepared && exceeds(member, MEMBER_BYTES_MAX / 2)) {
      drop(txn);
    }
    // Evict the youngest transactions first, so that the oldest can complete its set of receipts.
    while (exceeds(member, MEMBER_BYTES_MAX)) {
      ReceiptInbox holder = largestWithSeveralSets(txn).orElse(this);
      holder.drop(holder.gatheredOf(txn).lastKey());
    }
  }

  /// Returns the inbox to evict from when the member of `txn` is over its budget. Among this
  /// server's inboxes that hold several of the member's transactions, it picks the one that uses
  /// the most memory for them. Otherwise a shard whose transactions wait for an unavailable shard
  /// could occupy the member's whole budget.
  private Optional<ReceiptInbox> largestWithSeveralSets(TxnId txn) {
    int member = MemberTxnIds.memberOf(txn);
    return budget.inboxes().stream()
        .filter(
            inbox -> inbox.exceeds(member, MEMBER_BYTES_MAX) && inbox.gatheredOf(txn).size() > 1)
        .max(Comparator.comparingLong(inbox -> inbox.bytesByMember.getOrDefault(member, 0L)));
  }

  private boolean exceeds(int member, long limit) {
    return bytesByMember.getOrDefault(member, 0L) > ShardMemoryUsage.RESERVED_BYTES
        && budget.receipts(member).total() > limit;
  }

  private NavigableMap<TxnId, ReceiptSet> gatheredOf(TxnId txn) {
    return gathered.computeIfAbsent(MemberTxnIds.memberOf(txn), _ -> new TreeMap<>());
  }

  boolean has(TxnId txn, ShardId voter) {
    ReceiptSet known = gatheredOf(txn).get(txn);
    return known != null && known.receipts.containsKey(voter);
  }

  void decideIfPossible(TxnId txn, Now now) {
    ShardMetadata.Prepared prepared = validator.state().prepared().get(txn);
    ReceiptSet known = gatheredOf(txn).get(txn);
    if (prepared != null && known != null) {
      DecisionRules.decisive(prepared.part(), known.receipts.values())
          .ifPresent(
              decide -> {
                if (pool.addProof(MemberTxnIds.memberOf(txn), decide, now)) {
                  drop(txn);
                }
              });
    }
  }

  void drop(TxnId txn) {
    ReceiptSet known = gatheredOf(txn).remove(txn);
    if (known != null) {
      known
          .receipts
          .values()
          .forEach(proven -> charge(MemberTxnIds.memberOf(txn), -proven.sizeBytes()));
    }
  }

  void expire(Now now) {
    gathered.values().stream()
        .flatMap(ofMember -> ofMember.entrySet().stream())
        .filter(entry -> now.monotonicMicros() - entry.getValue().sinceMicros > KEEP_MICROS)
        .map(Map.Entry::getKey)
        .filter(txn -> !validator.state().prepared().containsKey(txn))
        .toList()
        .forEach(this::drop);
  }

  private void charge(int member, long bytes) {
    budget
        .receipts(member)
        .set(validator.state().shard(), bytesByMember.merge(member, bytes, Long::sum));
  }
}

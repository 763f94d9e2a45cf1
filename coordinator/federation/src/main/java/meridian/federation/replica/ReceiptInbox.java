package meridian.federation.replica;

import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.federation.agreement.ShardUsage;
import meridian.federation.entry.MemberIds;
import meridian.federation.entry.ProvenReceipt;
import meridian.federation.entry.Submission;
import meridian.federation.validate.Decisions;
import meridian.federation.validate.Eligibility;
import meridian.federation.validate.Validator;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.node.Now;
import meridian.storage.Tables;

/// Turns the receipts of other shards into decisions and fences (rules Z1, Z4). It may drop any,
/// because a prepared shard asks again.
final class ReceiptInbox {
  /// In all shards of the server. Receipts that precede this shard's vote get only half, so that
  /// they cannot keep a prepared transaction from its decision.
  static final long MEMBER_BYTES_MAX = 16L * 1024 * 1024;

  /// For receipts that precede this shard's vote. Those of a prepared transaction stay, since busy
  /// shards may repeat theirs at different times.
  private static final long KEEP_MICROS = 3_000_000;

  private record Gathered(long sinceMicros, SortedMap<ShardId, ProvenReceipt> receipts) {}

  private final Validator validator;
  private final SubmissionPool pool;
  private final MemoryBudget budget;

  /// By member, the oldest transaction first.
  private final Map<Integer, NavigableMap<TxnId, Gathered>> gathered = new TreeMap<>();

  private final Map<Integer, Long> bytesByMember = new TreeMap<>();

  ReceiptInbox(Validator validator, SubmissionPool pool, MemoryBudget budget) {
    this.budget = budget;
    this.validator = validator;
    this.pool = pool;
  }

  void receive(ProvenReceipt proven, Now now) {
    TxnId txn = proven.receipt().txn();
    int member = MemberIds.memberOf(txn);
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
    Gathered known =
        gatheredOf(txn)
            .computeIfAbsent(txn, _ -> new Gathered(now.monotonicMicros(), new TreeMap<>()));
    if (known.receipts.putIfAbsent(proven.shard(), proven) == null) {
      charge(member, proven.sizeBytes());
    }
    decideIfPossible(txn, now);
    if (!isPrepared && exceeds(member, MEMBER_BYTES_MAX / 2)) {
      drop(txn);
    }
    // The youngest go first, so that the oldest transaction completes its set.
    while (exceeds(member, MEMBER_BYTES_MAX)) {
      ReceiptInbox holder = largestWithSeveralSets(txn).orElse(this);
      holder.drop(holder.gatheredOf(txn).lastKey());
    }
  }

  /// A shard that waits for an unavailable one must not keep the member's budget from the others.
  private Optional<ReceiptInbox> largestWithSeveralSets(TxnId txn) {
    int member = MemberIds.memberOf(txn);
    return budget.inboxes().stream()
        .filter(
            inbox -> inbox.exceeds(member, MEMBER_BYTES_MAX) && inbox.gatheredOf(txn).size() > 1)
        .max(Comparator.comparingLong(inbox -> inbox.bytesByMember.getOrDefault(member, 0L)));
  }

  private boolean exceeds(int member, long limit) {
    return bytesByMember.getOrDefault(member, 0L) > ShardUsage.RESERVED_BYTES
        && budget.receipts(member).total() > limit;
  }

  private NavigableMap<TxnId, Gathered> gatheredOf(TxnId txn) {
    return gathered.computeIfAbsent(MemberIds.memberOf(txn), _ -> new TreeMap<>());
  }

  void decideIfPossible(TxnId txn, Now now) {
    Tables.Prepared prepared = validator.state().prepared().get(txn);
    Gathered known = gatheredOf(txn).get(txn);
    if (prepared != null && known != null) {
      Decisions.decisive(prepared.part(), known.receipts.values())
          .ifPresent(
              decide -> {
                if (pool.addProof(MemberIds.memberOf(txn), decide, now)) {
                  drop(txn);
                }
              });
    }
  }

  void drop(TxnId txn) {
    Gathered known = gatheredOf(txn).remove(txn);
    if (known != null) {
      known
          .receipts
          .values()
          .forEach(proven -> charge(MemberIds.memberOf(txn), -proven.sizeBytes()));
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

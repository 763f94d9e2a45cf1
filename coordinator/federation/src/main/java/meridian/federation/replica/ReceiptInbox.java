package meridian.federation.replica;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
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
  private static final long MEMBER_BYTES_MAX = 8L * 1024 * 1024;
  private static final long KEEP_MICROS = 3_000_000;

  private record Gathered(long sinceMicros, SortedMap<ShardId, ProvenReceipt> receipts) {}

  private final Validator validator;
  private final SubmissionPool pool;
  private final SequencedMap<TxnId, Gathered> gathered = new LinkedHashMap<>();
  private final Map<Integer, Long> bytesByMember = new TreeMap<>();

  ReceiptInbox(Validator validator, SubmissionPool pool) {
    this.validator = validator;
    this.pool = pool;
  }

  void receive(ProvenReceipt proven, Now now) {
    TxnId txn = proven.receipt().txn();
    int member = MemberIds.memberOf(txn);
    if (!validator.state().prepared().containsKey(txn)) {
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
        gathered.computeIfAbsent(txn, _ -> new Gathered(now.monotonicMicros(), new TreeMap<>()));
    if (known.receipts.putIfAbsent(proven.shard(), proven) == null) {
      bytesByMember.merge(member, proven.sizeBytes(), Long::sum);
    }
    decideIfPossible(txn, now);
    if (bytesByMember.getOrDefault(member, 0L) > MEMBER_BYTES_MAX) {
      drop(txn);
    }
  }

  void decideIfPossible(TxnId txn, Now now) {
    Tables.Prepared prepared = validator.state().prepared().get(txn);
    Gathered known = gathered.get(txn);
    if (prepared != null && known != null) {
      Decisions.decisive(prepared.part(), known.receipts.values())
          .ifPresent(
              decide -> {
                pool.addProof(MemberIds.memberOf(txn), decide, now);
                drop(txn);
              });
    }
  }

  void drop(TxnId txn) {
    Gathered known = gathered.remove(txn);
    if (known != null) {
      known
          .receipts
          .values()
          .forEach(
              proven ->
                  bytesByMember.merge(MemberIds.memberOf(txn), -proven.sizeBytes(), Long::sum));
    }
  }

  void expire(Now now) {
    while (!gathered.isEmpty()
        && now.monotonicMicros() - gathered.firstEntry().getValue().sinceMicros > KEEP_MICROS) {
      drop(gathered.firstEntry().getKey());
    }
  }
}

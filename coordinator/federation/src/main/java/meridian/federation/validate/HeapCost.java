package meridian.federation.validate;

import meridian.entry.Decision;
import meridian.federation.entry.Entry;
import meridian.federation.entry.Request;
import meridian.federation.entry.SignedRequest;
import meridian.federation.membership.Configuration;
import meridian.model.TxnPart;
import meridian.program.Inputs;
import meridian.storage.ShardMetadata;

/// Estimates the memory of decoded parts, in the same way on all replicas.
public final class HeapCost {
  private static final long KEY_OVERHEAD_BYTES = 160;
  private static final long RECEIPT_BYTES = 512;
  private static final long SERVER_UNDECIDED_BYTES_MAX = 64L * 1024 * 1024;

  private HeapCost() {}

  public static long of(TxnPart part) {
    return ShardMetadata.sizeBytes(part) + overhead(part);
  }

  /// Returns a part's heap size beyond the bytes of its keys and values.
  private static long overhead(TxnPart part) {
    return KEY_OVERHEAD_BYTES * (part.reads().size() + part.writes().size());
  }

  /// Returns the heap size of an undecided part, including its receipts for the other participants.
  static long undecided(TxnPart part, Inputs inputs) {
    return of(part) + (RECEIPT_BYTES + inputs.sizeBytes()) * (part.participants().size() - 1);
  }

  /// Returns the heap limit for one member's undecided parts in one shard. A vote cannot depend on
  /// the state of other shards, so the per-server limit is divided by the largest number of shards
  /// on a server (rule J7).
  static long undecidedMax(Configuration configuration) {
    return SERVER_UNDECIDED_BYTES_MAX / configuration.shardsPerServer();
  }

  /// Charges the memory of an entry that was just executed on `tip`. A vote request counts against
  /// the block's limit and, if it leaves a part undecided, against its member's limit too.
  static void charge(Entry entry, SpeculativeState tip) {
    if (entry.submission() instanceof SignedRequest signed
        && signed.request() instanceof Request.Vote(TxnPart part)) {
      tip.work().decoded(overhead(part));
      if (!part.isOnlyParticipant()
          && entry.verdict().orElseThrow() instanceof Decision.Commit yes) {
        tip.locks().charge(part.txn(), undecided(part, yes.inputs()));
      }
    }
  }
}

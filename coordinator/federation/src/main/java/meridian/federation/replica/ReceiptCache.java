package meridian.federation.replica;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import meridian.federation.entry.ProvenReceipt;
import meridian.model.ShardId;
import meridian.model.TxnId;

/// The receipts that a server's shards have relayed again (rule Z3). To prove one, a replica hashes
/// its whole block. Repeated every second for many transactions, that can take all of its time, so
/// that those transactions are never decided.
final class ReceiptCache {
  private static final long BYTES_MAX = 8L * 1024 * 1024;
  private static final long HEADER_BYTES = 512;

  private record Name(ShardId shard, TxnId txn) {}

  /// The oldest first.
  private final SequencedMap<Name, ProvenReceipt> receipts = new LinkedHashMap<>();

  private long bytes;

  Optional<ProvenReceipt> get(ShardId shard, TxnId txn) {
    return Optional.ofNullable(receipts.get(new Name(shard, txn)));
  }

  void put(ProvenReceipt proven) {
    var name = new Name(proven.shard(), proven.receipt().txn());
    bytes -= Optional.ofNullable(receipts.putLast(name, proven)).map(ReceiptCache::cost).orElse(0L);
    bytes += cost(proven);
    while (bytes > BYTES_MAX) {
      bytes -= cost(receipts.pollFirstEntry().getValue());
    }
  }

  private static long cost(ProvenReceipt proven) {
    return proven.sizeBytes() + HEADER_BYTES * proven.proof().path().size();
  }
}

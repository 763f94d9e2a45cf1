package meridian.federation.replica;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import meridian.federation.agreement.BlockBudget;
import meridian.federation.agreement.ShardMemoryUsage;
import meridian.federation.archive.ArchiveBudget;
import meridian.federation.transfer.TransferMemoryBudget;
import meridian.model.NodeId;
import meridian.model.ShardId;
import meridian.node.Now;

/// Limits the memory that each peer or member can occupy across all shards of a server, so that a
/// faulty one cannot exhaust the heap (rule J8). Excess work is only dropped or delayed, so no
/// verdict depends on the budget.
public final class MemoryBudget {
  private static final long SHARED_BYTES_MAX = 32L * 1024 * 1024;
  private static final long PROOF_BYTES_MAX = 16L * 1024 * 1024;

  /// Limits the replies per peer and event-loop turn. A connection would drop any excess anyway.
  private static final long REPLY_BYTES_MAX = 16L * 1024 * 1024;

  private final Map<ShardId, SubmissionPool> pools = new TreeMap<>();
  private final Map<ShardId, ReceiptInbox> inboxes = new TreeMap<>();
  private final BlockBudget blocks = new BlockBudget();
  private final ArchiveBudget archives = new ArchiveBudget();
  private final TransferMemoryBudget receivedPieces = new TransferMemoryBudget();
  private final TransferMemoryBudget servedPieces = new TransferMemoryBudget();
  private final ReceiptCache relayed = new ReceiptCache();
  private final Set<ShardId> provingShards = new TreeSet<>();
  private final ShardMemoryUsage unflushed = new ShardMemoryUsage();
  private final Map<Integer, ShardMemoryUsage> receipts = new TreeMap<>();
  private final Map<NodeId, Long> repliedBytes = new TreeMap<>();
  private long turnMicros;

  /// Replaces the shard's previous pool, which releases that pool's share of the budget.
  void register(ShardId shard, SubmissionPool pool) {
    pools.put(shard, pool);
  }

  void register(ShardId shard, ReceiptInbox inbox) {
    inboxes.put(shard, inbox);
  }

  Collection<ReceiptInbox> inboxes() {
    return inboxes.values();
  }

  /// Releases the budget of a stopped replica, which would otherwise block the other shards.
  void release(ShardId shard) {
    Optional.ofNullable(pools.get(shard)).ifPresent(SubmissionPool::clear);
    servedPieces.release(shard);
    blocks.release(shard);
    provingShards.remove(shard);
    inboxes.remove(shard);
    unflushed.set(shard, 0);
    receipts.values().forEach(usage -> usage.set(shard, 0));
  }

  BlockBudget blocks() {
    return blocks;
  }

  ArchiveBudget archives() {
    return archives;
  }

  TransferMemoryBudget receivedPieces() {
    return receivedPieces;
  }

  TransferMemoryBudget servedPieces() {
    return servedPieces;
  }

  ReceiptCache relayed() {
    return relayed;
  }

  /// Returns the shards whose [ReceiptProver] is busy reading blocks. They share one rate limit.
  Set<ShardId> provingShards() {
    return provingShards;
  }

  /// Returns the memory usage of state that is applied but not flushed.
  ShardMemoryUsage unflushed() {
    return unflushed;
  }

  /// Returns the memory usage of the receipts collected for a member's transactions.
  ShardMemoryUsage receipts(int member) {
    return receipts.computeIfAbsent(member, _ -> new ShardMemoryUsage());
  }

  /// Whether one of a peer's queues may grow to `queueBytes`. The limit is compared with current
  /// usage, so the last item accepted may exceed it. Submissions that the peer forwards have a
  /// separate limit. Otherwise a faulty member could use up an honest peer's budget by making that
  /// peer forward the member's requests.
  boolean allows(NodeId peer, boolean isForwarded, long queueBytes) {
    return queueBytes <= ShardMemoryUsage.RESERVED_BYTES
        || heldBytes(pool -> pool.heapBytes(peer, isForwarded)) < SHARED_BYTES_MAX;
  }

  /// Whether the queue of a member's cross-shard decisions and forced NO votes may grow to
  /// `queueBytes`.
  boolean allowsProofs(int member, long queueBytes) {
    return queueBytes <= ShardMemoryUsage.RESERVED_BYTES
        || heldBytes(pool -> pool.proofBytes(member)) < PROOF_BYTES_MAX;
  }

  private long heldBytes(ToLongFunction<SubmissionPool> bytes) {
    return pools.values().stream().mapToLong(bytes).sum();
  }

  /// Whether a peer may be sent more blocks, state or segments. All replies of an event-loop turn
  /// stay in memory until the turn ends.
  boolean allowsReply(NodeId peer, Now now) {
    if (now.monotonicMicros() != turnMicros) {
      turnMicros = now.monotonicMicros();
      repliedBytes.clear();
    }
    return repliedBytes.getOrDefault(peer, 0L) < REPLY_BYTES_MAX;
  }

  void replied(NodeId peer, long bytes) {
    repliedBytes.merge(peer, bytes, Long::sum);
  }
}

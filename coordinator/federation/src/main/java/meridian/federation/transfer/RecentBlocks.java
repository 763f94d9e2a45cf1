package meridian.federation.transfer;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import meridian.federation.validate.Validator;
import meridian.model.TxnId;
import meridian.node.Now;

/// Keeps the states before the last blocks readable. A peer that cannot validate a block because of
/// damage cannot reach a new checkpoint either, and needs the state that it last stored (rule D16).
final class RecentBlocks {
  /// Several times the interval between a replica's flushes.
  private static final long KEEP_MICROS = 30_000_000;

  /// Limits the memory of a server's shards, in transaction ids.
  private static final long SERVER_WEIGHT_MAX = 200_000;

  private static final long BLOCK_WEIGHT = 4;

  private record Applied(ChainPosition before, List<TxnId> ended, long atMicros) {}

  private final Validator validator;
  private final Deque<Applied> blocks = new ArrayDeque<>();
  private final Map<TxnId, Long> endHeights = new LinkedHashMap<>();
  private ChainPosition last;

  RecentBlocks(Validator validator) {
    this.validator = validator;
    this.last = ChainPosition.of(validator);
  }

  /// Adds the block that the validator has just applied, and drops old ones.
  ///
  /// @param whenDropped receives the transactions that a dropped block has ended, and its height
  void add(List<TxnId> ended, Now now, ObjLongConsumer<List<TxnId>> whenDropped) {
    blocks.add(new Applied(last, ended, now.monotonicMicros()));
    last = ChainPosition.of(validator);
    Long height = last.height();
    ended.forEach(txn -> endHeights.put(txn, height));
    while (!blocks.isEmpty()
        && (now.monotonicMicros() - blocks.getFirst().atMicros > KEEP_MICROS || isFull())) {
      Applied oldest = blocks.removeFirst();
      long dropped = oldest.before.height() + 1;
      oldest.ended.forEach(txn -> endHeights.remove(txn, dropped));
      whenDropped.accept(oldest.ended, dropped);
    }
  }

  private boolean isFull() {
    return endHeights.size() + BLOCK_WEIGHT * blocks.size()
        > SERVER_WEIGHT_MAX / validator.applied().head().configuration().shardsPerServer();
  }

  ChainPosition oldest() {
    return blocks.isEmpty() ? last : blocks.getFirst().before;
  }

  Optional<ChainPosition> at(long height) {
    return Stream.concat(blocks.stream().map(Applied::before), Stream.of(last))
        .filter(position -> position.height() == height)
        .findFirst();
  }

  /// Returns the height at which a transaction ended, if a recent block has ended it.
  OptionalLong endedAt(TxnId txn) {
    Long height = endHeights.get(txn);
    return height == null ? OptionalLong.empty() : OptionalLong.of(height);
  }
}

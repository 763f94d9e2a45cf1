package meridian.storage;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.ledger.format.ArchivedBlock;
import meridian.model.ShardId;

/// Reads the flushed ledger archive. A damaged record reads as absent, and peers replace it.
public interface StoredChains {
  StoredChains NONE =
      new StoredChains() {
        @Override
        public SortedMap<ShardId, ChainIndex> indexes() {
          return new TreeMap<>();
        }

        @Override
        public Optional<ArchivedBlock> block(ShardId shard, long height) {
          return Optional.empty();
        }

        @Override
        public List<ChainIndex.Heights> damaged(ShardId shard) {
          return List.of();
        }
      };

  SortedMap<ShardId, ChainIndex> indexes();

  Optional<ArchivedBlock> block(ShardId shard, long height);

  /// Returns ranges that cover all blocks in which a scrub or a merge has found damage.
  List<ChainIndex.Heights> damaged(ShardId shard);
}

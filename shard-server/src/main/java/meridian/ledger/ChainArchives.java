package meridian.ledger;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.ledger.format.ArchivedBlock;
import meridian.ledger.format.ChainExtent;
import meridian.ledger.format.ChainReader;
import meridian.ledger.format.Checkpoint;
import meridian.ledger.format.LedgerArchive;
import meridian.model.ShardId;
import meridian.storage.ChainIndex;
import meridian.storage.StateFlush;
import meridian.storage.StoredChains;

/// The chains of one server. Blocks reach the disk in the same flush as the state that has produced
/// them, so the log restores whatever a crash loses (rule T10).
public final class ChainArchives implements LedgerArchive {
  private final StoredChains stored;
  private final SortedMap<ShardId, ChainArchive> chains = new TreeMap<>();
  private boolean isLoaded;

  public ChainArchives(StoredChains stored) {
    this.stored = stored;
  }

  /// Returns the archives of all chains. They are loaded on first use, so that a server without a
  /// ledger reads nothing.
  SortedMap<ShardId, ChainArchive> all() {
    if (!isLoaded) {
      stored
          .indexes()
          .forEach((shard, index) -> chains.put(shard, new ChainArchive(shard, stored, index)));
      isLoaded = true;
    }
    return chains;
  }

  Optional<ChainArchive> find(ShardId shard) {
    return Optional.ofNullable(all().get(shard));
  }

  ChainArchive open(ShardId shard) {
    return all().computeIfAbsent(shard, _ -> new ChainArchive(shard, stored, ChainIndex.EMPTY));
  }

  private Optional<ChainArchive> loaded(ShardId shard) {
    return Optional.ofNullable(chains.get(shard));
  }

  @Override
  public List<ShardId> shards() {
    return List.copyOf(all().keySet());
  }

  @Override
  public Optional<ChainReader> chain(ShardId shard) {
    return find(shard).map(ChainReader.class::cast);
  }

  @Override
  public void prune(ShardId shard, long belowHeight) {
    find(shard).ifPresent(chain -> chain.prune(belowHeight));
  }

  /// Moves a chain's tip to the position of a replica's stored or transferred state.
  public void resume(Checkpoint position) {
    open(position.shard()).moveTip(position.height(), position.parent());
  }

  public void append(ArchivedBlock block) {
    open(block.header().shard()).append(block);
  }

  /// Stores a block beyond the tip, which only a request by hash can get.
  public void keepUnlinked(ArchivedBlock block) {
    open(block.header().shard()).keepUnlinked(block);
  }

  public Optional<ChainExtent> extent(ShardId shard) {
    return find(shard).flatMap(ChainArchive::extent);
  }

  public long bytesInMemory(ShardId shard) {
    return loaded(shard).map(ChainArchive::bytesInMemory).orElse(0L);
  }

  public boolean isFlushDue(ShardId shard, long flushBytes) {
    return loaded(shard).filter(chain -> chain.isFlushDue(flushBytes)).isPresent();
  }

  /// Adds the shard's unflushed changes to a flush.
  public StateFlush addTo(StateFlush flush) {
    return loaded(flush.shard())
        .filter(ChainArchive::hasChanges)
        .map(chain -> flush.with(chain.flush()))
        .orElse(flush);
  }

  /// Called when the shard's last flush has become durable.
  public void flushed(ShardId shard) {
    loaded(shard).ifPresent(ChainArchive::flushed);
  }
}

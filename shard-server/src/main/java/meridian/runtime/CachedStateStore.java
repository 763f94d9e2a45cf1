package meridian.runtime;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import meridian.entry.Parcel;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.CorruptRecord;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateChunk;
import meridian.storage.StateFlush;
import meridian.storage.StateGap;
import meridian.storage.StateReader;
import meridian.storage.StateStore;
import meridian.storage.StoredChains;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.storage.VersionBlock;
import meridian.txn.RangeSizes;

/// A state store that caches the newest versions of frequently read keys, decoded and with their
/// checksums verified. The node's event loop reads it, and another thread flushes it.
///
/// A flush updates or invalidates the entries of its keys before it returns. A read that overlaps a
/// flush could put an old version back, so a result is cached only if no flush began or ended
/// during the read. A cache entry is briefly stale during a flush, which is normally harmless
/// because readers find the newer version in the replica's memory first. Rows from a snapshot chunk
/// or a repair have no such copy in memory, so their shard is invalidated before the flush.
///
/// Tombstones are never cached: any merge may garbage-collect them.
public final class CachedStateStore implements StateStore {
  private static final int ENTRY_OVERHEAD_BYTES = 160;

  /// With this many bulk rows per cached entry, rereading the entries is cheaper than a lookup per
  /// row.
  private static final int ROWS_PER_ENTRY = 16;

  /// A key of a shard.
  private record CacheKey(ShardId shard, long epoch, Key key) {}

  /// Raising a shard's epoch invalidates all its entries at once. They are evicted in time.
  private final Map<ShardId, Long> epochs = new ConcurrentHashMap<>();

  private final StateStore store;
  private final Cache<CacheKey, Optional<Version>> newest;

  /// Odd while a flush is under way; raised when one begins and when it ends.
  private final AtomicLong flushes = new AtomicLong();

  /// Creates a cache of about `bytesMax` bytes of keys and values.
  public CachedStateStore(StateStore store, long bytesMax) {
    this.store = store;
    this.newest =
        Caffeine.newBuilder()
            .maximumWeight(bytesMax)
            .weigher(CachedStateStore::weigh)
            .executor(Runnable::run)
            .recordStats()
            .build();
  }

  /// The cache's hits and misses since startup, and its current size.
  public record Usage(long hits, long misses, long bytes) {}

  /// Returns the store below the cache.
  public StateStore store() {
    return store;
  }

  public Usage usage() {
    return new Usage(
        newest.stats().hitCount(),
        newest.stats().missCount(),
        newest.policy().eviction().orElseThrow().weightedSize().orElse(0));
  }

  private CacheKey place(ShardId shard, Key key) {
    return new CacheKey(shard, epochs.getOrDefault(shard, 0L), key);
  }

  private static int weigh(CacheKey place, Optional<Version> version) {
    return ENTRY_OVERHEAD_BYTES
        + place.key().size()
        + version.flatMap(Version::value).map(value -> value.size()).orElse(0);
  }

  @Override
  public Optional<Version> version(ShardId shard, Key key, Timestamp atMost) {
    if (!atMost.equals(Timestamp.MAX)) {
      return store.version(shard, key, atMost);
    }
    long before = flushes.get();
    CacheKey place = place(shard, key);
    Optional<Version> kept = newest.getIfPresent(place);
    if (kept != null) {
      return kept;
    }
    Optional<Version> found = store.version(shard, key, atMost);
    boolean isDeletion = found.isPresent() && found.get().value().isEmpty();
    if ((before & 1) == 0 && !isDeletion) {
      newest.put(place, found);
      if (flushes.get() != before) {
        newest.invalidate(place);
      }
    }
    return found;
  }

  @Override
  public void flush(StateFlush flush) {
    flushes.incrementAndGet();
    boolean discards = flush.discardsVersions();
    if (discards || !flush.tables().isComplete()) {
      invalidateShard(flush.shard());
    }
    boolean done = false;
    try {
      store.flush(flush);
      done = true;
    } finally {
      if (discards) {
        invalidateShard(flush.shard());
      }
      for (SnapshotRow row : flush.rows()) {
        if (done && !discards) {
          renew(flush.shard(), row);
        } else {
          newest.invalidate(place(flush.shard(), row.key()));
        }
      }
      invalidateBulkRows(flush);
      flushes.incrementAndGet();
    }
  }

  private void invalidateBulkRows(StateFlush flush) {
    if (Loops.sum(flush.bulkRows(), block -> block.puts().size())
        > ROWS_PER_ENTRY * newest.estimatedSize()) {
      invalidateShard(flush.shard());
    } else {
      flush.bulkRows().stream()
          .flatMap(VersionBlock::keys)
          .forEach(key -> newest.invalidate(place(flush.shard(), key)));
    }
  }

  private void invalidateShard(ShardId shard) {
    epochs.merge(shard, 1L, Long::sum);
  }

  /// Updates a key's cache entry if the flushed row has a newer version.
  private void renew(ShardId shard, SnapshotRow row) {
    newest
        .asMap()
        .computeIfPresent(
            place(shard, row.key()),
            (place, kept) -> {
              Version brought = row.versions().getFirst();
              boolean newer = kept.map(k -> k.ts().isBefore(brought.ts())).orElse(true);
              if (!newer) {
                return kept;
              }
              return brought.value().isPresent() ? Optional.of(brought) : null;
            });
  }

  @Override
  public StateChunk page(
      ShardId shard, KeyRange range, boolean reverse, Timestamp at, int keysMax, long bytesMax) {
    return store.page(shard, range, reverse, at, keysMax, bytesMax);
  }

  @Override
  public RangeSizes sizes(ShardId shard, KeyRange range) {
    return store.sizes(shard, range);
  }

  @Override
  public List<Version> versionsSince(ShardId shard, Key key, Timestamp atLeast, int versionsMax) {
    return store.versionsSince(shard, key, atLeast, versionsMax);
  }

  @Override
  public StateChunk piece(ShardId shard, KeyRange range, Timestamp atMost, long bytesMax) {
    return store.piece(shard, range, atMost, bytesMax);
  }

  @Override
  public List<CorruptRecord> damage(ShardId shard) {
    return store.damage(shard);
  }

  @Override
  public List<StateGap> gaps(ShardId shard) {
    return store.gaps(shard);
  }

  @Override
  public StateReader ignoringGaps() {
    return store.ignoringGaps();
  }

  @Override
  public Optional<TxnRecord> outcome(ShardId shard, TxnId txn) {
    return store.outcome(shard, txn);
  }

  @Override
  public List<TxnRecord> outcomesAfter(
      ShardId shard, Optional<TxnId> after, int most, long bytesMax) {
    return store.outcomesAfter(shard, after, most, bytesMax);
  }

  @Override
  public Optional<TxnId> newestOutcome(ShardId shard) {
    return store.newestOutcome(shard);
  }

  @Override
  public Optional<ShardMetadata> tables(ShardId shard) {
    return store.tables(shard);
  }

  @Override
  public Optional<List<Key>> listedKeys(ShardId shard, long slot, int page) {
    return store.listedKeys(shard, slot, page);
  }

  @Override
  public StoredChains chains() {
    return store.chains();
  }

  @Override
  public void close() {
    store.close();
  }

  @Override
  public List<Parcel> parcels() {
    return store.parcels();
  }
}

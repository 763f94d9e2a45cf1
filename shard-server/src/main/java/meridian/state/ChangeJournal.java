package meridian.state;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.model.HiddenKeys;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.storage.StateFlush;
import meridian.storage.StateReader;

/// Finds the keys that changed since a timestamp without scanning the shard (rule W19). While a
/// watch or a feed lags, each flush stores a list of its keys, and the journal remembers the
/// timestamps that each list spans. The journal is volatile; a watch scans for changes that it does
/// not cover.
public final class ChangeJournal {
  /// Reads a list of keys.
  public interface Pages {
    /// See [StateReader#listedKeys].
    Optional<List<Key>> get(int page);
  }

  /// The versions that one flush stores, or will store.
  public final class Generation {
    private Timestamp oldest = Timestamp.MAX;
    private Timestamp newest = Timestamp.ZERO;
    private Optional<UnflushedVersions> inMemory;
    private long slot;
    private long versions;
    private boolean isListed;

    private Generation(UnflushedVersions keys) {
      this.inMemory = Optional.of(keys);
    }

    public Timestamp oldest() {
      return oldest;
    }

    public Timestamp newest() {
      return newest;
    }

    public long versions() {
      return versions;
    }

    /// Returns the keys written so far. They include all those within the range, and possibly
    /// others.
    public Pages keys(KeyRange range) {
      if (inMemory.isEmpty()) {
        return page -> isListed ? flushed.listedKeys(shard, slot, page) : Optional.empty();
      }
      List<Key> keys =
          inMemory
              .get()
              .keys()
              .filter(key -> range.contains(key) && !HiddenKeys.contains(key))
              .toList();
      return page -> Optional.of(page == 0 ? keys : List.of());
    }
  }

  private final ShardId shard;
  private final StateReader flushed;

  /// The journal's entries for earlier flushes, one per flush, in log order.
  private final Deque<Generation> earlier = new ArrayDeque<>(0);

  private Generation fresh;
  private Optional<Generation> flushing = Optional.empty();

  /// Every stored version with a later timestamp is in one of the generations.
  private Timestamp completeAfter;

  private int readers;
  private boolean hasLaggingFeed;

  /// Creates a journal that covers the versions after `flushedTsMax`.
  ///
  /// @param keys the active memtable
  ChangeJournal(
      ShardId shard, StateReader flushed, Timestamp flushedTsMax, UnflushedVersions keys) {
    this.shard = shard;
    this.flushed = flushed;
    this.completeAfter = flushedTsMax;
    this.fresh = new Generation(keys);
  }

  /// Makes flushes list their keys until the matching [#release].
  public void retain() {
    readers++;
  }

  public void release() {
    readers--;
  }

  /// Sets whether flushes list their keys for a feed, whose absent reader cannot call [#retain].
  public void retainForFeed(boolean isLagging) {
    hasLaggingFeed = isLagging;
  }

  /// Returns the journal's entries (one per flush) that have versions at or after a timestamp,
  /// oldest first. Returns empty if the journal does not reach back that far.
  public Optional<List<Generation>> since(Timestamp ts) {
    if (!ts.isAfter(completeAfter)) {
      return Optional.empty();
    }
    return Optional.of(
        Stream.concat(earlier.stream(), Stream.of(fresh))
            .filter(one -> !one.newest.isBefore(ts))
            .sorted(Comparator.comparing(Generation::oldest))
            .toList());
  }

  void written(Timestamp oldest, Timestamp newest, int versions) {
    fresh.versions += versions;
    fresh.oldest = Timestamp.min(fresh.oldest, oldest);
    fresh.newest = Timestamp.max(fresh.newest, newest);
  }

  /// Marks the journal as incomplete. Called before a transfer or a repair stores versions without
  /// recording their keys here.
  void invalidate() {
    completeAfter = Timestamp.MAX;
  }

  /// Called when versions up to a timestamp are stored without their keys being recorded here.
  void attached(Timestamp newest) {
    completeAfter = Timestamp.max(completeAfter, newest);
  }

  /// Begins the next generation, and returns the flush of the current one.
  ///
  /// @param tsMax the largest timestamp that is stored after the flush
  StateFlush rotate(StateFlush flush, Timestamp tsMax, UnflushedVersions nextKeys) {
    Generation ended = fresh;
    ended.slot = flush.tables().slot();
    ended.isListed = (readers > 0 || hasLaggingFeed) && completeAfter.isBefore(Timestamp.MAX);
    flushing = Optional.of(ended);
    fresh = new Generation(nextKeys);
    if (!ended.isListed) {
      earlier.clear();
      completeAfter = tsMax;
      return flush;
    }
    while (!earlier.isEmpty() && earlier.getFirst().slot <= flush.tables().horizonSlot()) {
      completeAfter = Timestamp.max(completeAfter, earlier.removeFirst().newest);
    }
    // Lists are stored by slot, so the empty one of a repeated flush would replace the first.
    if (!earlier.isEmpty() && earlier.getLast().slot == ended.slot) {
      return flush;
    }
    earlier.add(ended);
    return flush.listingAllKeys();
  }

  void flushed() {
    flushing.ifPresent(done -> done.inMemory = Optional.empty());
  }
}

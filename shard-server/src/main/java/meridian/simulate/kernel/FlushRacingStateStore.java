package meridian.simulate.kernel;

import java.util.List;
import java.util.Optional;
import meridian.entry.Parcel;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.CorruptRecord;
import meridian.storage.ShardMetadata;
import meridian.storage.StateChunk;
import meridian.storage.StateFlush;
import meridian.storage.StateGap;
import meridian.storage.StateReader;
import meridian.storage.StateStore;
import meridian.storage.StoredChains;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.txn.RangeSizes;

/// A state store that lets other work happen before each read. On a real server, that is where the
/// thread that flushes can overtake the thread that steps the node.
final class FlushRacingStateStore implements StateStore {
  private final StateStore store;
  private final Runnable beforeRead;

  FlushRacingStateStore(StateStore store, Runnable beforeRead) {
    this.store = store;
    this.beforeRead = beforeRead;
  }

  private StateStore reading() {
    beforeRead.run();
    return store;
  }

  @Override
  public Optional<Version> version(ShardId shard, Key key, Timestamp atMost) {
    return reading().version(shard, key, atMost);
  }

  @Override
  public StateChunk page(
      ShardId shard, KeyRange range, boolean reverse, Timestamp at, int keysMax, long bytesMax) {
    return reading().page(shard, range, reverse, at, keysMax, bytesMax);
  }

  @Override
  public RangeSizes sizes(ShardId shard, KeyRange range) {
    return reading().sizes(shard, range);
  }

  @Override
  public List<Version> versionsSince(ShardId shard, Key key, Timestamp atLeast, int versionsMax) {
    return reading().versionsSince(shard, key, atLeast, versionsMax);
  }

  @Override
  public StateChunk piece(ShardId shard, KeyRange range, Timestamp atMost, long bytesMax) {
    return reading().piece(shard, range, atMost, bytesMax);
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
    return reading().ignoringGaps();
  }

  @Override
  public Optional<TxnRecord> outcome(ShardId shard, TxnId txn) {
    return reading().outcome(shard, txn);
  }

  @Override
  public List<TxnRecord> outcomesAfter(
      ShardId shard, Optional<TxnId> after, int most, long bytesMax) {
    return reading().outcomesAfter(shard, after, most, bytesMax);
  }

  @Override
  public Optional<TxnId> newestOutcome(ShardId shard) {
    return reading().newestOutcome(shard);
  }

  @Override
  public Optional<ShardMetadata> tables(ShardId shard) {
    return reading().tables(shard);
  }

  @Override
  public void flush(StateFlush flush) {
    store.flush(flush);
  }

  @Override
  public Optional<List<Key>> listedKeys(ShardId shard, long slot, int page) {
    return reading().listedKeys(shard, slot, page);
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

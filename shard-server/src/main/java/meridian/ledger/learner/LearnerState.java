package meridian.ledger.learner;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.ledger.format.Block;
import meridian.ledger.format.ChainRecord;
import meridian.ledger.format.ChainVerifier;
import meridian.ledger.format.Decoder;
import meridian.ledger.format.Encoder;
import meridian.ledger.format.Hash;
import meridian.ledger.format.Head;
import meridian.ledger.format.Heads;
import meridian.ledger.learner.LearnerStore.Rank;
import meridian.model.Invariant;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.Write;
import meridian.storage.StateStore;

/// Applies certified blocks to a learner's durable copy.
///
/// Applying a block never changes the data that an earlier [ReadView] shows (rule T21). Readers can
/// therefore keep using the last view during a migration, when the source's chain has removed keys
/// that the target's has not delivered yet. For the same reason, a partly stored segment is
/// invisible to readers, and can be applied again.
public final class LearnerState {
  private static final String PROGRESS = "progress/";
  private static final String PINNED = "pinned/";
  private static final String ORIGIN = "origin";

  private final LearnerStore store;
  private final LearnerCopy copy;
  private final SortedMap<ShardId, ShardProgress> shards = new TreeMap<>();

  /// Loads a learner's state from its store. The parameters are those of [LearnerCopy].
  public LearnerState(StateStore disk, long retentionMillis, Runnable admitReads) {
    this.copy = new LearnerCopy(disk, retentionMillis, admitReads);
    this.store = copy.store();
    for (byte[] bytes : store.metadata(PROGRESS)) {
      ShardProgress progress = Decoder.decode(bytes, ShardProgress::read);
      shards.put(progress.shard(), progress);
    }
    ReadView.of(shards.values()).ifPresent(copy::publish);
  }

  /// Whether the first trusted heads have been pinned.
  public boolean isInitialized() {
    return !shards.isEmpty();
  }

  /// Stores the initial trusted heads. Each downloaded chain must match its trusted head before any
  /// later block is accepted.
  public void initialize(Heads trusted) {
    Invariant.check(!isInitialized(), "heads are already pinned");
    trusted.byShard().values().forEach(head -> record(ShardProgress.start(head)));
    store.putMetadata(ORIGIN, Hash.of(trusted.encode()).bytes());
    pin(trusted);
  }

  public boolean wasInitializedWith(Heads heads) {
    return Arrays.equals(store.metadata(ORIGIN).getFirst(), Hash.of(heads.encode()).bytes());
  }

  public long appliedBlocks() {
    return shards.values().stream().mapToLong(shard -> shard.position().height()).sum();
  }

  /// The newest timestamp at which all keys can be read.
  public Optional<Timestamp> snapshot() {
    return copy.snapshot();
  }

  public LearnerCopy copy() {
    return copy;
  }

  SortedMap<ShardId, ShardProgress> shards() {
    return Collections.unmodifiableSortedMap(shards);
  }

  Heads pinned() {
    SortedMap<ShardId, Head> heads = new TreeMap<>();
    for (byte[] bytes : store.metadata(PINNED)) {
      Head head = Decoder.decode(bytes, Head::read);
      heads.put(head.header().shard(), head);
    }
    return new Heads(heads);
  }

  void pin(Heads heads) {
    heads
        .byShard()
        .forEach((shard, head) -> store.putMetadata(PINNED + shard, Encoder.encode(head::write)));
    store.flush();
  }

  /// Applies blocks that a head certifies.
  ///
  /// @throws InvalidChain if they do not continue the applied chain; nothing has changed then
  void apply(Head head, List<Block> blocks) {
    ShardProgress progress = shards.getOrDefault(head.header().shard(), ShardProgress.start(head));
    var verifier = new ChainVerifier(progress.position());
    List<ChainRecord> records =
        blocks.stream().flatMap(block -> verifier.append(block).stream()).toList();
    progress = progress.at(head, verifier.checkpoint());
    for (ChainRecord record : records) {
      progress = apply(record, progress);
    }
    record(progress);
    store.flush();
    ReadView.of(shards.values()).ifPresent(copy::publish);
  }

  private ShardProgress apply(ChainRecord record, ShardProgress progress) {
    ShardId shard = progress.shard();
    Timestamp afterAllViews = progress.position().closed().next();
    switch (record) {
      case ChainRecord.Written r -> store.put(shard, r.key(), r.ts(), Rank.WRITE, r.value());
      case ChainRecord.Added r -> copy.write(shard, new Write.Add(r.key(), r.delta()), r.ts());
      case ChainRecord.RangeDeleted r -> store.deleteRange(shard, r.range(), r.ts());
      // `Owns` has removed the keys that the shard has handed off.
      case ChainRecord.Row r
          when !progress.owned().isEmpty() && !progress.owned().isBelowEnd(r.key()) -> {}
      case ChainRecord.Row r -> store.put(shard, r.key(), r.ts(), Rank.ROW, r.value());
      case ChainRecord.BaseComplete r -> {
        return progress.withBase(r.ts());
      }
      case ChainRecord.Owns r -> {
        if (!progress.owned().isEmpty() && !r.range().covers(progress.owned())) {
          // Readers need the keys until the target's chain has them, so the removal follows every
          // read view (rule T21).
          store.deleteRange(
              shard,
              r.range().isEmpty() ? KeyRange.ALL : KeyRange.from(r.range().end().orElseThrow()),
              Timestamp.max(afterAllViews, store.newestVersion().next()));
        }
        return progress.owning(r.range(), r.ts());
      }
      case ChainRecord.Committed _,
          ChainRecord.Aborted _,
          ChainRecord.Ran _,
          ChainRecord.Author _,
          ChainRecord.Read _,
          ChainRecord.SignersChanged _ -> {}
    }
    return progress;
  }

  private void record(ShardProgress progress) {
    shards.put(progress.shard(), progress);
    store.putMetadata(PROGRESS + progress.shard(), Encoder.encode(progress::write));
  }
}

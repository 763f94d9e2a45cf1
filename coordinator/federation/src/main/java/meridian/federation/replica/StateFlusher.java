package meridian.federation.replica;

import java.util.List;
import java.util.Optional;
import meridian.federation.agreement.ShardMemoryUsage;
import meridian.federation.block.Header;
import meridian.federation.transfer.GarbageCollectionLimit;
import meridian.federation.transfer.Manifest;
import meridian.federation.transfer.ManifestStore;
import meridian.federation.transfer.RangeRepair;
import meridian.federation.validate.BlockEffects;
import meridian.federation.validate.SettlementProgress;
import meridian.federation.validate.Validator;
import meridian.model.Key;
import meridian.model.Timestamp;
import meridian.node.Now;
import meridian.state.ShardState;
import meridian.storage.ShardMetadata;
import meridian.storage.StateFlush;

/// Flushes the applied state between blocks, and deletes the outcomes and receipts that all
/// participants have settled.
final class StateFlusher {
  private static final long FLUSH_MICROS = 5_000_000;
  private static final long FLUSH_BYTES = 8L * 1024 * 1024;
  private static final long BUFFER_BYTES_MAX = 4 * FLUSH_BYTES;
  private static final long SERVER_FLUSH_BYTES = 4 * FLUSH_BYTES;
  private static final long SERVER_BYTES_MAX = 3 * SERVER_FLUSH_BYTES;
  private static final long FORGET_MICROS = 50_000;
  private static final long AT_ONCE = 0;

  /// The state at the checkpoint of a repair. It is not stored yet.
  record Frozen(Timestamp checkpoint, Manifest manifest, StateFlush flush) {}

  private final Validator validator;
  private final ShardState state;
  private final ManifestStore manifests;
  private final SnapshotHorizon horizon;
  private final ReplicaHost host;
  private final SettledOutcomeCollector outcomes;
  private final ShardMemoryUsage serverUsage;
  private long flushingBytes;
  private long flushedSlot;
  private long computedBytes;
  private long flushAtMicros = AT_ONCE;
  private long forgetAtMicros;

  /// The earliest request for a checkpoint that a repair can use.
  private Optional<Timestamp> awaited = Optional.empty();

  private Optional<Frozen> frozen = Optional.empty();

  StateFlusher(
      Validator validator,
      ManifestStore manifests,
      SnapshotHorizon horizon,
      ReplicaHost host,
      ShardMemoryUsage serverUsage) {
    this.serverUsage = serverUsage;
    this.validator = validator;
    this.state = validator.state();
    this.manifests = manifests;
    this.horizon = horizon;
    this.host = host;
    this.outcomes = new SettledOutcomeCollector(state.versions());
    this.flushedSlot = state.slot();
  }

  void applied(Header header, BlockEffects effects) {
    computedBytes += effects.computedBytes();
    reportUsage();
    Optional<Timestamp> checkpoint =
        Optional.ofNullable(effects.checkpoints().get(host.self()))
            .filter(id -> awaited.filter(first -> !id.isBefore(first)).isPresent());
    checkpoint.ifPresent(this::freeze);
    if (header.endsConfiguration()) {
      flushAtMicros = AT_ONCE; // A state transfer uses the stored configuration's peers.
    }
  }

  /// Freezes the applied state, under the name by which peers offer it while it is recent.
  void freezeApplied() {
    freeze(RangeRepair.checkpointOf(new Manifest(state.tables(), validator.applied())));
  }

  private void freeze(Timestamp checkpoint) {
    if (frozen.isEmpty() && !host.isFlushing()) {
      ShardMetadata tables = state.tables();
      var manifest = new Manifest(tables, validator.applied());
      // A repair collects nothing, so readers keep their versions outside the damage (rule D22).
      long collected = horizon.advance(0, host.now());
      StateFlush flush = flush(ManifestStore.withHorizonSlot(tables, collected));
      frozen = Optional.of(new Frozen(checkpoint, manifest, flush));
    }
  }

  private StateFlush flush(ShardMetadata tables) {
    StateFlush flush = state.versions().flush(tables);
    List<Key> lost = validator.takeLostKeys();
    return lost.isEmpty() ? flush : flush.with(new StateFlush.Effect.Loses(lost, tables.ctsMax()));
  }

  /// Freezes the state at this replica's next checkpoint, unless a flush is in progress then. The
  /// periodic flush therefore waits: it could otherwise coincide with every periodic request.
  void awaitCheckpoint(Timestamp issued, Now now) {
    awaited = awaited.or(() -> Optional.of(issued));
    if (flushAtMicros != AT_ONCE) {
      flushAtMicros = now.monotonicMicros() + FLUSH_MICROS;
    }
  }

  /// Starts to store the frozen state, if there is one. The replica must then stop. Call it between
  /// steps, since a step that fails stores none of its blocks.
  Optional<Frozen> flushFrozen() {
    frozen.ifPresent(
        at -> {
          manifests.save(at.manifest(), flushedSlot);
          host.flush(at.flush());
        });
    return frozen;
  }

  /// Whether the state store is so far behind that the replica must take no more blocks.
  boolean isFull() {
    return unflushedBytes() > BUFFER_BYTES_MAX || serverUsage.total() > SERVER_BYTES_MAX;
  }

  private void reportUsage() {
    serverUsage.set(host.shard(), unflushedBytes() + (host.isFlushing() ? flushingBytes : 0));
  }

  /// Estimates the size of the unflushed state. The store's estimate alone misses the overhead of
  /// many small program results.
  private long unflushedBytes() {
    return Math.max(state.versions().unflushedBytes(), computedBytes);
  }

  /// Deletes settled outcomes and flushes the state, when either is due.
  ///
  /// @param limit keeps garbage collection from deleting the rows of checkpoints that peers are
  ///   reading (rule D8)
  void tick(GarbageCollectionLimit limit, Now now) {
    if (now.monotonicMicros() >= forgetAtMicros) {
      forgetAtMicros = now.monotonicMicros() + FORGET_MICROS;
      SettlementProgress settlement = limit.settlement();
      outcomes.forget(settlement);
      validator.index().forget(settlement);
    }
    reportUsage();
    long flushBytes =
        serverUsage.total() < SERVER_FLUSH_BYTES ? FLUSH_BYTES : ShardMemoryUsage.RESERVED_BYTES;
    boolean isDue = now.monotonicMicros() >= flushAtMicros || unflushedBytes() >= flushBytes;
    if (isDue && frozen.isEmpty() && state.slot() > flushedSlot && !host.isFlushing()) {
      flushingBytes = unflushedBytes();
      ShardMetadata tables = state.tables();
      manifests.save(new Manifest(tables, validator.applied()), flushedSlot);
      long horizonSlot = horizon.advance(limit.horizonSlot(), now);
      host.flush(flush(ManifestStore.withHorizonSlot(tables, horizonSlot)));
      flushedSlot = tables.slot();
      computedBytes = 0;
      flushAtMicros = now.monotonicMicros() + FLUSH_MICROS;
    }
  }
}

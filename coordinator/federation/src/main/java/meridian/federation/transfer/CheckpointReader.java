package meridian.federation.transfer;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import meridian.federation.validate.ChainIndex;
import meridian.federation.validate.SettlementProgress;
import meridian.federation.validate.Validator;
import meridian.ledger.format.Encoder;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.state.VersionStore;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.validation.ScanBudget;

/// Reads the state as of an earlier block, provided that local garbage collection respects
/// [#limit]. It omits all rows that any replica may have collected, so all honest replicas produce
/// identical pieces.
final class CheckpointReader {
  private static final int ROWS_PER_STEP = 2_000;

  /// The progress of one query.
  static final class Scan {
    private final StatePiece piece = new StatePiece();
    private Query.OfCheckpoint position;

    Scan(Query.OfCheckpoint query) {
      position = query;
    }
  }

  private final Timestamp id;
  private final VersionStore versions;
  private final ChainIndex index;
  private final long slot;
  private final long horizonSlot;
  private final Timestamp ctsMax;
  private final SettlementProgress settlement;
  private final long height;
  private final Timestamp beginMax;
  private final Optional<CheckpointManifestStore.Stored> manifest;
  private final ToLongFunction<TxnId> endedAt;

  /// @param manifest empty if the checkpoint serves only repairs, which need none
  /// @param endedAt returns the height at which a transaction ended; it may return 0 for one that
  ///   ended at or before the checkpoint's height
  CheckpointReader(
      Timestamp id,
      Validator validator,
      ChainPosition position,
      Optional<CheckpointManifestStore.Stored> manifest,
      ToLongFunction<TxnId> endedAt) {
    this.id = id;
    this.versions = validator.state().versions();
    this.index = validator.index();
    this.slot = position.slot();
    this.horizonSlot = position.limit().horizonSlot();
    this.ctsMax = position.ctsMax();
    this.settlement = position.limit().settlement();
    this.height = position.height();
    this.manifest = manifest;
    this.beginMax = versions.newestOutcomeId().map(TxnId::begin).orElse(Timestamp.ZERO);
    this.endedAt = endedAt;
  }

  /// Returns the id of a checkpoint that a replica offers without a request in the chain. The id is
  /// the block height, which cannot collide with the timestamps that identify requested
  /// checkpoints.
  static Timestamp unloggedId(long height) {
    return new Timestamp(height);
  }

  GarbageCollectionLimit limit() {
    return new GarbageCollectionLimit(height, horizonSlot, settlement);
  }

  boolean hasManifest(long number) {
    return manifest.filter(stored -> stored.number() == number).isPresent();
  }

  boolean serves(Query.OfCheckpoint query) {
    return query.checkpoint().equals(id)
        && (manifest.isPresent() || !(query instanceof Query.ManifestBytes));
  }

  /// Advances a scan by a bounded amount of work, since it may have to skip any number of rows
  /// written after the checkpoint.
  ///
  /// @return the piece, or empty if the scan needs another step
  Optional<StatePiece> step(Scan scan) {
    var budget = new ScanBudget(ROWS_PER_STEP);
    Optional<Query.OfCheckpoint> rest =
        switch (scan.position) {
          case Query.ManifestBytes bytes -> Optional.of(readManifest(bytes.offset(), scan.piece));
          case Query.VersionRows rows -> Optional.of(readVersions(rows, scan.piece, budget));
          case Query.OutcomeRows rows -> Optional.of(readOutcomes(rows, scan.piece));
          case Query.IndexRows rows -> readIndex(rows, scan.piece);
        };
    if (!scan.piece.isFull()
        && rest.isPresent()
        && rest.get().getClass() == scan.position.getClass()) {
      scan.position = rest.get();
      return Optional.empty();
    }
    rest.ifPresent(scan.piece::followedBy);
    return Optional.of(scan.piece);
  }

  private Query.OfCheckpoint readManifest(int offset, StatePiece piece) {
    CheckpointManifestStore.Stored stored = manifest.orElseThrow();
    byte[] bytes = stored.piece(offset);
    piece.add(bytes);
    int end = offset + bytes.length;
    return end < stored.length()
        ? new Query.ManifestBytes(id, end)
        : new Query.VersionRows(id, Key.EMPTY, Timestamp.MAX);
  }

  private Query.OfCheckpoint readVersions(
      Query.VersionRows position, StatePiece piece, ScanBudget budget) {
    List<Query.VersionRows> rest = new ArrayList<>(1);
    versions.scan(
        KeyRange.from(position.from()),
        false,
        (key, newest) -> {
          budget.visited(key, newest);
          readKey(
                  key,
                  key.equals(position.from()) ? position.atMost() : Timestamp.MAX,
                  piece,
                  budget)
              .ifPresent(rest::add);
          return rest.isEmpty();
        });
    return rest.isEmpty() ? new Query.OutcomeRows(id, Optional.empty()) : rest.getFirst();
  }

  /// Adds a key's versions to the piece. Returns the position to resume from if the piece is full
  /// or the budget is spent.
  private Optional<Query.VersionRows> readKey(
      Key key, Timestamp atMost, StatePiece piece, ScanBudget budget) {
    Optional<Version> next = versions.asOf(key, Timestamp.min(atMost, ctsMax));
    while (next.isPresent()) {
      Version version = next.get();
      budget.visited(key, version);
      boolean isOldest = version.slot() <= horizonSlot;
      if (version.slot() <= slot && !(isOldest && version.value().isEmpty())) {
        piece.add(key, StateFormats.encode(version));
      }
      if (!isOldest && (piece.isFull() || budget.isSpent())) {
        return Optional.of(new Query.VersionRows(id, key, before(version)));
      }
      next = isOldest ? Optional.empty() : versions.asOf(key, before(version));
    }
    return piece.isFull() || budget.isSpent()
        ? Optional.of(new Query.VersionRows(id, key.next(), Timestamp.MAX))
        : Optional.empty();
  }

  static Timestamp before(Version version) {
    return new Timestamp(version.ts().packed() - 1);
  }

  private Query.OfCheckpoint readOutcomes(Query.OutcomeRows position, StatePiece piece) {
    Query.OfCheckpoint rest = new Query.IndexRows(id, Key.EMPTY);
    for (TxnRecord outcome : versions.outcomes(position.after(), beginMax, ROWS_PER_STEP)) {
      if (piece.isFull()) {
        break;
      }
      if (!settlement.covers(outcome.txn(), outcome.participants())
          && endedAt.applyAsLong(outcome.txn()) <= height) {
        piece.add(StateFormats.encode(outcome));
      }
      rest = new Query.OutcomeRows(id, Optional.of(outcome.txn()));
    }
    return rest;
  }

  private Optional<Query.OfCheckpoint> readIndex(Query.IndexRows position, StatePiece piece) {
    Key from = position.from();
    for (int i = 0; i < ROWS_PER_STEP && !piece.isFull(); i++) {
      Optional<ChainIndex.Row> next = index.ceiling(from);
      if (next.isEmpty()) {
        return Optional.empty();
      }
      next.filter(row -> row.height() <= height && !row.isSettled(settlement))
          .ifPresent(row -> piece.add(Encoder.encode(row::write)));
      from = next.get().name().next();
    }
    return Optional.of(new Query.IndexRows(id, from));
  }
}

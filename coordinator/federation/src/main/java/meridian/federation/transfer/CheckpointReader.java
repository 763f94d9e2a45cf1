package meridian.federation.transfer;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import meridian.chain.Encoder;
import meridian.codec.RecordCodec;
import meridian.federation.validate.ChainIndex;
import meridian.federation.validate.Settlement;
import meridian.federation.validate.Validator;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.state.VersionStore;
import meridian.storage.Tables;
import meridian.storage.TxnRecord;
import meridian.storage.Version;

/// Reads the state after an earlier block, provided that the chain has logged no collection since.
/// It leaves out whatever any replica may have collected, so all honest replicas produce the same
/// pieces.
final class CheckpointReader {
  private static final int OUTCOMES_PER_READ = 2_000;

  private final Timestamp id;
  private final VersionStore versions;
  private final ChainIndex index;
  private final Tables tables;
  private final Settlement settlement;
  private final long height;
  private final Timestamp beginMax;
  private final byte[] manifest;
  private final ToLongFunction<TxnId> endedAt;

  /// @param endedAt the height at which a transaction ended; it may be 0 unless that was after the
  ///   checkpoint
  CheckpointReader(Timestamp id, Validator validator, ToLongFunction<TxnId> endedAt) {
    this.id = id;
    this.versions = validator.state().versions();
    this.index = validator.index();
    this.tables = validator.state().tables();
    this.settlement = validator.settlement();
    this.height = validator.applied().head().height();
    this.manifest = Encoder.encode(new Manifest(tables, validator.applied())::write);
    this.beginMax = versions.youngest().map(TxnId::begin).orElse(Timestamp.ZERO);
    this.endedAt = endedAt;
  }

  Optional<Piece> read(Query.OfCheckpoint query) {
    if (!query.checkpoint().equals(id)) {
      return Optional.empty();
    }
    return Optional.of(
        switch (query) {
          case Query.ManifestBytes bytes -> manifestFrom(Math.min(bytes.offset(), manifest.length));
          case Query.VersionRows rows -> versionsFrom(rows);
          case Query.OutcomeRows rows -> outcomesAfter(rows.after());
          case Query.IndexRows rows -> indexFrom(rows.from());
        });
  }

  private Piece manifestFrom(int offset) {
    int end = Math.min(manifest.length, offset + Piece.BYTES_TARGET);
    return new Piece()
        .add(Arrays.copyOfRange(manifest, offset, end))
        .followedBy(
            end < manifest.length
                ? new Query.ManifestBytes(id, end)
                : new Query.VersionRows(id, Key.EMPTY, Timestamp.MAX));
  }

  private Piece versionsFrom(Query.VersionRows query) {
    var piece = new Piece().followedBy(new Query.OutcomeRows(id, Optional.empty()));
    versions.scan(
        KeyRange.from(query.from()),
        false,
        (key, _) ->
            addVersions(key, key.equals(query.from()) ? query.atMost() : Timestamp.MAX, piece));
    return piece;
  }

  /// Returns whether all of them fit.
  private boolean addVersions(Key key, Timestamp atMost, Piece piece) {
    Optional<Version> next = versions.asOf(key, Timestamp.min(atMost, tables.ctsMax()));
    while (next.isPresent()) {
      Version version = next.get();
      boolean isOldest = version.slot() <= tables.horizonSlot();
      if (version.slot() <= tables.slot() && !(isOldest && version.value().isEmpty())) {
        if (piece.isFull()) {
          piece.followedBy(new Query.VersionRows(id, key, version.ts()));
          return false;
        }
        piece.add(key, RecordCodec.encode(version));
      }
      next = isOldest ? Optional.empty() : versions.asOf(key, before(version));
    }
    return true;
  }

  static Timestamp before(Version version) {
    return new Timestamp(version.ts().packed() - 1);
  }

  private Piece outcomesAfter(Optional<TxnId> after) {
    var piece = new Piece();
    List<TxnRecord> page = versions.outcomes(after, beginMax, OUTCOMES_PER_READ);
    while (!page.isEmpty()) {
      for (TxnRecord outcome : page) {
        if (!settlement.covers(outcome.txn(), outcome.participants())
            && endedAt.applyAsLong(outcome.txn()) <= height
            && piece.add(RecordCodec.encode(outcome)).isFull()) {
          return piece.followedBy(new Query.OutcomeRows(id, Optional.of(outcome.txn())));
        }
      }
      page = versions.outcomes(Optional.of(page.getLast().txn()), beginMax, OUTCOMES_PER_READ);
    }
    return piece.followedBy(new Query.IndexRows(id, Key.EMPTY));
  }

  private Piece indexFrom(Key from) {
    var piece = new Piece();
    for (var next = index.ceiling(from);
        next.isPresent();
        next = index.ceiling(next.get().name().next())) {
      ChainIndex.Row row = next.get();
      if (row.height() <= height
          && !row.isSettled(settlement)
          && piece.add(Encoder.encode(row::write)).isFull()) {
        return piece.followedBy(new Query.IndexRows(id, row.name().next()));
      }
    }
    return piece;
  }
}

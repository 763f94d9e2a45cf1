package meridian.storage.upgrade;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import meridian.ledger.format.ArchivedBlock;
import meridian.ledger.format.Decoder;
import meridian.model.Key;
import meridian.model.ShardId;
import meridian.model.TxnId;
import meridian.storage.ChainFlush;
import meridian.storage.ChainIndex;
import meridian.storage.CorruptRecord;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;
import meridian.storage.StoreUnusable;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.storage.cells.CellChecksums;
import meridian.storage.cells.Cells;
import meridian.storage.cells.RecordFormat;
import meridian.storage.tables.TableStore;

/// Copies the state of release 0.4.0 or earlier into tables (rule M30). It changes nothing in its
/// source, and a second run continues with the first unfinished shard. A damaged record becomes a
/// damaged range, which peers repair.
public final class StateUpgrade {
  /// The metadata of a shard until it is copied and verified.
  private static final ShardMetadata UNFINISHED =
      ShardMetadata.empty().withWholeFrom(Long.MAX_VALUE - 1);

  private final LegacyState source;
  private final TableStore target;
  private final RecordFormat format;
  private final long batchBytes;
  private final LongConsumer progress;
  private final ShardId shard;

  private final List<SnapshotRow> rows = new ArrayList<>();
  private final List<Version> versionsOfKey = new ArrayList<>();
  private final List<TxnRecord> outcomes = new ArrayList<>();
  private final List<ArchivedBlock> blocks = new ArrayList<>();
  private final List<StateExtent> damaged = new ArrayList<>();
  private final CRC32C written = new CRC32C();
  private RowPosition batchFrom = RowPosition.START;
  private RowPosition last = RowPosition.START;
  private Optional<TxnId> outcomesAfter = Optional.empty();
  private long bytes;

  private StateUpgrade(
      LegacyState source,
      TableStore target,
      RecordFormat format,
      long batchBytes,
      LongConsumer progress,
      ShardId shard) {
    this.source = source;
    this.target = target;
    this.format = format;
    this.batchBytes = batchBytes;
    this.progress = progress;
    this.shard = shard;
  }

  /// Copies all shards.
  ///
  /// @param progress receives the size of each stored batch
  /// @throws StoreUnusable if the source's structure is damaged, or the copy differs from it
  public static void run(
      Cells source,
      TableStore target,
      RecordFormat format,
      long batchBytes,
      LongConsumer progress) {
    try {
      source.read(
          reader -> {
            var state = new LegacyState(reader, format);
            for (ShardId shard : state.shards()) {
              if (target.tables(shard).filter(stored -> !stored.equals(UNFINISHED)).isEmpty()) {
                new StateUpgrade(state, target, format, batchBytes, progress, shard).copy();
              }
            }
            return state;
          });
    } catch (CorruptCellIndex lost) {
      throw StoreUnusable.damaged(
          "The state in " + source.location() + " cannot be used: " + lost.getMessage());
    }
  }

  private void copy() {
    Optional<ShardMetadata> metadata = source.metadata(shard);
    target.flush(StateFlush.erasure(shard));
    source.chainIndex(shard).ifPresent(this::copyArchive);
    if (metadata.isEmpty()) {
      target.flush(StateFlush.erasure(shard));
      return;
    }
    source.versions(shard, metadata.get().horizonSlot(), this::copyVersion);
    storeVersions();
    source.outcomes(shard, this::copyOutcome);
    storeOutcomes();
    verify();
    damaged.forEach(extent -> target.markDamaged(shard, extent));
    target.flush(new StateFlush(shard, List.of(), List.of(), List.of(), metadata.get()));
  }

  private void copyArchive(ChainIndex index) {
    Runnable store =
        () -> {
          store(batch().with(new ChainFlush(index, blocks, ChainIndex.Heights.NONE)));
          for (ArchivedBlock block : blocks) {
            requireEqual(target.chains().block(shard, block.header().height()).isPresent());
          }
          blocks.clear();
        };
    source.blocks(
        shard,
        block -> {
          blocks.add(Decoder.decode(block, ArchivedBlock::read));
          bytes += block.length;
          if (bytes >= batchBytes) {
            store.run();
          }
        });
    store.run();
  }

  private void copyVersion(RowPosition position, Optional<Version> version) {
    if (version.isEmpty()) {
      damaged.add(new StateExtent.Versions(new RowSpan(position, position.next())));
      return;
    }
    if (!position.key().equals(last.key())) {
      endKey();
    }
    last = position;
    versionsOfKey.add(version.get());
    bytes += add(written, position.key(), version.get());
    if (bytes >= batchBytes) {
      storeVersions();
    }
  }

  private void endKey() {
    if (!versionsOfKey.isEmpty()) {
      rows.add(new SnapshotRow(last.key(), versionsOfKey));
      versionsOfKey.clear();
    }
  }

  private void storeVersions() {
    endKey();
    if (!rows.isEmpty()) {
      store(batch().replacing(new StateExtent.Versions(new RowSpan(batchFrom, last.next()))));
      batchFrom = last.next();
      rows.clear();
    }
  }

  private void copyOutcome(TxnId txn, Optional<byte[]> record) {
    if (record.isEmpty()) {
      damaged.add(
          new StateExtent.Outcomes(
              Optional.of(
                  new TxnId(txn.begin(), txn.incarnation(), txn.sequence(), txn.attempt() - 1)),
              Optional.of(txn)));
      return;
    }
    outcomes.add(format.outcome(record.get()));
    written.update(format.encode(outcomes.getLast()));
    bytes += record.get().length;
    if (bytes >= batchBytes) {
      storeOutcomes();
    }
  }

  private void storeOutcomes() {
    if (!outcomes.isEmpty()) {
      store(batch().replacing(new StateExtent.Outcomes(outcomesAfter, Optional.empty())));
      outcomesAfter = Optional.of(outcomes.getLast().txn());
      outcomes.clear();
    }
  }

  private StateFlush batch() {
    return new StateFlush(shard, rows, outcomes, List.of(), UNFINISHED);
  }

  private void store(StateFlush flush) {
    target.flush(flush);
    progress.accept(bytes);
    bytes = 0;
  }

  private void verify() {
    var read = new CRC32C();
    var scan = new StateScan(target, shard, batchBytes);
    try {
      scan.versions(
          batch ->
              batch.forEach(
                  row -> row.versions().forEach(version -> add(read, row.key(), version))));
      scan.outcomes(batch -> batch.forEach(outcome -> read.update(format.encode(outcome))));
    } catch (CorruptRecord unreadable) {
      requireEqual(false);
    }
    requireEqual(read.getValue() == written.getValue());
  }

  private void requireEqual(boolean isEqual) {
    if (!isEqual) {
      throw new StoreUnusable(
          "The converted state of "
              + shard
              + " differs from the original, which is unchanged. Check the disk, and start the server again.");
    }
  }

  /// Adds a version to a checksum, and returns its approximate size in memory.
  private static int add(CRC32C checksum, Key key, Version version) {
    byte[] content = VersionContent.encode(key.unsafeBytes(), version);
    checksum.update(ByteBuffer.allocate(Long.BYTES).putLong(0, version.ts().packed()));
    checksum.update(key.unsafeBytes());
    // The content's own CRCs would cancel its bytes out of a CRC of the whole.
    checksum.update(content, CellChecksums.CHECKSUM_BYTES, VersionContent.HEAD_BYTES);
    checksum.update(content, VersionContent.START, content.length - VersionContent.START);
    return key.size() + content.length + VersionContent.START;
  }
}

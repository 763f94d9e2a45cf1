package meridian.storage.cells;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.CorruptRecord;
import meridian.storage.LogStore;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateChunk;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.StoredChains;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.storage.VersionBlock;

/// Stores the state of a node's shards in [Cells]. A flush is one update of the cells, with the
/// same durability.
public final class CellStateStore implements StateStore {
  /// The maximum number of keys that a flush takes from the garbage lists; a large flush may take
  /// `LISTED_PER_CHANGED` per changed key. The limit lets a backlog shrink without making any flush
  /// much slower than a full one.
  private static final int LISTED_MAX = 20_000;

  private static final int LISTED_PER_CHANGED = 2;

  /// The number of keys that each flush sweeps for garbage, listed or not: lists may be damaged or
  /// incomplete, and an earlier release wrote none. The sweep continues up to `SWEPT_MAX` if it
  /// finds many deleted keys.
  private static final int SWEPT_MIN = 256;

  private static final int SWEPT_MAX = 20_000;

  /// How many keys, and then other cells, of a removed replica one flush erases.
  private static final int ERASED_KEYS = 5_000;

  private static final int ERASED_CELLS = 20_000;

  private final CheckedCells cells;
  private final RecordFormat format;
  private final RunPolicy policy;
  private final RunFilters filters;

  public CellStateStore(Cells cells, RecordFormat format) {
    this(cells, format, RunPolicy.DEFAULT);
  }

  public CellStateStore(Cells cells, RecordFormat format, RunPolicy policy) {
    this.policy = policy;
    this.filters = new RunFilters(policy.cachedSegments());
    this.cells = new CheckedCells(cells);
    this.format = format;
  }

  @Override
  public Optional<Version> version(ShardId shard, Key key, Timestamp atMost) {
    return cells.read(
        reader ->
            VersionCells.newest(SortedRuns.ofKey(reader, shard, key, filters), shard, key, atMost));
  }

  @Override
  public List<SnapshotRow> rows(ShardId shard, KeyRange range, boolean reverse, int keysMax) {
    return range.isEmpty()
        ? List.of()
        : cells.read(
            reader ->
                VersionCells.rows(
                    SortedRuns.ofShard(reader, shard), shard, range, reverse, keysMax));
  }

  @Override
  public StateChunk page(
      ShardId shard, KeyRange range, boolean reverse, Timestamp at, int keysMax, long bytesMax) {
    return range.isEmpty()
        ? new StateChunk(List.of(), true)
        : cells.read(
            reader ->
                VersionCells.page(
                    SortedRuns.ofShard(reader, shard),
                    shard,
                    range,
                    reverse,
                    at,
                    keysMax,
                    bytesMax));
  }

  @Override
  public Optional<Version> oldestSince(ShardId shard, Key key, Timestamp atLeast) {
    return versionsSince(shard, key, atLeast, 1).stream().findFirst();
  }

  @Override
  public List<Version> versionsSince(ShardId shard, Key key, Timestamp atLeast, int versionsMax) {
    return cells.read(
        reader ->
            VersionCells.oldest(
                SortedRuns.ofKey(reader, shard, key, filters), shard, key, atLeast, versionsMax));
  }

  @Override
  public StateChunk piece(ShardId shard, KeyRange range, Timestamp atMost, long bytesMax) {
    return cells.read(
        reader ->
            VersionCells.piece(SortedRuns.ofShard(reader, shard), shard, range, atMost, bytesMax));
  }

  @Override
  public SnapshotRow intactVersions(ShardId shard, Key key, long bytesMax) {
    return cells.read(
        reader ->
            new SnapshotRow(
                key,
                VersionCells.intactVersions(
                    SortedRuns.ofKey(reader, shard, key, filters), shard, key, bytesMax)));
  }

  @Override
  public Optional<TxnRecord> outcome(ShardId shard, TxnId txn) {
    return cells.read(reader -> new OutcomeCells(shard, format).find(reader, txn));
  }

  @Override
  public List<TxnRecord> outcomesAfter(
      ShardId shard, Optional<TxnId> after, int most, long bytesMax) {
    return cells.read(
        reader -> new OutcomeCells(shard, format).after(reader, after, most, bytesMax));
  }

  @Override
  public Optional<TxnId> newestOutcome(ShardId shard) {
    return cells.read(new OutcomeCells(shard, format)::newest);
  }

  @Override
  public Optional<ShardMetadata> tables(ShardId shard) {
    byte[] name = StateCellNames.tables(shard);
    return cells
        .read(reader -> reader.get(name))
        .map(content -> decodeTables(shard, name, content));
  }

  private ShardMetadata decodeTables(ShardId shard, byte[] name, byte[] content) {
    return CellChecksums.body(name, content)
        .map(format::tables)
        .orElseThrow(() -> new CorruptRecord(shard, "the tables are damaged"));
  }

  @Override
  public Optional<List<Key>> listedKeys(ShardId shard, long slot, int page) {
    return cells.read(reader -> GarbageLists.read(reader, shard, slot, page));
  }

  @Override
  public StoredChains chains() {
    return new ChainCells(cells);
  }

  /// Returns a scanner that measures the size of the stored shards.
  public ShardSizeScanner storedBytes() {
    return new ShardSizeScanner(cells);
  }

  /// Verifies the metadata of every shard, without which its other records cannot be interpreted.
  ///
  /// @throws CorruptRecord if a shard's metadata is damaged
  public void checkMetadata() {
    cells.read(
        reader -> {
          boolean more = reader.seek(new byte[] {StateCellNames.TABLES});
          while (more && StateCellNames.isTables(reader.name())) {
            var _ =
                decodeTables(
                    StateCellNames.shardOf(reader.name()), reader.name(), reader.content());
            more = reader.next();
          }
          return more;
        });
  }

  @Override
  public void flush(StateFlush flush) {
    try {
      flush(flush, true);
    } catch (LogStore.NoSpace full) {
      if (cells.read(reader -> SortedRuns.read(reader, flush.shard()).runs().isEmpty())) {
        throw full;
      }
      // Merging runs copies many pages, and must not block the deletions that would free space.
      flush(flush, false);
    }
  }

  private void flush(StateFlush flush, boolean mayMerge) {
    cells.update(
        writer -> {
          flush.chain().ifPresent(chain -> ChainCells.write(flush.shard(), chain, writer));
          if (flush.erases()) {
            erase(flush.shard(), writer);
          } else {
            write(flush, writer, mayMerge);
          }
        });
  }

  /// Erases a batch of a shard's keys or, once those are gone, of its other cells. The metadata
  /// cell is deleted last, because its presence tells the node that the erasure is unfinished. Each
  /// earlier step overwrites that cell with empty metadata, in case it was damaged.
  private void erase(ShardId shard, Cells.Writer writer) {
    ShardMetadata everything = ShardMetadata.empty();
    writer.delete(StateCellNames.runs(shard));
    boolean isAny =
        deleteSome(writer, StateCellNames.runBlocksOf(shard))
            || deleteSome(writer, StateCellNames.runFiltersOf(shard))
            || VersionWriter.of(writer, shard, everything).erase(ERASED_KEYS)
            || deleteSome(writer, StateCellNames.outcomes(shard))
            || deleteSome(writer, StateCellNames.garbageOf(shard))
            || deleteSome(writer, StateCellNames.historyOf(shard))
            || deleteSome(writer, StateCellNames.forgetting(shard));
    if (isAny) {
      put(writer, StateCellNames.tables(shard), format.encode(everything));
    } else {
      writer.delete(StateCellNames.sweep(shard));
      writer.delete(StateCellNames.tables(shard));
    }
  }

  /// Deletes up to `ERASED_CELLS` cells whose names have a prefix.
  ///
  /// @return whether any cell had the prefix
  private static boolean deleteSome(Cells.Writer writer, byte[] prefix) {
    List<byte[]> names = new ArrayList<>();
    boolean more = writer.seek(prefix);
    while (more && names.size() < ERASED_CELLS && KeyTrieLayer.startsWith(writer.name(), prefix)) {
      names.add(writer.name());
      more = writer.next();
    }
    names.forEach(writer::delete);
    return !names.isEmpty();
  }

  @Override
  public void close() {
    cells.close();
  }

  private void write(StateFlush flush, Cells.Writer writer, boolean mayMerge) {
    ShardId shard = flush.shard();
    var outcomes = new OutcomeCells(shard, format);
    outcomes.write(writer, flush.outcomes(), flush.options().usesBlocks());
    flush.forgotten().forEach(txn -> outcomes.delete(writer, txn));
    if (flush.options().forgetsUnder().isPresent()) {
      new OutcomeCollector(writer, outcomes, flush.tables(), flush.options().forgetsUnder().get())
          .collect(flush.outcomes().size());
    }

    var versions = VersionWriter.of(writer, shard, flush.tables());
    List<SnapshotRow> rows = new ArrayList<>(flush.rows());
    for (VersionBlock block : flush.bulkRows()) {
      if (!BulkLoader.tryInsert(writer, shard, block)) {
        block.forEach((key, version) -> rows.add(new SnapshotRow(key, List.of(version))));
      } else if (flush.options().listsAllKeys()) {
        block.keys().forEach(versions.garbage()::add);
      }
    }
    rows.sort(Comparator.comparing(SnapshotRow::key)); // Adjacent keys share pages.
    int changed = writeRows(flush, rows, versions, mayMerge);
    put(writer, StateCellNames.tables(shard), format.encode(flush.tables()));
    for (Key key : flush.repaired()) {
      versions.dropDamaged(key, flush.tables().horizon());
      versions.collectRepaired(key);
    }
    for (SnapshotRow row : flush.substitutes()) {
      versions.substitute(row);
      versions.collectRepaired(row.key());
    }
    if (flush.options().listsAllKeys()) {
      rows.forEach(row -> versions.garbage().add(row.key()));
    }
    versions.garbage().write();
    versions.collectListed(
        Math.max(flush.options().backlogAllowance(LISTED_MAX), LISTED_PER_CHANGED * changed));
    sweep(versions, flush.options());
  }

  /// Writes sorted rows to the base or to a new run. Returns the number of keys that this has
  /// changed, including those that were merged from runs.
  private int writeRows(
      StateFlush flush, List<SnapshotRow> rows, VersionWriter versions, boolean mayMerge) {
    var runs = new RunWriter(versions, policy, filters);
    boolean isRegular =
        mayMerge
            && !versions.isPieced()
            && flush.repaired().isEmpty()
            && flush.substitutes().isEmpty();
    ScatteredRows divided =
        isRegular && flush.options().usesRuns() && !runs.isFull() && rows.size() >= policy.rowsMin()
            ? ScatteredRows.of(
                versions.cells(),
                flush.shard(),
                rows,
                storedTsMax(versions.cells(), flush.shard()),
                policy)
            : ScatteredRows.none(rows);
    List<SnapshotRow> forBase = new ArrayList<>(divided.forBase());
    forBase.forEach(row -> runs.moveToBase(row.key()));
    flush.repaired().forEach(runs::moveToBase);
    flush.substitutes().forEach(row -> runs.moveToBase(row.key()));
    if (isRegular && forBase.addAll(runs.sweep(divided.forRun()))) {
      forBase.sort(Comparator.comparing(SnapshotRow::key));
    }
    runs.finish(divided.forRun());
    if (flush.options().usesBlocks() && flush.repaired().isEmpty()) {
      // Pack old versions into history blocks. A repair skips this, since it
      // needs one cell per version.
      new VersionPacker(versions).write(forBase, flush.options());
    } else {
      forBase.forEach(versions::write);
    }
    return forBase.size() + divided.forRun().size();
  }

  /// Returns an upper bound for the timestamps of a shard's stored versions. Only the intact
  /// metadata of a complete state gives one.
  private Timestamp storedTsMax(Cells.Reader reader, ShardId shard) {
    byte[] name = StateCellNames.tables(shard);
    return reader
        .get(name)
        .flatMap(content -> CellChecksums.body(name, content))
        .map(format::tables)
        .filter(stored -> stored.isComplete() && stored.ctsMax().isAfter(Timestamp.ZERO))
        .map(ShardMetadata::ctsMax)
        .orElse(Timestamp.MAX);
  }

  /// Continues the shard's garbage sweep from its stored position, wrapping around at the end.
  private static void sweep(VersionWriter versions, StateFlush.Options options) {
    byte[] name = StateCellNames.sweep(versions.shard());
    Key start =
        versions
            .cells()
            .get(name)
            .flatMap(content -> CellChecksums.body(name, content))
            .map(Key::wrap)
            .orElse(Key.EMPTY);
    Key next =
        versions
            .sweep(start, options.backlogAllowance(SWEPT_MIN), options.backlogAllowance(SWEPT_MAX))
            .orElse(Key.EMPTY);
    if (!next.equals(start)) {
      put(versions.cells(), name, next.unsafeBytes());
    }
  }

  private static void put(Cells.Writer writer, byte[] name, byte[] body) {
    writer.put(name, CellChecksums.seal(name, body));
  }
}

package meridian.storage.tables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import meridian.entry.Parcel;
import meridian.ledger.format.ArchivedBlock;
import meridian.ledger.format.Decoder;
import meridian.model.HiddenKeys;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.ShardId;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.storage.ChainIndex;
import meridian.storage.CorruptRecord;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateChunk;
import meridian.storage.StateExtent;
import meridian.storage.StateGap;
import meridian.storage.StateReader;
import meridian.storage.StoredChains;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.storage.cells.RecordFormat;
import meridian.txn.RangeSizes;

/// Reads the state from tables. Each read uses one immutable view of its shard. Thread-safe.
public class TableReader implements StateReader {
  /// How many obsolete versions of a key a read steps over before it searches for the next key.
  private static final int STEPS_MAX = 32;

  private static final long READ_AHEAD_BYTES = 64 * 1024;

  final Catalog catalog;
  final RunReader runs;
  final RecordFormat format;

  private final boolean ignoresGaps;

  TableReader(Catalog catalog, RunReader runs, RecordFormat format) {
    this(catalog, runs, format, false);
  }

  private TableReader(Catalog catalog, RunReader runs, RecordFormat format, boolean ignoresGaps) {
    this.ignoresGaps = ignoresGaps;
    this.catalog = catalog;
    this.runs = runs;
    this.format = format;
  }

  /// Runs a query on a shard's rows. A commit deletes the files that its view no longer needs, so a
  /// failure counts as damage only if the rows have not changed meanwhile.
  private <T> T read(ShardId shard, Space space, BiFunction<ShardView, List<Run>, T> query) {
    while (true) {
      ShardView view = catalog.view(shard);
      try {
        RowSet rows = view.rows(space);
        return query.apply(view, (ignoresGaps ? rows.withoutGaps() : rows).allRuns());
      } catch (DamagedBlock damage) {
        if (catalog.view(shard).rows(space).equals(view.rows(space))) {
          RowSpan extent = view.rows(space).extentOf(damage);
          throw corrupt(shard, space, extent, String.valueOf(damage.getMessage()));
        }
      }
    }
  }

  static CorruptRecord corrupt(ShardId shard, Space space, RowSpan span, String cause) {
    return new CorruptRecord(shard, extent(space, span), cause);
  }

  private static StateExtent extent(Space space, RowSpan span) {
    return space == Space.OUTCOMES
        ? RowKeys.outcomesIn(span)
        : new StateExtent.Versions(RowSpan.of(span.keys()));
  }

  /// Scans a span. If that meets damage, scans only up to the damage, and fails if that finds
  /// nothing. Cursors read ahead, and intact rows must stay readable.
  ///
  /// @param shortened returns the result of a scan that ended at damage, unless it has no rows
  private static <T> T upToDamage(
      RowSpan span,
      boolean reverse,
      Function<RowSpan, T> scan,
      Function<T, Optional<T>> shortened) {
    try {
      return scan.apply(span);
    } catch (DamagedBlock damage) {
      RowSpan damaged = RowSpan.of(damage.span().keys());
      RowSpan intact =
          reverse ? new RowSpan(damaged.to(), span.to()) : new RowSpan(span.from(), damaged.from());
      return Optional.of(intact)
          .filter(part -> !part.isEmpty() && !part.equals(span))
          .flatMap(part -> shortened.apply(upToDamage(part, reverse, scan, shortened)))
          .orElseThrow(() -> damage);
    }
  }

  private static Optional<StateChunk> unfinished(StateChunk chunk) {
    return chunk.rows().isEmpty()
        ? Optional.empty()
        : Optional.of(new StateChunk(chunk.rows(), false));
  }

  @Override
  public Optional<Version> version(ShardId shard, Key key, Timestamp atMost) {
    return read(shard, Space.VERSIONS, (_, all) -> runs.newest(all, key, atMost)).map(Row::version);
  }

  @Override
  public StateChunk page(
      ShardId shard, KeyRange range, boolean reverse, Timestamp at, int keysMax, long bytesMax) {
    return read(
        shard,
        Space.VERSIONS,
        (_, all) ->
            upToDamage(
                RowSpan.of(range),
                reverse,
                span -> page(all, span, reverse, at, keysMax, bytesMax),
                TableReader::unfinished));
  }

  private StateChunk page(
      List<Run> all, RowSpan span, boolean reverse, Timestamp at, int keysMax, long bytesMax) {
    List<SnapshotRow> rows = new ArrayList<>();
    var cursor = new NewestCursor(runs.newestRows(all, span, reverse));
    long bytes = 0;
    while (rows.size() < keysMax && bytes < bytesMax && cursor.hasNext()) {
      Row newest = cursor.next();
      Optional<Row> then =
          newest.ts() > at.packed() ? runs.newest(all, newest.key(), at) : Optional.empty();
      rows.add(
          new SnapshotRow(
              newest.key(),
              then.isPresent()
                  ? List.of(newest.version(), then.get().version())
                  : List.of(newest.version())));
      bytes += newest.sizeBytes() + then.map(Row::sizeBytes).orElse(0L);
    }
    return new StateChunk(rows, !cursor.hasNext());
  }

  @Override
  public RangeSizes sizes(ShardId shard, KeyRange range) {
    List<Run> within =
        new RowSet(versionRuns(shard), List.of())
            .within(RowSpan.of(range), runs::clip)
            .without(RowSpan.of(HiddenKeys.ALL), runs::clip)
            .runs();
    return new RangeSizes(
        within.isEmpty()
            ? List.of()
            : Loops.map(
                SizeStrata.of(within, range, RangeSizes.PIECES_PER_PAGE, runs.blocks()),
                stratum -> new RangeSizes.Piece(stratum.keys().start(), stratum.bytes())));
  }

  @Override
  public List<Version> versionsSince(ShardId shard, Key key, Timestamp atLeast, int versionsMax) {
    var span = new RowSpan(RowPosition.before(key), new RowPosition(key, atLeast).next());
    return read(
        shard,
        Space.VERSIONS,
        (_, all) -> {
          List<Version> versions = new ArrayList<>();
          RowCursor cursor = runs.allRows(all, span, true, atLeast);
          for (long bytes = 0; versions.size() < versionsMax && bytes < READ_AHEAD_BYTES; ) {
            Optional<Row> row = cursor.next();
            if (row.isEmpty()) {
              break;
            }
            versions.add(row.get().version());
            bytes += row.get().sizeBytes();
          }
          return versions;
        });
  }

  @Override
  public StateChunk piece(ShardId shard, KeyRange range, Timestamp atMost, long bytesMax) {
    var whole = new RowSpan(new RowPosition(range.start(), atMost), RowSpan.of(range).to());
    return read(
        shard,
        Space.VERSIONS,
        (view, all) ->
            upToDamage(
                whole,
                false,
                span -> piece(all, span, view.horizonSlot(), bytesMax),
                TableReader::unfinished));
  }

  private StateChunk piece(List<Run> all, RowSpan span, long horizonSlot, long bytesMax) {
    List<SnapshotRow> rows = new ArrayList<>();
    RowCursor cursor = runs.allRows(all, span);
    Optional<Row> row = cursor.next();
    long bytes = 0;
    while (row.isPresent() && bytes < bytesMax) {
      Key key = row.get().key();
      List<Version> versions = new ArrayList<>(1);
      boolean isObsolete = false;
      int skipped = 0;
      while (bytes < bytesMax && row.isPresent() && row.get().key().equals(key)) {
        if (!isObsolete) {
          versions.add(row.get().version());
          bytes += row.get().sizeBytes();
          isObsolete = row.get().slot() <= horizonSlot;
        } else if (++skipped == STEPS_MAX) {
          cursor = runs.allRows(all, new RowSpan(RowPosition.before(key.next()), span.to()));
        }
        row = bytes < bytesMax ? cursor.next() : row;
      }
      rows.add(new SnapshotRow(key, versions));
    }
    return new StateChunk(rows, row.isEmpty());
  }

  @Override
  public Optional<TxnRecord> outcome(ShardId shard, TxnId txn) {
    return get(shard, Space.OUTCOMES, RowKeys.of(txn)).map(format::outcome);
  }

  private Optional<byte[]> get(ShardId shard, Space space, Key key) {
    return read(shard, space, (_, all) -> runs.newest(all, key, Timestamp.MAX))
        .filter(row -> !row.isDeletion())
        .map(Row::payload);
  }

  @Override
  public List<TxnRecord> outcomesAfter(
      ShardId shard, Optional<TxnId> after, int most, long bytesMax) {
    return read(
        shard,
        Space.OUTCOMES,
        (_, all) ->
            upToDamage(
                RowKeys.following(after),
                false,
                span -> outcomes(all, span, most, bytesMax),
                found -> Optional.of(found).filter(some -> !some.isEmpty())));
  }

  private List<TxnRecord> outcomes(List<Run> all, RowSpan span, int most, long bytesMax) {
    List<TxnRecord> outcomes = new ArrayList<>();
    var cursor = new NewestCursor(runs.newestRows(all, span, false));
    for (long bytes = 0; outcomes.size() < most && bytes < bytesMax && cursor.hasNext(); ) {
      Row row = cursor.next();
      if (!row.isDeletion()) {
        outcomes.add(format.outcome(row.payload()));
        bytes += row.length();
      }
    }
    return outcomes;
  }

  @Override
  public Optional<TxnId> newestOutcome(ShardId shard) {
    return catalog
        .view(shard)
        .rows(Space.OUTCOMES)
        .slices()
        .map(slice -> slice.span().to())
        .max(Comparator.naturalOrder())
        .flatMap(end -> RowKeys.lastBefore(end.isWithinKey() ? end.key().next() : end.key()));
  }

  @Override
  public Optional<ShardMetadata> tables(ShardId shard) {
    return catalog.view(shard).metadata();
  }

  @Override
  public List<CorruptRecord> damage(ShardId shard) {
    ShardView view = catalog.view(shard);
    List<CorruptRecord> found = new ArrayList<>(0);
    for (Space space : Space.REPAIRED) {
      for (Slice slice : view.rows(space).damaged()) {
        found.add(
            corrupt(
                shard,
                space,
                slice.span(),
                runs.blocks().files().describe(slice.table().file()) + " cannot be read"));
      }
    }
    return found;
  }

  @Override
  public List<StateGap> gaps(ShardId shard) {
    ShardView view = catalog.view(shard);
    List<StateGap> gaps = new ArrayList<>(0);
    for (Space space : Space.REPAIRED) {
      for (Slice slice : view.rows(space).damaged()) {
        slice
            .table()
            .gap()
            .ifPresent(bound -> gaps.add(new StateGap(extent(space, slice.span()), bound)));
      }
    }
    return gaps;
  }

  @Override
  public StateReader ignoringGaps() {
    return new TableReader(catalog, runs, format, true);
  }

  @Override
  public List<Parcel> parcels() {
    return catalog.views().values().stream()
        .flatMap(view -> view.parcels().stream())
        .map(StoredParcel::parcel)
        .toList();
  }

  @Override
  public Optional<List<Key>> listedKeys(ShardId shard, long slot, int page) {
    try {
      Optional<byte[]> keys = get(shard, Space.JOURNAL, RowKeys.ofPage(slot, page));
      return keys.map(
          bytes -> Decoder.decode(bytes, in -> in.list(Integer.MAX_VALUE, Decoder::key)));
    } catch (CorruptRecord damaged) {
      return Optional.empty();
    }
  }

  @Override
  public StoredChains chains() {
    return new StoredChains() {
      @Override
      public SortedMap<ShardId, ChainIndex> indexes() {
        SortedMap<ShardId, ChainIndex> indexes = new TreeMap<>();
        catalog
            .views()
            .forEach((shard, view) -> view.chain().ifPresent(index -> indexes.put(shard, index)));
        return indexes;
      }

      @Override
      public Optional<ArchivedBlock> block(ShardId shard, long height) {
        try {
          return get(shard, Space.ARCHIVE, RowKeys.ofHeight(height))
              .map(bytes -> Decoder.decode(bytes, ArchivedBlock::read));
        } catch (CorruptRecord damaged) {
          return Optional.empty();
        }
      }

      @Override
      public List<ChainIndex.Heights> damaged(ShardId shard) {
        return catalog.view(shard).rows(Space.ARCHIVE).damaged().stream()
            .map(slice -> RowKeys.heightsAround(slice.span()))
            .toList();
      }
    };
  }

  /// Returns the shards that have a state or a ledger archive.
  public List<ShardId> shards() {
    return List.copyOf(catalog.views().keySet());
  }

  /// Estimates the size of a shard's keys and values, including old versions, without a read.
  long versionBytes(ShardId shard) {
    return Loops.sum(catalog.view(shard).rows(Space.VERSIONS).allRuns(), Run::bytes);
  }

  /// Estimates the size of all shards before compression.
  public long uncompressedBytes() {
    return Loops.sum(shards(), this::versionBytes);
  }

  /// Returns the slot of a shard's stored state, or 0 if it has none.
  public long storedSlot(ShardId shard) {
    return tables(shard).map(ShardMetadata::slot).orElse(0L);
  }

  /// Returns the readable runs of a shard's versions.
  List<Run> versionRuns(ShardId shard) {
    return catalog.view(shard).rows(Space.VERSIONS).runs();
  }

  RunReader uncachedRuns() {
    return runs.uncached();
  }
}

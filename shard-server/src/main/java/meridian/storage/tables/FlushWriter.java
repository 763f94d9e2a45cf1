package meridian.storage.tables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import meridian.entry.Parcel;
import meridian.ledger.format.Encoder;
import meridian.model.HiddenKeys;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.model.Timestamp;
import meridian.storage.ChainFlush;
import meridian.storage.RangeTombstone;
import meridian.storage.RowPosition;
import meridian.storage.RowSpan;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;
import meridian.storage.StateFlush.Effect;
import meridian.storage.StateGap;
import meridian.storage.VersionBlock;
import meridian.storage.cells.RecordFormat;

/// Writes the rows of one flush into a file, or two if it has ledger blocks, and derives the
/// shard's next view.
final class FlushWriter {
  private static final int KEYS_PER_PAGE = 256;
  private static final long ATTACHED_RUNS = 1L << 62;
  private static final long RUNS_PER_PARCEL_MAX = 1 << 16;

  /// How much longer damaged outcomes are kept, so that the map lists all their participants.
  private static final long DAMAGED_OUTCOME_MILLIS = 15 * 60_000;

  private final StateFlush flush;
  private final TableWriter out;
  private final TableWriter archiveOut;
  private final RunReader runs;
  private final RecordFormat format;
  private final TableOptions options;

  /// A number that exceeds those of all earlier flushes. It is the id of the new runs, and the
  /// timestamp of rows that have none.
  private final long number;

  FlushWriter(
      StateFlush flush,
      TableWriter out,
      TableWriter archiveOut,
      RunReader runs,
      RecordFormat format,
      TableOptions options,
      long number) {
    this.flush = flush;
    this.out = out;
    this.archiveOut = archiveOut;
    this.runs = runs;
    this.format = format;
    this.options = options;
    this.number = number;
  }

  /// Returns the spans of a space whose stored rows a flush discards.
  static List<RowSpan> discarded(StateFlush flush, Space space) {
    List<KeyRange> keys =
        switch (flush.effect()) {
          case Effect.Settles settles -> settles.trimmed();
          case Effect.Attaches attaches -> HiddenKeys.outside(attaches.parcel().keys());
          case Effect.Keeps _, Effect.Seals _, Effect.Replaces _, Effect.Erases _ -> List.of();
          case Effect.DeclaresGaps _, Effect.Supplements _, Effect.Loses _ -> List.of();
        };
    return space == Space.VERSIONS && !keys.isEmpty()
        ? Loops.map(keys, RowSpan::of)
        : replaced(flush, space).stream().toList();
  }

  /// Returns the span of a space that a flush replaces with its own rows.
  private static Optional<RowSpan> replaced(StateFlush flush, Space space) {
    if (space == Space.ARCHIVE) {
      return flush
          .chain()
          .map(ChainFlush::deleted)
          .filter(heights -> !heights.isEmpty())
          .map(
              heights ->
                  RowSpan.of(
                      KeyRange.of(
                          RowKeys.ofHeight(heights.from()), RowKeys.ofHeight(heights.to()))));
    }
    if (space == Space.JOURNAL && !flush.erases()) {
      return Optional.of(
          RowSpan.of(KeyRange.of(Key.EMPTY, RowKeys.ofPage(flush.tables().horizonSlot() + 1, 0))));
    }
    return switch (flush.effect()) {
      case Effect.Keeps _, Effect.Settles _, Effect.Seals _, Effect.Attaches _ -> Optional.empty();
      case Effect.DeclaresGaps _, Effect.Supplements _, Effect.Loses _ -> Optional.empty();
      case Effect.Erases _ -> Optional.of(RowSpan.ALL);
      case Effect.Replaces(StateExtent.Versions(RowSpan span)) ->
          Optional.of(span).filter(_ -> space == Space.VERSIONS);
      case Effect.Replaces(StateExtent.Outcomes outcomes) ->
          Optional.of(RowKeys.spanOf(outcomes)).filter(_ -> space == Space.OUTCOMES);
    };
  }

  ShardView write(ShardView before) {
    ShardView view = before.withMetadata(Optional.of(flush.tables()).filter(_ -> !flush.erases()));
    if (flush.chain().isPresent()) {
      view = view.withChain(flush.chain().get().index());
    }
    for (Space space : Space.values()) {
      view = view.with(space, write(space, view.rows(space)));
    }
    if (flush.effect() instanceof Effect.Attaches(Parcel parcel, long slot)) {
      view = view.with(Space.VERSIONS, attached(view, parcel, slot));
    }
    if (flush.effect() instanceof Effect.Settles settles) {
      view = settled(view, settles);
    }
    if (flush.effect() instanceof Effect.Loses(List<Key> keys, Timestamp ts)) {
      for (Key key : keys) {
        view = view.with(Space.VERSIONS, view.rows(Space.VERSIONS).losing(key, ts));
      }
    }
    if (flush.effect() instanceof Effect.DeclaresGaps(StateExtent extent)) {
      view = view.with(Space.of(extent), withGaps(view.rows(Space.of(extent)), extent));
    }
    if (flush.effect() instanceof Effect.Supplements(Optional<StateGap> gap) && gap.isPresent()) {
      Space space = Space.of(gap.get().extent());
      view = view.with(space, view.rows(space).withDamaged(standIn(gap.get())));
    }
    return view.withParcels(view.parcels().stream().filter(this::isAwaited).toList());
  }

  /// Isolates all damage, which the scrub may not have reached yet, and turns it into gaps. Damage
  /// that overlaps is declared together, since the rest could not be declared at a later slot.
  /// Where it overlaps an earlier gap, it is declared only if it reaches the extent.
  private RowSet withGaps(RowSet stored, StateExtent extent) {
    RowSet rows = stored;
    var finder = new DamageFinder(runs.uncached().blocks());
    for (DamagedBlock damage : finder.findAll(rows.runs(), RowSpan.ALL)) {
      rows = rows.isolating(damage, runs::clip);
    }
    ShardMetadata metadata = flush.tables();
    // The timestamps of other rows than versions differ between replicas.
    Timestamp newest = Space.of(extent) == Space.VERSIONS ? metadata.ctsMax() : Timestamp.MAX;
    var bound = new StateGap.Bound(metadata.slot(), metadata.origin(), newest);
    for (RowSpan span : rows.damagedSpans()) {
      if (span.overlaps(RowKeys.spanOf(extent)) || !rows.hasGapIn(span, bound.slot())) {
        rows = rows.withGaps(span, bound);
      }
    }
    return rows;
  }

  /// Drops the purged versions, and the damage that no longer matters (rule M39).
  private ShardView settled(ShardView view, Effect.Settles settles) {
    ShardMetadata metadata = flush.tables();
    RowSet versions = view.rows(Space.VERSIONS);
    if (metadata.isComplete()) {
      versions = versions.withStandInsThrough(metadata.ctsMax());
    }
    for (RangeTombstone tombstone : settles.purged()) {
      for (KeyRange keys : HiddenKeys.outside(tombstone.range())) {
        versions = versions.purging(RowSpan.of(keys), tombstone, runs::clip);
      }
    }
    RowSet outcomes = view.rows(Space.OUTCOMES);
    if (!outcomes.damaged().isEmpty()) {
      outcomes = outcomes.withoutDamage(expiredOutcomes(settles.map()), runs::clip);
    }
    return view.with(Space.VERSIONS, versions).with(Space.OUTCOMES, outcomes);
  }

  /// The participants of a damaged outcome are unknown, so all shards must have settled it.
  private RowSpan expiredOutcomes(ShardMap map) {
    SortedMap<ShardId, Timestamp> resolved = flush.tables().resolved();
    Timestamp settled =
        Stream.concat(map.all().stream().map(ShardMap.Shard::id), resolved.keySet().stream())
            .filter(other -> !other.equals(flush.shard()) && !map.isDissolved(other))
            .map(other -> resolved.getOrDefault(other, Timestamp.ZERO))
            .reduce(flush.tables().watermark(), Timestamp::min);
    return RowKeys.begunThrough(settled.minusMillis(DAMAGED_OUTCOME_MILLIS));
  }

  private static Slice standIn(StateGap gap) {
    return new Slice(Table.lost(gap.bound().newest()), RowKeys.spanOf(gap.extent()), 1)
        .withGap(Optional.of(gap.bound()));
  }

  private RowSet attached(ShardView view, Parcel parcel, long slot) {
    StoredParcel stored =
        Invariant.present(
            view.parcels().stream()
                .filter(one -> one.parcel().id() == parcel.id())
                .findAny()
                .orElse(null),
            "%s has no %s",
            flush.shard(),
            parcel);
    // Other runs have the number of a commit as their id, which stays far below these.
    return view.rows(Space.VERSIONS)
        .attaching(stored.rows(), slot, ATTACHED_RUNS + number * RUNS_PER_PARCEL_MAX);
  }

  /// A parcel stays until the stored state is past its migration, since a restart may replay the
  /// attachment (rule H18).
  private boolean isAwaited(StoredParcel stored) {
    int migrations = flush.tables().map().map(map -> map.migrations().count()).orElse(0);
    return !flush.erases() && stored.parcel().seal().migrations() >= migrations;
  }

  /// Returns a parcel of a shard's stored versions and some unflushed ones.
  StoredParcel seal(ShardView source, Effect.Seals seal) {
    List<Row> rows = new ArrayList<>();
    seal.unflushed()
        .forEach(row -> row.versions().forEach(version -> rows.add(Row.of(row.key(), version))));
    rows.sort(Row.ORDER);
    RowSet stored =
        source
            .rows(Space.VERSIONS)
            .within(RowSpan.of(seal.parcel().keys()), runs::clip)
            .without(RowSpan.of(HiddenKeys.ALL), runs::clip);
    return new StoredParcel(seal.parcel(), stored.with(number, table(out, rows, false)));
  }

  private RowSet write(Space space, RowSet before) {
    List<Row> rows =
        switch (space) {
          case VERSIONS -> versions();
          case OUTCOMES -> outcomes();
          case JOURNAL -> journal();
          case ARCHIVE -> archive();
        };
    rows.sort(Row.ORDER);
    Optional<Slice> doubtful =
        replaced(flush, space)
            .map(RowSpan::from)
            .filter(from -> space == Space.VERSIONS && from.isWithinKey())
            .filter(from -> !rows.isEmpty() && rows.getFirst().key().equals(from.key()))
            .flatMap(from -> dropIfCollectedAbove(from, rows, before));
    RowSet kept = before;
    for (RowSpan span : discarded(flush, space)) {
      kept = kept.without(span, runs::clip);
    }
    kept = doubtful.map(kept::withDamaged).orElse(kept);
    if (rows.isEmpty()) {
      return kept;
    }
    // Every run has room for the replacement of a span, so a transfer adds no runs.
    boolean fits =
        replaced(flush, space)
            .filter(
                span ->
                    span.contains(rows.getFirst().position())
                        && span.contains(rows.getLast().position()))
            .isPresent();
    long run =
        fits
            ? kept.runs().stream()
                .max(Comparator.comparingLong(Run::bytes))
                .map(Run::id)
                .orElse(number)
            : number;
    boolean compresses = fits && Loops.sum(rows, Row::sizeBytes) >= options.smallBytes();
    return kept.with(run, table(space == Space.ARCHIVE ? archiveOut : out, rows, compresses));
  }

  /// Writes sorted rows, of which the last counts if several have one position.
  private static List<Slice> table(TableWriter out, List<Row> rows, boolean compresses) {
    TableWriter.Builder table = out.begin(compresses);
    for (int i = 0; i < rows.size(); i++) {
      if (i + 1 == rows.size() || Row.ORDER.compare(rows.get(i), rows.get(i + 1)) != 0) {
        table.add(rows.get(i));
      }
    }
    return table.end(-1);
  }

  private List<Row> versions() {
    List<Row> rows =
        new ArrayList<>(
            flush.rows().size() + (int) Loops.sum(flush.bulkRows(), block -> block.puts().size()));
    for (SnapshotRow row : flush.rows()) {
      row.versions().forEach(version -> rows.add(Row.of(row.key(), version)));
    }
    for (VersionBlock block : flush.bulkRows()) {
      for (int row = 0; row < block.puts().size(); row++) {
        rows.add(Row.of(block, row));
      }
    }
    if (flush.effect() instanceof Effect.Settles settles) {
      settles.trimmed().forEach(keys -> rows.removeIf(row -> keys.contains(row.key())));
    }
    return rows;
  }

  /// Handles a chunk that continues a key's versions. If a merge has collected the version with
  /// which the previous chunk ended, and that was a deletion, the older versions must not return
  /// without it (rule M5).
  ///
  /// @return the stand-in that makes a peer supply the whole key, if that cannot be decided. The
  ///   unreadable block would not do, since it may become readable again (rule M35)
  private Optional<Slice> dropIfCollectedAbove(RowPosition from, List<Row> rows, RowSet stored) {
    var above = new RowSpan(new RowPosition(from.key(), from.ts().next()), from);
    try {
      if (runs.allRows(stored.allRuns(), above).next().isEmpty()) {
        rows.removeIf(row -> row.key().equals(from.key()));
      }
      return Optional.empty();
    } catch (DamagedBlock unknown) {
      return Optional.of(
          new Slice(Table.lost(Timestamp.MAX), RowSpan.of(KeyRange.point(from.key())), 1));
    }
  }

  private List<Row> outcomes() {
    List<Row> rows = new ArrayList<>();
    flush
        .outcomes()
        .forEach(outcome -> rows.add(record(RowKeys.of(outcome.txn()), format.encode(outcome))));
    flush
        .forgotten()
        .forEach(txn -> rows.add(Row.of(RowKeys.of(txn), number, 0, Row.DELETION, new byte[0])));
    return rows;
  }

  /// Lists the flush's keys in pages, of which the last is empty.
  private List<Row> journal() {
    List<Row> pages = new ArrayList<>();
    if (flush.listsAllKeys()) {
      Stream<Key> keys =
          Stream.concat(
              flush.rows().stream().map(SnapshotRow::key),
              flush.bulkRows().stream().flatMap(VersionBlock::keys));
      Stream.concat(
              keys.filter(key -> !HiddenKeys.contains(key))
                  .sorted()
                  .gather(Gatherers.windowFixed(KEYS_PER_PAGE)),
              Stream.of(List.<Key>of()))
          .map(page -> Encoder.encode(to -> to.list(page, (key, _) -> to.key(key))))
          .forEachOrdered(
              page -> pages.add(record(RowKeys.ofPage(flush.tables().slot(), pages.size()), page)));
    }
    return pages;
  }

  private List<Row> archive() {
    List<Row> rows = new ArrayList<>();
    flush
        .chain()
        .ifPresent(
            chain ->
                chain.blocks().stream()
                    .filter(block -> !chain.deleted().contains(block.header().height()))
                    .forEach(
                        block ->
                            rows.add(
                                record(
                                    RowKeys.ofHeight(block.header().height()),
                                    Encoder.encode(block::write)))));
    return rows;
  }

  private Row record(Key key, byte[] content) {
    return Row.of(key, number, 0, Row.VALUE, content);
  }
}

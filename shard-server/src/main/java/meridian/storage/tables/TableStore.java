package meridian.storage.tables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import meridian.model.Invariant;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.model.ShardId;
import meridian.model.ShardMap;
import meridian.storage.LogStore;
import meridian.storage.RangeTombstone;
import meridian.storage.RowSpan;
import meridian.storage.StateExtent;
import meridian.storage.StateFlush;
import meridian.storage.StateStore;
import meridian.storage.cells.Cells;
import meridian.storage.cells.RecordFormat;

/// The state store of a node. Any thread may read. The caller serializes all other calls, and
/// drives the merges, the survey and the scrub, whose slow parts need no lock.
public class TableStore extends TableReader implements StateStore {
  /// With this many runs in a space, flushes should wait for merges (rule M7).
  private static final int RUNS_MAX = 30;

  /// Flushes may use one of this many shares of the reserve, to store deletions. The rest is for
  /// the merge that frees their space (rule M34).
  private static final int RESERVE_SHARES = 6;

  private record QueueId(ShardId shard, Space space) {}

  private final TableFiles files;
  private final MergePolicy policy;
  private final SortedMap<QueueId, MergeQueue> queues =
      new TreeMap<>(Comparator.comparing(QueueId::shard).thenComparing(QueueId::space));

  /// The spaces in which a merge may be due, in the order of their turns.
  private final SequencedSet<QueueId> changed = new LinkedHashSet<>();

  /// The spans whose compaction has not begun, in the order of the requests.
  private final SequencedMap<QueueId, RowSpan> requested = new LinkedHashMap<>();

  /// The space that was last given a compaction.
  private Optional<QueueId> compacted = Optional.empty();

  private Optional<Merge> merging = Optional.empty();

  /// How many shards list each file. They share files after a migration.
  private final SortedMap<Long, Integer> listings = new TreeMap<>();

  /// The last number that was given to a file.
  private long lastFile;

  /// The largest reserve that a failed flush has found. It may never have reached its full size.
  private long reservePeakBytes;

  private long abandonedCompactions;

  /// The files up to this number are to be rewritten.
  private long outdatedThrough;

  /// Opens a store.
  ///
  /// @throws StoreUnusable if the catalog is damaged
  public TableStore(
      Cells catalog,
      TableFiles files,
      BlockCodec codec,
      BlockCache cache,
      RecordFormat format,
      TableOptions options) {
    super(
        new Catalog(catalog, format, codec),
        new RunReader(new BlockReader(files, codec, cache)),
        format);
    this.files = files;
    this.policy = new MergePolicy(options);
    this.catalog
        .views()
        .values()
        .forEach(view -> view.files().forEach(file -> listings.merge(file, 1, Integer::sum)));
    this.lastFile =
        Stream.concat(files.list().stream(), listings.keySet().stream()).reduce(0L, Math::max);
    for (ShardId shard : this.catalog.views().keySet()) {
      Stream.of(Space.values()).forEach(space -> changed.add(new QueueId(shard, space)));
    }
  }

  /// Deletes what crashes have left. Call it before any write, once the catalog is known to be
  /// current.
  public void deleteUnlistedFiles() {

    files.list().stream().filter(file -> !listings.containsKey(file)).forEach(files::delete);
  }

  @Override
  public void flush(StateFlush flush) {
    ShardId shard = flush.shard();
    long file = ++lastFile;
    // The ledger's blocks are kept for long, and would keep the deleted versions of their file too.
    boolean hasBlocks = flush.chain().filter(chain -> !chain.blocks().isEmpty()).isPresent();
    long archiveFile = hasBlocks ? ++lastFile : file;
    try (var out = new TableWriter(files, runs.blocks().codec(), policy.options(), file);
        var archive =
            new TableWriter(files, runs.blocks().codec(), policy.options(), archiveFile)) {
      var writer =
          new FlushWriter(flush, out, archive, runs, format, policy.options(), nextNumber());
      if (flush.effect() instanceof StateFlush.Effect.Seals seal) {
        StoredParcel parcel = writer.seal(catalog.view(shard), seal);
        out.finish();
        add(parcel);
        return;
      }
      ShardView next = writer.write(catalog.view(shard));
      out.finish();
      archive.finish();
      commit(shard, next);
    } catch (LogStore.NoSpace full) {
      LongStream.rangeClosed(file, archiveFile).forEach(files::delete);
      reservePeakBytes = Math.max(reservePeakBytes, files.reserveBytes());
      long reserve = Math.min(reserveBytes(), reservePeakBytes);
      files.shrinkReserve(reserve - reserve / RESERVE_SHARES);
      throw full;
    }
    if (flush.effect() instanceof StateFlush.Effect.DeclaresGaps) {
      // It may have taken slices out of the runs that a merge is reading.
      Space.REPAIRED.forEach(space -> discarded(shard, space, RowSpan.ALL));
    }
    if (flush.effect() instanceof StateFlush.Effect.Settles settles) {
      for (RangeTombstone purged : settles.purged()) {
        RowSpan span = RowSpan.of(purged.range());
        discarded(shard, Space.VERSIONS, span);
        requested.merge(new QueueId(shard, Space.VERSIONS), span, RowSpan::hull);
      }
    }
    for (Space space : Space.values()) {
      FlushWriter.discarded(flush, space).forEach(span -> discarded(shard, space, span));
      var id = new QueueId(shard, space);
      changed.add(id);
      queue(id)
          .flushed(space == Space.OUTCOMES ? Optional.of(settlement(flush)) : Optional.empty());
    }
  }

  /// Sets space aside for freeing a full disk. Call it regularly. Thread-safe.
  public void replenishReserve() {
    files.growReserve(reserveBytes());
  }

  /// No merge writes more than a table, or than is stored.
  private long reserveBytes() {
    return Math.min(uncompressedBytes(), policy.options().tableBytes() * 3 / 2);
  }

  /// Adds a parcel. After a restart, a replayed seal finds its own.
  private void add(StoredParcel stored) {
    ShardId target = stored.parcel().seal().target();
    List<StoredParcel> parcels = new ArrayList<>(catalog.view(target).parcels());
    parcels.removeIf(earlier -> earlier.parcel().id() == stored.parcel().id());
    parcels.add(stored);
    commit(target, catalog.view(target).withParcels(parcels));
  }

  private long nextNumber() {
    return catalog.generation() + 1;
  }

  private static MergeQueue.Settlement settlement(StateFlush flush) {
    return new MergeQueue.Settlement(
        flush.shard(),
        flush.tables(),
        flush.effect() instanceof StateFlush.Effect.Settles(ShardMap map, var _, var _)
            ? Optional.of(map)
            : Optional.empty());
  }

  private MergeQueue queue(QueueId id) {
    return queues.computeIfAbsent(id, _ -> new MergeQueue(policy));
  }

  private void discarded(ShardId shard, Space space, RowSpan span) {
    merging
        .filter(merge -> merge.shard.equals(shard) && merge.space == space)
        .ifPresent(merge -> merge.discarded.add(span));
  }

  private void commit(ShardId shard, ShardView next) {
    SortedSet<Long> before = catalog.view(shard).files();
    catalog.commit(shard, next);
    next.files().forEach(file -> listings.merge(file, 1, Integer::sum));
    for (long file : before) {
      if (listings.merge(file, -1, Integer::sum) == 0) {
        listings.remove(file);
        files.delete(file);
      }
    }
  }

  private void commit(ShardId shard, Space space, RowSet rows) {
    ShardView view = catalog.view(shard);
    if (!rows.equals(view.rows(space))) {
      commit(shard, view.with(space, rows));
    }
    changed.add(new QueueId(shard, space));
  }

  /// Records that an extent is damaged, although no table of this store has it.
  public void markDamaged(ShardId shard, StateExtent extent) {
    Space space = Space.of(extent);
    RowSpan span = RowKeys.spanOf(extent);
    commit(
        shard,
        space,
        catalog
            .view(shard)
            .rows(space)
            .withDamaged(new Slice(Table.lost(span.from().ts()), span, 1)));
  }

  /// Returns the next step of a merge, if one is due. The caller runs [Merge#write], and then
  /// [#endMerge] even if that fails.
  public Optional<Merge> beginMerge() {
    Invariant.check(merging.isEmpty(), "two merges at once");
    startCompaction();
    while (merging.isEmpty() && !changed.isEmpty()) {
      QueueId id = changed.removeFirst();
      ShardView view = catalog.view(id.shard);
      MergeQueue queue = queue(id);
      Predicate<Row> isSettled =
          queue
              .settlement()
              .<Predicate<Row>>map(settled -> row -> isSettled(row, settled))
              .orElse(_ -> false);
      merging =
          queue
              .next(view.rows(id.space), view.horizonSlot())
              .map(
                  job ->
                      new Merge(
                          id.shard,
                          id.space,
                          job,
                          ++lastFile,
                          view,
                          isSettled,
                          policy,
                          outdatedThrough,
                          runs));
      if (merging.isEmpty() && view.equals(ShardView.EMPTY)) {
        queues.remove(id);
      }
    }
    return merging;
  }

  /// Compacts one space at a time. Many at once would each need free space, and leave too few steps
  /// to the merges for which flushes wait.
  private void startCompaction() {
    var waiting = requested.entrySet().iterator();
    while (activeCompaction().isEmpty() && waiting.hasNext()) {
      Map.Entry<QueueId, RowSpan> request = waiting.next();
      QueueId id = request.getKey();
      RowSet rows = catalog.view(id.shard).rows(id.space);
      if (MergeQueue.hasFewRuns(rows)) {
        queue(id).compact(rows, request.getValue());
        compacted = Optional.of(id);
        changed.add(id);
        waiting.remove();
      }
    }
  }

  private Optional<QueueId> activeCompaction() {
    return compacted.filter(id -> queues.containsKey(id) && queue(id).isCompacting());
  }

  private boolean isSettled(Row outcome, MergeQueue.Settlement settlement) {
    return RowKeys.begunThrough(settlement.metadata().watermark()).contains(outcome.position())
        && settlement.covers(format.outcome(outcome.payload()));
  }

  /// Commits the current step, unless it has failed or its input was discarded meanwhile.
  ///
  /// @return the damage that the step has found
  public Optional<Scrub.Finding> endMerge() {
    Merge merge = merging.orElseThrow();
    merging = Optional.empty();
    var id = new QueueId(merge.shard, merge.space);
    changed.add(id);
    Optional<Merge.Written> written = merge.written.filter(step -> !isOvertaken(merge, step));
    if (merge.lacksSpace) {
      files.shrinkReserve(0);
      abandonedCompactions += queue(id).isCompacting() ? 1 : 0;
      queue(id).abandonJobs();
    }
    if (written.isEmpty()) {
      files.delete(merge.file);
      return merge
          .damage
          .map(found -> new Scrub.Finding(merge.shard, merge.space, merge.damage, List.of()))
          .filter(this::record);
    }
    RowSet rows =
        catalog
            .view(merge.shard)
            .rows(merge.space)
            .without(
                new RowSpan(merge.job.rest().from(), written.get().end()),
                merge.job::includes,
                runs::clip)
            .with(merge.job.runs().getFirst(), written.get().slices());
    try {
      commit(merge.shard, merge.space, rows);
    } catch (LogStore.NoSpace full) {
      files.delete(merge.file);
      files.shrinkReserve(0);
      throw full;
    }
    queue(id).advanced(merge.job, written.get().end(), written.get().keptGarbageBytes());
    return Optional.empty();
  }

  /// Whether a replacement has touched the keys of a step, whose output would undo it (rule M29).
  private static boolean isOvertaken(Merge merge, Merge.Written step) {
    KeyRange keys = new RowSpan(merge.job.rest().from(), step.end()).keys();
    return merge.discarded.stream().anyMatch(span -> span.keys().overlaps(keys));
  }

  /// Returns a survey whose results the caller passes to [#reclaim].
  public GarbageSurvey newSurvey(long nowMicros) {
    return new GarbageSurvey(catalog, runs, policy.options(), nowMicros);
  }

  /// Schedules the compaction of a shard, unless one is under way.
  public void reclaim(ShardId shard) {
    compactUnlessActive(new QueueId(shard, Space.VERSIONS));
  }

  private void compactUnlessActive(QueueId id) {
    if (activeCompaction().filter(id::equals).isEmpty()) {
      requested.put(id, RowSpan.ALL);
    }
  }

  /// Schedules the compaction of some keys in all shards, however little garbage they have.
  public void compact(KeyRange keys) {
    RowSpan span = RowSpan.of(keys);
    for (ShardId shard : shards()) {
      if (!span.isEmpty()
          && Loops.any(versionRuns(shard), run -> !run.overlapping(span).isEmpty())) {
        requested.merge(new QueueId(shard, Space.VERSIONS), span, RowSpan::hull);
      }
    }
  }

  /// Returns the number of the last file in an outdated encoding, or 0. Such files precede all
  /// others, since one process writes one encoding. Thread-safe.
  ///
  /// @param isOutdated tests a stored block
  public long lastOutdatedFile(Predicate<byte[]> isOutdated) {
    SortedMap<Long, Table> tables = new TreeMap<>();
    catalog.views().values().stream()
        .flatMap(ShardView::slices)
        .forEach(slice -> tables.put(slice.table().file(), slice.table()));
    // A damaged root counts as outdated, since the table's other tree may be intact.
    return tables.values().stream()
        .takeWhile(table -> runs.blocks().storedRoot(table).map(isOutdated::test).orElse(true))
        .mapToLong(Table::file)
        .max()
        .orElse(0);
  }

  /// Schedules compactions that rewrite the files up to a number. Repeat it until none is left,
  /// since a parcel or a damaged slice gives up its file only later (rule M38).
  ///
  /// @return how many of those files are left
  public int rewriteThrough(long file) {
    outdatedThrough = file;
    for (ShardId shard : shards()) {
      for (Space space : Space.values()) {
        if (catalog.view(shard).rows(space).runs().stream()
            .flatMap(run -> run.slices().stream())
            .anyMatch(slice -> slice.table().file() <= file)) {
          compactUnlessActive(new QueueId(shard, space));
        }
      }
    }
    return listings.subMap(1L, file + 1).size(); // No file has the number of a stand-in.
  }

  /// The progress of compactions.
  ///
  /// @param running how many are under way or waiting
  /// @param abandoned how many have ended for lack of space since the store was opened
  public record Compactions(long running, long abandoned) {}

  public Compactions compactions() {
    return new Compactions(
        requested.size() + activeCompaction().stream().count(), abandonedCompactions);
  }

  /// Reads the catalog again.
  ///
  /// @throws StoreUnusable if it is damaged
  protected void verifyCatalog() {
    catalog.verify();
  }

  /// Returns a scrub whose findings the caller passes to [#record].
  public Scrub newScrub() {
    return new Scrub(catalog, runs);
  }

  /// Takes damaged rows out of their run, so that merges pass over them, or puts back those that
  /// are readable again.
  ///
  /// @return whether the finding still applied
  public boolean record(Scrub.Finding finding) {
    RowSet before = catalog.view(finding.shard()).rows(finding.space());
    RowSet rows = finding.damage().map(found -> before.isolating(found, runs::clip)).orElse(before);
    Optional<Slice> readable =
        finding.readable().stream().filter(before.damaged()::contains).findFirst();
    if (readable.isPresent()) {
      List<Slice> others =
          rows.damaged().stream().filter(slice -> !slice.equals(readable.get())).toList();
      rows =
          new RowSet(rows.runs(), others)
              .with(nextNumber(), List.of(readable.get().withGap(Optional.empty())));
    }
    finding.damage().ifPresent(found -> discarded(finding.shard(), finding.space(), found.span()));
    commit(finding.shard(), finding.space(), rows);
    return !rows.equals(before);
  }

  /// Whether a shard has so many runs that its flushes should wait for merges. Thread-safe.
  public boolean isBehind(ShardId shard) {
    return catalog.view(shard).spaces().stream().anyMatch(rows -> rows.runs().size() >= RUNS_MAX);
  }

  /// Totals over all shards.
  ///
  /// @param runsMax the most runs that one read must search, which grows with the merge backlog
  /// @param damagedRanges the ranges that await repair
  public record Usage(int runsMax, long damagedRanges) {}

  /// Thread-safe.
  public Usage usage() {
    List<RowSet> all =
        catalog.views().values().stream().flatMap(view -> view.spaces().stream()).toList();
    return new Usage(
        all.stream().mapToInt(rows -> rows.runs().size()).max().orElse(0),
        catalog.views().values().stream()
            .flatMap(view -> Space.REPAIRED.stream().map(view::rows))
            .mapToLong(rows -> rows.damaged().size())
            .sum());
  }

  @Override
  public void close() {
    catalog.close();
    files.close();
  }
}

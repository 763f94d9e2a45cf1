package meridian.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.model.HiddenKeys;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.ShardId;
import meridian.model.TimedBlock;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.WriteBlock;
import meridian.storage.CorruptRecord;
import meridian.storage.EmptyStateReader;
import meridian.storage.ShardMetadata;
import meridian.storage.SnapshotRow;
import meridian.storage.StateChunk;
import meridian.storage.StateFlush;
import meridian.storage.StateReader;
import meridian.storage.TxnRecord;
import meridian.storage.Version;
import meridian.storage.VersionBlock;
import meridian.txn.RangeSizes;

/// The multi-version store of one shard: its versions and transaction outcomes as of the last
/// applied slot. It combines the flushed data with the memtables written since. Old versions are
/// kept until the horizon passes them.
public final class VersionStore {
  private static final int ROW_OVERHEAD_BYTES = 120;

  /// The size limit for one read of outcomes. Some are large, because they include program inputs.
  private static final long OUTCOME_BYTES_PER_READ = 4 * 1024 * 1024;

  private final ShardId shard;
  private final StateReader flushed;
  private final ChangeJournal journal;
  private final RangeTombstones tombstones = new RangeTombstones();
  private final StagedRows staged = new StagedRows(this);

  /// The active memtable, and the one that is being flushed. Each lists a key's versions newest
  /// first.
  private Memtable fresh = new Memtable();

  private Optional<Memtable> flushing = Optional.empty();

  /// The largest transaction id with a flushed outcome. Nearly all lookups are for later ids, and
  /// so need no disk read.
  private Optional<TxnId> flushedThrough;

  /// An upper bound for the timestamps of flushed versions. A later write is known to be the newest
  /// without a disk read.
  private Timestamp flushedTsMax;

  /// An upper bound for the flushed keys, known if this instance has flushed them all. The target
  /// of a split receives its keys in order, and so need not look for any of them on disk.
  private Optional<Key> flushedKeyMax;

  /// The size of all versions written here, and of those that have been flushed.
  private long writtenBytes;

  private long flushedBytes;

  private BiConsumer<Key, Timestamp> observer = (key, ts) -> {};
  private BooleanSupplier isObserved = () -> false;

  /// The changes between two flushes.
  private static final class Memtable {
    final UnflushedVersions versions = new UnflushedVersions();
    final UnflushedOutcomes outcomes = new UnflushedOutcomes();

    /// The earliest begin time and the largest id among the outcomes, if there are any.
    Timestamp outcomesFrom = Timestamp.MAX;

    Optional<TxnId> outcomesThrough = Optional.empty();

    void remember(TxnRecord outcome) {
      TxnId txn = outcome.txn();
      outcomes.put(outcome);
      outcomesFrom = Timestamp.min(outcomesFrom, txn.begin());
      outcomesThrough = later(outcomesThrough, txn);
    }

    final TreeSet<TxnId> forgotten = new TreeSet<>();
    long bytes;
    long versionBytes;
  }

  public VersionStore(ShardId shard, StateReader flushed) {
    this.shard = shard;
    this.flushed = flushed;
    this.flushedThrough = flushed.newestOutcome(shard);
    Optional<ShardMetadata> stored = flushed.tables(shard);
    this.flushedKeyMax = stored.isEmpty() ? Optional.of(Key.EMPTY) : Optional.empty();
    this.flushedTsMax = stored.map(VersionStore::tsMax).orElse(Timestamp.ZERO);
    this.journal = new ChangeJournal(shard, flushed, flushedTsMax, fresh.versions);
  }

  /// Returns an upper bound for the timestamps of the rows stored with this metadata. A partial
  /// state may have rows of any later slot.
  private static Timestamp tsMax(ShardMetadata tables) {
    return tables.slot() >= tables.wholeFromSlot() ? tables.ctsMax() : Timestamp.MAX;
  }

  private static Optional<TxnId> later(Optional<TxnId> last, TxnId txn) {
    return last.filter(known -> known.compareTo(txn) >= 0).or(() -> Optional.of(txn));
  }

  /// Called before a transfer or a repair stores rows of later slots directly, bypassing the
  /// memtable.
  public void markPartial() {
    flushedTsMax = Timestamp.MAX;
    flushedKeyMax = Optional.empty();
    journal.invalidate();
  }

  /// Called when the store has attached versions up to a timestamp, bypassing the memtable.
  void attached(Timestamp newest) {
    flushedTsMax = Timestamp.max(flushedTsMax, newest);
    flushedKeyMax = Optional.empty();
    journal.attached(newest);
  }

  /// Returns the versions of a range in the active memtable.
  List<SnapshotRow> unflushed(KeyRange range) {
    List<SnapshotRow> rows = new ArrayList<>();
    fresh
        .versions
        .within(range, false)
        .forEachRemaining(row -> rows.add(new SnapshotRow(row.getKey(), row.getValue())));
    rows.removeIf(row -> HiddenKeys.contains(row.key()));
    return rows;
  }

  public ChangeJournal journal() {
    return journal;
  }

  /// Returns whether a memtable has a version of a key. That hides all its flushed versions, even
  /// newer ones.
  public boolean isInMemory(Key key) {
    return !newestInMemory(key).isEmpty();
  }

  /// Returns a key's versions in the newest memtable that has any.
  private List<Version> newestInMemory(Key key) {
    List<Version> young = fresh.versions.of(key);
    return young.isEmpty() ? beingFlushed(key) : young;
  }

  private List<Version> beingFlushed(Key key) {
    return flushing.isPresent() ? flushing.get().versions.of(key) : List.of();
  }

  /// The applied range tombstones. Reads show their effect as ordinary deletions.
  public RangeTombstones tombstones() {
    return tombstones;
  }

  /// The stages. Reads show the rows of committed ones as ordinary versions, except through
  /// [#history], [#oldestSince], [#latestSince] and [#wholeHistories].
  public StagedRows staged() {
    return staged;
  }

  /// About how many bytes wait to be flushed.
  public long unflushedBytes() {
    return fresh.bytes;
  }

  /// Returns the approximate size of both memtables, including the one that is being flushed.
  public long bytesInMemory() {
    return fresh.bytes + (flushing.isPresent() ? flushing.get().bytes : 0);
  }

  /// Bytes of keys and values that were written since this replica started.
  public long writtenBytes() {
    return writtenBytes;
  }

  /// Returns how many of the [#writtenBytes] have been flushed.
  public long flushedBytes() {
    return flushedBytes;
  }

  public boolean isFlushing() {
    return flushing.isPresent();
  }

  /// Sets the listener for the key and timestamp of each version that a commit or an import adds.
  ///
  /// @param isListening while false, the listener may be skipped
  public void observe(BiConsumer<Key, Timestamp> onVersion, BooleanSupplier isListening) {
    isObserved = isListening;
    observer = onVersion;
  }

  /// Adds a version, which must not be older than any other of its key.
  public void put(Key key, Version version) {
    fresh.versions.put(key, version);
    journal.written(version.ts(), version.ts(), 1);
    count(key, version, 1);
  }

  /// Removes a key from the memtable, where it would hide that the store has marked it as lost. No
  /// flush may be in progress.
  void lost(Key key) {
    fresh.versions.remove(key);
  }

  /// Adds a block as a whole if its versions are known to be the newest of their keys, and returns
  /// whether it did.
  boolean tryPut(VersionBlock block) {
    WriteBlock puts = block.puts();
    TimedBlock timed = block.timed();
    return !mayHaveEarlierSince(puts, timed.oldest()) && tryPutNewest(block);
  }

  /// Adds a version of a hidden key, of which no watch or journal learns.
  void putHidden(Key key, Version version) {
    fresh.versions.put(key, version);
    count(key, version, 1);
  }

  boolean tryPutHidden(VersionBlock block) {
    boolean isPut = fresh.versions.tryPut(block);
    if (isPut) {
      count(block.puts().size(), block.puts().sizeBytes());
    }
    return isPut;
  }

  /// Like [#tryPut], for a caller that knows the versions to be the newest.
  boolean tryPutNewest(VersionBlock block) {
    WriteBlock puts = block.puts();
    TimedBlock timed = block.timed();
    if (!fresh.versions.tryPut(block)) {
      return false;
    }
    journal.written(timed.oldest(), timed.newest(), puts.size());
    count(puts.size(), puts.sizeBytes());
    if (isObserved.getAsBoolean()) {
      for (int row = 0; row < puts.size(); row++) {
        observer.accept(puts.key(row), timed.ts(row));
      }
    }
    return true;
  }

  /// Returns false only if [#latestSince] is empty for all keys of a block. It reads no disk.
  public boolean mayHaveSince(WriteBlock puts, Timestamp ts) {
    return mayHaveEarlierSince(puts, ts) || fresh.versions.mayHaveAnyOf(puts);
  }

  /// Like [#mayHaveSince], but ignores the active memtable. The bounds of the flushed data include
  /// the memtable that is being flushed.
  private boolean mayHaveEarlierSince(WriteBlock puts, Timestamp ts) {
    return tombstones.overlapsSince(puts.span(), ts)
        || !(flushedTsMax.isBefore(ts) || isAboveFlushedKeys(puts.span().start()));
  }

  /// Adds the versions of all items in order, or none if a damaged version is read. It rolls back
  /// instead of checking for damage in advance, because the check could be answered from a cache,
  /// and a later read could still reach the damaged copy on disk.
  ///
  /// @throws CorruptRecord if `versionOf` reads a damaged version
  <T> void putAll(List<T> items, Function<T, Key> keyOf, Function<T, Optional<Version>> versionOf) {
    List<Key> added = new ArrayList<>(items.size());
    List<Timestamp> timestamps = new ArrayList<>(items.size());
    try {
      for (T item : items) {
        Optional<Version> version = versionOf.apply(item);
        if (version.isPresent()) {
          added.add(keyOf.apply(item));
          timestamps.add(version.get().ts());
          put(added.getLast(), version.get());
        }
      }
    } catch (CorruptRecord damaged) {
      added.reversed().forEach(key -> count(key, fresh.versions.takeBack(key), -1));
      throw damaged;
    }
    for (int i = 0; i < added.size(); i++) {
      observer.accept(added.get(i), timestamps.get(i));
    }
  }

  private void count(Key key, Version version, long times) {
    int bytes = key.size() + version.value().map(v -> v.size()).orElse(0);
    count(times, times * bytes);
  }

  private void count(long rows, long bytes) {
    fresh.bytes += bytes + rows * ROW_OVERHEAD_BYTES;
    fresh.versionBytes += bytes;
    writtenBytes += bytes;
  }

  /// Returns the newest version of a key, which may be a deletion.
  ///
  /// @throws meridian.storage.CorruptRecord if it is damaged
  public Optional<Version> latest(Key key) {
    return latestStored(key).map(stored -> tombstones.mask(key, stored, Timestamp.MAX));
  }

  /// Like [#latest], but ignores range tombstones.
  public Optional<Version> latestStored(Key key) {
    return HiddenKeys.contains(key)
        ? Optional.empty()
        : staged.over(key, Timestamp.MAX, latestRaw(key));
  }

  /// Like [#latestStored], but ignores committed stages, and reads hidden keys too.
  public Optional<Version> latestRaw(Key key) {
    List<Version> young = newestInMemory(key);
    return young.isEmpty()
        ? flushed.version(shard, key, Timestamp.MAX)
        : Optional.of(young.getFirst());
  }

  /// Returns the newest version of a key, if it is from this timestamp or later.
  ///
  /// @throws meridian.storage.CorruptRecord if it is damaged, unless it is known to be older
  ///   without a read
  public Optional<Version> latestSince(Key key, Timestamp ts) {
    if (tombstones.coversSince(key, ts)) {
      return latest(key).filter(version -> !version.ts().isBefore(ts));
    }
    List<Version> young = newestInMemory(key);
    if (young.isEmpty() && (flushedTsMax.isBefore(ts) || isAboveFlushedKeys(key))) {
      return Optional.empty();
    }
    Optional<Version> newest =
        !young.isEmpty()
            ? Optional.of(young.getFirst())
            : flushed.version(shard, key, Timestamp.MAX);
    return newest.filter(version -> !version.ts().isBefore(ts));
  }

  private boolean isAboveFlushedKeys(Key key) {
    return flushedKeyMax.isPresent() && key.compareTo(flushedKeyMax.get()) > 0;
  }

  /// Returns the version of a key as of a timestamp, which may be a deletion.
  ///
  /// @throws meridian.storage.CorruptRecord if it is damaged
  public Optional<Version> asOf(Key key, Timestamp at) {
    return storedAsOf(key, at).map(stored -> tombstones.mask(key, stored, at));
  }

  /// Like [#asOf], but ignores range tombstones.
  public Optional<Version> storedAsOf(Key key, Timestamp at) {
    return HiddenKeys.contains(key) ? Optional.empty() : staged.over(key, at, rawAsOf(key, at));
  }

  /// Like [#storedAsOf], but ignores committed stages, and reads hidden keys too.
  Optional<Version> rawAsOf(Key key, Timestamp at) {
    return inMemoryAsOf(key, at).or(() -> flushedAsOf(key, at));
  }

  /// Like [#storedAsOf], but searches only the memtables.
  Optional<Version> inMemoryAsOf(Key key, Timestamp at) {
    return newest(fresh.versions.of(key), at).or(() -> newest(beingFlushed(key), at));
  }

  /// Like [#storedAsOf], but searches only the flushed versions.
  ///
  /// @throws meridian.storage.CorruptRecord if the version is damaged
  Optional<Version> flushedAsOf(Key key, Timestamp at) {
    return flushed.version(shard, key, at);
  }

  static Optional<Version> newest(List<Version> newestFirst, Timestamp at) {
    Optional<Version> found = Optional.empty();
    int low = 0;
    int high = newestFirst.size();
    // A binary search that first tries the newest version, which most reads want.
    for (int probe = 0; low < high; probe = (low + high) >>> 1) {
      Version version = newestFirst.get(probe);
      if (version.ts().isAfter(at)) {
        low = probe + 1;
      } else {
        found = Optional.of(version);
        high = probe;
      }
    }
    return found;
  }

  /// Visits the stored versions of a key, the newest first, until the visitor returns false.
  ///
  /// @throws meridian.storage.CorruptRecord if a visited version is damaged
  public void history(Key key, Visitor visitor) {
    Timestamp atMost = Timestamp.MAX;
    Iterator<Version> inMemory =
        Stream.concat(fresh.versions.of(key).stream(), beingFlushed(key).stream()).iterator();
    while (true) {
      Optional<Version> next =
          inMemory.hasNext() ? Optional.of(inMemory.next()) : flushed.version(shard, key, atMost);
      if (next.isEmpty() || !visitor.visit(key, next.get())) {
        return;
      }
      atMost = new Timestamp(next.get().ts().packed() - 1);
    }
  }

  /// Returns the oldest version of a key at or after a timestamp, which may be a deletion.
  ///
  /// @throws meridian.storage.CorruptRecord if it is damaged
  public Optional<Version> oldestSince(Key key, Timestamp ts) {
    return new VersionCursor(this, key, ts).next();
  }

  /// Returns the flushed versions of a range's first keys, up to about `bytesMax`. It stops before
  /// any key that has unflushed changes, and returns nothing if a range tombstone is in the way.
  ///
  /// @throws meridian.storage.CorruptRecord if one of them is damaged
  public List<SnapshotRow> wholeHistories(KeyRange range, long bytesMax) {
    KeyRange settled = HiddenKeys.outside(range).stream().findFirst().orElse(KeyRange.NONE);
    for (Memtable table : List.of(fresh, flushing.orElse(fresh))) {
      var unflushed = table.versions.within(settled, false);
      if (unflushed.hasNext()) {
        settled = KeyRange.of(range.start(), unflushed.next().getKey());
      }
    }
    if (settled.isEmpty() || tombstones.overlapsSince(settled, Timestamp.ZERO)) {
      return List.of();
    }
    StateChunk piece = flushed.piece(shard, settled, Timestamp.MAX, bytesMax);
    return piece.isLast() ? piece.rows() : piece.rows().subList(0, piece.rows().size() - 1);
  }

  /// See [StateReader#versionsSince].
  List<Version> flushedSince(Key key, Timestamp ts, int versionsMax) {
    return flushedTsMax.isBefore(ts)
        ? List.of()
        : flushed.versionsSince(shard, key, ts, versionsMax);
  }

  /// The oldest version in memory at or after a timestamp.
  Optional<Version> inMemorySince(Key key, Timestamp ts) {
    return VersionCursor.older(oldest(beingFlushed(key), ts), oldest(fresh.versions.of(key), ts));
  }

  /// Returns the deletion, if any, by which a range tombstone hides the value that a key had just
  /// before a timestamp.
  Optional<Version> rangeDeletionSince(Key key, Timestamp ts) {
    if (ts.equals(Timestamp.ZERO) || !tombstones.coversSince(key, ts)) {
      return Optional.empty();
    }
    return asOf(key, new Timestamp(ts.packed() - 1))
        .flatMap(before -> tombstones.deletionOf(key, before));
  }

  private static Optional<Version> oldest(List<Version> newestFirst, Timestamp atLeast) {
    var sought = new Version(atLeast, 0, Optional.empty());
    int found =
        Collections.binarySearch(newestFirst, sought, Comparator.comparing(Version::ts).reversed());
    int index = found < 0 ? -2 - found : found;
    return index < 0 ? Optional.empty() : Optional.of(newestFirst.get(index));
  }

  /// Visits the newest version of each key of a range, including deletions, in ascending or
  /// descending order until the visitor returns false.
  ///
  /// @throws meridian.storage.CorruptRecord if a scanned version is damaged
  public void scan(KeyRange range, boolean reverse, Visitor visitor) {
    if (range.isPoint()) {
      Key key = range.start();
      latestStored(key)
          .ifPresent(
              stored -> visitor.visit(key, tombstones.mask(key, stored, Timestamp.MAX, visitor)));
      return;
    }
    scanStored(
        range,
        reverse,
        Timestamp.MAX,
        (key, then, newest) ->
            visitor.visit(key, tombstones.mask(key, newest, Timestamp.MAX, visitor)));
  }

  /// Like [#scan] in key order, but may skip keys without a version at or after a timestamp. For a
  /// recent timestamp it reads only memory.
  public void scanSince(KeyRange range, Timestamp ts, Visitor visitor) {
    if (!flushedTsMax.isBefore(ts) || range.isPoint() || tombstones.overlapsSince(range, ts)) {
      scan(range, false, visitor);
    } else if (!range.isEmpty()) {
      // Only the active memtable can have versions at or after `ts`, because `flushedTsMax` also
      // bounds those of the memtable that is being flushed.
      for (var rows = fresh.versions.within(range, false); rows.hasNext(); ) {
        Map.Entry<Key, List<Version>> row = rows.next();
        if (!HiddenKeys.contains(row.getKey())
            && !visitor.visit(row.getKey(), row.getValue().getFirst())) {
          return;
        }
      }
    }
  }

  /// Visits each key of a range that has a version, in ascending or descending order until the
  /// visitor returns false. The visitor gets the key's version as of a timestamp, if there is one,
  /// and its newest version.
  ///
  /// @throws meridian.storage.CorruptRecord if a scanned version is damaged
  public void scanAsOf(KeyRange range, boolean reverse, Timestamp at, PastVisitor visitor) {
    PastVisitor masking =
        (key, then, newest) ->
            visitor.visit(
                key,
                then.map(stored -> tombstones.mask(key, stored, at, visitor)),
                tombstones.mask(key, newest, Timestamp.MAX, visitor));
    scanStored(range, reverse, at, tombstones.isEmpty() ? visitor : masking);
  }

  /// Like [#scanAsOf], but ignores range tombstones.
  public void scanStored(KeyRange range, boolean reverse, Timestamp at, PastVisitor visitor) {
    if (range.isPoint()) {
      Key key = range.start();
      latestStored(key).ifPresent(newest -> visitor.visit(key, storedAsOf(key, at), newest));
      return;
    }
    staged.scanOver(range, reverse, at, visitor);
  }

  /// Like [#scanStored], but ignores committed stages, and reads hidden keys too.
  ///
  /// @return false if the visitor has stopped the scan
  boolean scanRaw(KeyRange range, boolean reverse, Timestamp at, PastVisitor visitor) {
    return range.isEmpty()
        || new MergedScan(shard, flushed, reverse, at)
            .run(
                range,
                fresh.versions.within(range, reverse),
                flushing
                    .map(f -> f.versions.within(range, reverse))
                    .orElse(Collections.emptyIterator()),
                visitor);
  }

  /// Visits the newest version of each key of a range in the memtables, in key order.
  public void scanInMemory(KeyRange range, Visitor visitor) {
    new MergedScan(shard, new EmptyStateReader(), false, Timestamp.MAX)
        .run(
            range,
            fresh.versions.within(range, false),
            flushing.map(f -> f.versions.within(range, false)).orElse(Collections.emptyIterator()),
            (key, then, newest) -> HiddenKeys.contains(key) || visitor.visit(key, newest));
  }

  /// See [StateReader#sizes].
  public RangeSizes flushedSizes(KeyRange range) {
    return flushed.sizes(shard, range);
  }

  /// A visitor that may bound the bytes that its scan reads (rule S11).
  public interface Metered {
    /// Called when the scan has read a value of this size that a range tombstone hides.
    default void readHidden(int bytes) {}
  }

  /// Receives each key of a scan with its newest version.
  public interface Visitor extends Metered {
    /// Visits one key, and returns whether the scan should continue.
    boolean visit(Key key, Version version);
  }

  /// Receives each key of a scan with its version as of the scan's timestamp, and its newest
  /// version.
  public interface PastVisitor extends Metered {
    /// Visits one key, and returns whether the scan should continue.
    boolean visit(Key key, Optional<Version> then, Version newest);
  }

  /// Stores a transaction's outcome.
  public void remember(TxnRecord outcome) {
    fresh.remember(outcome);
    fresh.forgotten.remove(outcome.txn());
    fresh.bytes += ROW_OVERHEAD_BYTES + outcome.sizeBytes();
  }

  /// Returns an upper bound for the ids of the transactions with a stored outcome.
  public Optional<TxnId> newestOutcomeId() {
    return fresh
        .outcomesThrough
        .flatMap(txn -> later(flushedThrough, txn))
        .or(() -> flushedThrough);
  }

  /// Drops an outcome.
  public void forget(TxnId txn) {
    fresh.outcomes.remove(txn);
    fresh.forgotten.add(txn);
  }

  /// Returns a transaction's outcome, if it is stored.
  public Optional<TxnRecord> outcome(TxnId txn) {
    Optional<TxnRecord> young = fresh.outcomes.get(txn);
    if (young.isPresent() || fresh.forgotten.contains(txn)) {
      return young;
    }
    if (flushing.isPresent()) {
      Optional<TxnRecord> middle = flushing.get().outcomes.get(txn);
      if (middle.isPresent() || flushing.get().forgotten.contains(txn)) {
        return middle;
      }
    }
    boolean mayBeFlushed = flushedThrough.filter(last -> txn.compareTo(last) <= 0).isPresent();
    return mayBeFlushed ? flushed.outcome(shard, txn) : Optional.empty();
  }

  /// Returns whether a memtable has a pending deletion of an outcome.
  private boolean isForgotten(TxnId txn) {
    if (fresh.outcomes.get(txn).isPresent()) {
      return false;
    }
    return fresh.forgotten.contains(txn)
        || flushing
            .filter(f -> f.forgotten.contains(txn) && f.outcomes.get(txn).isEmpty())
            .isPresent();
  }

  /// Returns the next outcomes after `afterTxn`, in id order, of transactions that began at or
  /// before `begin`. It returns up to `most`, fewer if they are large, and none only if there are
  /// no more.
  ///
  /// @throws meridian.storage.CorruptRecord if a scanned outcome is damaged
  public List<TxnRecord> outcomes(Optional<TxnId> afterTxn, Timestamp begin, int most) {
    NavigableMap<TxnId, TxnRecord> found = new TreeMap<>();
    Optional<TxnId> through = afterTxn;
    long bytes = 0;
    // Start with one outcome: usually even the first is too recent, and each that is read must be
    // decoded.
    int wanted = 1;
    boolean isAll = false;
    while (!isAll && found.size() < most && (found.isEmpty() || bytes < OUTCOME_BYTES_PER_READ)) {
      List<TxnRecord> page = flushed.outcomesAfter(shard, through, wanted, OUTCOME_BYTES_PER_READ);
      wanted = (int) Math.min(most, 4L * wanted);
      for (TxnRecord record : page) {
        bytes += record.sizeBytes();
        if (!record.txn().begin().isAfter(begin) && !isForgotten(record.txn())) {
          found.put(record.txn(), record);
        }
      }
      isAll = page.isEmpty() || page.getLast().txn().begin().isAfter(begin);
      through = page.isEmpty() ? through : Optional.of(page.getLast().txn());
    }
    flushing.ifPresent(f -> gather(f, begin, found));
    gather(fresh, begin, found);
    afterTxn.ifPresent(txn -> found.headMap(txn, true).clear());
    if (!isAll) {
      through.ifPresent(
          last -> found.tailMap(last, false).clear()); // Omit those past the end of the disk scan.
    }
    return found.values().stream().limit(most).toList();
  }

  private void gather(Memtable table, Timestamp begin, NavigableMap<TxnId, TxnRecord> found) {
    if (table.outcomesFrom.isAfter(begin)) {
      return; // The common case: outcomes old enough to be dropped were flushed long ago.
    }
    for (TxnRecord record : table.outcomes.all()) {
      if (!record.txn().begin().isAfter(begin) && outcome(record.txn()).isPresent()) {
        found.put(record.txn(), record);
      }
    }
  }

  /// Starts to flush the active memtable. Only one flush may run at a time.
  public StateFlush flush(ShardMetadata tables) {

    List<SnapshotRow> rows = fresh.versions.rows();
    StateFlush flush =
        new StateFlush(shard, rows, fresh.outcomes.all(), List.copyOf(fresh.forgotten), tables)
            .withBulkRows(fresh.versions.blocks());
    if (fresh.outcomesThrough.isPresent()) {
      flushedThrough = later(flushedThrough, fresh.outcomesThrough.get());
    }
    flushedTsMax = tsMax(tables);
    flushedKeyMax =
        flushedKeyMax
            .filter(_ -> tables.isComplete())
            .map(
                max ->
                    Stream.concat(
                            rows.stream().map(SnapshotRow::key),
                            flush.bulkRows().stream().map(block -> block.puts().getLast().key()))
                        .reduce(max, (a, b) -> a.compareTo(b) < 0 ? b : a));
    flushing = Optional.of(fresh);
    fresh = new Memtable();
    return journal.rotate(flush, flushedTsMax, fresh.versions);
  }

  /// Called when the running flush is durable.
  public void flushed() {
    flushedBytes += flushing.map(done -> done.versionBytes).orElse(0L);
    flushing = Optional.empty();
    journal.flushed();
  }
}

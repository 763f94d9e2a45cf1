package meridian.txn;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import meridian.model.Complaint;
import meridian.model.Digest;
import meridian.model.Invariant;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.LeaseSpace;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Observed;
import meridian.model.ReservedKeys;
import meridian.model.Value;
import meridian.model.Write;
import meridian.txn.Reading.Row;
import org.jspecify.annotations.Nullable;

/// Buffers the reads and the unsent writes of one transaction attempt.
///
/// It serves reads from the rows already read, overlaid with the transaction's own writes, so that
/// the body never misses those writes (rule S2). It reports missing ranges for the caller to fetch
/// and pass to [#learn]. Reads are repeatable: each key is read at one log slot, against which the
/// commit is validated to detect later changes (rule S1).
public final class TxnBuffer {
  /// The approximate encoding overhead of each read and write (ID, slot and tags), in bytes.
  private static final int OVERHEAD_BYTES = 24;

  /// The maximum size of a commit, in bytes. The rest of a message is reserved for its envelope.
  private static final long COMMIT_BYTES_MAX = Limits.MESSAGE_BYTES_MAX - 64 * 1024;

  /// A buffer with more rows is full, although the rows are small. Each takes about 200 bytes.
  private static final int ROWS_PER_KEY_MAX = 4;

  private final TxnReadSet coverage = new TxnReadSet();
  private Optional<EvictedReads> evicted = Optional.empty();

  /// What the evicted reads add to the size of the commit.
  private long bytesEvicted;

  /// Tells why the limits of one commit apply. Unless they do, [Overflow] empties a full buffer.
  private Supplier<Optional<String>> obstacleToOverflow = () -> Optional.of("");

  private int keysMax = Limits.TXN_KEYS_MAX;
  private boolean hasStagedWrites;

  /// Bytes of the buffered rows that earlier operations have read.
  private long bytesReadBefore;

  /// Reads of single keys of which only the existence matters. They are validated like all others,
  /// but they answer no later read, and [CommitRetry] accepts a changed value.
  private final NavigableMap<Key, Reading.Page> existenceChecks = new TreeMap<>();

  /// A read that only conceals the bounds of some searches (rule C30). It is validated like all
  /// others, but it answers no later read, and [CommitRetry] accepts changes outside the searches.
  record GapCheck(Reading.Page page, List<KeyRange> searches) {}

  private final List<GapCheck> gapChecks = new ArrayList<>();

  /// The reads whose rows were not kept, oldest first.
  private final List<TalliedRead> tallied = new ArrayList<>();

  /// The latest write of each key.
  private NavigableMap<Key, Write> writes = new TreeMap<>();

  /// No key of `writes` is above this one. An undo does not lower it.
  private Key highestWritten = Key.EMPTY;

  /// The deleted ranges. Any entry of `writes` within them was written after the deletion.
  private DeletedRanges deleted = DeletedRanges.NONE;

  /// The undo log, oldest first. It is kept from the first `mark` on.
  private List<Replaced> replaced = new ArrayList<>();

  private boolean isMarked;

  /// An undo record: a key's previous write, if any, and the previously deleted ranges.
  record Replaced(Key key, Optional<Write> before, DeletedRanges deleted) {
    int sizeBytes() {
      return OVERHEAD_BYTES + key.size() + before.map(Write::sizeBytes).orElse(0);
    }
  }

  /// Bytes in `replaced`, which grows with every write, however often the same key is written.
  private long bytesReplaced;

  /// Bytes of keys and values in `writes`.
  private long bytesWritten;

  /// Bytes of keys and values that were read.
  private long bytesRead;

  /// Bytes of the bounds of all intervals that were read.
  private long bytesOfBounds;

  /// Returns the range that must be fetched before `get` can serve a key, if any.
  ///
  /// @throws InvalidRequest if the key is invalid
  public Optional<Reading.Range> missing(Key key) {
    require(Complaint.about(new Write.Delete(key)));
    Write own = written(key);
    boolean isSettledByOwn = own == null ? deleted.contains(key) : !(own instanceof Write.Add);
    return isSettledByOwn || coverage.at(key).isPresent()
        ? Optional.empty()
        : Optional.of(Reading.Range.point(key));
  }

  /// Returns the value of a key as this transaction sees it. [#missing] must be empty for the key.
  ///
  /// @throws InvalidRequest if the transaction has added to it, and it is not a number
  public Optional<Entry> get(Key key) {
    Invariant.check(missing(key).isEmpty(), "key %s was not read", key);
    return overlay(key, coverage.at(key).map(known -> known.rows().get(key)));
  }

  /// Returns a scan of a range that includes the transaction's own writes.
  ///
  /// @param limit the maximum number of rows, or 0 for no limit
  /// @throws InvalidRequest if the range is inverted or the limit is negative
  public Scan scan(KeyRange range, int limit, boolean reverse) {
    require(Complaint.about(range));
    if (limit < 0) {
      throw new InvalidRequest("the limit is " + limit + ": use 1 or more, or 0 for no limit");
    }
    return new Scan(this, range, limit, reverse);
  }

  /// Adds a fetched page to the read set.
  ///
  /// @throws InvalidRequest if the transaction becomes too large
  public void learn(Reading.Page page) {
    int before = coverage.size();
    bytesRead += coverage.add(page);
    bytesOfBounds += (long) (coverage.size() - before) * boundsBytes(page.covered());
    checkSizeLimits(0, 0);
    if (bytesRead > Limits.TXN_READ_BYTES_MAX) {
      refuseUnlessOverflowing(
          ("the transaction has read %d bytes, the limit is %d: read in several transactions, or"
                  + " page by page outside of one")
              .formatted(bytesRead, Limits.TXN_READ_BYTES_MAX));
    }
    if (bytesRead - bytesReadBefore > Limits.TXN_READ_BYTES_MAX) {
      throw InvalidRequest.transactionTooLarge(
          "one operation has read %d bytes, the limit is %d: read fewer keys at once, or scan page by page"
              .formatted(bytesRead - bytesReadBefore, Limits.TXN_READ_BYTES_MAX));
    }
  }

  /// Adds an interval to the read set, without its rows.
  ///
  /// @throws InvalidRequest if the transaction becomes too large
  void learn(TalliedRead read) {
    tallied.add(read);
    bytesOfBounds += boundsBytes(read.range());
    checkSizeLimits(0, 0);
  }

  /// Returns the reads whose rows were not kept, oldest first.
  public List<TalliedRead> tallied() {
    return Collections.unmodifiableList(tallied);
  }

  /// Removes all but the oldest `count` of the [#tallied] reads.
  void forgetTallied(int count) {
    while (tallied.size() > count) {
      bytesOfBounds -= boundsBytes(tallied.removeLast().range());
    }
  }

  /// Returns the latest write of each key of a range, which must not be empty.
  NavigableMap<Key, Write> writesWithin(KeyRange range) {
    NavigableMap<Key, Write> tail = writes.tailMap(range.start(), true);
    return range.end().map(end -> tail.headMap(end, false)).orElse(tail);
  }

  /// Sets a value.
  ///
  /// @throws InvalidRequest if key or value is beyond its limit, or the transaction becomes too
  ///   large
  public void put(Key key, Value value) {
    write(new Write.Put(key, value));
  }

  /// Sets a value with a lifetime.
  ///
  /// @throws InvalidRequest if the key, value, lifetime or transaction exceeds its limit
  public void put(Key key, Value value, Lifetime lifetime) {
    write(new Write.Put(key, value, lifetime));
  }

  /// Returns the lifetime of a key as this transaction sees it; none if it is absent. [#missing]
  /// must be empty for the key.
  public Lifetime lifetime(Key key) {
    if (written(key) instanceof Write.Put put) {
      return put.lifetime();
    }
    return coverage
        .at(key)
        .map(known -> known.rows().get(key))
        .map(Row::lifetime)
        .filter(stored -> !stored.isNone() && get(key).isPresent())
        .orElse(Lifetime.none());
  }

  /// Deletes a key if it exists.
  ///
  /// @throws InvalidRequest if the key is invalid, or the transaction becomes too large
  public void delete(Key key) {
    write(new Write.Delete(key));
  }

  /// Deletes keys of a range without reading them.
  ///
  /// @param parts the range without its [ReservedKeys]
  /// @throws InvalidRequest if the range is invalid, or the transaction becomes too large
  void deleteRange(KeyRange range, List<KeyRange> parts) {
    require(Complaint.about(range));
    if (parts.isEmpty()) {
      require(ReservedKeys.complaintAboutDeleting(range));
      return;
    }
    DeletedRanges after = deleted.with(parts);
    require(Complaint.aboutDeletedRanges(after.ranges().size()));
    checkSizeLimits(
        after.ranges().size() - deleted.ranges().size(), after.sizeBytes() - deleted.sizeBytes());
    List<Write> overwritten =
        parts.stream().flatMap(part -> within(writes, part).values().stream()).toList();
    recordUndo(range.start());
    overwritten.forEach(write -> recordUndo(write.key()));
    for (Write write : overwritten) {
      writes.remove(write.key());
      bytesWritten -= write.sizeBytes();
    }
    setDeleted(after);
  }

  private void setDeleted(DeletedRanges ranges) {
    bytesWritten += ranges.sizeBytes() - deleted.sizeBytes();
    deleted = ranges;
  }

  DeletedRanges deleted() {
    return deleted;
  }

  /// Adds to a counter; an absent value counts as 0. If the value is buffered, this normally
  /// becomes a put of the sum. Otherwise the replicas compute the sum, so nothing is read and
  /// concurrent additions do not conflict.
  ///
  /// @throws InvalidRequest if the value is known and is not a number, or the sum overflows
  public void add(Key key, long delta) {
    Write own = written(key);
    if (own instanceof Write.Add earlier) {
      write(new Write.Add(key, sum(key, earlier.delta(), delta)));
    } else if (own == null && missing(key).isPresent()) {
      write(new Write.Add(key, delta));
    } else {
      Optional<Value> base = get(key).map(Entry::value);
      Value total = Value.number(sum(key, number(key, base), delta));
      Lifetime kept = lifetime(key);
      // If the stored value has a lifetime, send an addition so that the shard preserves the
      // lifetime. A put would write back the lifetime that was read; at a weak isolation level,
      // that could revive a lease that has ended since the read.
      write(
          own == null && !kept.isNone()
              ? new Write.Add(key, delta)
              : new Write.Put(key, total, kept));
    }
  }

  /// Returns a savepoint for [#undoTo].
  public int mark() {
    isMarked = true;
    return replaced.size();
  }

  /// Discards all writes since a savepoint. Reads are retained.
  public void undoTo(int mark) {
    while (replaced.size() > mark) {
      Replaced last = replaced.removeLast();
      bytesReplaced -= last.sizeBytes();
      setDeleted(last.deleted());
      Write undone = writes.remove(last.key());
      bytesWritten -= undone == null ? 0 : undone.sizeBytes();
      last.before()
          .ifPresent(
              before -> {
                writes.put(last.key(), before);
                bytesWritten += before.sizeBytes();
              });
    }
  }

  /// Returns the transaction's own writes in a range, as if the store were empty.
  public List<Entry> own(KeyRange range, boolean reverse) {
    if (range.isPoint()) {
      return overlay(range.start(), Optional.empty()).map(List::of).orElse(List.of());
    }
    var rows = new ArrayList<Entry>();
    overlaid(range, new TreeMap<>(), reverse).forEach(rows::add);
    return rows;
  }

  /// Whether all of a range was read and nothing was found there, whatever was written since.
  public boolean wasEmpty(KeyRange range) {
    KeyRange left = range;
    while (!left.isEmpty()) {
      Optional<TxnReadSet.ReadInterval> known = coverage.at(left.start());
      if (known.isEmpty() || !within(known.get().rows(), range).isEmpty()) {
        return false;
      }
      Optional<Key> end = known.get().range().end();
      if (end.isEmpty()) {
        return true;
      }
      left = new KeyRange(end.get(), range.end());
    }
    return true;
  }

  /// Returns the read set for a commit, in key order.
  public List<ClientMessage.ShardRead> reads() {
    List<ClientMessage.ShardRead> reads = coverage.reads();
    if (!existenceChecks.isEmpty()
        || !gapChecks.isEmpty()
        || !tallied.isEmpty()
        || evicted.isPresent()) {
      tallied.forEach(read -> reads.add(read.read()));
      evicted.ifPresent(earlier -> reads.addAll(earlier.reads()));
      gapChecks.forEach(check -> reads.add(readOf(check.page())));
      existenceChecks.forEach(
          (key, check) -> {
            // A later read that agrees makes the check redundant.
            if (coverage
                .at(key)
                .filter(later -> later.rows().containsKey(key) != check.rows().isEmpty())
                .isEmpty()) {
              reads.add(readOf(check));
            }
          });
      reads.sort(Comparator.comparing(read -> read.observed().range().start()));
    }
    return reads;
  }

  static ClientMessage.ShardRead readOf(Reading.Page page) {
    return new ClientMessage.ShardRead(
        page.shard(), page.generation(), new Observed(page.covered(), page.slot()));
  }

  List<GapCheck> gapChecks() {
    return gapChecks;
  }

  NavigableMap<Key, Reading.Page> existenceChecks() {
    return existenceChecks;
  }

  boolean hasReads() {
    return coverage.size() > 0
        || !existenceChecks.isEmpty()
        || !gapChecks.isEmpty()
        || !tallied.isEmpty()
        || evicted.isPresent();
  }

  /// Whether the commit validates or writes a key, so that the key's shard takes part in it.
  boolean touches(Key key) {
    return writes.containsKey(key) || coverage.at(key).isPresent();
  }

  boolean isWritten(Key key) {
    return writes.containsKey(key);
  }

  /// Whether the commit stays within its limits with further reads and writes.
  boolean hasRoomFor(List<ClientMessage.ShardRead> moreReads, List<Write> moreWrites) {
    long keys = (long) moreReads.size() + moreWrites.size();
    long bytes = Write.totalBytes(moreWrites);
    long bounds = Loops.sum(moreReads, read -> boundsBytes(read.observed().range()));
    return Limits.complaintAboutSize(keysTouched() + keysEvicted() + keys, bytesWritten + bytes)
            .isEmpty()
        && approximateSizeBytes() + bytesEvicted + OVERHEAD_BYTES * keys + bytes + bounds
            <= COMMIT_BYTES_MAX;
  }

  /// Removes the reads since the read set had the given size.
  ///
  /// @return the removed reads
  TxnReadSet forgetReads(int size) {
    var removed = new TxnReadSet();
    for (TxnReadSet.ReadInterval read : coverage.since(size)) {
      bytesRead -= removed.add(read.page(KeyRange.ALL));
      bytesOfBounds -= boundsBytes(read.range());
    }
    coverage.truncate(size);
    bytesReadBefore = Math.min(bytesReadBefore, bytesRead);
    return removed;
  }

  /// Returns the keys that were both read and written, except for those of leases, which have no
  /// turns.
  List<Key> readAndWritten() {
    return writes.keySet().stream()
        .filter(key -> !LeaseSpace.contains(key) && coverage.at(key).isPresent())
        .filter(
            key ->
                coverage
                    .at(key)
                    .map(read -> read.rows().get(key))
                    .filter(row -> row.lifetime() instanceof Lifetime.Leased)
                    .isEmpty())
        .toList();
  }

  /// Returns the ranges that a retry should prefetch, or none if they exceed one page.
  List<Reading.Range> toReadAgain() {
    if (coverage.size() > Limits.PAGE_ROWS_MAX
        || bytesRead > Limits.PAGE_BYTES_MAX
        || !tallied.isEmpty()) {
      return List.of();
    }
    return reads().stream()
        .map(read -> read.observed().range())
        .map(keys -> new Reading.Range(keys, keys.isPoint() ? 1 : 0, false))
        .toList();
  }

  /// Returns the rows as read from the shards, in key order, without the transaction's own writes.
  public List<Seen> seen() {
    return coverage.seen();
  }

  /// A key interval with all rows that were found in it.
  public record Seen(KeyRange range, List<Row> rows) {
    public Seen {
      rows = List.copyOf(rows);
    }
  }

  /// Returns the write set: range deletions first, then one write per key in key order.
  public List<Write> writes() {
    return deleted.isEmpty()
        ? List.copyOf(writes.values())
        : Stream.concat(deleted.writes(), writes.values().stream()).toList();
  }

  public boolean isReadOnly() {
    return !hasBufferedWrites() && !hasStagedWrites;
  }

  // --- for Overflow ---

  /// The buffered writes with their undo log.
  record Writes(NavigableMap<Key, Write> byKey, DeletedRanges deleted, List<Replaced> replaced) {}

  void allowOverflow(int keysMax, Supplier<Optional<String>> obstacle) {
    this.keysMax = keysMax;
    this.obstacleToOverflow = obstacle;
  }

  void beginOperation() {
    bytesReadBefore = bytesRead;
  }

  boolean fitsOneCommit() {
    return isWithinLimits()
        && keysTouched() + keysEvicted() <= Limits.TXN_KEYS_MAX
        && approximateSizeBytes() + bytesEvicted <= COMMIT_BYTES_MAX;
  }

  private boolean isWithinLimits() {
    return keysTouched() <= keysMax
        && bytesWritten <= Limits.TXN_BYTES_MAX
        && bytesReplaced <= Limits.TXN_READ_BYTES_MAX
        && approximateSizeBytes() <= COMMIT_BYTES_MAX;
  }

  /// Whether the reads that are evicted already leave at least half of a commit to the rest.
  boolean hasRoomToEvict() {
    return 2 * keysEvicted() <= Limits.TXN_KEYS_MAX && 2 * bytesEvicted <= COMMIT_BYTES_MAX;
  }

  private long keysEvicted() {
    return evicted.map(earlier -> earlier.reads().size()).orElse(0);
  }

  /// Whether it must be emptied, and can be. Once it has been, it keeps fewer rows.
  boolean isOverfull() {
    int share = evicted.isPresent() || hasStagedWrites ? 4 : 1;
    return (!(isReadOnly() ? isWithinLimits() : fitsOneCommit())
            || share * bytesRead > Limits.TXN_READ_BYTES_MAX
            || coverage.rowCount() > (long) ROWS_PER_KEY_MAX * keysMax)
        && obstacleToOverflow.get().isEmpty();
  }

  boolean isHalfFull() {
    return 2 * keysTouched() > keysMax
        || 2 * bytesWritten > Limits.TXN_BYTES_MAX
        || 2 * bytesRead > Limits.TXN_READ_BYTES_MAX;
  }

  boolean hasBufferedWrites() {
    return !writes.isEmpty() || !deleted.isEmpty();
  }

  boolean hasStagedWrites() {
    return hasStagedWrites;
  }

  void setHasStagedWrites(boolean hasAny) {
    hasStagedWrites = hasAny;
  }

  /// Removes all reads, and returns what a commit would have validated.
  List<ClientMessage.ShardRead> takeReads() {
    List<ClientMessage.ShardRead> reads = reads();
    coverage.truncate(0);
    existenceChecks.clear();
    gapChecks.clear();
    tallied.clear();
    evicted = Optional.empty();
    bytesEvicted = 0;
    bytesRead = 0;
    bytesReadBefore = 0;
    bytesOfBounds = 0;
    return reads;
  }

  /// Makes the commit validate what [#takeReads] has returned.
  void setEvicted(List<ClientMessage.ShardRead> reads) {
    evicted = Optional.of(new EvictedReads(reads));
    bytesEvicted =
        Loops.sum(
            evicted.get().reads(), read -> OVERHEAD_BYTES + boundsBytes(read.observed().range()));
  }

  Writes takeWrites() {
    var taken = new Writes(writes, deleted, replaced);
    restoreWrites(new Writes(new TreeMap<>(), DeletedRanges.NONE, new ArrayList<>()));
    hasStagedWrites = true;
    return taken;
  }

  void restoreWrites(Writes taken) {
    writes = taken.byKey();
    deleted = taken.deleted();
    replaced = taken.replaced();
    highestWritten =
        replaced.stream()
            .map(Replaced::key)
            .reduce(
                writes.isEmpty() ? Key.EMPTY : writes.lastKey(),
                (a, b) -> a.compareTo(b) > 0 ? a : b);
    bytesWritten = deleted.sizeBytes() + writes.values().stream().mapToLong(Write::sizeBytes).sum();
    bytesReplaced = Loops.sum(replaced, Replaced::sizeBytes);
  }

  /// Returns the approximate size of the commit request, in bytes.
  public long approximateSizeBytes() {
    return bytesWritten + bytesOfBounds + OVERHEAD_BYTES * keysTouched();
  }

  /// Returns a hash of the read set and the write set.
  public long digest() {
    var digest = new Digest();
    for (ClientMessage.ShardRead read : reads()) {
      digest.add(read.shard().number()).add(read.generation());
      digest.add(read.observed().range()).add(read.observed().slot());
    }
    digest.add(writes.size());
    writes().forEach(digest::add);
    return digest.value();
  }

  long bytesRead() {
    return bytesRead;
  }

  TxnReadSet coverage() {
    return coverage;
  }

  /// Returns the entries of an interval with the transaction's writes applied, in forward or
  /// reverse order.
  ///
  /// @param rows the rows read from the shards
  Iterable<Entry> overlaid(KeyRange range, NavigableMap<Key, Row> rows, boolean reverse) {
    Map<Key, Write> own = within(writes, range);
    if (own.isEmpty() || rows.isEmpty()) { // nothing to merge
      var plain = new ArrayList<Entry>(1);
      within(rows, range).forEach((key, row) -> plain.add(row.entry()));
      own.forEach((key, write) -> overlay(key, Optional.empty()).ifPresent(plain::add));
      return reverse ? plain.reversed() : plain;
    }
    var keys = new TreeMap<Key, Optional<Row>>();
    within(rows, range).forEach((key, row) -> keys.put(key, Optional.of(row)));
    own.keySet().forEach(key -> keys.putIfAbsent(key, Optional.empty()));
    var entries = new ArrayList<Entry>(keys.size());
    (reverse ? keys.descendingMap() : keys)
        .forEach((key, row) -> overlay(key, row).ifPresent(entries::add));
    return Collections.unmodifiableList(entries);
  }

  private Optional<Entry> overlay(Key key, Optional<Row> row) {
    Write own = written(key);
    if (own == null) {
      return row.filter(read -> !deleted.contains(key)).map(Row::entry);
    }
    return switch (own) {
      case Write.Put put -> Optional.of(new Entry(key, put.value(), Optional.empty()));
      case Write.Delete delete -> Optional.empty();
      case Write.DeleteRange range -> Optional.empty();
      case Write.Computed _, Write.Staged _ ->
          throw new IllegalStateException("not a write of a client: " + own);
      case Write.Add add -> {
        long total = sum(key, number(key, row.map(Row::value)), add.delta());
        yield Optional.of(new Entry(key, Value.number(total), Optional.empty()));
      }
    };
  }

  private void write(Write write) {
    require(Complaint.about(write));
    Write before = written(write.key());
    long bytesMore = (long) write.sizeBytes() - (before == null ? 0 : before.sizeBytes());
    checkSizeLimits(before == null ? 1 : 0, bytesMore);
    recordUndo(write.key());
    writes.put(write.key(), write);
    highestWritten = write.key().compareTo(highestWritten) > 0 ? write.key() : highestWritten;
    bytesWritten += bytesMore;
  }

  /// Records how to undo the next change of a key, or of the deleted ranges.
  private void recordUndo(Key key) {
    if (isMarked) {
      var old = new Replaced(key, Optional.ofNullable(written(key)), deleted);
      long kept = bytesReplaced + old.sizeBytes();
      if (kept > Limits.TXN_READ_BYTES_MAX) {
        refuseUnlessOverflowing(
            ("the transaction holds %d bytes of undo data for its overwritten writes,"
                    + " the limit is %d: split it")
                .formatted(kept, Limits.TXN_READ_BYTES_MAX));
      }
      bytesReplaced = kept;
      replaced.add(old);
    }
  }

  /// Returns the latest write of a key, without a search while a load writes ascending keys.
  private @Nullable Write written(Key key) {
    return key.compareTo(highestWritten) > 0 ? null : writes.get(key);
  }

  private void checkSizeLimits(int keysMore, long bytesMore) {
    Optional<String> tooLarge =
        Limits.complaintAboutSize(keysTouched() + keysMore, bytesWritten + bytesMore);
    if (tooLarge.isPresent()) {
      refuseUnlessOverflowing(tooLarge.get());
    }
    long size = approximateSizeBytes() + (long) OVERHEAD_BYTES * keysMore + bytesMore;
    if (size > COMMIT_BYTES_MAX) {
      refuseUnlessOverflowing(
          "the transaction's reads and writes total %d bytes, the limit is %d: split it"
              .formatted(size, COMMIT_BYTES_MAX));
    }
  }

  private void refuseUnlessOverflowing(String why) {
    Optional<String> obstacle = obstacleToOverflow.get();
    if (obstacle.isPresent()) {
      throw InvalidRequest.transactionTooLarge(why + obstacle.get());
    }
  }

  private long keysTouched() {
    return (long) coverage.size()
        + existenceChecks.size()
        + gapChecks.size()
        + tallied.size()
        + writes.size()
        + deleted.ranges().size();
  }

  private static void require(Optional<Complaint> complaint) {
    if (complaint.isPresent()) {
      throw new InvalidRequest(complaint.get().reason(), complaint.get().message());
    }
  }

  private static long number(Key key, Optional<Value> value) {
    return value
        .map(Value::asNumber)
        .orElse(java.util.OptionalLong.of(0))
        .orElseThrow(
            () ->
                new InvalidRequest(
                    "cannot add to key " + key + ": its value is not a number of 64 bits"));
  }

  private static long sum(Key key, long a, long b) {
    try {
      return Math.addExact(a, b);
    } catch (ArithmeticException overflow) {
      throw new InvalidRequest(
          "cannot add " + b + " to key " + key + ": the sum does not fit in 64 bits");
    }
  }

  private static int boundsBytes(KeyRange range) {
    return range.start().size() + range.end().map(Key::size).orElse(0);
  }

  private static <T> Map<Key, T> within(NavigableMap<Key, T> map, KeyRange range) {
    if (map.isEmpty()) {
      return Collections.emptySortedMap();
    }
    if (range.isPoint()) { // the most frequent case, which needs no views of the tree
      T only = map.get(range.start());
      return only == null
          ? Collections.emptySortedMap()
          : Collections.singletonMap(range.start(), only);
    }
    NavigableMap<Key, T> tail = map.tailMap(range.start(), true);
    return range.end().isPresent() ? tail.headMap(range.end().get(), false) : tail;
  }
}

package meridian.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import meridian.history.Names;
import meridian.history.Op;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Lifetime;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.model.Timestamp;
import meridian.model.TxnId;
import meridian.model.Value;
import meridian.txn.Attempt;
import meridian.txn.CallbackResult;
import meridian.txn.Entry;
import meridian.txn.InvalidRequest;
import meridian.txn.Projection;
import meridian.txn.Reading;
import meridian.txn.Scan;
import meridian.txn.Stretch;

/// The read operations of a transaction. A body passed to [Database#read] is limited to these.
///
/// Instances must be used by one thread at a time. Every method may throw [PermanentException] if
/// the request cannot succeed, or [RetriableException] if the timeout has expired. A transaction
/// body should let both propagate.
public abstract sealed class ReadTransaction permits Transaction {

  private final BlockingSession driver;
  private final Attempt attempt;
  private final Optional<HistoryRecording.AttemptJournal> journal;

  ReadTransaction(
      BlockingSession driver, Attempt attempt, Optional<HistoryRecording.AttemptJournal> journal) {
    this.driver = driver;
    this.attempt = attempt;
    this.journal = journal;
  }

  /// Returns the transaction ID. Each attempt has a different ID.
  public TxnId id() {
    return attempt.txn();
  }

  /// Returns the value of a key, or empty if it is absent.
  public Optional<Value> get(Key key) {
    return getEntry(key).map(Entry::value);
  }

  /// Returns the value of a key with its commit timestamp, or empty if the key is absent.
  public Optional<Entry> getEntry(Key key) {
    Optional<Entry> entry = withRoom(then -> attempt.get(key, then));
    recordRead(key, entry);
    return entry;
  }

  /// Returns the lifetime of a key, or empty if the key is absent. This sends no request if the
  /// transaction has read or scanned the key.
  ///
  /// @throws PermanentException if a learner has answered, which knows no lifetimes
  public Optional<Lifetime> lifetime(Key key) {
    Optional<Entry> found = getEntry(key);
    requireLifetimes();
    return found.map(_ -> lifetimeOfRead(key));
  }

  Lifetime lifetimeOfRead(Key key) {
    return driver.query(session -> attempt.lifetime(key));
  }

  /// Returns the values of the given keys in the order given, omitting absent keys. The keys are
  /// read in a single round of requests.
  public Map<Key, Value> getAll(List<Key> keys) {
    return values(keys, withRoom(then -> attempt.getAll(keys, then)));
  }

  /// Records the reads of keys, and returns the values that exist.
  Map<Key, Value> values(List<Key> keys, List<Optional<Entry>> entries) {
    var values = new LinkedHashMap<Key, Value>();
    for (int i = 0; i < keys.size(); i++) {
      recordRead(keys.get(i), entries.get(i));
      entries.get(i).ifPresent(entry -> values.put(entry.key(), entry.value()));
    }
    return values;
  }

  /// Returns a scan of the entries in a range, in key order. Nothing is read until the rows are
  /// requested.
  public RangeScan scan(KeyRange range) {
    return new RangeScan(range, new Source());
  }

  private final class Source implements ScanSource {
    @Override
    public List<Entry> rows(Reading.Range range) {
      return ReadTransaction.this.rows(range.keys(), range.limit(), range.reverse());
    }

    @Override
    public Supplier<Optional<Stretch>> stretches(Reading.Range range, boolean isOrdered) {
      return new Supplier<>() {
        private Optional<Reading.Range> left = Optional.of(range);

        @Override
        public Optional<Stretch> get() {
          Optional<Stretch> next = left.map(ReadTransaction.this::stretch);
          left = next.flatMap(found -> found.continuation(left.orElseThrow()));
          return next;
        }
      };
    }

    @Override
    public Supplier<List<Entry>> pages(
        Reading.Range range, boolean isOrdered, Runnable onProgress) {
      return range.projection() == Projection.Plain.ROWS
          ? ReadTransaction.this.pages(range.keys(), range.limit(), range.reverse())
          : ScanSource.super.pages(range, isOrdered, onProgress);
    }
  }

  /// Internal: refuses the lifetimes of the rows that a learner has sent, which knows none.
  public void requireLifetimes() {
    driver.runInSession(session -> attempt.refuseLifetimesOfLearner());
  }

  /// Internal: reads the start of a range with one request, and keeps none of its rows. With a
  /// recorder it reads whole rows, because a checker must know them.
  public Stretch stretch(Reading.Range range) {
    if (!isRecorded() || range.projection() == Projection.Plain.SIZES) {
      return withRoom(then -> attempt.stretch(range, then));
    }
    Page page = firstPage(range.keys(), range.limit(), range.reverse());
    List<Reading.Row> rows = driver.query(_ -> Loops.map(page.rows(), this::rowOf));
    return Stretch.of(range, rows, page.rest());
  }

  private Reading.Row rowOf(Entry entry) {
    Timestamp version = entry.version().orElse(Reading.Row.UNCOMMITTED);
    Lifetime lifetime = attempt.buffer().lifetime(entry.key());
    return new Reading.Row(entry.key(), entry.value(), version, lifetime);
  }

  /// Internal: returns the timestamp of the snapshot that this transaction reads, if it reads one.
  public Optional<Timestamp> snapshot() {
    return Optional.of(driver.query(session -> attempt.snapshot()))
        .filter(Timestamp.ZERO::isBefore);
  }

  /// Internal: see [Attempt#fixSnapshot].
  public Optional<Timestamp> fixSnapshot(KeyRange range) {
    return driver.await(then -> attempt.fixSnapshot(range, then));
  }

  /// Internal: see [Attempt#followsLocks].
  public boolean followsLocks() {
    return driver.query(session -> attempt.followsLocks());
  }

  /// Internal: see [Attempt#requirePresent].
  public void requirePresent() {
    driver.runInSession(session -> attempt.requirePresent());
  }

  /// Internal: see [Attempt#preferPresent].
  public void preferPresent(Key key) {
    driver.runInSession(session -> attempt.preferPresent(key));
  }

  /// Internal: see [Attempt#readAfterLock].
  public void readAfterLock(Timestamp token) {
    driver.runInSession(session -> attempt.readAfterLock(token));
  }

  /// Internal: prefetches ranges for [#known], in a single round of requests where limits allow.
  /// Used by higher layers, such as SQL, that can predict their reads.
  public void readAhead(List<Wanted> ranges) {
    makeRoom();
    var requests = new ArrayList<Consumer<Consumer<CallbackResult<Boolean>>>>();
    for (int from = 0; from < ranges.size(); from += Limits.PAGE_ROWS_MAX) {
      List<Scan> scans =
          ranges.subList(from, Math.min(ranges.size(), from + Limits.PAGE_ROWS_MAX)).stream()
              .map(one -> start(one.range(), one.limit(), one.reverse()))
              .toList();
      requests.add(then -> attempt.readAhead(scans, then));
    }
    driver.awaitAll(requests);
  }

  /// Internal: returns the rows of a range that are available without contacting a server. These
  /// are the rows that this transaction has read, overlaid with its own writes.
  public Known known(Wanted wanted) {
    Scan scan = start(wanted.range(), wanted.limit(), wanted.reverse());
    boolean isWhole = driver.query(session -> scan.advance().isEmpty());
    List<Entry> rows = scan.take();
    recordScan(wanted.range(), scan.left(), wanted.reverse(), rows);
    return new Known(rows, isWhole);
  }

  /// Internal: returns this transaction's own writes in a range, as if the store were empty.
  public List<Entry> own(KeyRange range, boolean reverse) {
    return driver.query(session -> attempt.buffer().own(range, reverse));
  }

  /// Internal: controls what happens when this transaction outgrows its buffer.
  public Growth growth() {
    return new Growth(driver, attempt.overflow());
  }

  /// Internal: begins an SQL statement.
  public StatementScope beginStatement() {
    return new StatementScope(driver, driver.query(session -> attempt.beginStatement()), journal);
  }

  /// Internal: returns whether the entire range was read and found empty, ignoring later writes.
  public boolean wasEmpty(KeyRange range) {
    return driver.query(session -> attempt.buffer().wasEmpty(range));
  }

  /// One page of a scan.
  ///
  /// @param rest the keys that remain to be read
  record Page(List<Entry> rows, KeyRange rest) {}

  /// Returns the rows of one server response. The page may be empty if the range starts with
  /// deleted keys.
  ///
  /// @param limit the maximum number of rows, or 0 for as many as the response has
  Page firstPage(KeyRange range, int limit, boolean reverse) {
    Scan scan = start(range, limit, reverse);
    List<Entry> rows = withRoom(then -> attempt.step(scan, then));
    recordScan(range, scan.left(), reverse, rows);
    return new Page(rows, scan.left());
  }

  /// Reads at most one row of a non-empty range.
  ///
  /// @return the first key after the shards that responded, or empty if they reach the end of the
  ///   key space
  Optional<Key> sample(KeyRange range) {
    firstPage(range, 1, false);
    return driver.query(session -> attempt.lastShardEnd());
  }

  /// Runs an operation once the transaction's buffer has room, and waits for its result.
  <T> T withRoom(Consumer<Consumer<CallbackResult<T>>> operation) {
    return driver.await(then -> attempt.overflow().whenRoom(() -> operation.accept(then), then));
  }

  void makeRoom() {
    this.<Boolean>withRoom(then -> then.accept(new CallbackResult.Ok<>(true)));
  }

  void record(Op op) {
    journal.ifPresent(to -> to.add(op));
  }

  /// Returns the number of operations recorded so far.
  int opsRecorded() {
    return journal.map(HistoryRecording.AttemptJournal::size).orElse(0);
  }

  /// Discards the writes recorded from index `since` on, and the reads of those writes.
  void forgetWrites(int since) {
    journal.ifPresent(from -> from.forgetWrites(since));
  }

  void recordRead(Key key, Optional<Entry> entry) {
    if (isRecorded()) {
      record(read(key, entry));
    }
  }

  private static Op.Read read(Key key, Optional<Entry> entry) {
    return new Op.Read(
        text(key), entry.map(found -> text(found.value())), entry.flatMap(Entry::version));
  }

  void recordLifetime(Key key) {
    journal.ifPresent(to -> to.mayExpire(key));
  }

  boolean recordsRanges() {
    return journal.isPresent() && journal.get().recordsRanges();
  }

  boolean isRecorded() {
    return journal.isPresent();
  }

  BlockingSession driver() {
    return driver;
  }

  Attempt attempt() {
    return attempt;
  }

  /// Returns an unambiguous text form: UTF-8 where possible, otherwise hexadecimal.
  static String text(Key key) {
    return Names.of(key);
  }

  static String text(Value value) {
    return Names.of(value.unsafeBytes());
  }

  List<Entry> rows(KeyRange range, int limit, boolean reverse) {
    Scan scan = start(range, limit, reverse);
    List<Entry> rows = withRoom(then -> attempt.rows(scan, then));
    recordScan(range, scan.left(), reverse, rows);
    return rows;
  }

  private Supplier<List<Entry>> pages(KeyRange range, int limit, boolean reverse) {
    Scan scan = start(range, limit, reverse);
    return new Supplier<>() {
      // The part of the range that is not yet recorded in the history. It can differ from
      // `scan.left()`, because a page that fails may have advanced the scan.
      private KeyRange unrecorded = range;

      @Override
      public List<Entry> get() {
        List<Entry> page = withRoom(then -> attempt.page(scan, then));
        recordScan(unrecorded, scan.left(), reverse, page);
        unrecorded = scan.left();
        return page;
      }
    };
  }

  /// Records one page of a scan in the history, as a read of the keys that are in `before` but not
  /// in `left`. Row limits, abandoned scans and writes between pages thus need no special case.
  private void recordScan(KeyRange before, KeyRange left, boolean reverse, List<Entry> rows) {
    if (!recordsRanges()) {
      rows.forEach(row -> recordRead(row.key(), Optional.of(row)));
      return;
    }
    if (before.isEmpty() || before.equals(left)) {
      return;
    }
    KeyRange covered = before;
    if (!left.isEmpty()) {
      covered =
          reverse
              ? new KeyRange(left.end().orElseThrow(), before.end())
              : KeyRange.of(before.start(), left.start());
    }
    List<Op.Read> reads = rows.stream().map(row -> read(row.key(), Optional.of(row))).toList();
    record(new Op.Scan(covered, reverse ? reads.reversed() : reads));
  }

  private Scan start(KeyRange range, int limit, boolean reverse) {
    try {
      return attempt.scan(range, limit, reverse);
    } catch (InvalidRequest wrong) {
      throw BlockingSession.translated(wrong);
    }
  }
}

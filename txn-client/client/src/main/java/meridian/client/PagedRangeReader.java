package meridian.client;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Timestamp;
import meridian.txn.Entry;
import meridian.txn.Moment;
import meridian.txn.Projection;
import meridian.txn.Reading;
import meridian.txn.Stretch;
import meridian.txn.TxnOptions;

/// Reads a range stretch by stretch. Each is a separate transaction that reads one server response,
/// so the size of the range is unlimited, and no run of deleted keys can exceed a deadline (rule
/// S15). A scan that ends with its first response costs no more than that read. A long one
/// continues in a [ScanWindow].
final class PagedRangeReader implements Supplier<Optional<Stretch>> {
  /// How the pages of a scan relate to each other.
  enum Pages {
    OF_ONE_SNAPSHOT,
    /// Of one snapshot, in any order.
    UNORDERED,
    /// Each is read only when the caller asks for it, and shows its own point in time.
    INDEPENDENT,
    /// Like `INDEPENDENT`, for a caller that relies on the lifetimes of the rows.
    WITH_LIFETIMES;

    boolean areIndependent() {
      return this == INDEPENDENT || this == WITH_LIFETIMES;
    }
  }

  /// The scans of a database.
  record Source(Database database, BlockingSession driver, ReadOptions how, Pages pages)
      implements ScanSource {
    @Override
    public List<Entry> rows(Reading.Range range) {
      return database.read(how, tx -> tx.rows(range.keys(), range.limit(), range.reverse()));
    }

    @Override
    public Supplier<Optional<Stretch>> stretches(Reading.Range range, boolean isOrdered) {
      Pages kind = isOrdered || pages.areIndependent() ? pages : Pages.UNORDERED;
      return new PagedRangeReader(database, driver, how, kind, range);
    }
  }

  /// How many responses a caller must have consumed before the scan reads ahead.
  private static final int READS_BEFORE_WINDOW = 2;

  /// @param snapshot the timestamp of the read, if it has one
  private record Page(Stretch stretch, Optional<Timestamp> snapshot) {}

  private final Database database;
  private final BlockingSession driver;
  private final ReadOptions how;
  private final Pages pages;

  /// Whether this reader must choose and retain a snapshot. A caller that names a timestamp retains
  /// it itself.
  private final boolean needsSnapshot;

  private Optional<Timestamp> snapshot = Optional.empty();

  /// What remains to be read, unless the window has taken it over.
  private Optional<Reading.Range> left;

  private Optional<ScanWindow> window = Optional.empty();
  private int reads;

  PagedRangeReader(
      Database database,
      BlockingSession driver,
      ReadOptions how,
      Pages pages,
      Reading.Range range) {
    this.database = database;
    this.driver = driver;
    this.how = how;
    this.pages = pages;
    this.needsSnapshot =
        !pages.areIndependent()
            && how.reads() != TxnOptions.Reads.NEAREST
            && !(how.moment() instanceof Moment.Exactly);
    this.left = Optional.of(range).filter(all -> !all.keys().equals(KeyRange.NONE));
  }

  @Override
  public Optional<Stretch> get() {
    if (window.isEmpty() && reads >= READS_BEFORE_WINDOW && !pages.areIndependent()) {
      window =
          left.filter(range -> range.limit() == 0)
              .filter(PagedRangeReader::isDivisible)
              .flatMap(this::windowOver);
    }
    Optional<Stretch> next = window.isPresent() ? window.get().next() : left.map(this::advance);
    if (next.isPresent() && left.isPresent()) {
      snapshot.ifPresent(database::continueScan);
    }
    return next;
  }

  /// A listing of prefixes is not: a segment could begin among the keys of one prefix.
  private static boolean isDivisible(Reading.Range range) {
    return !(range.projection() instanceof Projection.Prefixes);
  }

  private Optional<ScanWindow> windowOver(Reading.Range range) {
    return database
        .nonBlocking()
        .map(
            session -> new ScanWindow(session, driver, options(), range, pages != Pages.UNORDERED));
  }

  private Stretch advance(Reading.Range range) {
    Page page = database.read(options(), tx -> read(tx, range));
    Optional<Reading.Range> rest = page.stretch().continuation(range);
    if (needsSnapshot && rest.isPresent()) {
      if (page.snapshot().isEmpty()) {
        // No timestamp is known to show a strict page together with the rest, so start again at
        // one that the leaders supply (rule S23).
        Database timed = how.timeout().map(database::withTimeout).orElse(database);
        snapshot = Optional.of(timed.afterAllCommits(range.keys()));
        return advance(range);
      }
      snapshot = page.snapshot();
    }
    left = rest;
    reads++;
    return page.stretch();
  }

  private ReadOptions options() {
    return snapshot
        .map(ReadOptions::at)
        .map(then -> how.timeout().map(then::within).orElse(then))
        .orElse(how);
  }

  private Page read(ReadTransaction tx, Reading.Range range) {
    // The first page is small, since it may be all that the caller wants, or be read twice.
    boolean isSmall =
        (reads == 0 || pages == Pages.INDEPENDENT)
            && range.projection() != Projection.Plain.COUNT
            && (range.limit() == 0 || range.limit() > Limits.PAGE_ROWS_MAX);
    Stretch stretch = tx.stretch(isSmall ? range.with(range.keys(), Limits.PAGE_ROWS_MAX) : range);
    if (pages == Pages.WITH_LIFETIMES && !stretch.rows().isEmpty()) {
      tx.requireLifetimes();
    }
    return new Page(stretch, tx.snapshot());
  }
}

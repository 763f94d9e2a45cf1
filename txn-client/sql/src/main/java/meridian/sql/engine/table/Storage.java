package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import meridian.client.Database;
import meridian.client.Known;
import meridian.client.RangeScan;
import meridian.client.ReadTransaction;
import meridian.client.Snapshot;
import meridian.client.Transaction;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.DatabaseId;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.Temporary;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.types.Context;
import meridian.txn.Entry;

/// A command's access to its transaction. It reads the transaction's state at the start of the
/// command, whatever the command and its triggers have written since.
public final class Storage {
  /// Why a command reads, which decides what a commit at READ COMMITTED validates.
  enum Purpose {
    QUERY,
    /// A statement of a volatile function or a trigger.
    NESTED,
    /// A constraint that depends only on whether keys exist.
    EXISTENCE,
    /// A referential action, or the upkeep of an index.
    CONTENTS,
    /// A read that only fills the transaction's cache, or that a write of the key will follow.
    AHEAD
  }

  /// What all commands of one run of a statement share.
  ///
  /// @param home the tablespace whose copies of replicated tables it reads
  /// @param isRehearsal whether reads ask nothing of the store, and only note what the cache lacks
  private record Run(
      Requests requests,
      Optional<Transaction> writer,
      Optional<RowLocks> locks,
      DeferredChecks deferred,
      TemporaryRows temporary,
      long home,
      Footprint footprint,
      WriteLog log,
      BooleanSupplier isUpgraded,
      Optional<Snapshot> snapshot,
      Optional<Large> large,
      Draws draws,
      boolean isRehearsal) {
    Run rehearsal() {
      return new Run(
          requests,
          writer,
          Optional.empty(),
          deferred,
          temporary,
          home,
          footprint,
          log,
          isUpgraded,
          snapshot,
          large,
          draws.forRehearsal(),
          true);
    }
  }

  /// What a run needs that may exceed its transaction's buffer. It locks no rows one by one, and
  /// keeps nothing in memory for each.
  ///
  /// @param progress receives the number of keys written so far
  public record Large(Memory memory, Context context, LongConsumer progress) {}

  /// The first entries of a range.
  ///
  /// @param left the keys that remain to be read
  record Page(List<Entry> entries, KeyRange left) {}

  private static final long LATEST = Long.MAX_VALUE;

  /// How many keys a large statement writes between two reports of its progress.
  private static final int REPORTED_KEYS = 20_000;

  /// Each counted range takes a round trip, whereas one round reads the rows of a thousand.
  private static final int COUNTED_RANGES_MAX = 8;

  private final Run run;

  /// The position in the log from which on it sees no writes.
  private final long position;

  private final Purpose purpose;

  /// Identifies its writes in the log.
  private final long command;

  private Storage(Run run, long position, Purpose purpose) {
    this.command = run.log().newCommand();
    this.run = run;
    this.position = position;
    this.purpose = purpose;
  }

  /// Begins a run of a statement in a transaction.
  ///
  /// @param writer the same transaction, unless it is read-only
  public static Storage of(
      Database kv,
      ReadTransaction tx,
      Optional<Transaction> writer,
      Optional<RowLocks> locks,
      DeferredChecks deferred,
      TemporaryRows temporary,
      long home,
      Cost cost,
      Optional<Large> large) {
    var concealment = new Concealment(kv);
    var requests =
        new Requests(reader -> reader.apply(tx), Optional.of(concealment), cost, large.isPresent());
    var log = new WriteLog(large.map(one -> new SpilledWrites(one.memory(), one.context())));
    var footprint = new Footprint(log.keys(), concealment::gap);
    locks.ifPresent(all -> all.beginRun(footprint));
    cost.countRun();
    return new Storage(
        new Run(
            requests,
            writer,
            locks,
            deferred,
            temporary,
            home,
            footprint,
            log,
            askedOnce(kv),
            Optional.empty(),
            large,
            new Draws(),
            false),
        0,
        Purpose.QUERY);
  }

  /// Begins a query of any size. It keeps nothing that it has read.
  public static Storage of(
      Database kv, Snapshot snapshot, TemporaryRows temporary, long home, Cost cost) {
    var requests =
        new Requests(reader -> kv.reading(snapshot.reads(), reader), Optional.empty(), cost, true);
    cost.countRun();
    return new Storage(
        new Run(
            requests,
            Optional.empty(),
            Optional.empty(),
            new DeferredChecks(),
            temporary,
            home,
            new Footprint(Set.of(), UnaryOperator.identity()),
            new WriteLog(Optional.empty()),
            askedOnce(kv),
            Optional.of(snapshot),
            Optional.empty(),
            new Draws(),
            false),
        0,
        Purpose.QUERY);
  }

  private static BooleanSupplier askedOnce(Database kv) {
    boolean[] isUpgraded = {false};
    return () -> isUpgraded[0] = isUpgraded[0] || kv.isUpgraded();
  }

  /// Whether the cluster can no longer be rolled back. Finding that out takes a round trip.
  public boolean isUpgraded() {
    return run.isUpgraded().getAsBoolean();
  }

  /// Begins a nested command, which sees all writes so far.
  public Storage nested() {
    return new Storage(run, run.log().position(), Purpose.NESTED);
  }

  /// Begins the next statement of a batch, which sees all writes so far.
  public Storage next() {
    return new Storage(run, run.log().position(), Purpose.QUERY);
  }

  /// Begins a command that finds no rows where the store would have to be asked, and locks none.
  /// Its writes must be undone.
  public Storage forRehearsal() {
    return new Storage(run.rehearsal(), run.log().position(), Purpose.QUERY);
  }

  public boolean isRehearsal() {
    return run.isRehearsal();
  }

  public Draws draws() {
    return run.draws();
  }

  /// What the statement has read so far.
  public Cost cost() {
    return run.requests().cost();
  }

  /// Counts the reads of rehearsals that have found nothing for that reason.
  public long misses() {
    return run.requests().misses();
  }

  /// Reads what rehearsals have missed since the last call, in one round of requests.
  public void readMissed() {
    run.requests().readMissed();
  }

  /// Begins a referential action.
  public Storage forAction() {
    return new Storage(run, run.log().position(), Purpose.CONTENTS);
  }

  /// Returns a reader that sees every write, including later ones.
  Storage latest(Purpose why) {
    return new Storage(run, LATEST, why);
  }

  public boolean isReadOnly() {
    return run.writer().isEmpty();
  }

  /// Whether it shows one point in time, and no commit can fail because of what it reads.
  public boolean isSnapshot() {
    return isReadOnly() && run.locks().filter(RowLocks::isReadCommitted).isEmpty();
  }

  /// Reads the stored counter of a sequence.
  public Optional<Value> counter(long sequence) {
    return run.requests().get(SqlKeyLayout.counter(sequence));
  }

  /// Announces that the next row which this command reads is the one that it changes.
  public void expectKeyedWrite() {
    if (purpose == Purpose.QUERY) {
      run.locks().ifPresent(RowLocks::expectKeyedWrite);
    }
  }

  public Optional<RowLocks> locks() {
    return run.locks();
  }

  public boolean isLarge() {
    return run.large().isPresent();
  }

  public DeferredChecks deferred() {
    return run.deferred();
  }

  /// Notes that the statement relies on a table's definition. A schema change writes the stamp in
  /// each tablespace, so the nearest is checked (rule C27).
  public void use(KeyValueTable table) {
    TableDefinition definition = table.description().definition();
    if (definition.isTemporary()) {
      return;
    }
    boolean isAtHome = table.isReadableIn(run.home());
    run.requests()
        .expect(
            isAtHome ? definition.keys().stamp(run.home()) : definition.keys().stamp(),
            definition.stamp());
    if (definition.placement() instanceof Placement.Copies copies && !copies.isReplicated()) {
      useValuesOf(copies.primary());
    }
  }

  /// Notes that the statement relies on definitions that no stamp covers.
  public void useCatalog(DatabaseId database) {
    run.footprint().readsCatalog = true;
    run.requests().prefetch(SqlKeyLayout.version(database));
  }

  public boolean hasUsedCatalog() {
    return run.footprint().readsCatalog;
  }

  /// Checks the stamps that no read has checked yet.
  public void checkStamps() {
    run.requests().read(List.of());
  }

  /// Throws the [Rerun] that outdated definitions would otherwise cause only after the run.
  public void checkDefinitions(Catalog planned) {
    checkStamps();
    if (hasUsedCatalog()
        && run.requests()
                .get(SqlKeyLayout.version(planned.database()))
                .map(Catalog::version)
                .orElse(0L)
            != planned.version()) {
      throw new Rerun(Rerun.Cause.DEFINITION_CHANGED);
    }
  }

  /// Drops the expected stamps, after the statement itself has changed the definitions.
  public void forgetStamps() {
    run.requests().forgetStamps();
  }

  /// Returns an action that undoes the later writes.
  public Runnable savepoint() {
    Optional<Transaction.Mark> mark = run.writer().map(Transaction::mark);
    long writes = run.log().position();
    Runnable restoreChecks = run.deferred().savepoint();
    return () -> {
      mark.ifPresent(one -> run.writer().orElseThrow().undoTo(one));
      run.log().truncate(writes);
      restoreChecks.run();
    };
  }

  void countScanned(int rows) {
    run.requests().cost().countScanned(rows);
  }

  long home() {
    return run.home();
  }

  Footprint footprint() {
    return run.footprint();
  }

  /// Notes that later searches may be for values that must stay in a tablespace.
  void useValuesOf(long tablespace) {
    run.requests().concealment().ifPresent(all -> all.addSource(tablespace));
  }

  /// Reads a page of each range, in one round of requests at most.
  List<Page> read(List<Wanted> searches) {
    if (searches.stream().noneMatch(Storage::isTemporary)) {
      return readStored(searches);
    }
    Iterator<Page> stored =
        readStored(searches.stream().filter(search -> !isTemporary(search)).toList()).iterator();
    return searches.stream()
        .map(
            search ->
                isTemporary(search) ? page(search, run.temporary().read(search)) : stored.next())
        .toList();
  }

  private static boolean isTemporary(Wanted search) {
    return Temporary.has(search.range().start());
  }

  private List<Page> readStored(List<Wanted> searches) {
    if (run.locks().isPresent()) {
      searches.forEach(search -> run.footprint().addRead(search.range(), purpose));
    }
    List<Known> known =
        isRehearsal() ? run.requests().peek(searches) : run.requests().read(searches);
    var pages = new ArrayList<Page>(searches.size());
    for (Wanted search : searches) {
      pages.add(page(search, known.get(pages.size())));
    }
    return pages;
  }

  /// Lets the servers count the entries in disjoint ranges, unless reading them is as good or
  /// necessary.
  OptionalLong count(List<KeyRange> ranges) {
    if (isRehearsal()
        || ranges.size() > COUNTED_RANGES_MAX
        || ranges.stream().anyMatch(range -> range.isPoint() || Temporary.has(range.start()))) {
      return OptionalLong.empty();
    }
    Optional<Function<KeyRange, RangeScan>> scans =
        run.snapshot()
            .<Function<KeyRange, RangeScan>>map(then -> then::scan)
            .or(this::countingScans);
    if (scans.isEmpty()) {
      return OptionalLong.empty();
    }
    long total = 0;
    for (KeyRange range : ranges) {
      run.locks().ifPresent(_ -> run.footprint().addRead(range, purpose));
      long rows = scans.get().apply(range).count();
      run.requests().cost().countSummary(rows);
      total += rows;
    }
    return OptionalLong.of(total);
  }

  /// A transaction counts only on a snapshot. Otherwise its statement must compare the rows that it
  /// has read. It also needs the rows to conceal a search, or to undo its command's own writes.
  private Optional<Function<KeyRange, RangeScan>> countingScans() {
    Cost cost = run.requests().cost();
    if (run.writer().isEmpty()
        || cost.hasBudget()
        || position < run.log().position()
        || run.requests().concealment().filter(Concealment::hasSources).isPresent()) {
      return Optional.empty();
    }
    checkStamps();
    Transaction tx = run.writer().get();
    return tx.snapshot().map(_ -> tx::scan);
  }

  /// Returns the pages of a long range with several requests in flight, if it reads a snapshot.
  Optional<Iterator<List<Entry>>> stream(KeyRange range, boolean isReversed) {
    return run.snapshot()
        .filter(_ -> !Temporary.has(range.start()))
        .map(then -> then.scan(range))
        .map(scan -> (isReversed ? scan.reverse() : scan).pages().iterator());
  }

  void countStreamed(List<Entry> page) {
    run.requests().cost().count(List.of(new Known(page, false)));
  }

  private Page page(Wanted search, Known known) {
    KeyRange range = search.range();
    List<Entry> rows = known.rows();
    KeyRange covered = range;
    if (!known.isWhole() && rows.isEmpty()) {
      return new Page(rows, range);
    }
    if (!known.isWhole() || (search.limit() > 0 && rows.size() >= search.limit())) {
      Key cut = search.reverse() ? rows.getLast().key() : rows.getLast().key().next();
      covered = search.reverse() ? new KeyRange(cut, range.end()) : KeyRange.of(range.start(), cut);
    }
    WriteLog.Past past = run.log().asOf(position, covered, rows, search.reverse());
    if (past.covered().equals(range)) {
      return new Page(past.entries(), KeyRange.NONE);
    }
    return new Page(
        past.entries(),
        search.reverse()
            ? KeyRange.of(range.start(), past.covered().start())
            : new KeyRange(past.covered().end().orElseThrow(), range.end()));
  }

  /// Returns the value of each key.
  List<Optional<Value>> getAll(List<Key> keys) {
    List<Wanted> wanted = keys.stream().map(Wanted::key).toList();
    List<Page> pages = read(wanted);
    while (pages.stream().anyMatch(page -> !page.left().isEmpty())) {
      pages = read(wanted);
    }
    return pages.stream()
        .map(page -> page.entries().stream().findFirst().map(Entry::value))
        .toList();
  }

  /// Sets or deletes a key whose present value is `before`.
  void write(Key key, Optional<Value> before, Optional<Value> after) {
    Transaction tx = run.writer().orElseThrow();
    after.ifPresentOrElse(value -> tx.put(key, value), () -> tx.delete(key));
    run.log().add(key, before, command);
    if (isLarge() && run.log().position() % REPORTED_KEYS == 0) {
      run.large().orElseThrow().progress().accept(run.log().position());
    }
  }

  /// Returns the number of the statement's writes so far.
  long writeCount() {
    return run.log().position();
  }

  boolean hasWritten(Key key, long sinceCount) {
    return run.log().firstWriter(key, sinceCount).isPresent();
  }

  /// Notes something that only the statement's row locks need.
  void forLocks(Consumer<Footprint> note) {
    if (run.locks().isPresent()) {
      note.accept(run.footprint());
    }
  }

  /// Like [#write], for a key of a temporary table.
  void writeTemporary(Key key, Optional<Value> before, Optional<Value> after) {
    run.temporary().write(key, after);
    run.log().add(key, before, command);
  }

  /// Who has changed a row since a command began.
  public enum Changer {
    NOBODY,
    THIS_COMMAND,
    /// A trigger, a function or a referential action.
    NESTED_COMMAND
  }

  public Changer changerOf(Key key) {
    return run.log()
        .firstWriter(key, position)
        .map(first -> first == command ? Changer.THIS_COMMAND : Changer.NESTED_COMMAND)
        .orElse(Changer.NOBODY);
  }
}

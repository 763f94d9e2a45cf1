package meridian.sql.h2;

import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.client.ReadTransaction;
import meridian.client.StatementScope;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.h2.lock.LockPolicy;
import meridian.sql.h2.lock.RowLocker;
import meridian.sql.h2.lock.RowSelection;
import meridian.sql.h2.lock.ViewRows;
import meridian.txn.StatementReads;
import meridian.txn.Turns;
import org.h2.command.query.ForUpdate;

/// Locks the rows of one statement, between its runs. A run only reports which rows it needs. If
/// one of them has changed by the time it is locked, the statement starts again on current data.
public final class RowLocks implements AutoCloseable {
  /// How many rows beyond its limit SKIP LOCKED considers at a time.
  private static final int SPARE_CANDIDATES = 24;

  /// A statement that inserts more keys does not lock them.
  private static final int LOCKED_INSERTS_MAX = 1_000;

  /// A statement that writes more keys has its ranges validated, which is cheaper than each key.
  private static final int SINGLY_VALIDATED_MAX = 20_000;

  /// The longest chain of locking queries in which each depends on the result of the one before.
  private static final int CHOICES_MAX = 16;

  /// What must follow a run.
  public enum Verdict {
    /// Its result stands.
    FINAL,
    /// It runs again on the same data.
    RERUN,
    /// It runs again after [#restart].
    RESTART
  }

  private final Engine engine;
  private final StatementScope scope;
  private final LockPolicy policy;
  private final RowLocker locker;
  private RunFootprint footprint = new RunFootprint();

  /// The rows to which the queries with FOR UPDATE are restricted, once those are locked. Without
  /// this, H2 could break a tie differently, and return a row that is not locked.
  private Optional<Set<Key>> chosen = Optional.empty();

  /// How often `chosen` has been set since it was empty.
  private int choices;

  /// The replicated tables that a run has read at home before it turned out to lock them.
  private final Set<Long> knownTargets = new TreeSet<>();

  private boolean readsSnapshots;
  private Set<Key> needed = Set.of();

  /// The needed rows that a query has selected for update.
  private Set<Key> requested = Set.of();

  /// The requested rows that have changed since the last run read them.
  private List<Key> outdated = List.of();

  /// The row locks, and the number of advisory locks, that are known to precede the reads of
  /// volatile functions.
  private Set<Key> precedingRows = Set.of();

  private int precedingAdvisoryLocks;

  /// The tables that volatile functions have read in any run.
  private final Set<Long> readByVolatile = new TreeSet<>();

  private boolean hasRun;
  private boolean hasSucceeded;

  public RowLocks(Engine engine, ReadTransaction tx, LockPolicy policy) {
    this.engine = engine;
    this.scope = tx.beginStatement();
    this.policy = policy;
    this.locker = new RowLocker(scope, this::tableName);
    this.precedingAdvisoryLocks = engine.advisoryLocks().count();
    // The nearest replica may lack the writes of an advisory lock's previous holder.
    if (policy.isReadCommitted() || engine.advisoryLocks().isAnyHeld()) {
      scope.run(StatementReads::readAtLeaders);
    }
    engine.advisoryLocks().orderBefore(tx);
    if (policy.isReadCommitted()) {
      scope.run(StatementReads::preferStrictReads);
    }
    if (policy.locksWrites()) {
      claimWithReads(policy.terms().onlyIfNear(!policy.isFirm()));
    }
    engine.setRowLocks(Optional.of(this));
  }

  private void claimWithReads(Turns.Terms terms) {
    scope.run(reads -> reads.claimWithReads(key -> footprint.mayLock(key), terms));
  }

  private String tableName(Key key) {
    return SqlKeyLayout.tableOf(key).map(engine.catalog().definitions()::get).orElse(null)
            instanceof TableDefinition table
        ? table.name()
        : "a table";
  }

  /// Prepares for a query. Reading the marks of earlier statements afterwards would cost a further
  /// validation of its reads.
  public void beforeQuery() {
    if (policy.isReadCommitted()) {
      scope.readMarks();
    }
  }

  /// Prepares for a [KeyedWrite]. If its row is locked, waiting at once saves two of three reads.
  /// Only a wait that ends by itself may begin before the row is known to exist.
  public void beforeKeyedWrite() {
    if (!policy.isFirm()) {
      scope.run(StatementReads::waitWithFirstClaim);
    }
  }

  // --- during a run ---

  RunFootprint beginRun() {
    footprint = hasRun ? new RunFootprint() : footprint;
    hasRun = true;
    scope.run(reads -> reads.beginRun(range -> isOfTable(range, _ -> true)));
    footprint.knownTargets.addAll(knownTargets);
    return footprint;
  }

  RunFootprint footprint() {
    return footprint;
  }

  /// Registers an execution of a query with FOR UPDATE.
  ///
  /// @param readsView whether it also selects rows that cannot be locked, and must be validated
  ///   instead
  void select(RowSelection selection, List<KvTable> tables, boolean readsView) {
    footprint.selections.add(selection);
    footprint.isIncomplete |= readsView;
    tables.forEach(footprint::addTarget);
    if (selection.skipsLocked()) {
      tables.forEach(footprint::addSkippingQuery);
      scope.run(StatementReads::claimNothingWithReads);
    } else {
      claimWithReads(Turns.Terms.FIRM);
    }
  }

  /// Returns the size of a scan's first page. A locking query with a limit needs few rows, and may
  /// read them several times.
  int firstPageRows() {
    return footprint.selections.isEmpty()
        ? Limits.PAGE_ROWS_MAX
        : (int)
                Math.min(
                    Limits.PAGE_ROWS_MAX - 2 * SPARE_CANDIDATES,
                    footprint.selections.getLast().limit)
            + 2 * SPARE_CANDIDATES;
  }

  /// Records a matching row, and returns whether the query may return it.
  boolean admits(RowSelection selection, RowSelection.Candidate row) {
    if (selection.skipsLocked() && Loops.any(row.keys(), locker::isBusy)) {
      return false;
    }
    if (isExcluded(selection, row.keys())) {
      // This query may depend on another, whose result was provisional when the rows were chosen.
      if (choices < Math.min(footprint.selections.size(), CHOICES_MAX)) {
        selection.add(row);
      }
      return false;
    }
    selection.add(row);
    // Rejecting the first rows makes an index scan go on, and so yields the spare candidates.
    return !selection.skipsLocked() || chosen.isPresent() || selection.size() > SPARE_CANDIDATES;
  }

  private boolean isExcluded(RowSelection selection, List<Key> keys) {
    return (selection.skipsLocked() || selection.limit != RowSelection.UNLIMITED)
        && chosen.isPresent()
        && !chosen.get().containsAll(keys);
  }

  // --- after a run ---

  /// Locks the rows that the last run needs. All its speculative reads must be confirmed.
  ///
  /// @param hasFailed whether the run has ended in an error, so that no commit validates its reads
  public Verdict acquire(boolean hasFailed) throws SQLException {
    if (policy.isLockFree() && footprint.needsLocks()) {
      throw new LockPolicy.LocksNeeded(); // rule L21
    }
    if (!footprint.replicasRead.isEmpty()
        && knownTargets.addAll(
            footprint.replicasRead.stream().filter(footprint.targets::containsKey).toList())) {
      return Verdict.RERUN; // rule C29
    }
    var awaited = new TreeSet<Key>();
    var taken = new HashSet<Key>();
    boolean isResultProvisional = false;
    boolean needsMoreCandidates = false;
    footprint.viewRows.stream().flatMap(ViewRows::selectedKeys).forEach(awaited::add);
    for (RowSelection selection : footprint.selections) {
      List<List<Key>> rows =
          selection.skipsLocked()
              ? takeFree(selection)
              : selection.inOrder().stream().limit(selection.limit).toList();
      List<Key> keys = rows.stream().flatMap(List::stream).toList();
      if (selection.type == ForUpdate.Type.NOWAIT) {
        locker.request(keys);
        locker.takeAll(keys);
      }
      (selection.skipsLocked() || selection.type == ForUpdate.Type.NOWAIT ? taken : awaited)
          .addAll(keys);
      isResultProvisional |=
          chosen.isEmpty()
              ? selection.size() > (selection.skipsLocked() ? 0 : selection.limit)
              : isExcluded(selection, keys);
      needsMoreCandidates |=
          rows.size() < selection.limit
              && selection.size() > SPARE_CANDIDATES
              && rows.size() < selection.size();
    }
    requested = new HashSet<>(taken);
    requested.addAll(awaited);
    await(awaited, !isResultProvisional && policy.locksWrites(), taken);
    taken.addAll(awaited);
    if (!isResultProvisional) {
      chosen.ifPresent(taken::addAll);
    }
    needed = taken;
    List<Key> changed = locker.takeChangedRows();
    outdated = changed.isEmpty() ? changed : changed.stream().filter(requested::contains).toList();
    if (!changed.isEmpty()) {
      return Verdict.RESTART;
    }
    if (isResultProvisional) {
      choices = chosen.isEmpty() ? 1 : choices + 1;
      chosen = needsMoreCandidates ? Optional.empty() : Optional.of(needed);
      return Verdict.RERUN;
    }
    if (policy.isReadCommitted()) {
      orderVolatileReads();
    }
    if (policy.isReadCommitted() && !(isFresh(hasFailed) && isConsistent())) {
      readsSnapshots = true;
      return Verdict.RESTART;
    }
    if (!scope.settle()) {
      chosen = Optional.empty();
      return Verdict.RERUN;
    }
    if (!footprint.selections.isEmpty() && scope.query(StatementReads::isBehindLocks)) {
      throw new SQLTransactionRollbackException(
          "could not serialize access due to concurrent update: a locked row has changed, and so has a row that the transaction read before; retry the transaction, and lock rows before reading others",
          "40001");
    }
    return Verdict.FINAL;
  }

  /// Waits for the selected rows, and adds the written ones to them.
  ///
  /// @param taken the rows that have been locked without waiting
  private void await(SortedSet<Key> keys, boolean locksWrites, Set<Key> taken) throws SQLException {
    var selected = new TreeSet<>(keys);
    Turns.Terms terms =
        selected.isEmpty() ? policy.terms().onlyIfNear(!policy.isFirm()) : Turns.Terms.FIRM;
    if (locksWrites) {
      keys.addAll(footprint.changedRows);
      keys.addAll(insertsToLock());
    }
    if (!selected.isEmpty()) {
      locker.request(selected);
      locker.makeRoom(requested);
      if (!scope.query(reads -> reads.hasRoomFor(keys))) {
        // The written rows get the room that is left.
        locker.await(selected, taken, terms, timeout());
        taken.addAll(selected);
      }
    }
    locker.await(keys, taken, terms, timeout());
  }

  /// Returns the shortest of `lock_timeout` and the limits of `WAIT`, or zero if there is none.
  private Duration timeout() {
    Duration shortest = policy.timeout();
    for (RowSelection selection : footprint.selections) {
      if (selection.timeout.isPositive()
          && (shortest.isZero() || selection.timeout.compareTo(shortest) < 0)) {
        shortest = selection.timeout;
      }
    }
    return shortest;
  }

  /// Makes the reads of volatile functions and triggers follow the statement's locks (rule L23).
  /// They were made before the locks were taken, so [#isFresh] must prove them again, and the marks
  /// must protect them from now on.
  private void orderVolatileReads() {
    boolean hasNewTables = readByVolatile.addAll(footprint.readByVolatile);
    if (readByVolatile.isEmpty()) {
      return;
    }
    var rows = new TreeSet<>(requested);
    rows.addAll(footprint.changedRows);
    footprint.inserted().forEach(rows::remove); // each run may generate other keys
    int advisoryLocks = engine.advisoryLocks().count();
    boolean hasNewLocks = !rows.equals(precedingRows) || advisoryLocks != precedingAdvisoryLocks;
    if (hasNewLocks) {
      precedingRows = rows;
      precedingAdvisoryLocks = advisoryLocks;
      scope.run(StatementReads::dropMarks);
      mark(rows);
    }
    if (hasNewLocks || (hasNewTables && (!rows.isEmpty() || advisoryLocks > 0))) {
      scope.run(reads -> reads.doubt(range -> isOfRows(range, readByVolatile::contains)));
    }
  }

  /// Returns the first rows of a selection that could be locked.
  private List<List<Key>> takeFree(RowSelection selection) {
    List<List<Key>> free = selection.inOrder();
    free.forEach(locker::request);
    while (true) {
      free = free.stream().filter(row -> !Loops.any(row, locker::isBusy)).toList();
      List<List<Key>> first = free.stream().limit(selection.limit).toList();
      int missing =
          (int)
              first.stream()
                  .flatMap(List::stream)
                  .distinct()
                  .filter(key -> !locker.isSettled(key))
                  .count();
      if (missing == 0) {
        return first;
      }
      locker.takeFree(
          free.stream()
              .limit((long) first.size() + SPARE_CANDIDATES)
              .flatMap(List::stream)
              .distinct()
              .toList(),
          missing);
    }
  }

  /// Returns the new keys to wait for. By default a new key is worth no request of its own, unless
  /// its read has found it locked.
  private List<Key> insertsToLock() {
    List<Key> inserted = footprint.inserted();
    return policy.isFirm() && inserted.size() <= LOCKED_INSERTS_MAX
        ? inserted
        : inserted.stream().filter(key -> locker.isBusy(key) || locker.isSettled(key)).toList();
  }

  /// Whether the statement has missed no acknowledged commit (rule L18). Only the commit confirms
  /// the checks of constraints, and the locked rows of a statement that is a whole transaction.
  private boolean isFresh(boolean hasFailed) {
    if (hasFailed || isPlainQuery()) {
      return scope.isFresh(
          range -> isOfTable(range, table -> true),
          List.of(),
          range -> true,
          SqlKeyLayout::wholeIndex);
    }
    if (validatesAllReads()) {
      return policy.isRepeatable()
          || scope.isFresh(
              range -> isOfRows(range, table -> true),
              List.of(KeyRange.ALL),
              range -> true,
              SqlKeyLayout::wholeIndex);
    }
    List<KeyRange> validated = keptRanges();
    footprint.checkedKeys.forEach(key -> validated.add(KeyRange.point(key)));
    footprint.checkedGaps.values().forEach(validated::addAll);
    var shown = new TreeSet<Key>();
    if (!policy.isRepeatable()) {
      shown.addAll(needed);
      footprint.inserted().forEach(shown::remove);
      shown.addAll(footprint.changedRows);
    }
    return scope.isFresh(
        range -> isOfRows(range, table -> true),
        validated,
        range ->
            Optional.ofNullable(shown.ceiling(range.start())).filter(range::contains).isPresent(),
        SqlKeyLayout::wholeIndex);
  }

  /// Whether the reads are from one point in time, as far as they must be.
  private boolean isConsistent() {
    return readsSnapshots
        || !footprint.hasPlainReads
        || scope.isConsistent(range -> isOfTable(range, table -> !footprint.isOnlySkipped(table)));
  }

  private boolean isPlainQuery() {
    return footprint.written.isEmpty() && needed.isEmpty() && !footprint.hasChecks();
  }

  private boolean validatesAllReads() {
    return footprint.isIncomplete
        || footprint.written.size() + needed.size() > SINGLY_VALIDATED_MAX;
  }

  /// Discards the statement's reads of rows. Its writes must be undone.
  public void restart() {
    chosen = Optional.empty();
    scope.restart(range -> isOfTable(range, table -> true));
    if (!outdated.isEmpty()) {
      scope.requireRereadable(outdated);
    }
    scope.run(readsSnapshots ? StatementReads::readNewSnapshot : StatementReads::readAtLeaders);
  }

  /// Keeps the locks that the final run needs, and exempts the reads from validation that its level
  /// allows.
  public void succeed() {
    if (!isPlainQuery() || !footprint.changedRows.isEmpty()) {
      markRows();
    }
    if (!requested.isEmpty()) {
      scope.run(reads -> reads.markRequested(requested));
    }
    if (!validatesAllReads()) {
      if (policy.isReadCommitted() && isPlainQuery()) {
        // Forget the stamps too, so that the next statement notices a schema change.
        scope.skipValidation(range -> isOfTable(range, table -> true), List.of(), List.of());
      } else if (policy.isReadCommitted()) {
        skipValidation(table -> true);
      } else if (!policy.validatesSkippedRows()
          && Loops.any(footprint.selections, RowSelection::skipsLocked)) {
        skipValidation(
            footprint.targets.keySet().stream()
                    .filter(footprint::isOnlySkipped)
                    .filter(this::changesOnlySelectedRows)
                    .toList()
                ::contains);
      }
    }
    hasSucceeded = true;
  }

  /// Makes the commit enforce the locks (rule L17). A serializable transaction needs no protection
  /// itself, but a READ COMMITTED holder must notice its commit.
  private void markRows() {
    boolean isExposed = policy.isReadCommitted() && !policy.isRepeatable();
    List<Key> unwritten =
        needed.stream().filter(row -> !footprint.written.contains(row)).sorted().toList();
    mark(unwritten);
    if (isExposed) {
      mark(footprint.changedRows);
      // An explicit lock may also protect what the application reads through other connections.
      if (!unwritten.isEmpty()) {
        scope.readMarks();
      }
    }
  }

  private void mark(Collection<Key> rows) {
    if (!rows.isEmpty()) {
      scope.run(
          reads ->
              reads.mark(
                  rows,
                  row ->
                      beside(
                          row, SqlKeyLayout.lockMarks(SqlKeyLayout.tableOf(row).orElseThrow()))));
    }
  }

  /// Whether the statement's changes of a table are explained by its locking queries. Others come
  /// from a scan of their own.
  private boolean changesOnlySelectedRows(long table) {
    return footprint.changedRows.stream()
        .filter(key -> SqlKeyLayout.tableOf(key).equals(Optional.of(table)))
        .allMatch(chosen.orElse(Set.of())::contains);
  }

  private static boolean isOfTable(KeyRange range, Predicate<Long> tables) {
    return SqlKeyLayout.tableOf(range.start()).filter(tables).isPresent();
  }

  private void skipValidation(Predicate<Long> tables) {
    if (!footprint.checkedGaps.isEmpty()) {
      scope.run(reads -> reads.checkGaps(footprint.checkedGaps));
    }
    scope.skipValidation(range -> isOfRows(range, tables), keptRanges(), footprint.checkedKeys);
  }

  /// Returns the reads that the statement's writes and locks depend on.
  private List<KeyRange> keptRanges() {
    List<KeyRange> kept = new ArrayList<>(footprint.checkedRanges);
    Stream.concat(footprint.written.stream(), needed.stream())
        .map(KeyRange::point)
        .forEach(kept::add);
    return kept;
  }

  /// Marks a savepoint of a READ COMMITTED transaction.
  ///
  /// @return an action that discards the later reads of rows, and releases their locks. The later
  ///   writes must be undone.
  public static Runnable savepoint(ReadTransaction tx) {
    StatementScope later = tx.beginStatement();
    later.run(StatementReads::readAtLeaders);
    return () -> {
      later.run(StatementReads::releaseKeysRead);
      later.run(StatementReads::dropMarks);
      later.run(StatementReads::dropGapChecks);
      later.skipValidation(range -> isOfRows(range, table -> true), List.of(), List.of());
    };
  }

  /// Whether a range holds rows or index entries of certain tables, as opposed to definitions.
  private static boolean isOfRows(KeyRange range, Predicate<Long> tables) {
    return SqlKeyLayout.tableOf(range.start())
        .filter(tables)
        .filter(table -> !range.contains(beside(range.start(), SqlKeyLayout.stamp(table))))
        .isPresent();
  }

  /// Returns the place of a table's key in the tablespace of another.
  private static Key beside(Key neighbor, Key key) {
    return SqlKeyLayout.in(SqlKeyLayout.tablespaceOf(neighbor), key);
  }

  /// Releases the locks that the statement does not need. After a failure it needs none.
  @Override
  public void close() {
    engine.setRowLocks(Optional.empty());
    locker.release(key -> !hasSucceeded || !needed.contains(key));
    scope.run(StatementReads::end);
    if (!hasSucceeded) {
      scope.run(StatementReads::dropMarks);
    }
    if (!hasSucceeded && policy.isReadCommitted()) {
      scope.skipValidation(range -> isOfRows(range, table -> true), List.of(), List.of());
    }
  }
}

package meridian.sql.engine.table;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import meridian.client.ReadTransaction;
import meridian.client.StatementScope;
import meridian.model.Key;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;
import meridian.txn.StatementReads;
import meridian.txn.Turns;

/// Locks the rows of one statement, and decides whether a run of it stands.
///
/// FOR UPDATE locks each row before the query returns it. Written rows are locked together after
/// the run, in the order of their keys. If a row has changed by the time it is locked, the
/// statement starts again on current data, and keeps the lock.
public final class RowLocks implements AutoCloseable {
  /// A statement that inserts more keys does not lock them.
  private static final int LOCKED_INSERTS_MAX = 1_000;

  private final StatementScope scope;
  private final Isolation isolation;
  private final LockClaims claims;
  private final Validation validation;
  private Footprint footprint = new Footprint(Set.of(), UnaryOperator.identity());
  private boolean hasSelection;

  /// The locks that the last run needs.
  private Set<Key> needed = Set.of();

  /// The selected rows that have changed since the last run read them.
  private List<Key> outdated = List.of();

  private boolean mustDiscardReads;
  private boolean readsSnapshots;
  private boolean hasSucceeded;

  /// @param tableName names the table of a key for error messages
  /// @param advisoryLocks counts the advisory locks that the session holds
  public RowLocks(
      ReadTransaction tx,
      Isolation isolation,
      boolean isQuery,
      Function<Key, String> tableName,
      IntSupplier advisoryLocks) {
    this.scope = tx.beginStatement();
    this.isolation = isolation;
    this.claims = new LockClaims(scope, tableName);
    this.validation = new Validation(scope, isolation, advisoryLocks);
    // The nearest replica may lack the writes of an advisory lock's previous holder.
    if (isolation.isReadCommitted() || advisoryLocks.getAsInt() > 0) {
      scope.run(StatementReads::readAtLeaders);
    }
    if (isolation.isReadCommitted()) {
      scope.run(StatementReads::preferStrictReads);
      if (isQuery) {
        // Reading the marks of earlier statements afterwards would cost a further validation.
        scope.readMarks();
      }
    }
    if (isolation.locksWrites()) {
      claimWithReads(isolation.writeTerms());
    }
  }

  private void claimWithReads(Turns.Terms terms) {
    scope.run(reads -> reads.claimWithReads(key -> footprint.mayLock(key), terms));
  }

  /// Sends the further reads of the statement to the leaders.
  public void readAtLeaders() {
    scope.run(StatementReads::readAtLeaders);
  }

  void beginRun(Footprint ofRun) {
    footprint = ofRun;
    scope.run(reads -> reads.beginRun(Validation::isOfTable));
  }

  boolean isReadCommitted() {
    return isolation.isReadCommitted();
  }

  /// Announces a change of the row that has a given key. If that row is locked, waiting with the
  /// first read saves two of three. Only a wait that ends by itself may begin before the row is
  /// known to exist.
  void expectKeyedWrite() {
    if (!isolation.isFirm() && !hasSelection) {
      scope.run(StatementReads::waitWithFirstClaim);
    }
  }

  /// Announces a query with FOR UPDATE, before it reads.
  public void expect(Relation.Lock.Waiting waiting, boolean shares, List<KeyValueTable> tables) {
    requireLocking();
    hasSelection = true;
    boolean skips = waiting == Relation.Lock.Waiting.SKIP_LOCKED;
    tables.forEach(
        table -> (skips ? footprint.skippedTables : footprint.queriedTables).add(table.number()));
    if (skips) {
      scope.run(StatementReads::claimNothingWithReads);
    } else {
      claimWithReads(Turns.Terms.FIRM.shared(shares));
    }
  }

  /// Ends a lock-free attempt (rule L21).
  private void requireLocking() {
    if (isolation.isLockFree()) {
      throw new Rerun(Rerun.Cause.LOCKS_NEEDED);
    }
  }

  /// Locks the rows of a query.
  ///
  /// @throws Rerun if one of them has changed
  public void lock(List<Key> keys, boolean shares, boolean waits) {
    claims.request(keys, shares);
    if (waits) {
      claims.await(
          new TreeSet<>(keys), footprint.selectedRows, Turns.Terms.FIRM, isolation.lockTimeout());
    } else {
      claims.takeAll(keys);
    }
    select(keys, shares);
  }

  /// Locks the first `count` candidates of which no other transaction has locked a part, and
  /// returns their indexes.
  ///
  /// @param candidates the keys of the rows that are joined in each
  public List<Integer> lockFree(List<List<Key>> candidates, boolean shares, int count) {
    claims.request(candidates.stream().flatMap(List::stream).toList(), shares);
    while (true) {
      List<Integer> free =
          IntStream.range(0, candidates.size())
              .filter(i -> candidates.get(i).stream().noneMatch(claims::isBusy))
              .boxed()
              .toList();
      List<Integer> first = free.subList(0, Math.min(count, free.size()));
      int missing = claims.unsettled(keysOf(candidates, first)).size();
      if (missing == 0) {
        select(keysOf(candidates, first), shares);
        return first;
      }
      claims.takeFree(keysOf(candidates, free), missing);
    }
  }

  private static List<Key> keysOf(List<List<Key>> candidates, List<Integer> indexes) {
    return indexes.stream().flatMap(i -> candidates.get(i).stream()).distinct().toList();
  }

  private void select(List<Key> keys, boolean shares) {
    if (shares) {
      keys.stream()
          .filter(key -> !footprint.selectedRows.contains(key))
          .forEach(footprint.sharedRows::add);
    } else {
      keys.forEach(footprint.sharedRows::remove);
    }
    footprint.selectedRows.addAll(keys);
    if (hasLockedChangedRows()) {
      throw new Rerun(Rerun.Cause.ROW_CHANGED);
    }
  }

  private boolean hasLockedChangedRows() {
    List<Key> changed = claims.takeChanged();
    outdated = changed.stream().filter(footprint.selectedRows::contains).toList();
    mustDiscardReads = !changed.isEmpty();
    return mustDiscardReads;
  }

  /// Runs a change whose `lock_timeout` an exception handler must be able to catch, and so locks
  /// its rows at once. The handler's block undoes the change after a timeout.
  public <T> T lockingAtOnce(Supplier<T> change) {
    if (isolation.lockTimeout().isZero()) {
      return change.get();
    }
    int before = footprint.changedRows.size();
    T result = change.get();
    claims.needExclusively(footprint.changedRows);
    var keys = new TreeSet<>(footprint.changedRows);
    keys.addAll(insertsToLock());
    try {
      claims.await(keys, footprint.selectedRows, Turns.Terms.FIRM, isolation.lockTimeout());
    } catch (SqlError timedOut) {
      footprint.changedRows.stream().skip(before).toList().forEach(footprint.changedRows::remove);
      throw timedOut;
    }
    if (hasLockedChangedRows()) {
      throw new Rerun(Rerun.Cause.ROW_CHANGED);
    }
    return result;
  }

  /// Locks the rows that the last run has written, and returns whether its result stands. Otherwise
  /// its writes must be undone, and [#prepareRerun] must follow.
  ///
  /// @param hasFailed whether the run has ended in an error, so that no commit validates its reads
  public boolean acquire(boolean hasFailed) {
    if (!footprint.changedRows.isEmpty()) {
      requireLocking();
    }
    footprint.conceal();
    var keys = new TreeSet<>(footprint.selectedRows);
    if (isolation.locksWrites()) {
      claims.needExclusively(footprint.changedRows);
      keys.addAll(footprint.changedRows);
      keys.addAll(insertsToLock());
      claims.await(
          keys,
          footprint.selectedRows,
          footprint.selectedRows.isEmpty() ? isolation.writeTerms() : Turns.Terms.FIRM,
          isolation.lockTimeout());
    }
    needed = keys;
    if (hasLockedChangedRows()) {
      return false;
    }
    if (isolation.isReadCommitted()
        && !(validation.isFresh(footprint, needed, hasFailed)
            && (readsSnapshots || validation.isConsistent(footprint)))) {
      readsSnapshots = true;
      mustDiscardReads = true;
      return false;
    }
    if (!scope.settle()) {
      return false;
    }
    if (hasSelection && scope.query(StatementReads::isBehindLocks)) {
      throw SqlState.SERIALIZATION_FAILURE.error(
          "could not serialize access due to concurrent update: a locked row has changed, and so has a row that the transaction read before; retry the transaction, and lock rows before reading others");
    }
    return true;
  }

  /// By default a new key is worth no request of its own, unless its read has found it locked.
  private List<Key> insertsToLock() {
    List<Key> inserted = footprint.inserted();
    return isolation.isFirm() && inserted.size() <= LOCKED_INSERTS_MAX
        ? inserted
        : inserted.stream().filter(key -> claims.isBusy(key) || claims.isSettled(key)).toList();
  }

  /// Discards the statement's reads of rows, if they are outdated.
  public void prepareRerun() {
    if (mustDiscardReads) {
      mustDiscardReads = false;
      scope.restart(Validation::isOfTable);
      if (!outdated.isEmpty()) {
        scope.requireRereadable(outdated);
      }
      scope.run(readsSnapshots ? StatementReads::readNewSnapshot : StatementReads::readAtLeaders);
    }
  }

  /// Returns an action that discards the reads of a statement which has been abandoned, because its
  /// scan would make the transaction conflict with every writer.
  public Runnable abandonment() {
    return () -> scope.restart(Validation::isOfTable);
  }

  /// Keeps the locks that the last run needs, and makes the commit enforce them.
  public void succeed() {
    validation.finish(footprint, needed);
    hasSucceeded = true;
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
      later.skipValidation(Validation::isOfRows, List.of(), List.of());
    };
  }

  /// Releases the locks that the statement does not need. After a failure it needs none.
  @Override
  public void close() {
    claims.release(key -> !hasSucceeded || !needed.contains(key));
    scope.run(StatementReads::end);
    if (!hasSucceeded) {
      scope.run(StatementReads::dropMarks);
      if (isolation.isReadCommitted()) {
        scope.skipValidation(Validation::isOfRows, List.of(), List.of());
      }
    }
  }
}

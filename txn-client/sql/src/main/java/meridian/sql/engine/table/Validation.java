package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.client.StatementScope;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.txn.StatementReads;

/// Decides which reads of one statement must be proved current at once, and which the commit
/// validates. Below READ COMMITTED's exemptions, the commit validates all of them.
final class Validation {
  /// A statement that writes more keys has its ranges validated, which is cheaper than each key.
  private static final int SINGLY_VALIDATED_MAX = 20_000;

  private final StatementScope scope;
  private final Isolation isolation;

  /// The tables that volatile functions and triggers have read in any run.
  private final Set<Long> readByNested = new TreeSet<>();

  /// The row locks that are known to precede those reads.
  private Set<Key> precedingRows = Set.of();

  /// Counts the session's advisory locks.
  private final IntSupplier advisoryLocks;

  /// How many of them are known to precede those reads.
  private int precedingAdvisoryLocks;

  Validation(StatementScope scope, Isolation isolation, IntSupplier advisoryLocks) {
    this.advisoryLocks = advisoryLocks;
    this.precedingAdvisoryLocks = advisoryLocks.getAsInt();
    this.scope = scope;
    this.isolation = isolation;
  }

  /// Whether the statement has missed no acknowledged commit (rule L18). Only the commit confirms
  /// the checks of constraints, and the locked rows of a statement that is a whole transaction.
  boolean isFresh(Footprint run, Set<Key> locked, boolean hasFailed) {
    orderNestedReads(run);
    if (hasFailed || isPlainQuery(run, locked)) {
      return scope.isFresh(Validation::isOfTable, List.of(), _ -> true, SqlKeyLayout::wholeIndex);
    }
    if (validatesAllReads(run, locked)) {
      return isolation.isWholeTransaction()
          || scope.isFresh(
              Validation::isOfRows, List.of(KeyRange.ALL), _ -> true, SqlKeyLayout::wholeIndex);
    }
    List<KeyRange> validated = keptRanges(run, locked);
    run.checkedKeys.forEach(key -> validated.add(KeyRange.point(key)));
    run.checkedGaps.values().forEach(validated::addAll);
    var shown = new TreeSet<Key>();
    if (!isolation.isWholeTransaction()) {
      shown.addAll(locked);
      run.inserted().forEach(shown::remove);
      shown.addAll(run.changedRows);
    }
    return scope.isFresh(
        Validation::isOfRows,
        validated,
        range ->
            Optional.ofNullable(shown.ceiling(range.start())).filter(range::contains).isPresent(),
        SqlKeyLayout::wholeIndex);
  }

  /// Makes the reads of volatile functions and triggers follow the statement's locks (rule L23).
  /// They were made before the locks were taken, so they must be proved again, and the marks must
  /// protect them from now on.
  private void orderNestedReads(Footprint run) {
    boolean hasNewTables = readByNested.addAll(run.readByNested);
    if (readByNested.isEmpty()) {
      return;
    }
    var rows = new TreeSet<>(run.selectedRows);
    rows.addAll(run.changedRows);
    run.inserted().forEach(rows::remove); // Each run may generate other keys.
    int advisory = advisoryLocks.getAsInt();
    boolean hasNewLocks = !rows.equals(precedingRows) || advisory != precedingAdvisoryLocks;
    if (hasNewLocks) {
      precedingRows = rows;
      precedingAdvisoryLocks = advisory;
      scope.run(StatementReads::dropMarks);
      mark(rows, run);
    }
    if (hasNewLocks || (hasNewTables && (!rows.isEmpty() || advisory > 0))) {
      scope.run(reads -> reads.doubt(range -> isOfRows(range, readByNested::contains)));
    }
  }

  /// Whether the reads are from one point in time, as far as they must be.
  boolean isConsistent(Footprint run) {
    return !run.hasPlainReads
        || scope.isConsistent(range -> isOfTable(range, table -> !run.isOnlySkipped(table)));
  }

  /// Makes the commit enforce the locks of the final run, and exempts the reads that its level
  /// allows.
  void finish(Footprint run, Set<Key> locked) {
    boolean isPlainQuery = isPlainQuery(run, locked);
    if (!isPlainQuery || !run.changedRows.isEmpty()) {
      markRows(run, locked);
    }
    if (!run.selectedRows.isEmpty()) {
      scope.run(reads -> reads.markRequested(run.selectedRows));
    }
    if (validatesAllReads(run, locked)) {
      return;
    }
    if (isolation.isReadCommitted() && isPlainQuery) {
      // Forget the stamps too, so that the next statement notices a schema change.
      scope.skipValidation(Validation::isOfTable, List.of(), List.of());
    } else if (isolation.isReadCommitted()) {
      exempt(run, locked, _ -> true);
    } else if (!isolation.validatesSkippedRows() && !run.skippedTables.isEmpty()) {
      // A change of a row that no locking query has selected comes from a scan of its own.
      Set<Long> tables = new TreeSet<>(run.skippedTables);
      tables.removeAll(run.queriedTables);
      run.changedRows.stream()
          .filter(key -> !run.selectedRows.contains(key))
          .forEach(key -> SqlKeyLayout.tableOf(key).ifPresent(tables::remove));
      exempt(run, locked, tables::contains);
    }
  }

  /// A serializable transaction needs no protection itself, but a READ COMMITTED holder of a lock
  /// must notice its commit (rule L17).
  private void markRows(Footprint run, Set<Key> locked) {
    List<Key> unwritten = locked.stream().filter(row -> !run.written.contains(row)).toList();
    mark(unwritten, run);
    if (isolation.isReadCommitted() && !isolation.isWholeTransaction()) {
      mark(run.changedRows, run);
      // An explicit lock may also protect what the application reads through other connections.
      if (!unwritten.isEmpty()) {
        scope.readMarks();
      }
    }
  }

  private void mark(Collection<Key> rows, Footprint run) {
    if (!rows.isEmpty()) {
      UnaryOperator<Key> group =
          row -> beside(row, SqlKeyLayout.lockMarks(SqlKeyLayout.tableOf(row).orElseThrow()));
      Predicate<Key> isShared =
          row -> run.sharedRows.contains(row) && !run.changedRows.contains(row);
      scope.run(
          reads -> {
            reads.mark(rows.stream().filter(isShared.negate()).toList(), group, false);
            reads.mark(rows.stream().filter(isShared).toList(), group, true);
          });
    }
  }

  private void exempt(Footprint run, Set<Key> locked, Predicate<Long> tables) {
    if (!run.checkedGaps.isEmpty()) {
      scope.run(reads -> reads.checkGaps(run.checkedGaps));
    }
    scope.skipValidation(
        range -> isOfRows(range, tables), keptRanges(run, locked), run.checkedKeys);
  }

  /// Returns the reads that the statement's writes and locks depend on.
  private static List<KeyRange> keptRanges(Footprint run, Set<Key> locked) {
    var kept = new ArrayList<>(run.checkedRanges);
    Stream.concat(run.written.stream(), locked.stream()).map(KeyRange::point).forEach(kept::add);
    return kept;
  }

  private static boolean isPlainQuery(Footprint run, Set<Key> locked) {
    return run.written.isEmpty() && locked.isEmpty() && !run.hasChecks();
  }

  private static boolean validatesAllReads(Footprint run, Set<Key> locked) {
    return run.written.size() + locked.size() > SINGLY_VALIDATED_MAX;
  }

  static boolean isOfTable(KeyRange range) {
    return isOfTable(range, _ -> true);
  }

  private static boolean isOfTable(KeyRange range, Predicate<Long> tables) {
    return SqlKeyLayout.tableOf(range.start()).filter(tables).isPresent();
  }

  /// Whether a range holds rows or index entries, as opposed to stamps and definitions.
  static boolean isOfRows(KeyRange range) {
    return isOfRows(range, _ -> true);
  }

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
}

package meridian.sql.h2;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.h2.lock.RowSelection;
import meridian.sql.h2.lock.ViewRows;

/// What one run of a statement has written or selected for update, and which reads that depends on.
final class RunFootprint {
  /// The tables whose rows the run may change or lock, each with the key prefix of its rows.
  final Map<Long, Key> targets = new TreeMap<>();

  /// The tables that a cascade changes. It depends on the values of their rows, not only on their
  /// existence.
  private final Set<Long> cascadeTargets = new TreeSet<>();

  final Set<Key> changedRows = new LinkedHashSet<>();
  final Set<Key> written = new LinkedHashSet<>();

  /// The primary and unique keys that were checked for a duplicate.
  final Set<Key> uniqueKeys = new LinkedHashSet<>();

  /// The single keys that foreign key checks have looked for.
  final Set<Key> checkedKeys = new LinkedHashSet<>();

  /// The ranges that constraint checks and index maintenance rely on.
  final List<KeyRange> checkedRanges = new ArrayList<>();

  /// The checks that have left those two for [SearchBounds], by the gap that conceals them.
  final Map<KeyRange, List<KeyRange>> checkedGaps = new LinkedHashMap<>();

  final List<RowSelection> selections = new ArrayList<>();

  /// The rows behind the views of locking queries.
  final List<ViewRows> viewRows = new ArrayList<>();

  /// The tables that were read with SKIP LOCKED.
  private final Set<Long> skippedTables = new TreeSet<>();

  /// For each table, how many executions of queries have read it without SKIP LOCKED.
  private final Map<Long, Integer> otherQueries = new TreeMap<>();

  /// Whether the run depends on reads that are not listed here.
  boolean isIncomplete;

  /// Whether the run has read rows for another purpose than a constraint check.
  boolean hasPlainReads;

  /// The number of nested constraint checks that are running.
  int checkDepth;

  /// The number of statements of volatile functions and triggers that are running.
  int volatileDepth;

  /// The tables that such statements have read. In PostgreSQL, each has a snapshot of its own.
  final Set<Long> readByVolatile = new TreeSet<>();

  /// The replicated tables that the run has read in another copy than the primary one.
  final Set<Long> replicasRead = new TreeSet<>();

  /// The tables of which an earlier run has shown that the statement may lock rows.
  final Set<Long> knownTargets = new TreeSet<>();

  boolean mayReadReplica(long table) {
    if (targets.containsKey(table) || knownTargets.contains(table)) {
      return false;
    }
    replicasRead.add(table);
    return true;
  }

  void addTarget(KvTable table) {
    if (checkDepth > 0) {
      cascadeTargets.add(table.layout().number());
    }
    targets.computeIfAbsent(table.layout().number(), number -> Key.wrap(table.scan().prefix()));
  }

  /// Counts an execution of any query that reads a table.
  void addQuery(KvTable table) {
    if (checkDepth == 0) {
      otherQueries.merge(table.layout().number(), 1, Integer::sum);
    }
  }

  /// Records that one of the executions that [#addQuery] counts has SKIP LOCKED.
  void addSkippingQuery(KvTable table) {
    skippedTables.add(table.layout().number());
    otherQueries.merge(table.layout().number(), -1, Integer::sum);
  }

  /// Whether all queries of a table have SKIP LOCKED, and so expect no consistent view of it.
  boolean isOnlySkipped(long table) {
    return skippedTables.contains(table) && otherQueries.getOrDefault(table, 0) <= 0;
  }

  void read(KeyRange range) {
    hasPlainReads |= checkDepth == 0;
    if (volatileDepth > 0 && checkDepth == 0) {
      SqlKeyLayout.tableOf(range.start()).ifPresent(readByVolatile::add);
    }
    if (checkDepth > 0
        && range.isPoint()
        && SqlKeyLayout.tableOf(range.start()).filter(cascadeTargets::contains).isEmpty()) {
      checkedKeys.add(range.start());
    } else if (checkDepth > 0) {
      checkedRanges.add(range);
    }
  }

  /// Whether a key that is about to be read will probably need a lock.
  boolean mayLock(Key key) {
    return uniqueKeys.contains(key)
        || (!checkedKeys.contains(key) && Loops.anyValue(targets, key::startsWith));
  }

  /// Whether the run has changed, selected for update, or tried to change an existing row.
  boolean needsLocks() {
    return !changedRows.isEmpty() || !selections.isEmpty() || !viewRows.isEmpty();
  }

  /// Whether the run has checked a constraint. The check of a deferred one may write nothing.
  boolean hasChecks() {
    return !checkedKeys.isEmpty() || !checkedRanges.isEmpty() || !checkedGaps.isEmpty();
  }

  List<Key> inserted() {
    return uniqueKeys.stream().filter(written::contains).toList();
  }
}

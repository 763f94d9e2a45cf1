package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.sql.catalog.SqlKeyLayout;

/// What one run of a statement has written or selected for update, and which reads that depends on.
final class Footprint {
  /// The prefixes of the rows of the tables that the run may change or lock.
  final Set<Key> targets = new HashSet<>();

  /// The existing rows that it has changed, or must lock as if it had.
  final Set<Key> changedRows = new LinkedHashSet<>();

  /// The rows that a query has selected for update.
  final Set<Key> selectedRows = new LinkedHashSet<>();

  /// Those of them whose locks need not be exclusive.
  final Set<Key> sharedRows = new HashSet<>();

  /// The keys that it has written, except in blocks that it has rolled back.
  final Set<Key> written;

  /// The primary and unique keys that were checked for a duplicate.
  final Set<Key> uniqueKeys = new LinkedHashSet<>();

  /// The single keys whose existence or absence a constraint relies on.
  final Set<Key> checkedKeys = new LinkedHashSet<>();

  /// The ranges that constraints and the upkeep of indexes rely on.
  final Set<KeyRange> checkedRanges = new LinkedHashSet<>();

  /// The checks that [#conceal] has taken from those two, by the gap that was read in their place.
  final Map<KeyRange, List<KeyRange>> checkedGaps = new LinkedHashMap<>();

  /// The tables that were read with SKIP LOCKED, and those that a query has read without it.
  final Set<Long> skippedTables = new TreeSet<>();

  final Set<Long> queriedTables = new TreeSet<>();

  /// The tables that volatile functions and triggers have read.
  final Set<Long> readByNested = new TreeSet<>();

  /// Whether the run has read rows for another purpose than a constraint.
  boolean hasPlainReads;

  boolean readsCatalog;

  private final UnaryOperator<KeyRange> gapOf;

  Footprint(Set<Key> written, UnaryOperator<KeyRange> gapOf) {
    this.written = written;
    this.gapOf = gapOf;
  }

  void addRead(KeyRange range, Storage.Purpose purpose) {
    switch (purpose) {
      case QUERY -> hasPlainReads = true;
      case NESTED -> {
        hasPlainReads = true;
        SqlKeyLayout.tableOf(range.start()).ifPresent(readByNested::add);
      }
      case EXISTENCE, CONTENTS -> {
        if (purpose == Storage.Purpose.EXISTENCE && range.isPoint()) {
          checkedKeys.add(range.start());
        } else {
          checkedRanges.add(range);
        }
      }
      case AHEAD -> {}
    }
  }

  /// Replaces checks by their gaps, because READ COMMITTED validates exactly these ranges.
  void conceal() {
    checkedKeys.removeIf(key -> movesToGap(KeyRange.point(key)));
    checkedRanges.removeIf(this::movesToGap);
  }

  private boolean movesToGap(KeyRange check) {
    KeyRange gap = gapOf.apply(check);
    return !gap.equals(check)
        && checkedGaps.computeIfAbsent(gap, _ -> new ArrayList<>()).add(check);
  }

  /// Whether a key that is about to be read will probably need a lock.
  boolean mayLock(Key key) {
    return uniqueKeys.contains(key)
        || (!checkedKeys.contains(key) && targets.stream().anyMatch(key::startsWith));
  }

  /// Whether all queries of a table have SKIP LOCKED, and so expect no consistent view of it.
  boolean isOnlySkipped(long table) {
    return skippedTables.contains(table) && !queriedTables.contains(table);
  }

  /// Whether the run has checked a constraint. The check of a deferred one may write nothing.
  boolean hasChecks() {
    return !checkedKeys.isEmpty() || !checkedRanges.isEmpty() || !checkedGaps.isEmpty();
  }

  List<Key> inserted() {
    return uniqueKeys.stream().filter(written::contains).toList();
  }
}

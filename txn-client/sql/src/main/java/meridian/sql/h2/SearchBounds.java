package meridian.sql.h2;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Limits;
import meridian.model.Loops;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.txn.Entry;

/// Keeps the values that one statement searches for out of other tablespaces' logs (rule C30).
///
/// A shard logs the bounds of the ranges that a commit validates. If these may be values of another
/// tablespace, the statement reads the whole gap between the stored keys around them instead. Those
/// keys may be stale, so a read that nothing validates or logs can find them.
public final class SearchBounds {
  /// Each search takes up to two ranges of a request.
  private static final int SEARCHES_PER_REQUEST = Limits.PAGE_ROWS_MAX / 2;

  private final Database kv;

  /// The tablespaces whose values the statement may have.
  private final Set<Long> sources = new HashSet<>();

  /// The searches to conceal, each with its gap once that is known.
  private final Map<KeyRange, Optional<KeyRange>> gaps = new HashMap<>();

  public SearchBounds(Database kv) {
    this.kv = kv;
  }

  void addSource(long tablespace) {
    sources.add(tablespace);
  }

  void addSearch(KeyRange range) {
    if (!sources.isEmpty()
        && !range.isEmpty()
        && !sources.equals(Set.of(SqlKeyLayout.tablespaceOf(range.start())))
        && !range.equals(SqlKeyLayout.wholeIndex(range))) {
      gaps.putIfAbsent(range, Optional.empty());
    }
  }

  /// Reads ranges into a transaction, or else their gaps.
  void read(ReadTransaction tx, List<Wanted> wanted) {
    if (gaps.isEmpty()) {
      tx.readAhead(wanted);
      return;
    }
    findGaps(Loops.map(wanted, Wanted::range));
    // Rows that have appeared in a gap can use up the limit before the search's own range begins.
    for (List<Wanted> left = wanted; !left.isEmpty(); ) {
      tx.readAhead(
          Loops.map(left, one -> new Wanted(gap(one.range()), one.limit(), one.reverse())));
      left =
          left.stream()
              .filter(one -> !tx.known(one).isWhole() && tx.known(one).rows().isEmpty())
              .map(one -> new Wanted(one.range(), 2 * one.limit(), one.reverse()))
              .toList();
    }
  }

  /// Replaces the checks of a run by their gaps. READ COMMITTED validates exactly these ranges.
  void conceal(RunFootprint footprint) {
    if (gaps.isEmpty()) {
      return;
    }
    List<KeyRange> points = footprint.checkedKeys.stream().map(KeyRange::point).toList();
    findGaps(points);
    findGaps(footprint.checkedRanges);
    footprint.checkedKeys.removeIf(key -> movesToGap(KeyRange.point(key), footprint));
    footprint.checkedRanges.removeIf(range -> movesToGap(range, footprint));
  }

  private boolean movesToGap(KeyRange check, RunFootprint footprint) {
    KeyRange gap = gap(check);
    return !gap.equals(check)
        && footprint.checkedGaps.computeIfAbsent(gap, any -> new ArrayList<>()).add(check);
  }

  private KeyRange gap(KeyRange range) {
    return gaps.getOrDefault(range, Optional.of(range)).orElseThrow();
  }

  private void findGaps(List<KeyRange> ranges) {
    List<KeyRange> unknown =
        ranges.stream().filter(one -> Optional.empty().equals(gaps.get(one))).distinct().toList();
    for (int from = 0; from < unknown.size(); from += SEARCHES_PER_REQUEST) {
      List<KeyRange> some =
          unknown.subList(from, Math.min(unknown.size(), from + SEARCHES_PER_REQUEST));
      List<KeyRange> found =
          kv.reading(
              ReadOptions.NEAREST,
              tx -> {
                var probes = new ArrayList<Wanted>();
                some.forEach(one -> probes.addAll(List.of(below(one), above(one))));
                tx.readAhead(probes);
                return Loops.map(some, one -> gapAround(tx, one));
              });
      for (int i = 0; i < some.size(); i++) {
        gaps.put(some.get(i), Optional.of(found.get(i)));
      }
    }
  }

  private static KeyRange gapAround(ReadTransaction tx, KeyRange range) {
    KeyRange index = SqlKeyLayout.wholeIndex(range);
    Optional<Key> next = first(tx, above(range));
    return range.isPoint() && next.equals(Optional.of(range.start()))
        ? range
        : new KeyRange(
            first(tx, below(range)).map(Key::next).orElse(index.start()), next.or(index::end));
  }

  private static Optional<Key> first(ReadTransaction tx, Wanted probe) {
    return tx.known(probe).rows().stream().findFirst().map(Entry::key);
  }

  private static Wanted below(KeyRange range) {
    return new Wanted(KeyRange.of(SqlKeyLayout.wholeIndex(range).start(), range.start()), 1, true);
  }

  /// The probe of a single key includes it: one that is stored there needs no concealment.
  private static Wanted above(KeyRange range) {
    Key start = range.isPoint() ? range.start() : range.end().orElseThrow();
    return new Wanted(new KeyRange(start, SqlKeyLayout.wholeIndex(range).end()), 1, false);
  }
}

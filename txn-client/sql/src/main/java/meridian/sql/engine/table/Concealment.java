package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.client.Database;
import meridian.client.ReadOptions;
import meridian.client.ReadTransaction;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.engine.tree.Relation;
import meridian.txn.Entry;

/// Keeps the values that a statement searches for out of other tablespaces' logs (rule C30).
///
/// A shard logs the bounds of the ranges that a commit validates. If these may be values of another
/// tablespace, the statement reads the whole gap between the stored keys around them instead. Those
/// keys may be stale, so a read that nothing validates or logs can find them.
final class Concealment {
  private final Database kv;

  /// The tablespaces whose values the statement may have.
  private final Set<Long> sources = new HashSet<>();

  private final Map<KeyRange, KeyRange> gaps = new HashMap<>();

  Concealment(Database kv) {
    this.kv = kv;
  }

  void addSource(long tablespace) {
    if (tablespace != Placement.DEFAULT_TABLESPACE) {
      sources.add(tablespace);
    }
  }

  boolean hasSources() {
    return !sources.isEmpty();
  }

  /// Reads searches into a transaction, or else their gaps.
  ///
  /// @param plain further ranges for the same request, whose bounds reveal nothing
  void read(ReadTransaction tx, List<Wanted> searches, List<Wanted> plain) {
    if (sources.isEmpty()) {
      tx.readAhead(Relation.concat(plain, searches));
      return;
    }
    findGaps(searches.stream().map(Wanted::range).filter(this::isRevealing).distinct().toList());
    var request = new ArrayList<>(plain);
    List<Wanted> left = searches;
    do {
      left.forEach(one -> request.add(new Wanted(gap(one.range()), one.limit(), one.reverse())));
      tx.readAhead(request);
      request.clear();
      // Rows that have appeared in a gap can use up the limit before the search's range begins.
      left =
          left.stream()
              .filter(one -> gaps.containsKey(one.range()))
              .filter(one -> !tx.known(one).isWhole() && tx.known(one).rows().isEmpty())
              .map(one -> new Wanted(one.range(), 2 * one.limit(), one.reverse()))
              .toList();
    } while (!left.isEmpty());
  }

  /// Frees the memory of the gaps, in a run that takes no locks and so never asks for them.
  void forgetGaps() {
    gaps.clear();
  }

  /// Returns the range that has been read in place of a search.
  KeyRange gap(KeyRange search) {
    return gaps.getOrDefault(search, search);
  }

  private boolean isRevealing(KeyRange search) {
    return !sources.isEmpty()
        && !gaps.containsKey(search)
        && !sources.equals(Set.of(SqlKeyLayout.tablespaceOf(search.start())))
        && !search.equals(SqlKeyLayout.wholeIndex(search));
  }

  private void findGaps(List<KeyRange> searches) {
    if (!searches.isEmpty()) {
      gaps.putAll(
          kv.<Map<KeyRange, KeyRange>>reading(
              ReadOptions.NEAREST,
              tx -> {
                tx.readAhead(
                    searches.stream().flatMap(one -> Stream.of(below(one), above(one))).toList());
                return searches.stream()
                    .collect(Collectors.toMap(one -> one, one -> gapAround(tx, one)));
              }));
    }
  }

  private static KeyRange gapAround(ReadTransaction tx, KeyRange search) {
    KeyRange index = SqlKeyLayout.wholeIndex(search);
    Optional<Key> next = first(tx, above(search));
    return search.isPoint() && next.equals(Optional.of(search.start()))
        ? search
        : new KeyRange(
            first(tx, below(search)).map(Key::next).orElse(index.start()), next.or(index::end));
  }

  private static Optional<Key> first(ReadTransaction tx, Wanted probe) {
    return tx.known(probe).rows().stream().findFirst().map(Entry::key);
  }

  private static Wanted below(KeyRange search) {
    Key start = SqlKeyLayout.wholeIndex(search).start();
    return new Wanted(KeyRange.of(start, search.start()), 1, true);
  }

  /// The probe of a single key includes it: one that is stored there needs no concealment.
  private static Wanted above(KeyRange search) {
    Key start = search.isPoint() ? search.start() : search.end().orElseThrow();
    return new Wanted(new KeyRange(start, SqlKeyLayout.wholeIndex(search).end()), 1, false);
  }
}

package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import meridian.client.Known;
import meridian.client.PermanentException;
import meridian.client.ReadTransaction;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.Limits;
import meridian.model.Value;
import meridian.sql.engine.tree.Relation;
import meridian.txn.Entry;

/// Sends the reads of one run of a statement. The stamps of its tables travel with the next
/// request, so that checking them costs no round trip.
final class Requests {
  /// Lends the transaction in which a batch is read.
  interface Source {
    List<Known> with(Function<ReadTransaction, List<Known>> reader);
  }

  /// How many rows of any size one transaction can read.
  private static final int LARGE_ROWS_MAX = Limits.TXN_READ_BYTES_MAX / Limits.VALUE_BYTES_MAX / 2;

  private final Source source;
  private final Cost cost;
  private final boolean isUnlimited;
  private final Optional<Concealment> concealment;
  private final Map<Key, Long> unchecked = LinkedHashMap.newLinkedHashMap(2);
  private final Set<Key> expected = HashSet.newHashSet(2);
  private final List<Wanted> passengers = new ArrayList<>();

  private final Set<Wanted> missed = new LinkedHashSet<>();
  private long misses;

  /// Whether a batch has exceeded what one operation can read.
  private boolean hasLargeRows;

  /// @param concealment empty for a snapshot, whose reads no log records
  /// @param isUnlimited whether earlier reads leave memory, so that a batch can be read in parts
  Requests(Source source, Optional<Concealment> concealment, Cost cost, boolean isUnlimited) {
    this.isUnlimited = isUnlimited;
    this.source = source;
    this.concealment = concealment;
    this.cost = cost;
  }

  Optional<Concealment> concealment() {
    return concealment;
  }

  Cost cost() {
    return cost;
  }

  /// Reads a key outside all tables, which needs no concealment.
  Optional<Value> get(Key key) {
    Wanted wanted = Wanted.key(key);
    List<Known> found =
        source.with(
            tx -> {
              tx.readAhead(List.of(wanted));
              return List.of(tx.known(wanted));
            });
    return found.getFirst().rows().stream().findFirst().map(Entry::value);
  }

  void expect(Key stampKey, long stamp) {
    if (expected.add(stampKey)) {
      unchecked.put(stampKey, stamp);
    }
  }

  void forgetStamps() {
    unchecked.clear();
    expected.clear();
  }

  /// Adds a key to the next request.
  void prefetch(Key key) {
    if (expected.add(key)) {
      passengers.add(Wanted.key(key));
    }
  }

  /// Returns the pages that the transaction has read. Any other is empty, and is noted as missed.
  List<Known> peek(List<Wanted> searches) {
    return source.with(tx -> searches.stream().map(search -> peek(tx, search)).toList());
  }

  private Known peek(ReadTransaction tx, Wanted search) {
    Known page = tx.known(search);
    if (page.isWhole()) {
      return page;
    }
    missed.add(search);
    misses++;
    return new Known(List.of(), true);
  }

  long misses() {
    return misses;
  }

  void readMissed() {
    List<Wanted> searches = List.copyOf(missed);
    missed.clear();
    var _ = read(searches);
  }

  /// Returns the first page of each range, in one round of requests at most.
  ///
  /// @throws Rerun if a stamp is not the expected one
  List<Known> read(List<Wanted> searches) {
    if (searches.isEmpty() && unchecked.isEmpty()) {
      return List.of();
    }
    if (isUnlimited) {
      concealment.ifPresent(Concealment::forgetGaps);
    }
    try {
      return hasLargeRows ? readInParts(searches) : source.with(tx -> read(tx, searches));
    } catch (PermanentException refused) {
      if (!isUnlimited || hasLargeRows || !refused.isTransactionTooLarge()) {
        throw refused;
      }
      hasLargeRows = true;
      return read(searches);
    }
  }

  /// Reads in as many operations as the largest rows need.
  private List<Known> readInParts(List<Wanted> searches) {
    var pages = new ArrayList<Known>();
    do {
      List<Wanted> part =
          searches.subList(pages.size(), Math.min(searches.size(), pages.size() + LARGE_ROWS_MAX));
      int limit = LARGE_ROWS_MAX / Math.max(1, part.size());
      List<Wanted> limited =
          part.stream()
              .map(
                  one ->
                      one.range().isPoint() || (one.limit() > 0 && one.limit() <= limit)
                          ? one
                          : new Wanted(one.range(), limit, one.reverse()))
              .toList();
      List<Known> found = source.with(tx -> read(tx, limited));
      for (int i = 0; i < found.size(); i++) {
        Known page = found.get(i);
        boolean isCut = !limited.get(i).equals(part.get(i)) && page.rows().size() >= limit;
        pages.add(isCut ? new Known(page.rows(), false) : page);
      }
    } while (pages.size() < searches.size());
    return pages;
  }

  private List<Known> read(ReadTransaction tx, List<Wanted> searches) {
    var pages = new ArrayList<Known>(searches.size());
    var missing = new ArrayList<Wanted>();
    for (Wanted search : searches) {
      pages.add(tx.known(search));
      if (!pages.getLast().isWhole()) {
        missing.add(search);
      }
    }
    var plain = new ArrayList<Wanted>();
    for (Key stampKey : unchecked.keySet()) {
      Wanted stamp = Wanted.key(stampKey);
      if (!tx.known(stamp).isWhole()) {
        plain.add(stamp);
      }
    }
    if (!missing.isEmpty() || !plain.isEmpty()) {
      plain.addAll(passengers);
      passengers.clear();
      concealment.ifPresentOrElse(
          gaps -> gaps.read(tx, missing, plain),
          () -> tx.readAhead(Relation.concat(plain, missing)));
      var fetched = new ArrayList<Known>(missing.size());
      for (int i = 0; i < pages.size(); i++) {
        if (!pages.get(i).isWhole()) {
          pages.set(i, tx.known(searches.get(i)));
          fetched.add(pages.get(i));
        }
      }
      cost.count(fetched);
    }
    checkStamps(tx);
    return pages;
  }

  private void checkStamps(ReadTransaction tx) {
    unchecked.forEach(
        (key, stamp) -> {
          if (!tx.get(key).equals(Optional.of(Value.number(stamp)))) {
            throw new Rerun(Rerun.Cause.DEFINITION_CHANGED);
          }
        });
    unchecked.clear();
  }
}

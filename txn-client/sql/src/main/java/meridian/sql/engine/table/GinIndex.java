package meridian.sql.engine.table;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import meridian.client.Wanted;
import meridian.model.Key;
import meridian.model.KeyRange;
import meridian.model.Value;
import meridian.sql.catalog.SqlKeyLayout;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.functions.GinTerms;
import meridian.txn.Entry;

/// The entries of a `gin` index: one for each of a row's [terms][GinTerms], followed by the row's
/// key.
record GinIndex(KeyValueTable table, StoredIndex index, Frame frame) {
  /// How many terms are compared before a search, and how many entries of each are read for that.
  private static final int PROBED_TERMS_MAX = 16;

  private static final int PROBED_ENTRIES = 32;

  /// What is known of how many rows have a term.
  ///
  /// @param last the row of the last entry that was read. The later it is, the rarer the term.
  private record Frequency(int entries, Value last) {
    static final Frequency UNKNOWN = new Frequency(PROBED_ENTRIES - 1, Value.EMPTY);
    static final Comparator<Frequency> ORDER =
        Comparator.comparingInt(Frequency::entries)
            .thenComparing(
                Frequency::last,
                (a, b) -> Arrays.compareUnsigned(b.unsafeBytes(), a.unsafeBytes()));
  }

  SortedSet<Key> entries(StoredRow row) {
    var keys = new TreeSet<Key>();
    terms(row).forEach(term -> keys.add(entry(term, row)));
    return keys;
  }

  private Key entry(long term, StoredRow row) {
    TupleWriter out =
        new TupleWriter()
            .raw(index.prefix().unsafeBytes())
            .bytes(GinTerms.encoded(term))
            .raw(row.suffix().unsafeBytes());
    return table.locate(index, Key.wrap(out.toBytes()), row.suffix());
  }

  private boolean isListed(StoredRow row) {
    return table
        .rules()
        .keys(index)
        .condition()
        .map(one -> one.holds(row.values(), frame))
        .orElse(true);
  }

  private LongStream terms(StoredRow row) {
    return isListed(row)
            && table.rules().keys(index).values()[0].evaluate(row.values(), frame)
                instanceof byte[] set
        ? LongStream.of(GinTerms.decoded(set))
        : LongStream.empty();
  }

  /// Reads once each row that may have all terms of one of some sets.
  ///
  /// @param ranges each has such a set as its prefix
  RowCursor open(TableReader reader, KeyValueTable.Path path, List<Table.Range> ranges) {
    List<long[]> sets =
        ranges.stream()
            .map(range -> GinTerms.decoded((byte[]) requireNonNull(range.prefix().getFirst())))
            .toList();
    if (sets.stream().anyMatch(set -> set.length == 0)) {
      // A search such as `@> '{}'` requires no term.
      return reader
          .open(table.path(table.indexes().getFirst()), List.of(Table.Range.ALL), false)
          .keeping((_, row) -> isListed(row));
    }

    SortedSet<Long> searched = rarest(sets, reader, path);
    boolean mayRepeat = searched.size() > 1;
    searched.add(GinTerms.OVERFLOW);
    RowCursor rows = reader.open(path, searched.stream().map(GinIndex::range).toList(), false);
    return mayRepeat ? rows.keeping((key, row) -> isFirst(key, row, searched)) : rows;
  }

  /// A row counts only under the first searched term that it has, so none has to be remembered.
  private boolean isFirst(Key entry, StoredRow row, Set<Long> searched) {
    return terms(row)
        .filter(searched::contains)
        .limit(1)
        .anyMatch(
            term -> SqlKeyLayout.unplaced(entry(term, row)).equals(SqlKeyLayout.unplaced(entry)));
  }

  private static Table.Range range(long term) {
    return new Table.Range(List.of(GinTerms.encoded(term)), Optional.empty(), Optional.empty());
  }

  /// Chooses one term of each set. Where there is a choice, it costs one round of requests.
  private static SortedSet<Long> rarest(
      List<long[]> sets, TableReader reader, KeyValueTable.Path path) {
    var terms = new ArrayList<Long>();
    var probes = new ArrayList<Wanted>();
    for (long term :
        sets.stream()
            .filter(set -> set.length > 1)
            .flatMapToLong(LongStream::of)
            .distinct()
            .limit(PROBED_TERMS_MAX)
            .toArray()) {
      for (List<KeyRange> ofTablespace : reader.streams(path, List.of(range(term)), false)) {
        terms.add(term);
        probes.add(new Wanted(ofTablespace.getFirst(), PROBED_ENTRIES, false));
      }
    }

    var known = new HashMap<Long, Frequency>();
    List<Storage.Page> pages = probes.isEmpty() ? List.of() : reader.storage().read(probes);
    for (int i = 0; i < pages.size(); i++) {
      List<Entry> found = pages.get(i).entries();
      var frequency =
          new Frequency(found.size(), found.isEmpty() ? Value.EMPTY : found.getLast().value());
      known.merge(terms.get(i), frequency, BinaryOperator.maxBy(Frequency.ORDER));
    }

    Comparator<Long> byFrequency =
        Comparator.comparing(term -> known.getOrDefault(term, Frequency.UNKNOWN), Frequency.ORDER);
    return sets.stream()
        .map(set -> LongStream.of(set).boxed().min(byFrequency).orElseThrow())
        .collect(Collectors.toCollection(TreeSet::new));
  }
}

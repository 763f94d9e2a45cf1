package meridian.sql.h2;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.model.KeyRange;
import meridian.model.Loops;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.codec.TupleWriter;
import meridian.sql.h2.RowConditions.Bound;
import meridian.sql.h2.RowConditions.Relation;
import meridian.sql.h2.internals.SupplierCursor;
import meridian.sql.h2.internals.TransientIndex;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.index.Cursor;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.table.TableFilter;
import org.h2.value.DataType;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.jspecify.annotations.Nullable;

/// Reads a table through a partial or expression index. H2 cannot plan with these, so this class
/// finds the bounds in the statement itself. H2 checks every condition again on each row.
final class ComputedIndexSearch extends TransientIndex {
  private final KvIndex index;
  private final IndexTerms terms;

  /// The equalities on the leading keys, of which at most one has several values.
  private final List<Bound> equalities = new ArrayList<>();

  /// The limits of the next key.
  private final Optional<Bound> lower;

  private final Optional<Bound> upper;

  /// Whether the first key without an equality is read with NULL highest.
  private boolean hasNullsHighest;

  private ComputedIndexSearch(KvIndex index, RowConditions conditions) {
    super(index.getTable(), index.getName());
    this.index = index;
    this.terms = index.terms().orElseThrow();
    List<String> keys = terms.definition().keys().stream().map(IndexExpressions.Term::sql).toList();
    for (String key : keys) {
      Optional<Bound> equality =
          conditions
              .on(key, Relation.EQUAL)
              .or(() -> conditions.on(key, Relation.NOT_DISTINCT))
              .filter(
                  bound ->
                      bound.values().size() == 1
                          || equalities.stream().allMatch(one -> one.values().size() == 1));
      if (equality.isEmpty()) {
        break;
      }
      equalities.add(equality.get());
    }
    Optional<String> next = keys.stream().skip(equalities.size()).findFirst();
    this.lower = next.flatMap(key -> conditions.on(key, Relation.ABOVE));
    this.upper = next.flatMap(key -> conditions.on(key, Relation.BELOW));
  }

  /// Returns the narrowest search that the conditions of a statement allow.
  static Optional<ComputedIndexSearch> of(TableFilter filter, @Nullable Expression where) {
    return all(filter, where)
        .filter(search -> search.selectivity() < 1)
        .min(Comparator.comparingDouble(ComputedIndexSearch::selectivity));
  }

  /// Returns a search of each index that has all the rows that a statement needs.
  static Stream<ComputedIndexSearch> all(TableFilter filter, @Nullable Expression where) {
    if (!(filter.getTable() instanceof KvTable table) || table.indexes().computed().isEmpty()) {
      return Stream.empty();
    }
    // WHERE also sees the NULLs that an outer join supplies for a missing row.
    boolean isOptional = filter.isJoinOuter() || filter.isJoinOuterIndirect();
    var conditions =
        new RowConditions(
            filter,
            Stream.concat(
                Stream.ofNullable(filter.getJoinCondition()),
                Stream.ofNullable(isOptional ? null : where)));
    return table.indexes().computed().stream()
        .filter(
            index ->
                index.isFilled()
                    && index.terms().orElseThrow().definition().hasEntries()
                    && conditions.imply(index.terms().orElseThrow().predicate()))
        .map(index -> new ComputedIndexSearch(index, conditions));
  }

  /// Replaces the full scan of an UPDATE or DELETE, whose condition H2 does not show while it
  /// plans.
  static void apply(Object statement) {
    if (statement instanceof org.h2.command.dml.Update update) {
      replaceScan(update.getTableFilter(), update.getCondition());
    } else if (statement instanceof org.h2.command.dml.Delete delete) {
      replaceScan(delete.getTableFilter(), delete.getCondition());
    }
  }

  private static void replaceScan(TableFilter filter, @Nullable Expression where) {
    if (filter.getIndex() instanceof KvIndex chosen && chosen.getIndexType().isScan()) {
      of(filter, where).ifPresent(search -> filter.setIndex(search, false));
    }
  }

  /// The assumed fraction of the table's rows that it reads. There are no statistics of
  /// expressions.
  double selectivity() {
    if (index.getIndexType().isUnique() && equalities.size() == terms.definition().keys().size()) {
      return 0;
    }
    return Math.pow(0.005, equalities.size())
        * (lower.isPresent() || upper.isPresent() ? 0.25 : 1)
        * (terms.predicate().isPresent() ? 0.5 : 1);
  }

  boolean hasEquality() {
    return !equalities.isEmpty();
  }

  KvIndex index() {
    return index;
  }

  /// Describes the order of the rows that it returns, if it reads a single range.
  Optional<StoredOrder> order() {
    var constants = new ArrayList<Expression>();
    var keys = new ArrayList<StoredOrder.Key>();
    for (int key = 0; key < terms.keys().size(); key++) {
      Expression term = terms.keys().get(key);
      if (key < equalities.size()) {
        List<Expression> values = equalities.get(key).values();
        if (values.size() > 1 || !StoredOrder.selectsOneValue(values.getFirst(), term.getType())) {
          return Optional.empty();
        }
        constants.add(term);
      } else {
        boolean isBounded = key == equalities.size() && (lower.isPresent() || upper.isPresent());
        keys.add(StoredOrder.Key.of(term, isBounded));
      }
    }
    return Optional.of(StoredOrder.of((KvTable) table, constants, keys));
  }

  ComputedIndexSearch withNullsHighest() {
    hasNullsHighest = true;
    return this;
  }

  /// Keeps H2 from applying its own index conditions.
  @Override
  public boolean isFindUsingFullTableScan() {
    return true;
  }

  @Override
  public Cursor find(
      SessionLocal session, @Nullable SearchRow first, @Nullable SearchRow last, boolean reverse) {
    List<KeyRange> ranges = ranges(session).stream().distinct().toList();
    if (!hasNullsHighest || ranges.isEmpty()) {
      return SupplierCursor.concat(Loops.map(ranges, range -> index.scan(range, reverse)));
    }
    Predicate<Row> isNull =
        row -> ValueNull.INSTANCE.equals(terms.keys(row).get(equalities.size()));
    return new NullsHighestScan(index, sharedPrefix(session), isNull)
        .read(ranges.getFirst(), reverse);
  }

  /// Encodes the only value of each equality.
  private Optional<byte[]> sharedPrefix(SessionLocal session) {
    var prefix = new TupleWriter().raw(index.prefix());
    for (int key = 0; key < equalities.size(); key++) {
      Optional<byte[]> element =
          encoded(equalities.get(key).values().getFirst().getValue(session), key);
      if (element.isEmpty()) {
        return Optional.empty();
      }
      prefix.raw(element.get());
    }
    return Optional.of(prefix.toBytes());
  }

  private List<KeyRange> ranges(SessionLocal session) {
    List<byte[]> prefixes = List.of(index.prefix());
    for (int key = 0; key < equalities.size(); key++) {
      var longer = new ArrayList<byte[]>();
      for (Expression sought : equalities.get(key).values()) {
        Value value = sought.getValue(session);
        if (value.getValueType() == Value.NULL
            && equalities.get(key).relation() == Relation.EQUAL) {
          continue;
        }
        Optional<byte[]> element = encoded(value, key);
        if (element.isEmpty()) {
          return prefixes.stream().map(prefix -> KvIndex.between(prefix, prefix)).toList();
        }
        prefixes.forEach(
            prefix -> longer.add(new TupleWriter().raw(prefix).raw(element.get()).toBytes()));
      }
      prefixes = longer;
    }
    return prefixes.stream()
        .flatMap(
            prefix -> {
              byte[] from = limited(prefix, lower);
              byte[] to = limited(prefix, upper);
              return to.length > prefix.length && Arrays.compareUnsigned(from, to) > 0
                  ? Stream.empty()
                  : Stream.of(KvIndex.between(from, to));
            })
        .toList();
  }

  private byte[] limited(byte[] prefix, Optional<Bound> limit) {
    return limit
        .flatMap(
            bound ->
                encoded(bound.values().getFirst().getValue(index.session()), equalities.size()))
        .map(element -> new TupleWriter().raw(prefix).raw(element).toBytes())
        .orElse(prefix);
  }

  /// Encodes a value for a search, unless H2 would compare it in another order than that of the
  /// key.
  private Optional<byte[]> encoded(Value value, int key) {
    int given = value.getValueType();
    int stored = terms.type(key).getValueType();
    var out = new TupleWriter();
    boolean isComparable =
        given == stored || given == Value.NULL || (isExact(given) && isExact(stored));
    return isComparable && RowCodec.writeKey(out, value, terms.type(key), index.session())
        ? Optional.of(out.toBytes())
        : Optional.empty();
  }

  static boolean isExact(int type) {
    return DataType.isNumericType(type) && type != Value.REAL && type != Value.DOUBLE;
  }
}

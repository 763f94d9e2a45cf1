package meridian.sql.engine.schema;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.Partitioning;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.functions.TextHash;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.engine.types.UuidType;
import meridian.sql.syntax.PartitionClause;
import org.jspecify.annotations.Nullable;

/// The bound key of a partitioned table, and the bounds of its partitions.
public final class PartitionBounds {
  /// The seed with which PostgreSQL hashes each value of a key.
  private static final long HASH_SEED = 0x7A5B22367996DCFDL;

  /// A value of a key, or an end of all values.
  private record Point(int infinity, @Nullable Object value) {}

  private final PartitionClause.Strategy strategy;
  private final List<Scalar> terms;
  private final List<RowExpression> compiled;

  /// The partitions by their lower ends, by each of their values, or by modulus and remainder.
  private final NavigableMap<List<Point>, TableDefinition> byPoint = new TreeMap<>(this::compare);

  private final Map<Long, List<Point>> points = new HashMap<>();
  private Optional<TableDefinition> fallback = Optional.empty();

  public PartitionBounds(BoundCatalog catalog, TableDefinition table) {
    TableDescription description = catalog.description(table);
    this.strategy = table.partitioning().key().orElseThrow().strategy();
    this.terms =
        table.partitioning().terms().stream()
            .map(sql -> TableRules.bind(catalog, description, sql, Optional.empty()))
            .toList();
    this.compiled =
        terms.stream()
            .map(term -> new RowExpression(term, description.rowType().fields().orElseThrow()))
            .toList();
    new PartitionTree(catalog.stored()).children(table).forEach(this::add);
  }

  private void add(TableDefinition child) {
    List<Point> all = points(child.partitioning().bound().orElseThrow());
    points.put(child.number(), all);
    if (all.isEmpty()) {
      fallback = Optional.of(child);
      return;
    }
    switch (strategy) {
      case LIST -> all.forEach(point -> byPoint.put(List.of(point), child));
      case RANGE -> byPoint.put(lower(all), child);
      case HASH -> byPoint.put(all, child);
    }
  }

  public static boolean canHash(Type<?> type) {
    return type.base() instanceof IntegerType
        || List.of("text", "varchar", "uuid").contains(type.base().name());
  }

  public List<Scalar> terms() {
    return terms;
  }

  /// Returns the partitions in the order of their bounds, in which PostgreSQL reads them.
  List<TableDefinition> partitions() {
    return Stream.concat(byPoint.values().stream().distinct(), fallback.stream()).toList();
  }

  Optional<TableDefinition> partitionOf(@Nullable Object[] row, Context context) {
    return partitionOf(compiled.stream().map(term -> point(term.evaluate(row, context))).toList());
  }

  private Optional<TableDefinition> partitionOf(List<Point> key) {
    Optional<TableDefinition> found =
        switch (strategy) {
          case LIST -> Optional.ofNullable(byPoint.get(key));
          case RANGE ->
              Optional.ofNullable(byPoint.floorEntry(key))
                  .map(Map.Entry::getValue)
                  .filter(
                      one ->
                          key.stream().allMatch(point -> point.value != null)
                              && compare(key, upper(pointsOf(one))) < 0);
          case HASH -> {
            long hash = hash(key);
            yield byPoint.values().stream()
                .filter(
                    one ->
                        Long.remainderUnsigned(hash, number(pointsOf(one), 0))
                            == number(pointsOf(one), 1))
                .findFirst();
          }
        };
    return found.or(() -> fallback);
  }

  /// Whether a partition can have a row whose first key compares with a value as the operator says.
  boolean mayHold(TableDefinition child, String operator, Object value) {
    Point sought = point(value);
    List<Point> all = pointsOf(child);
    if (operator.equals("=") && terms.size() == 1) {
      return partitionOf(List.of(sought)).filter(one -> one.number() == child.number()).isPresent();
    }
    if (all.isEmpty() || strategy == PartitionClause.Strategy.HASH) {
      return true;
    }
    boolean isList = strategy == PartitionClause.Strategy.LIST;
    boolean reachesDown =
        (isList ? all : List.of(all.getFirst()))
            .stream().anyMatch(low -> compare(0, low, sought) < (operator.equals("<") ? 0 : 1));
    // The upper end of a range belongs to it only if further columns follow.
    boolean isClosed = !operator.equals(">") && (isList || terms.size() > 1);
    boolean reachesUp =
        (isList ? all : List.of(upper(all).getFirst()))
            .stream().anyMatch(high -> compare(0, high, sought) > (isClosed ? -1 : 0));
    return (operator.startsWith(">") || reachesDown) && (operator.startsWith("<") || reachesUp);
  }

  /// Refuses the bound of a new partition if it admits no row, or a row of another partition.
  public void checkNew(String name, Partitioning.Bound bound) {
    List<Point> all = points(bound);
    if (!all.isEmpty()
        && strategy == PartitionClause.Strategy.RANGE
        && compare(lower(all), upper(all)) >= 0) {
      throw SqlState.INVALID_OBJECT_DEFINITION.error(
          "empty range bound specified for partition \"%s\"", name);
    }
    for (TableDefinition other : partitions()) {
      if (overlap(all, pointsOf(other))) {
        throw SqlState.INVALID_OBJECT_DEFINITION.error(
            "partition \"%s\" would overlap partition \"%s\"", name, other.name());
      }
    }
  }

  private boolean overlap(List<Point> one, List<Point> other) {
    if (one.isEmpty() || other.isEmpty()) {
      return one.isEmpty() && other.isEmpty();
    }
    return switch (strategy) {
      case LIST ->
          one.stream()
              .anyMatch(point -> other.stream().anyMatch(its -> compare(0, point, its) == 0));
      case RANGE -> compare(lower(one), upper(other)) < 0 && compare(lower(other), upper(one)) < 0;
      case HASH -> {
        long modulus = Math.min(number(one, 0), number(other, 0));
        if (Math.max(number(one, 0), number(other, 0)) % modulus != 0) {
          throw SqlState.INVALID_OBJECT_DEFINITION.error(
              "every hash partition modulus must be a factor of the next larger modulus");
        }
        yield number(one, 1) % modulus == number(other, 1) % modulus;
      }
    };
  }

  /// Returns the type of the values at one index of a bound.
  public Field fieldAt(int index) {
    Scalar term = terms.get(index % terms.size());
    return strategy == PartitionClause.Strategy.HASH
        ? new Field("modulus", IntegerType.INT4)
        : new Field("the bound", term.type(), term.modifier());
  }

  private List<Point> points(Partitioning.Bound bound) {
    return IntStream.range(0, bound.data().size())
        .mapToObj(
            i ->
                bound
                    .data()
                    .get(i)
                    .text()
                    .map(
                        text ->
                            point(fieldAt(i).type().base().parse(text, NeutralContext.INSTANCE)))
                    .orElse(new Point(bound.data().get(i).infinity(), null)))
        .toList();
  }

  private List<Point> pointsOf(TableDefinition child) {
    return Objects.requireNonNull(points.get(child.number()));
  }

  /// Integers of all sizes become longs, so that a query may compare the key with any of them.
  private static Point point(@Nullable Object value) {
    return new Point(
        0,
        value instanceof Short || value instanceof Integer
            ? (Object) ((Number) value).longValue()
            : value);
  }

  private List<Point> lower(List<Point> range) {
    return range.subList(0, terms.size());
  }

  private List<Point> upper(List<Point> range) {
    return range.subList(terms.size(), range.size());
  }

  private static long number(List<Point> all, int index) {
    return (Long) Objects.requireNonNull(all.get(index).value);
  }

  private int compare(List<Point> left, List<Point> right) {
    int order = 0;
    for (int i = 0; order == 0 && i < left.size(); i++) {
      order = compare(i, left.get(i), right.get(i));
    }
    return order;
  }

  /// NULL is above every value.
  private int compare(int index, Point left, Point right) {
    if (left.infinity != right.infinity) {
      return left.infinity - right.infinity;
    }
    if (left.value == null || right.value == null) {
      return Boolean.compare(left.value == null, right.value == null);
    }
    Type<?> type = fieldAt(index).type().base();
    return (type instanceof IntegerType ? IntegerType.INT8 : type)
        .erased()
        .compare(left.value, right.value);
  }

  /// Rows are in the same partitions as in PostgreSQL, whose dumps load each partition by itself.
  private static long hash(List<Point> key) {
    long hash = 0;
    for (Point point : key) {
      if (point.value != null) {
        hash ^=
            TextHash.of(bytes(point.value), HASH_SEED)
                + 0x49a0f4dd15e5a8e3L
                + (hash << 54)
                + (hash >>> 7);
      }
    }
    return hash;
  }

  private static byte[] bytes(Object value) {
    return switch (value) {
      case Long n ->
          ByteBuffer.allocate(Integer.BYTES)
              .order(ByteOrder.LITTLE_ENDIAN)
              .putInt((int) (n ^ (n >= 0 ? n >> 32 : ~(n >> 32))))
              .array();
      case String text -> text.getBytes(StandardCharsets.UTF_8);
      default -> UuidType.UUID.erased().toBinary(value, NeutralContext.INSTANCE);
    };
  }
}

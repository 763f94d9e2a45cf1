package meridian.sql.engine;

import static meridian.sql.engine.types.IntegerType.INT2;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.TextType.VARCHAR;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;

/// Three small tables with random rows, many NULLs and many duplicates.
final class TestTables {
  /// @param keys the indexes, of which the first is the primary key and the others are not unique
  record Definition(String name, List<Field> columns, List<List<Integer>> keys) {}

  static final List<Definition> ALL =
      List.of(
          new Definition(
              "a",
              List.of(new Field("id", INT4), new Field("n", INT4), new Field("s", TEXT)),
              List.of(List.of(0), List.of(1), List.of(2, 1))),
          new Definition(
              "b",
              List.of(
                  new Field("id", INT8),
                  new Field("n", INT2),
                  new Field("m", INT4),
                  new Field("s", VARCHAR)),
              List.of(List.of(0), List.of(2, 1), List.of(3))),
          new Definition(
              "c",
              List.of(new Field("id", INT4), new Field("n", INT4), new Field("m", INT4)),
              List.of(List.of(0, 1))));

  private final Map<String, List<Object[]>> rows = new LinkedHashMap<>();

  TestTables(RandomGenerator random) {
    for (Definition table : ALL) {
      List<Integer> key = table.keys().getFirst();
      var byKey = new LinkedHashMap<List<Object>, Object[]>();
      for (int count = random.nextInt(12); count > 0; count--) {
        Object[] row =
            IntStream.range(0, table.columns().size())
                .mapToObj(i -> value(table.columns().get(i).type(), key.contains(i), random))
                .toArray();
        byKey.put(key.stream().map(i -> row[i]).toList(), row);
      }
      rows.put(table.name(), List.copyOf(byKey.values()));
    }
  }

  private static Object value(Type<?> type, boolean isKey, RandomGenerator random) {
    if (!isKey && random.nextInt(5) == 0) {
      return null;
    }
    return type instanceof IntegerType<?> integer
        ? integer.of(random.nextInt(isKey ? 9 : 5))
        : List.of("", "a", "ab", "b").get(random.nextInt(4));
  }

  /// Creates the tables in PostgreSQL.
  String sql() {
    var sql = new StringJoiner("; ");
    for (Definition table : ALL) {
      sql.add("DROP TABLE IF EXISTS " + table.name());
      sql.add(
          "CREATE TABLE %s (%s, PRIMARY KEY (%s))"
              .formatted(
                  table.name(),
                  table.columns().stream()
                      .map(one -> one.name() + " " + one.type())
                      .collect(Collectors.joining(", ")),
                  table.keys().getFirst().stream()
                      .map(i -> table.columns().get(i).name())
                      .collect(Collectors.joining(", "))));
      for (Object[] row : rows.get(table.name())) {
        sql.add(
            "INSERT INTO "
                + table.name()
                + Stream.of(row)
                    .map(value -> value == null ? "NULL" : "'" + value + "'")
                    .collect(Collectors.joining(", ", " VALUES (", ")")));
      }
    }
    return sql.toString();
  }

  /// @param sizes what the planner is told about each table, which steers it to different plans
  TestCatalog catalog(boolean hasSecondaryIndexes, Supplier<Integer> sizes) {
    var tables = new HashMap<String, MemoryTable>();
    for (Definition table : ALL) {
      tables.put(
          table.name(), table(table, hasSecondaryIndexes, rows.get(table.name()), sizes.get()));
    }
    return new TestCatalog(tables);
  }

  static MemoryTable table(
      Definition table, boolean hasSecondaryIndexes, List<Object[]> rows, int size) {
    int oid = 30_000 + 2 * ALL.indexOf(table);
    List<Table.Index> indexes =
        IntStream.range(0, hasSecondaryIndexes ? table.keys().size() : 1)
            .mapToObj(i -> new Table.Index("index" + i, table.keys().get(i), i == 0))
            .toList();
    return new MemoryTable(
        RecordType.named(oid, oid + 1, table.name(), table.columns()), indexes, rows, size);
  }
}

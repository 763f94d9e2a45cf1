package meridian.sql.engine.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.client.Wanted;
import meridian.model.Value;
import meridian.sql.codec.TupleWriter;
import meridian.sql.engine.catalog.Table;
import meridian.sql.engine.tree.Partitions;
import meridian.sql.engine.types.Field;
import org.jspecify.annotations.Nullable;

/// Finds the rows that have given values in some columns, by the index that has most of these
/// columns first.
final class KeySearch {
  private final KeyValueTable table;
  private final List<Integer> positions;
  private final List<Field> fields;
  private final KeyValueTable.Path path;

  /// For each searched column of the index, its index in a key.
  private final List<Integer> order;

  /// For the children of a foreign key, the referenced columns, whose types decide what is equal.
  private final List<Field> referenced;

  /// The columns whose trailing blanks do not count, although they do in its indexes.
  private final List<Integer> trimmed;

  /// For a partitioned table, the searches of its partitions.
  private final Map<Partitions.Relative, KeySearch> parts = new LinkedHashMap<>();

  KeySearch(KeyValueTable table, List<Integer> positions) {
    this(table, positions, table.fields(positions));
  }

  KeySearch(KeyValueTable table, List<Integer> positions, List<Field> referenced) {
    this.referenced = referenced;
    this.table = table;
    this.positions = positions;
    this.fields = table.fields(positions);
    this.trimmed =
        IntStream.range(0, positions.size())
            .filter(i -> isPadded(referenced.get(i)) && !isPadded(fields.get(i)))
            .mapToObj(positions::get)
            .toList();
    Table.Index best =
        table.indexes().stream()
            .max(
                Comparator.<Table.Index>comparingInt(index -> leading(index).size())
                    .thenComparingInt(
                        index -> index.isUnique() ? -index.columns().size() : Integer.MIN_VALUE))
            .orElseThrow();
    // No plan knows the index on the hidden column of an unfinished schema change.
    Optional<StoredIndex> hidden =
        leading(best).size() == positions.size() || !trimmed.isEmpty()
            ? Optional.empty()
            : table.secondary.stream()
                .filter(
                    index -> index.definition().isFilled() && index.positions().equals(positions))
                .findFirst();
    this.path =
        hidden
            .map(index -> new KeyValueTable.Path(index, fields, false))
            .orElseGet(() -> table.path(best));
    this.order =
        (hidden.isPresent() ? positions : leading(best)).stream().map(positions::indexOf).toList();
    // The hidden column of an unfinished schema change is in no partition.
    if (table.isPartitioned()
        && positions.stream().allMatch(position -> position < table.columns().size())) {
      for (Partitions.Relative leaf : new PartitionedRows(table).leaves()) {
        parts.put(
            leaf,
            new KeySearch(PartitionedRows.tableOf(leaf), leaf.convert(positions), referenced));
      }
    }
  }

  private List<Integer> leading(Table.Index index) {
    return index.columns().stream()
        .takeWhile(column -> positions.contains(column) && !trimmed.contains(column))
        .toList();
  }

  private static boolean isPadded(Field field) {
    return field.type().base().name().equals("bpchar");
  }

  /// Whether a row can reference a key. A padded column loses its blanks when compared with a text.
  boolean canReference(List<Object> key) {
    return IntStream.range(0, key.size())
        .noneMatch(
            i ->
                isPadded(fields.get(i))
                    && !isPadded(referenced.get(i))
                    && key.get(i).toString().endsWith(" "));
  }

  List<Field> fields() {
    return fields;
  }

  /// Returns a row's values in the searched columns, unless one is NULL.
  Optional<List<Object>> keyOf(@Nullable Object[] row) {
    var key = new ArrayList<Object>(positions.size());
    for (int position : positions) {
      Object value = row[position];
      if (value == null) {
        return Optional.empty();
      }
      key.add(value);
    }
    return Optional.of(key);
  }

  boolean areEqual(List<Object> left, List<Object> right) {
    return IntStream.range(0, left.size())
        .allMatch(
            i ->
                (trimmed.contains(positions.get(i)) ? referenced : fields)
                    .get(i)
                    .type()
                    .erased()
                    .equal(left.get(i), right.get(i)));
  }

  /// Returns the rows that have any of some keys. With one key, they are exactly those.
  List<StoredRow> rows(List<List<Object>> keys, Storage storage, boolean mayLock) {
    if (table.isPartitioned()) {
      var all = new ArrayList<StoredRow>();
      parts.forEach(
          (leaf, search) ->
              search
                  .rows(keys, storage, mayLock)
                  .forEach(row -> all.add(new PartitionedRows(table).lift(leaf, row))));
      return all;
    }
    List<StoredRow> found =
        new TableReader(table, storage, mayLock).open(path, ranges(keys), false).remaining();
    return keys.size() != 1
        ? found
        : found.stream()
            .filter(
                row ->
                    keyOf(row.values()).filter(key -> areEqual(key, keys.getFirst())).isPresent())
            .toList();
  }

  /// Returns for each key whether a row has it, in one round of requests if an index has all its
  /// columns.
  List<Boolean> exist(List<List<Object>> keys, Storage storage) {
    if (table.isPartitioned()) {
      List<List<Boolean>> found =
          parts.values().stream().map(search -> search.exist(keys, storage)).toList();
      return IntStream.range(0, keys.size())
          .mapToObj(i -> found.stream().anyMatch(one -> one.get(i)))
          .toList();
    }
    if (!isIndexed()) {
      Storage contents = storage.latest(Storage.Purpose.CONTENTS);
      rows(keys, contents, false);
      return keys.stream().map(key -> !rows(List.of(key), contents, false).isEmpty()).toList();
    }
    Storage latest = storage.latest(Storage.Purpose.EXISTENCE);
    latest.read(probes(keys, latest));
    var reader = new TableReader(table, latest, false);
    return keys.stream()
        .map(key -> reader.streams(path, ranges(List.of(key)), false))
        .map(streams -> !new EntryCursor(latest, streams, false).next(1).isEmpty())
        .toList();
  }

  /// Returns for each key how many rows have it. Here NULL equals NULL.
  List<Long> count(List<List<@Nullable Object>> keys, Storage storage) {
    List<Table.Range> ranges =
        keys.stream()
            .map(
                key ->
                    new Table.Range(
                        Arrays.asList(KeyValueTable.pick(key.toArray(), order)),
                        Optional.empty(),
                        Optional.empty()))
            .toList();
    Map<Value, Long> counts =
        new TableReader(table, storage.latest(Storage.Purpose.CONTENTS), false)
            .open(path, ranges, false).remaining().stream()
                .collect(
                    Collectors.groupingBy(
                        row -> encoded(KeyValueTable.pick(row.values(), positions)),
                        Collectors.counting()));
    return keys.stream().map(key -> counts.getOrDefault(encoded(key.toArray()), 0L)).toList();
  }

  private Value encoded(@Nullable Object[] key) {
    return Value.wrap(StoredIndex.append(new TupleWriter(), fields, key).toBytes());
  }

  /// Whether an index has all the searched columns first.
  boolean isIndexed() {
    return table.isPartitioned()
        ? parts.values().stream().allMatch(KeySearch::isIndexed)
        : order.size() == positions.size();
  }

  /// Returns what [#exist] reads if the search [is indexed][#isIndexed].
  List<Wanted> probes(List<List<Object>> keys, Storage storage) {
    if (table.isPartitioned()) {
      return parts.values().stream()
          .flatMap(search -> search.probes(keys, storage).stream())
          .toList();
    }
    var reader = new TableReader(table, storage, false);
    return keys.stream()
        .distinct()
        .flatMap(key -> reader.streams(path, ranges(List.of(key)), false).stream())
        .flatMap(List::stream)
        .filter(range -> !range.isEmpty())
        .map(range -> new Wanted(range, range.isPoint() ? 0 : 1, false))
        .toList();
  }

  private List<Table.Range> ranges(List<List<Object>> keys) {
    return keys.stream()
        .map(key -> order.stream().map(key::get).toList())
        .distinct()
        .map(prefix -> new Table.Range(prefix, Optional.empty(), Optional.empty()))
        .toList();
  }
}

package meridian.gateway.pg.catalog;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.h2.value.ValueNull;

/// The rows of a system table, with an index for each column that has been searched. Thread-safe.
final class Rows {
  private final List<Row> all;
  private final Map<String, Map<String, List<Row>>> indexes = new ConcurrentHashMap<>();

  Rows(List<Row> all) {
    this.all = all;
  }

  List<Row> all() {
    return all;
  }

  /// @param value an integer or a text
  Stream<Row> with(String column, Object value) {
    return index(column).getOrDefault(value.toString(), List.of()).stream();
  }

  double rowsPerValue(String column) {
    return (double) all.size() / Math.max(1, index(column).size());
  }

  private Map<String, List<Row>> index(String column) {
    return indexes.computeIfAbsent(
        column,
        _ ->
            all.stream()
                .filter(row -> !(row.get(column) instanceof ValueNull))
                .collect(Collectors.groupingBy(row -> row.text(column))));
  }
}

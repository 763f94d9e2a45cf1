package meridian.sql.engine.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.catalog.IndexExpressions;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.Partitioning.Datum;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.types.SystemObjects;
import meridian.sql.syntax.Token;

/// Prints the condition that the rows of a partition satisfy, which is never NULL for any row.
record PartitionConditions(BoundCatalog catalog) {
  void addTo(Contents rows, List<TableDefinition> tables) {
    for (TableDefinition table : tables) {
      if (table.partitioning().bound().isPresent()) {
        rows.define(
            SystemObjects.Text.PARTITION_CONDITION, Oids.of(table), _ -> of(table).orElse(null));
      }
    }
  }

  /// @return empty if the partition admits every row
  private Optional<String> of(TableDefinition partition) {
    List<String> all = conditions(partition);
    return all.isEmpty() ? Optional.empty() : Optional.of(joined("AND", all));
  }

  /// Returns the conditions of a table's own bound, after those of its ancestors.
  private List<String> conditions(TableDefinition table) {
    return new PartitionTree(catalog.stored())
        .parent(table)
        .map(parent -> Stream.of(conditions(parent), own(parent, table)))
        .orElseGet(Stream::empty)
        .flatMap(List::stream)
        .toList();
  }

  private List<String> own(TableDefinition parent, TableDefinition child) {
    List<Datum> data = child.partitioning().bound().orElseThrow().data();
    if (data.isEmpty()) {
      return remainder(parent, child);
    }
    List<String> keys =
        parent.partitioning().terms().stream()
            .map(IndexExpressions.Term::new)
            .map(term -> new KeyTexts(catalog, parent).key(term, Style.WRITTEN))
            .toList();
    return switch (parent.partitioning().key().orElseThrow().strategy()) {
      case LIST -> list(keys.getFirst(), data);
      case RANGE -> range(keys, data);
      case HASH ->
          List.of(
              "satisfies_hash_partition('%s'::oid, %s, %s, %s)"
                  .formatted(
                      Integer.toUnsignedString(Oids.of(parent)),
                      data.getFirst().text().orElseThrow(),
                      data.getLast().text().orElseThrow(),
                      String.join(", ", keys)));
    };
  }

  private List<String> remainder(TableDefinition parent, TableDefinition fallback) {
    List<String> others =
        new PartitionTree(catalog.stored())
            .children(parent).stream()
                .filter(one -> one.number() != fallback.number())
                .map(one -> joined("AND", own(parent, one)))
                .toList();
    return others.isEmpty() ? List.of() : List.of("(NOT " + joined("OR", others) + ")");
  }

  private static List<String> list(String key, List<Datum> data) {
    List<String> values =
        data.stream().flatMap(datum -> datum.text().stream()).map(Token::literal).toList();
    String isNull = "(" + key + " IS NULL)";
    String isListed = "(" + key + " IN (" + String.join(", ", values) + "))";
    if (values.size() == data.size()) {
      return List.of(isNotNull(key), isListed);
    }
    return List.of(values.isEmpty() ? isNull : joined("OR", List.of(isNull, isListed)));
  }

  private static List<String> range(List<String> keys, List<Datum> data) {
    var all = new ArrayList<>(keys.stream().map(PartitionConditions::isNotNull).toList());
    List<Datum> lower = data.subList(0, keys.size());
    List<Datum> upper = data.subList(keys.size(), data.size());
    if (lower.getFirst().infinity() == 0) {
      all.add(end(keys, lower, true));
    }
    if (upper.getFirst().infinity() == 0) {
      all.add(end(keys, upper, false));
    }
    return all;
  }

  /// Compares the keys with one end of a range, whose first value is finite.
  private static String end(List<String> keys, List<Datum> data, boolean isLower) {
    String key = keys.getFirst();
    String value = Token.literal(data.getFirst().text().orElseThrow());
    String strictly = comparison(key, isLower ? ">" : "<", value);
    if (keys.size() > 1 && data.get(1).infinity() == 0) {
      String rest = end(keys.subList(1, keys.size()), data.subList(1, data.size()), isLower);
      return joined(
          "OR", List.of(strictly, joined("AND", List.of(comparison(key, "=", value), rest))));
    }
    // The value itself lies above the end, unless MAXVALUE follows it.
    boolean isAbove = keys.size() == 1 || data.get(1).infinity() < 0;
    return isAbove == isLower ? comparison(key, isLower ? ">=" : "<=", value) : strictly;
  }

  private static String comparison(String key, String operator, String value) {
    return "(" + key + " " + operator + " " + value + ")";
  }

  private static String isNotNull(String key) {
    return "(" + key + " IS NOT NULL)";
  }

  private static String joined(String operator, List<String> conditions) {
    return conditions.size() == 1
        ? conditions.getFirst()
        : conditions.stream().collect(Collectors.joining(" " + operator + " ", "(", ")"));
  }
}

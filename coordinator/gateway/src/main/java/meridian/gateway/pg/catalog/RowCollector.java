package meridian.gateway.pg.catalog;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Collects rows for the system tables, and makes those that several kinds of objects need.
final class RowCollector {
  static final int PG_CATALOG = 11;

  /// Any OID that PostgreSQL reserves for built-in objects would do.
  private static final int FIRST_FUNCTION_OID = 8_000;

  private final Map<String, List<Row>> tables = new HashMap<>();
  private final Map<String, Row> functions = new HashMap<>();

  RowCollector copy() {
    var copy = new RowCollector();
    tables.forEach((table, rows) -> copy.tables.put(table, new ArrayList<>(rows)));
    copy.functions.putAll(functions);
    return copy;
  }

  List<Row> of(String table) {
    return tables.getOrDefault(table, List.of());
  }

  /// Returns the first row with a text in a column. It must exist.
  Row find(String table, String column, Object value) {
    String text = value.toString();
    return of(table).stream()
        .filter(row -> row.text(column).equals(text))
        .findFirst()
        .orElseThrow();
  }

  Row add(String table) {
    var row = new Row(table);
    tables.computeIfAbsent(table, _ -> new ArrayList<>()).add(row);
    return row;
  }

  Row relation(long oid, long schema, String name, String kind, int columns) {
    return add("pg_class")
        .set("oid", oid)
        .set("relnamespace", schema)
        .set("relname", name)
        .set("relkind", kind)
        .set("relnatts", columns);
  }

  Row attribute(Row relation, int number, String name, Row type, int modifier) {
    Row row =
        add("pg_attribute")
            .set("attrelid", relation.oid())
            .set("attnum", number)
            .set("attname", name)
            .set("atttypid", type.oid())
            .set("atttypmod", modifier)
            .set("attndims", type.text("typcategory").equals("A") ? 1 : 0);
    List.of("len", "byval", "align", "storage", "collation")
        .forEach(property -> row.set("att" + property, type.get("typ" + property)));
    return row;
  }

  /// @param family the prefix of its input and output functions, by which drivers recognize a kind
  ///   of type
  Row type(long oid, long schema, String name, String category, String family) {
    return add("pg_type")
        .set("oid", oid)
        .set("typnamespace", schema)
        .set("typname", name)
        .set("typcategory", category)
        .set("typinput", function(family + "_in"))
        .set("typoutput", function(family + "_out"))
        .set("typreceive", function(family + "_recv"))
        .set("typsend", function(family + "_send"));
  }

  Row arrayType(Row element) {
    return type(
            element.number("typarray"),
            element.number("typnamespace"),
            "_" + element.text("typname"),
            "A",
            "array")
        .set("typelem", element.oid())
        .set("typcollation", element.get("typcollation"))
        .set("typalign", element.text("typalign").equals("d") ? "d" : "i");
  }

  /// Returns the OID of a built-in function.
  long function(String name) {
    return functions
        .computeIfAbsent(
            name,
            _ ->
                add("pg_proc")
                    .set("oid", FIRST_FUNCTION_OID + functions.size())
                    .set("proname", name)
                    .set("prosrc", name))
        .oid();
  }

  /// @param kind the `deptype`: normal, automatic or internal
  Row dependency(Row object, char kind, String table, long referenced) {
    return add("pg_depend")
        .set("classid", object.relation().oid())
        .set("objid", object.oid())
        .set("deptype", String.valueOf(kind))
        .set("refclassid", SystemRelation.named(table).orElseThrow().oid())
        .set("refobjid", referenced);
  }

  void comment(Row object, int column, String text) {
    if (!text.isEmpty()) {
      add("pg_description")
          .set("objoid", object.oid())
          .set("classoid", object.relation().oid())
          .set("objsubid", column)
          .set("description", text);
    }
  }
}

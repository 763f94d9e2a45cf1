package meridian.sql.engine.system;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import meridian.sql.catalog.Temporary;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SystemObjects.Text;
import org.jspecify.annotations.Nullable;

/// The rows of the system tables, and the texts that describe their objects. One thread fills it,
/// and afterwards any may read it.
final class Contents {
  static final int PG_CATALOG = 11;

  /// Prints a definition when it is asked for.
  interface Printable {
    /// @return null if the object has no such text
    @Nullable String print(boolean isPretty);
  }

  private record Key(Text text, int oid) {}

  private final Map<String, List<Row>> tables = new HashMap<>();
  private final Map<Key, Printable> texts = new HashMap<>();
  private final Map<Integer, Function<Boolean, List<String>>> indexKeys = new HashMap<>();
  private final Map<Integer, IntFunction<Optional<String>>> parameterDefaults = new HashMap<>();
  private final Map<String, Supplier<String>> prettyTexts = new HashMap<>();

  /// By table and column, the rows that have each value. It is built when it is first searched, and
  /// catches up with the rows that have been added since.
  private final Map<List<String>, Lookup> lookups = new HashMap<>();

  private static final class Lookup {
    final Map<Object, List<Row>> byValue = new HashMap<>();
    int rows;
  }

  Contents copy() {
    var copy = new Contents();
    tables.forEach((table, rows) -> copy.tables.put(table, new ArrayList<>(rows)));
    return copy;
  }

  List<Row> of(String table) {
    return tables.getOrDefault(table, List.of());
  }

  /// Returns the rows that have a value in a column, which all rows must have set.
  synchronized List<Row> with(String table, String column, Object value) {
    Lookup lookup = lookups.computeIfAbsent(List.of(table, column), _ -> new Lookup());
    for (List<Row> rows = of(table); lookup.rows < rows.size(); lookup.rows++) {
      Row row = rows.get(lookup.rows);
      lookup.byValue.computeIfAbsent(row.get(column), _ -> new ArrayList<>(1)).add(row);
    }
    return lookup.byValue.getOrDefault(value, List.of());
  }

  /// Returns the first row that has a value. It must exist.
  Row only(String table, String column, Object value) {
    return with(table, column, value).getFirst();
  }

  Optional<Row> find(String table, int oid) {
    return with(table, "oid", oid).stream().findFirst();
  }

  int schema(String name) {
    return only("pg_namespace", "nspname", name).oid();
  }

  Row add(String table) {
    var row = new Row(table);
    tables.computeIfAbsent(table, _ -> new ArrayList<>()).add(row);
    return row;
  }

  void define(Text text, int oid, Printable printable) {
    texts.put(new Key(text, oid), printable);
  }

  Optional<String> text(Text text, int oid, boolean isPretty) {
    return Optional.ofNullable(texts.get(new Key(text, oid))).map(found -> found.print(isPretty));
  }

  /// @param keys gives the pretty or the explicit texts
  void defineKeys(int index, Function<Boolean, List<String>> keys) {
    indexKeys.put(index, keys);
  }

  Optional<List<String>> keys(int index, boolean isPretty) {
    return Optional.ofNullable(indexKeys.get(index)).map(keys -> keys.apply(isPretty));
  }

  void defineDefaults(int routine, IntFunction<Optional<String>> byPosition) {
    parameterDefaults.put(routine, byPosition);
  }

  Optional<String> parameterDefault(int routine, int position) {
    return Optional.ofNullable(parameterDefaults.get(routine)).flatMap(all -> all.apply(position));
  }

  void definePretty(String explicit, Supplier<String> pretty) {
    prettyTexts.put(explicit, pretty);
  }

  String pretty(String explicit) {
    return prettyTexts.getOrDefault(explicit, () -> explicit).get();
  }

  Row relation(int oid, int schema, String name, String kind) {
    return add("pg_class")
        .set("oid", oid)
        .set("relnamespace", schema)
        .set("relname", name)
        .set("relkind", kind)
        .set(
            "relpersistence",
            find("pg_namespace", schema)
                    .filter(one -> one.text("nspname").equals(Temporary.SCHEMA))
                    .isPresent()
                ? "t"
                : "p");
  }

  /// The codes of a foreign key are blanks in any other constraint.
  Row constraint(int oid, int schema, String name) {
    return add("pg_constraint")
        .set("oid", oid)
        .set("connamespace", schema)
        .set("conname", name)
        .set("confupdtype", " ")
        .set("confdeltype", " ")
        .set("confmatchtype", " ");
  }

  /// Adds the next column of a relation.
  Row attribute(Row relation, Field column) {
    Row type = only("pg_type", "oid", column.type().oid());
    relation.set("relnatts", relation.number("relnatts") + 1);
    Row row =
        add("pg_attribute")
            .set("attrelid", relation.oid())
            .set("attnum", relation.number("relnatts"))
            .set("attname", column.name())
            .set("atttypid", type.oid())
            .set("atttypmod", column.modifier())
            .set("attndims", column.type() instanceof ArrayType ? 1 : 0);
    for (String property : List.of("len", "byval", "align", "storage", "collation")) {
      row.set("att" + property, type.get("typ" + property));
    }
    column.collateClause().ifPresent(name -> row.set("attcollation", collation(name)));
    return row;
  }

  int collation(String name) {
    return only("pg_collation", "collname", name).oid();
  }

  /// @param family the prefix of its input and output functions, by which drivers recognize a kind
  ///   of type
  Row type(int oid, int schema, String name, String category, String family) {
    return add("pg_type")
        .set("oid", oid)
        .set("typnamespace", schema)
        .set("typname", name)
        .set("typcategory", category)
        .set("typinput", builtInFunction(family + "_in"))
        .set("typoutput", builtInFunction(family + "_out"))
        .set("typreceive", builtInFunction(family + "_recv"))
        .set("typsend", builtInFunction(family + "_send"));
  }

  Row arrayType(Row element) {
    return arrayType(element, "_" + element.text("typname"));
  }

  Row arrayType(Row element, String name) {
    return type(element.number("typarray"), element.number("typnamespace"), name, "A", "array")
        .set("typelem", element.oid())
        .set("typcollation", element.get("typcollation"))
        .set("typalign", element.text("typalign").equals("d") ? "d" : "i");
  }

  private int builtInFunction(String name) {
    return only("pg_proc", "proname", name).oid();
  }

  /// @param kind the `deptype`: `n` for normal, `a` for automatic or `i` for internal
  Row dependency(Row object, String kind, String table, int referenced) {
    return add("pg_depend")
        .set("classid", object.relation().oid())
        .set("objid", object.oid())
        .set("deptype", kind)
        .set("refclassid", SystemRelation.named(table).oid())
        .set("refobjid", referenced);
  }

  void removeComment(int oid) {
    tables.put(
        "pg_description",
        of("pg_description").stream()
            .filter(row -> row.number("objoid") != oid)
            .collect(Collectors.toCollection(ArrayList::new)));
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

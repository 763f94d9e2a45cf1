package meridian.sql.engine.system;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.sql.engine.functions.PostgresCatalog;
import meridian.sql.engine.functions.ResourceFiles;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// A system table or view, as the resources declare it.
///
/// @param defaults for each column, the value of a row that does not set it
/// @param query for a view, a query that has some of its columns, by name
record SystemRelation(
    String schema,
    String name,
    int oid,
    RecordType rowType,
    List<@Nullable Object> defaults,
    Optional<String> query) {

  static final String PG_CATALOG = "pg_catalog";
  static final String INFORMATION_SCHEMA = "information_schema";

  /// PostgreSQL numbers its views from here on. Some of them are tables here.
  private static final int FIRST_VIEW_OID = 12_000;

  /// The domain `yes_or_no` of `information_schema` is a `varchar(3)`.
  private static final int YES_OR_NO_MODIFIER = 7;

  private static final Map<String, SystemRelation> ALL = read();

  private static Map<String, SystemRelation> read() {
    var queries = new HashMap<String, String>();
    for (String entry : ResourceFiles.entries(SystemRelation.class, "views.sql")) {
      String[] parts = entry.split("\\s+", 2);
      queries.put(parts[0], parts[1]);
    }
    var all = new LinkedHashMap<String, SystemRelation>();
    for (String entry : ResourceFiles.entries(SystemRelation.class, "relations.txt")) {
      List<String> words = List.of(entry.split("\\s+"));
      all.put(words.getFirst(), parse(words, Optional.ofNullable(queries.get(words.getFirst()))));
    }
    return all;
  }

  private static SystemRelation parse(List<String> words, Optional<String> query) {
    var fields = new ArrayList<Field>();
    var defaults = new ArrayList<@Nullable Object>();
    for (String column : words.subList(2, words.size())) {
      String[] parts = column.split("[:=]", 3);
      boolean isYesOrNo = parts[1].equals("yes_or_no");
      Type<?> type = PostgresCatalog.type(isYesOrNo ? "varchar" : parts[1]).orElseThrow();
      fields.add(new Field(parts[0], type, isYesOrNo ? YES_OR_NO_MODIFIER : Type.NO_MODIFIER));
      defaults.add(parts.length > 2 ? Row.convert(parts[2], type) : null);
    }
    String[] name = words.getFirst().split("\\.", 2);
    int oid = Integer.parseInt(words.get(1));
    return new SystemRelation(
        name.length == 1 ? PG_CATALOG : name[0],
        name[name.length - 1],
        oid,
        RecordType.named(-oid, 0, name[name.length - 1], fields),
        defaults,
        query);
  }

  static Collection<SystemRelation> all() {
    return ALL.values();
  }

  static Optional<SystemRelation> find(String schema, String name) {
    return Optional.ofNullable(ALL.get(schema.equals(PG_CATALOG) ? name : schema + "." + name))
        .filter(found -> found.schema.equals(schema));
  }

  /// Returns a relation of `pg_catalog` that is known to exist.
  static SystemRelation named(String name) {
    return find(PG_CATALOG, name).orElseThrow();
  }

  List<Field> columns() {
    return rowType.fields().orElseThrow();
  }

  int position(String column) {
    List<Field> columns = columns();
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).name().equals(column)) {
        return i;
      }
    }
    throw new IllegalArgumentException(name + " has no column " + column);
  }

  boolean isViewInPostgres() {
    return oid >= FIRST_VIEW_OID;
  }
}

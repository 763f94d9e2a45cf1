package meridian.sql.engine.define;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.IndexDeclaration;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.ColumnTypes;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.CitextType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;

/// Requires that PostgreSQL has an operator class for each key of an index. The entries do not
/// depend on it, but a dump would not restore without it.
record OperatorClasses(Draft draft) {
  /// The types for which `brin`, `btree_gin` and `btree_gist` all have a class.
  private static final Set<String> SCALARS =
      Set.of(
          "int2",
          "int4",
          "int8",
          "oid",
          "float4",
          "float8",
          "numeric",
          "date",
          "time",
          "timetz",
          "timestamp",
          "timestamptz",
          "interval",
          "text",
          "citext",
          "bpchar",
          "bytea",
          "uuid",
          "inet");

  /// @param declared the method and the classes as they are written
  void check(IndexDeclaration declared, List<Type<?>> keys) {
    String method = declared.method().isEmpty() ? "btree" : declared.method();
    for (int i = 0; i < keys.size(); i++) {
      Type<?> type = keys.get(i).base();
      String name = declared.operatorClass(i);
      if (type instanceof CitextType && !name.isEmpty()) {
        // It would compare the keys as texts.
        throw SqlError.unsupported(
            "an operator class for citext", "leave it out, or index a cast to text");
      }
      if (name.isEmpty() && !hasDefault(method, family(type))) {
        throw SqlState.UNDEFINED_OBJECT.error(
            "data type %s has no default operator class for access method \"%s\"", type, method);
      }
      if (!name.isEmpty()) {
        checkNamed(method, name, type);
      }
      if (method.equals("gin")
          && type instanceof ArrayType array
          && !array.element().isComparable()) {
        throw SqlState.UNDEFINED_FUNCTION.error(
            "could not identify a comparison function for type %s", array.element());
      }
    }
  }

  /// Checks a stored index, whose columns have got other types.
  void check(TableDefinition table, IndexDefinition index) {
    check(index.shown(), keyTypes(table, index));
  }

  /// Returns the indexes that need the classes of an extension.
  List<Part> users(Part part) {
    if (!(draft.stored().definitions().get(part.owner()) instanceof Definition.Extension extension)
        || !extension.name().startsWith("btree_")) {
      return List.of();
    }
    draft.stored().require(Extent.WHOLE);
    return draft.stored().all(TableDefinition.class).stream()
        .flatMap(
            table ->
                table.indexes().stream()
                    .filter(index -> needs(extension, table, index))
                    .<Part>map(index -> new Part.Index(table.number(), index.number())))
        .toList();
  }

  private boolean needs(
      Definition.Extension extension, TableDefinition table, IndexDefinition index) {
    String method = index.shown().method();
    return extension.name().equals("btree_" + method)
        && keyTypes(table, index).stream().anyMatch(key -> !isBuiltIn(method, family(key.base())));
  }

  /// It is empty if a key has a text of formats 1 to 4 without a translation.
  private List<Type<?>> keyTypes(TableDefinition table, IndexDefinition index) {
    if (index.computed().isEmpty()) {
      return index.places().stream()
          .<Type<?>>map(place -> draft.catalog().field(table.columnAt(place)).type())
          .toList();
    }
    List<String> keys = index.computed().get().keys().stream().map(term -> term.sql()).toList();
    if (!keys.stream().allMatch(StoredSql::isCurrent)) {
      return List.of();
    }
    TableDescription description = draft.description(table.number());
    return keys.stream()
        .<Type<?>>map(
            sql -> TableRules.bind(draft.catalog(), description, sql, Optional.empty()).type())
        .toList();
  }

  private boolean hasDefault(String method, String family) {
    return switch (method) {
      case "gin", "gist" ->
          isBuiltIn(method, family)
              || (draft.lookup().extension("btree_" + method).isPresent()
                  && (SCALARS.contains(family)
                      || family.matches(
                          method.equals("gin") ? "bool|enum|name|char" : "bool|enum")));
      case "brin" -> SCALARS.contains(family) || family.matches("name|char");
      default -> true; // Whether the type has an order is checked with its encoding.
    };
  }

  private static boolean isBuiltIn(String method, String family) {
    return method.equals("gin") && family.matches("array|jsonb");
  }

  /// The parser accepts only the names of classes of `btree`, and `jsonb_path_ops`.
  private void checkNamed(String method, String name, Type<?> type) {
    String family = name.replaceFirst("_.*", "").replace("varchar", "text");
    boolean exists =
        switch (method) {
          case "gin" -> !name.contains("_pattern_") && hasDefault(method, family);
          case "gist", "brin" -> false;
          default -> !name.equals("jsonb_path_ops");
        };
    if (!exists) {
      throw SqlState.UNDEFINED_OBJECT.error(
          "operator class \"%s\" does not exist for access method \"%s\"", name, method);
    }
    // A text becomes a `character` without a conversion.
    if (!family.equals(family(type)) && !(family.equals("bpchar") && family(type).equals("text"))) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "operator class \"%s\" does not accept data type %s", name, type);
    }
  }

  private static String family(Type<?> type) {
    return ColumnTypes.operatorClass(type).replaceFirst("_ops$", "");
  }
}

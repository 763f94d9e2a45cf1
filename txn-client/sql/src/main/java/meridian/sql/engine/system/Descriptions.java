package meridian.sql.engine.system;

import static meridian.sql.engine.types.TextType.BPCHAR;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.Temporary;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.functions.PostgresCatalog;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.types.ArrayValue;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.SystemObjects;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// The contents of the system tables for one catalog, and the answers that follow from them.
final class Descriptions implements SystemObjects {
  private final BoundCatalog catalog;
  private final ObjectNames names = new ObjectNames(this);
  private @Nullable Contents contents;

  Descriptions(BoundCatalog catalog) {
    this.catalog = catalog;
  }

  BoundCatalog catalog() {
    return catalog;
  }

  /// It locks the catalog, which binds a view under that lock, and can get here while it does.
  Contents contents() {
    synchronized (catalog) {
      if (contents == null) {
        catalog.stored().require(Extent.WHOLE);
        Contents rows = BuiltInRows.copy();
        new DefinitionRows(rows, catalog).addAll();
        contents = rows;
      }
      return contents;
    }
  }

  List<Row> rows(String table, Context context) {
    return SessionRows.of(table, context).orElseGet(() -> contents().of(table));
  }

  @Override
  public Optional<Integer> find(Kind kind, String name, Context context) {
    return names.find(kind, name, context);
  }

  @Override
  public Optional<String> name(Kind kind, int oid, Context context) {
    return names.name(kind, oid, context);
  }

  @Override
  public Optional<Boolean> isVisible(Kind kind, int oid, Context context) {
    return names.row(kind, oid).map(row -> names.isVisible(kind, row));
  }

  @Override
  public String formatType(int oid, @Nullable Integer modifier) {
    Optional<Row> found = contents().find("pg_type", oid);
    if (found.isEmpty()) {
      if (oid != 0 && oid < Oids.FIRST) {
        throw SqlError.unsupported("the type with the oid " + oid, "see docs/sql/differences.md");
      }
      return oid == 0 ? "-" : "???";
    }
    Row row = found.get();
    if (row.number("typelem") != 0 && !row.text("typstorage").equals("p")) {
      return formatType(row.number("typelem"), modifier) + "[]";
    }
    if (oid >= Oids.FIRST) {
      return names.shown(Kind.TYPE, row);
    }
    Type<?> type = PostgresCatalog.type(row.text("typname")).orElseThrow();
    if (modifier != null && modifier >= 0) {
      return type.sqlName(modifier);
    }
    // In a declaration, `character` would mean a length of 1.
    return modifier != null && type.equals(BPCHAR) ? type.name() : type.sqlName();
  }

  @Override
  public Optional<String> text(Text text, int oid, boolean isPretty) {
    return contents().text(text, oid, isPretty).or(() -> builtInText(text, oid));
  }

  private Optional<String> builtInText(Text text, int oid) {
    boolean isOfFunction = text == Text.ARGUMENTS || text == Text.RESULT || text == Text.FUNCTION;
    Optional<Row> function = isOfFunction ? contents().find("pg_proc", oid) : Optional.empty();
    if (text == Text.ARGUMENTS) {
      return function.map(row -> String.join(", ", names.parameterTypes(row)));
    }
    if (text == Text.RESULT) {
      return function
          .filter(row -> !row.text("prokind").equals("p"))
          .map(
              row ->
                  (row.get("proretset").equals(true) ? "SETOF " : "")
                      + formatType(row.number("prorettype"), null));
    }
    if (function.isPresent()) {
      throw SqlError.unsupported(
          "the definition of a built-in function", "see docs/sql/functions.md");
    }
    return Optional.empty();
  }

  @Override
  public String pretty(String expression) {
    return contents().pretty(expression);
  }

  @Override
  public Optional<String> parameterDefault(int routine, int position) {
    return contents().parameterDefault(routine, position);
  }

  @Override
  public Optional<String> indexKey(int index, int key, boolean isPretty) {
    return contents()
        .keys(index, isPretty)
        .map(keys -> key > 0 && key <= keys.size() ? keys.get(key - 1) : "");
  }

  @Override
  public Optional<Integer> indexOptions(int index, int key) {
    return contents().with("pg_index", "indexrelid", index).stream()
        .map(row -> ((ArrayValue) row.get("indoption")).elements())
        .filter(options -> key > 0 && key <= options.size())
        .map(options -> ((Number) Objects.requireNonNull(options.get(key - 1))).intValue())
        .findFirst();
  }

  @Override
  public Optional<String> comment(Optional<String> table, int oid, int column) {
    Optional<Integer> classOid =
        table.map(
            name ->
                SystemRelation.find(SystemRelation.PG_CATALOG, name)
                    .map(SystemRelation::oid)
                    .orElse(0));
    return contents().with("pg_description", "objoid", oid).stream()
        .filter(
            row ->
                row.number("objsubid") == column
                    && classOid.map(row.get("classoid")::equals).orElse(true))
        .map(row -> row.text("description"))
        .findFirst();
  }

  @Override
  public Optional<String> ownedSequence(int relation, String column) {
    Row attribute =
        contents().with("pg_attribute", "attrelid", relation).stream()
            .filter(row -> row.text("attname").equals(column))
            .findFirst()
            .orElseThrow(
                () -> SqlState.UNDEFINED_COLUMN.error("column \"%s\" does not exist", column));
    return contents().with("pg_depend", "refobjid", relation).stream()
        .filter(row -> row.number("refobjsubid") == attribute.number("attnum"))
        .filter(row -> row.number("classid") == SystemRelation.named("pg_class").oid())
        .map(row -> contents().only("pg_class", "oid", row.get("objid")))
        .map(sequence -> names.qualified(Kind.RELATION, sequence))
        .findFirst();
  }

  @Override
  public List<Integer> ancestors(int relation) {
    boolean isInTree =
        contents()
            .find("pg_class", relation)
            .filter(
                row -> row.get("relispartition").equals(true) || "pI".contains(row.text("relkind")))
            .isPresent();
    return Stream.iterate(
            Optional.of(relation).filter(_ -> isInTree),
            Optional::isPresent,
            one ->
                contents().with("pg_inherits", "inhrelid", one.orElseThrow()).stream()
                    .map(row -> row.number("inhparent"))
                    .findFirst())
        .map(Optional::orElseThrow)
        .toList();
  }

  @Override
  public Optional<List<Integer>> assignableColumns(int relation) {
    String kind = contents().find("pg_class", relation).map(row -> row.text("relkind")).orElse("");
    if (kind.equals("r") || kind.equals("p")) {
      return Optional.of(
          contents().with("pg_attribute", "attrelid", relation).stream()
              .map(row -> row.number("attnum"))
              .toList());
    }
    if (!kind.equals("v")
        || !(Oids.owner(catalog.stored(), relation).orElse(null) instanceof ViewDefinition view)) {
      return Optional.empty();
    }
    try {
      return catalog
          .storedBinder()
          .assignableColumns(catalog.view(view))
          .map(positions -> positions.stream().map(position -> position + 1).toList());
    } catch (SqlError _) {
      return Optional.empty(); // A view that cannot be bound must not hide the others.
    }
  }

  @Override
  public long sequence(int oid) {
    if (Oids.owner(catalog.stored(), oid).orElse(null) instanceof Definition.Sequence sequence
        && Oids.of(sequence) == oid) {
      return sequence.number();
    }
    Row relation =
        contents()
            .find("pg_class", oid)
            .orElseThrow(() -> Kind.RELATION.undefined(Integer.toUnsignedString(oid)));
    throw SqlState.WRONG_OBJECT_TYPE.error("\"%s\" is not a sequence", relation.text("relname"));
  }

  @Override
  public List<String> currentSchemas(boolean includesImplicit) {
    Stream<String> implicit =
        includesImplicit && !catalog.names().searchPath().contains(SystemRelation.PG_CATALOG)
            ? Stream.of(SystemRelation.PG_CATALOG)
            : Stream.empty();
    Stream<String> temporary =
        Stream.of(Temporary.SCHEMA)
            .filter(_ -> includesImplicit && catalog.names().searchesTemporaryFirst());
    return Stream.concat(Stream.concat(temporary, implicit), catalog.names().searchPath().stream())
        .filter(schema -> SystemCatalog.isSystem(schema) || catalog.hasSchema(schema))
        .distinct()
        .toList();
  }
}

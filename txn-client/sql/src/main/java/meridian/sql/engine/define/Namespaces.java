package meridian.sql.engine.define;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.StoredSql;
import meridian.sql.catalog.Temporary;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Creates schemas and extensions.
record Namespaces(Draft draft) {
  /// Those whose functions that Meridian has are built in.
  private static final Set<String> EXTENSIONS =
      Set.of("btree_gin", "btree_gist", Definition.Citext.NAME, "uuid-ossp", "pgcrypto");

  /// PostgreSQL creates the elements of a schema in this order.
  private static final List<Class<?>> ELEMENT_ORDER =
      List.of(
          SchemaStatement.CreateSequence.class,
          SchemaStatement.CreateTable.class,
          SchemaStatement.CreateView.class,
          SchemaStatement.CreateIndex.class,
          SchemaStatement.CreateTrigger.class);

  void create(SchemaStatement.CreateSchema statement) {
    statement.owner().ifPresent(draft.lookup()::requireRole);
    if (isFree(statement.name(), statement.ifNotExists())) {
      draft.put(new Definition.Schema(draft.nextNumber(), statement.name()));
    }
    draft.prefer(statement.name());
    statement.elements().stream()
        .sorted(Comparator.comparingInt(one -> ELEMENT_ORDER.indexOf(one.getClass())))
        .forEach(element -> add(element, statement.name()));
  }

  private void add(SchemaStatement element, String schema) {
    switch (element) {
      case SchemaStatement.CreateIndex index -> requireIn(schema, index.table());
      case SchemaStatement.CreateTrigger trigger -> requireIn(schema, trigger.table());
      default -> {}
    }
    SchemaChange.apply(element, draft);
    if (draft.placingColumn.isPresent() || draft.leavesPartitions) {
      throw SqlError.unsupported(
          "tablespace_column or ONLY within CREATE SCHEMA",
          "create the schema first, and then its objects");
    }
  }

  private void requireIn(String schema, List<String> name) {
    if (draft.names().relation(List.of(schema, name.getLast())).isEmpty()) {
      throw SqlState.UNDEFINED_TABLE.error(
          "relation \"%s.%s\" does not exist", schema, name.getLast());
    }
  }

  /// Returns whether a schema can get a name. Otherwise it fails, or with IF NOT EXISTS, notes
  /// that.
  boolean isFree(String name, boolean ifNotExists) {
    if (name.startsWith("pg_")) {
      throw SqlState.RESERVED_NAME.error(
          "unacceptable schema name \"%s\": the prefix pg_ is reserved", name);
    }
    if (draft.names().hasSchema(name) || name.equals("information_schema")) {
      draft.failUnless(
          ifNotExists, SqlState.DUPLICATE_SCHEMA.error("schema \"%s\" already exists", name));
      return false;
    }
    // A stored name is `schema.name`, and is split without regard to case.
    boolean isAmbiguous =
        name.contains(".")
            || draft.stored().schema(name).isPresent()
            || StoredSql.number(name).isPresent()
            || draft.stored().definitions().values().stream()
                .anyMatch(
                    one ->
                        !(one instanceof Definition.Dropped || one instanceof Definition.Comment)
                            && draft
                                .names()
                                .of(one)
                                .stored()
                                .regionMatches(true, 0, name + ".", 0, name.length() + 1));
    if (isAmbiguous) {
      throw SqlError.unsupported(
          "the name " + Token.quoted(name) + " for a schema",
          "choose one that has no dot, is not main, and differs from the others in more than case");
    }
    return true;
  }

  void create(SchemaStatement.CreateExtension statement) {
    String name = statement.name();
    if (name.equals("plpgsql") || draft.lookup().extension(name).isPresent()) {
      draft.failUnless(
          statement.ifNotExists(),
          SqlState.DUPLICATE_OBJECT.error("extension \"%s\" already exists", name));
      return;
    }
    if (!EXTENSIONS.contains(name)) {
      throw SqlError.unsupported("the extension " + name, "see docs/sql/objects.md");
    }
    String schema =
        draft
            .naming()
            .created(Stream.concat(statement.schema().stream(), Stream.of(name)).toList())
            .schema();
    if (schema.equals(Temporary.SCHEMA)) {
      throw SqlError.unsupported("an extension in the temporary schema", "use another schema");
    }
    if (name.equals(Definition.Citext.NAME)) {
      draft.put(
          new Definition.Citext(
              draft.nextNumber(), new UserTypes(draft).created(List.of(schema, name)).stored()));
    } else {
      draft.put(new Definition.Extension(draft.nextNumber(), name, schema));
    }
  }
}

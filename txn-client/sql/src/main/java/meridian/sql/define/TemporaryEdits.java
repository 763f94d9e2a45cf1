package meridian.sql.define;

import java.util.List;
import java.util.Optional;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.syntax.SqlError;

/// Keeps temporary relations apart from permanent ones, which must not depend on them.
record TemporaryEdits(DefinitionChange change) {
  /// Adds the session's temporary schema with its first relation.
  Catalog withSchema(Catalog catalog) {
    return change
        .names()
        .path()
        .temporary()
        .filter(
            schema -> change.subject().startsWith(schema + ".") && catalog.schema(schema).isEmpty())
        .map(schema -> catalog.with(new Definition.Schema(catalog.numberLast() + 1, schema)))
        .orElse(catalog);
  }

  void check(Catalog catalog) {
    Optional<String> schema = change.names().path().temporary();
    if (schema.isEmpty()) {
      return;
    }
    String prefix = schema.get() + ".";
    if (catalog.all(Definition.UserType.class).stream()
        .anyMatch(type -> type.name().startsWith(prefix))) {
      throw SqlError.unsupported("a temporary type", "create an ordinary one, and drop it");
    }
    for (Definition.Named one : catalog.all(Definition.Named.class)) {
      boolean isTemporary = catalog.isTemporary(one);
      if (change.before().definitions().get(one.number()) instanceof Definition.Named old
          && change.before().isTemporary(old) != isTemporary) {
        throw SqlError.unsupported(
            "moving " + old.name() + " into or out of the temporary schema", "use CREATE TABLE AS");
      }
      if (one instanceof TableDefinition table && has(catalog, table.parents(), !isTemporary)) {
        throw new SqlError(
            "42P16", "a foreign key cannot connect a temporary table and a permanent one");
      }
      if (!isTemporary && usesTemporary(one, catalog, prefix)) {
        throw SqlError.unsupported(
            "a use of a temporary relation by " + one.name() + ", which is permanent,",
            "make both temporary");
      }
    }
  }

  private static boolean usesTemporary(Definition.Named relation, Catalog catalog, String prefix) {
    if (relation instanceof ViewDefinition view) {
      return view.query().contains(prefix);
    }
    return relation instanceof TableDefinition table
        && (table.expressions().anyMatch(sql -> sql.contains(prefix))
            || table.columns().stream()
                .anyMatch(column -> has(catalog, column.declared().ownedSequences(), true)));
  }

  private static boolean has(Catalog catalog, List<Long> numbers, boolean isTemporary) {
    return numbers.stream()
        .anyMatch(
            number ->
                catalog.definitions().get(number) instanceof Definition.Named named
                    && catalog.isTemporary(named) == isTemporary);
  }
}

package meridian.sql.engine.system;

import java.util.List;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.Oids;

/// Adds the comments that are definitions of their own to `pg_description`.
record CommentRows(DefinitionRows definitions) {
  void add(Definition.Comment comment) {
    Contents rows = definitions.rows();
    Definition owner = definitions.catalog().stored().definitions().get(comment.owner());
    List<Row> objects =
        switch (owner) {
          case null -> {
            rows.removeComment(rows.schema(QualifiedName.DEFAULT_SCHEMA));
            yield rows.with("pg_namespace", "nspname", QualifiedName.DEFAULT_SCHEMA);
          }
          case TableDefinition table when comment.part().equals(Definition.Comment.INDEX) ->
              rows.with("pg_class", "relname", comment.name()).stream()
                  .filter(index -> index.number("relnamespace") == definitions.schemaOf(table))
                  .toList();
          case TableDefinition table ->
              rows.with("pg_constraint", "conrelid", Oids.of(table)).stream()
                  .filter(constraint -> constraint.text("conname").equals(comment.name()))
                  .toList();
          default -> rows.with(tableOf(owner), "oid", Oids.of(owner));
        };
    int column =
        comment.part().equals(Definition.Comment.COLUMN) ? Integer.parseInt(comment.name()) + 1 : 0;
    objects.forEach(object -> rows.comment(object, column, comment.text()));
  }

  private static String tableOf(Definition definition) {
    return switch (definition) {
      case Definition.Schema _ -> "pg_namespace";
      case Definition.Extension _, Definition.Citext _ -> "pg_extension";
      case Definition.UserType _ -> "pg_type";
      case Definition.Trigger _ -> "pg_trigger";
      default -> "pg_class";
    };
  }
}

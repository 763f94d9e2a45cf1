package meridian.sql.engine.dump;

import static meridian.sql.syntax.Identifiers.quoteIdent;

import java.util.HashSet;
import java.util.List;
import java.util.function.LongPredicate;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.QualifiedName;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.BoundCatalog;

/// Prints the comments that are definitions of their own.
record CommentPrinter(BoundCatalog catalog) {
  /// Returns the statements for the comments on some definitions, on their parts, and on the
  /// triggers and the identity columns' sequences of tables.
  List<String> of(List<? extends Definition> owners) {
    var numbers = new HashSet<Long>();
    var tables = new HashSet<String>();
    for (Definition owner : owners) {
      numbers.add(owner.number());
      if (owner instanceof TableDefinition table) {
        tables.add(table.name());
        numbers.addAll(table.identitySequences());
      }
    }
    catalog.stored().all(Definition.Trigger.class).stream()
        .filter(trigger -> tables.contains(trigger.table()))
        .forEach(trigger -> numbers.add(trigger.number()));
    return print(numbers::contains);
  }

  List<String> ofDefaultSchema() {
    return print(owner -> owner == 0);
  }

  private List<String> print(LongPredicate isOwner) {
    return catalog.stored().all(Definition.Comment.class).stream()
        .filter(comment -> isOwner.test(comment.owner()))
        .map(comment -> "COMMENT ON " + object(comment) + " IS " + Literals.string(comment.text()))
        .toList();
  }

  private String object(Definition.Comment comment) {
    return switch (catalog.stored().definitions().get(comment.owner())) {
      case null -> "SCHEMA public";
      case Definition.Schema schema -> "SCHEMA " + quoteIdent(schema.name());
      case Definition.Citext _ -> "EXTENSION " + Definition.Citext.NAME;
      case Definition.Extension extension -> "EXTENSION " + quoteIdent(extension.name());
      case Definition.Sequence sequence -> "SEQUENCE " + name(sequence);
      case Definition.Trigger trigger ->
          "TRIGGER "
              + quoteIdent(trigger.name())
              + " ON "
              + catalog.names().split(trigger.table()).sql();
      case ViewDefinition view ->
          "COLUMN "
              + name(view)
              + "."
              + quoteIdent(view.columns().get(Integer.parseInt(comment.name())));
      case TableDefinition table when comment.part().equals(Definition.Comment.INDEX) ->
          "INDEX " + new QualifiedName(catalog.names().of(table).schema(), comment.name()).sql();
      case TableDefinition table ->
          "CONSTRAINT " + quoteIdent(comment.name()) + " ON " + name(table);
      case Definition type -> "TYPE " + name(type);
    };
  }

  private String name(Definition definition) {
    return catalog.printer().name(definition);
  }
}

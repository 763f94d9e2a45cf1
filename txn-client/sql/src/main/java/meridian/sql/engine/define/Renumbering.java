package meridian.sql.engine.define;

import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.ColumnDefinition.Filling;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.StoredTexts;

/// Gives a table or a sequence a new number, and so new keys, and makes everything follow it.
record Renumbering(long from, long to) {
  /// Returns the new number.
  static long apply(Draft draft, long number) {
    var renumbering = new Renumbering(number, draft.nextNumberBeside(number));
    draft.editAll(renumbering::apply);
    draft.newNumbers.put(number, renumbering.to);
    return renumbering.to;
  }

  private Definition apply(Definition definition) {
    return switch (definition) {
      case TableDefinition table ->
          table
              .renumbered(number(table.number()))
              .with(table.partitioning().mapParent(this::number))
              .mapExpressions(this::text)
              .mapColumns(this::column)
              .mapConstraints(
                  one ->
                      one instanceof ConstraintDefinition.ForeignKey key
                          ? key.linking(key.index(), number(key.parent()), key.key())
                          : one);
      case ViewDefinition view ->
          view.tables().contains(from) || !text(view.query()).equals(view.query())
              ? view.reading(
                  text(view.query()), view.tables().stream().map(this::number).sorted().toList())
              : view;
      case Definition.Sequence sequence ->
          sequence.identified(number(sequence.number()), sequence.name());
      case Definition.Domain domain -> domain.mapTerms(term -> term.map(this::text));
      case Definition.Trigger trigger -> trigger.with(trigger.source().mapCondition(this::text));
      case Definition.Comment comment -> comment.on(number(comment.owner()), comment.name());
      default -> definition;
    };
  }

  private ColumnDefinition column(ColumnDefinition column) {
    return column
        .with(
            column.filling() instanceof Filling.Identity(long sequence, boolean isAlways)
                ? new Filling.Identity(number(sequence), isAlways)
                : column.filling())
        .with(
            column
                .declared()
                .owning(column.declared().ownedSequences().stream().map(this::number).toList()));
  }

  private long number(long old) {
    return old == from ? to : old;
  }

  private String text(String sql) {
    return StoredTexts.renumbered(sql, from, to);
  }
}

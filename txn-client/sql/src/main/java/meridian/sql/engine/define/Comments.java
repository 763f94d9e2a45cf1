package meridian.sql.engine.define;

import meridian.sql.catalog.Definition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.syntax.SchemaStatement;

/// Stores comments.
record Comments(Draft draft) {
  void set(SchemaStatement.Comment statement) {
    Part part = draft.lookup().find(statement.target());
    String text = statement.text();
    if (part instanceof Part.Column(long table, int place)) {
      draft.editColumn(table, place, column -> column.commented(text));
      return;
    }
    switch (part instanceof Part.Whole(long number)
        ? draft.stored().definitions().get(number)
        : null) {
      case TableDefinition table -> draft.put(table.commented(text));
      case ViewDefinition view -> draft.put(view.commented(text));
      case Definition.Routine old ->
          draft.put(new Definition.Routine(old.number(), old.name(), old.source(), text));
      case null, default ->
          draft.notice(
              "COMMENT ON "
                  + statement.target().kind().words()
                  + " has no effect: only tables, their columns, views and functions keep comments");
    }
  }
}

package meridian.sql.engine.define;

import java.util.List;
import java.util.Optional;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.Definition.Comment;
import meridian.sql.catalog.Extent;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SchemaStatement;

/// Stores comments. Tables, their columns, views and functions have a place for theirs. Any other
/// is a definition of its own, which must follow its object.
record Comments(Draft draft) {
  void set(SchemaStatement.Comment statement) {
    SchemaStatement.Target target = statement.target();
    String text = statement.text();
    if (target.kind() == SchemaStatement.Kind.COLUMN
        && draft.lookup().relation(target.table()).definition() instanceof ViewDefinition view) {
      int position = view.columns().indexOf(target.name().getFirst());
      if (position < 0) {
        throw SqlState.UNDEFINED_COLUMN.error(
            "column \"%s\" of relation \"%s\" does not exist",
            target.name().getFirst(), view.name());
      }
      set(view.number(), Comment.COLUMN, String.valueOf(position), text);
      return;
    }
    switch (draft.lookup().find(target)) {
      case Part.Column(long table, int place) ->
          draft.editColumn(table, place, column -> column.commented(text));
      case Part.Index(long table, _) -> set(table, Comment.INDEX, target.name().getLast(), text);
      case Part.Constraint(long table, _) ->
          set(table, Comment.CONSTRAINT, target.name().getLast(), text);
      case Part whole -> {
        switch (draft.stored().definitions().get(whole.owner())) {
          case TableDefinition table -> draft.put(table.commented(text));
          case ViewDefinition view -> draft.put(view.commented(text));
          case Definition.Routine old ->
              draft.put(new Definition.Routine(old.number(), old.name(), old.source(), text));
          case null, default -> set(whole.owner(), "", "", text);
        }
      }
    }
  }

  private void set(long owner, String part, String name, String text) {
    Optional<Comment> old = find(owner, part, name);
    // The schema `public` has a comment of its own, which an empty one hides.
    if (!text.isEmpty() || owner == Part.PUBLIC.owner()) {
      draft.put(
          new Comment(
              old.map(Comment::number).orElse(draft.nextNumberBeside(owner)),
              owner,
              part,
              name,
              text));
    } else {
      old.ifPresent(comment -> draft.set(draft.stored().without(List.of(comment.number()))));
    }
  }

  private Optional<Comment> find(long owner, String part, String name) {
    draft.stored().require(Extent.ofNumbers(List.of(owner)));
    return draft.stored().all(Comment.class).stream()
        .filter(one -> one.owner() == owner && one.part().equals(part) && one.name().equals(name))
        .findAny();
  }

  /// Makes the comment on an index or a constraint follow its new name.
  void rename(TableDefinition table, String part, String from, String to) {
    find(table.number(), part, from)
        .ifPresent(comment -> draft.put(comment.on(table.number(), to)));
  }

  /// Removes the comments on a partition's attached indexes and keys over a column. PostgreSQL
  /// creates these anew when the column's type changes.
  void removeFromAttached(TableDefinition table, int place) {
    for (IndexDefinition index : table.indexes()) {
      if (index.isAttached() && index.places().contains(place)) {
        draft
            .names()
            .indexName(table, index)
            .ifPresent(name -> set(table.number(), Comment.INDEX, name, ""));
        Names.key(table, index)
            .ifPresent(key -> set(table.number(), Comment.CONSTRAINT, Names.of(key), ""));
      }
    }
  }

  /// Removes the comments whose objects have been dropped.
  void removeOrphans() {
    List<Long> orphans =
        draft.stored().all(Comment.class).stream()
            .filter(one -> !hasObject(one))
            .map(Comment::number)
            .toList();
    if (!orphans.isEmpty()) {
      draft.set(draft.stored().without(orphans));
    }
  }

  private boolean hasObject(Comment comment) {
    return switch (draft.stored().definitions().get(comment.owner())) {
      case null -> comment.owner() == Part.PUBLIC.owner();
      case TableDefinition table when comment.part().equals(Comment.INDEX) ->
          table.indexes().stream()
              .anyMatch(
                  index ->
                      draft.names().indexName(table, index).equals(Optional.of(comment.name())));
      case TableDefinition table -> Lookup.findConstraint(table, comment.name()).isPresent();
      default -> true;
    };
  }
}

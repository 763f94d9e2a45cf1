package meridian.sql.engine.define;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.catalog.Catalog;
import meridian.sql.catalog.ColumnDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.DistinctNames;
import meridian.sql.catalog.MaterializedViews;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.catalog.ViewDefinition;
import meridian.sql.engine.schema.BoundCatalog;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SchemaStatement;
import meridian.sql.syntax.SchemaStatement.Kind;
import meridian.sql.syntax.SchemaStatement.Target;
import meridian.sql.syntax.SqlError;

/// Drops objects and their parts, with what depends on them.
record Drops(Draft draft) {
  void drop(SchemaStatement.Drop statement) {
    if (statement.isConcurrent() && (statement.targets().size() > 1 || statement.cascades())) {
      throw SqlError.unsupported(
          "DROP INDEX CONCURRENTLY with several indexes or CASCADE", "leave out CONCURRENTLY");
    }
    var parts = new ArrayList<Part>();
    for (Target target : statement.targets()) {
      draft.lookup().optional(statement.ifExists(), () -> find(target)).ifPresent(parts::add);
    }
    if (statement.isConcurrent() && parts.stream().anyMatch(this::isOfSharedPartitionedTable)) {
      throw SqlError.unsupported(
          "dropping a partitioned index concurrently", "leave out CONCURRENTLY");
    }
    parts.forEach(this::requireIndependent);
    parts.stream()
        .filter(Part.Index.class::isInstance)
        .forEach(index -> draft.requireUnused(draft.table(index.owner()), "DROP INDEX on"));
    drop(parts, statement.cascades());
  }

  /// CONCURRENTLY means nothing for a temporary table.
  private boolean isOfSharedPartitionedTable(Part part) {
    return draft
        .stored()
        .table(part.owner())
        .filter(table -> table.isPartitioned() && !table.isTemporary())
        .isPresent();
  }

  private Part find(Target target) {
    try {
      return draft.lookup().find(target);
    } catch (SqlError missing) {
      throw target.kind() == Kind.INDEX && missing.state().equals(SqlState.UNDEFINED_TABLE.code())
          ? SqlState.UNDEFINED_OBJECT.error("index \"%s\" does not exist", target.name().getLast())
          : missing;
    }
  }

  private void requireIndependent(Part part) {
    boolean isOwned =
        switch (draft.stored().definitions().get(part.owner())) {
          case Definition.Sequence sequence -> sequence.isOfColumn();
          case Definition.Trigger trigger ->
              draft
                  .tree()
                  .original(Dependencies.tableOf(draft.names(), trigger), trigger)
                  .isPresent();
          case TableDefinition table when part instanceof Part.Index(_, int index) ->
              table
                  .index(index)
                  .filter(
                      one -> one.isOfConstraint() || draft.tree().original(table, one).isPresent())
                  .isPresent();
          case null, default -> false;
        };
    if (isOwned) {
      throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST.error(
          "cannot drop %s because a constraint, an identity column or a partitioned table requires it",
          describe(draft.catalog(), part));
    }
  }

  void drop(List<Part> targets, boolean cascades) {
    var dependencies = new Dependencies(draft.catalog());
    var doomed = new LinkedHashSet<Part>();
    for (List<Part> next = targets; !next.isEmpty(); ) {
      var added = new ArrayList<Part>();
      for (var open = new ArrayDeque<>(next); !open.isEmpty(); ) {
        Part part = withOwner(open.remove(), doomed);
        if (doomed.add(part)) {
          added.add(part);
          open.addAll(dependencies.belongings(part));
        }
      }
      next =
          added.stream()
              .flatMap(
                  part ->
                      Stream.concat(
                          dependencies.users(part).stream(),
                          new OperatorClasses(draft).users(part).stream()))
              .distinct()
              .filter(
                  user -> !doomed.contains(user) && !doomed.contains(new Part.Whole(user.owner())))
              .toList();
      for (Part user : next) {
        String name = describe(draft.catalog(), withOwner(user, doomed));
        if (!cascades) {
          throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST.error(
              "cannot drop %s because %s depends on it: use CASCADE to drop that too",
              describe(draft.catalog(), targets.getFirst()), name);
        }
        if (draft.stored().get(user.owner()) instanceof Definition.CompositeType
            && added.stream().anyMatch(this::isType)) {
          throw SqlError.unsupported("dropping an attribute of " + name, "drop that type first");
        }
        draft.notice("drop cascades to " + name);
      }
    }
    remove(doomed);
  }

  private boolean isType(Part part) {
    return draft.stored().definitions().get(part.owner()) instanceof Definition.UserType;
  }

  /// The query of a materialized view stands for that view.
  private Part withOwner(Part part, Set<Part> doomed) {
    return draft.stored().definitions().get(part.owner()) instanceof ViewDefinition view
        ? MaterializedViews.owner(draft.stored(), view)
            .<Part>map(table -> new Part.Whole(table.number()))
            .filter(owner -> !doomed.contains(owner))
            .orElse(part)
        : part;
  }

  private void remove(Set<Part> doomed) {
    doomed.stream()
        .filter(Part.Whole.class::isInstance)
        .flatMap(part -> draft.stored().table(part.owner()).stream())
        .forEach(table -> draft.requireSettled(table, "DROP TABLE"));
    draft.editAll(
        one ->
            switch (one) {
              case TableDefinition table -> without(table, doomed);
              case Definition.Domain domain ->
                  domain.with(
                      domain.initial(),
                      domain.checks().stream()
                          .filter(
                              check ->
                                  !doomed.contains(
                                      new Part.Constraint(domain.number(), check.name())))
                          .toList());
              default -> one;
            });
    List<Long> numbers =
        doomed.stream().filter(Part.Whole.class::isInstance).map(Part::owner).toList();
    Catalog left = draft.stored().without(numbers);
    for (long number : numbers) {
      left =
          draft.stored().definitions().get(number) instanceof Definition.Sequence
              ? SequenceEdits.disowned(left, number)
              : left;
    }
    draft.set(left);
    new Comments(draft).removeOrphans();
  }

  private static TableDefinition without(TableDefinition table, Set<Part> doomed) {
    long number = table.number();
    return table
        .dropColumns(column -> doomed.contains(new Part.Column(number, column.place())))
        .mapColumns(
            column ->
                doomed.contains(new Part.Default(number, column.place()))
                    ? column.with(new ColumnDefinition.Filling.Nothing())
                    : column)
        .keepConstraints(one -> !doomed.contains(new Part.Constraint(number, one.name())))
        .with(
            table.indexes().stream()
                .filter(index -> !doomed.contains(new Part.Index(number, index.number())))
                .toList());
  }

  static String describe(BoundCatalog catalog, Part part) {
    if (part.equals(Part.PUBLIC)) {
      return "schema public";
    }
    Definition owner = catalog.stored().get(part.owner());
    String whole = Lookup.kindOf(owner).label() + " " + catalog.names().of(owner).stored();
    return switch (part) {
      case Part.Whole _ when owner instanceof Definition.Trigger trigger ->
          whole + " on table " + trigger.table();
      case Part.Whole _ -> whole;
      case Part.Column(_, int place) ->
          "column " + ((TableDefinition) owner).columnAt(place).name() + " of " + whole;
      case Part.Default(long table, int place) ->
          "default value for " + describe(catalog, new Part.Column(table, place));
      case Part.Constraint(_, String name) ->
          "constraint " + DistinctNames.withoutSuffix(name) + " on " + whole;
      case Part.Index(_, int number) ->
          "index " + ((TableDefinition) owner).index(number).orElseThrow().name();
    };
  }
}

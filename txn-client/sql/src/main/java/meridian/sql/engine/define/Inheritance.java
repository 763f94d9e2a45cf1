package meridian.sql.engine.define;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.Definition;
import meridian.sql.catalog.ExpiryPolicy;
import meridian.sql.catalog.IndexDeclaration.Status;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.catalog.PartitionTree;
import meridian.sql.catalog.Placement;
import meridian.sql.catalog.TableDefinition;
import meridian.sql.engine.schema.Names;
import meridian.sql.engine.schema.PartitionBounds;
import meridian.sql.engine.schema.TableRules;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;

/// Completes a statement by giving each partition the indexes, constraints and row triggers of its
/// parent that it lacks.
record Inheritance(Draft draft) {
  void complete() {
    for (TableDefinition root : draft.stored().all(TableDefinition.class)) {
      if (root.isPartitioned() && !root.isPartition()) {
        draft.tree().family(root).stream()
            .filter(TableDefinition::isPartitioned)
            .forEach(one -> complete(draft.table(one.number())));
      }
    }
  }

  private void complete(TableDefinition parent) {
    Optional<TableDefinition> old = draft.before.stored().table(parent.number());
    boolean isChanged = !old.equals(Optional.of(parent));
    if (isChanged) {
      check(parent);
    }
    for (TableDefinition child : draft.tree().children(parent)) {
      boolean isNew =
          draft
              .before
              .stored()
              .table(child.number())
              .filter(TableDefinition::isPartition)
              .isEmpty();
      if (isNew || isChanged) {
        PartitionTree.indexes(parent).stream()
            .filter(
                index ->
                    isNew
                        || (!draft.leavesPartitions
                            && old.flatMap(one -> one.index(index.number())).isEmpty()))
            .forEach(index -> copy(parent, index, draft.table(child.number()), isNew));
        PartitionTree.constraints(parent)
            .forEach(one -> copy(parent, one, draft.table(child.number())));
      }
      draft.lookup().triggers(parent).stream()
          .filter(one -> one.source().isForEachRow() && (isNew || !isAsBefore(one)))
          .forEach(
              one ->
                  copy(
                      one,
                      child,
                      isNew || !draft.before.stored().definitions().containsKey(one.number())));
    }
  }

  private boolean isAsBefore(Definition.Trigger trigger) {
    return draft.before.stored().definitions().get(trigger.number())
            instanceof Definition.Trigger old
        && old.function() == trigger.function()
        && old.source().equals(trigger.source());
  }

  /// Each partition enforces a unique key by itself, so equal keys must be in the same partition.
  private void check(TableDefinition table) {
    if (table.placement() instanceof Placement.ByColumn
        || ExpiryPolicy.of(table).isPresent()
        || (table.contents() != TableDefinition.Contents.WRITTEN && !table.isUnlogged())) {
      throw SqlError.unsupported(
          "a partitioned table with tablespace_column, row expiry or ON COMMIT",
          "give that to its partitions");
    }
    TableDescription description = draft.description(table.number());
    List<Integer> key =
        new PartitionBounds(draft.catalog(), table)
            .terms().stream()
                .map(term -> term instanceof Scalar.Column column ? column.id() : -1)
                .toList();
    for (IndexDefinition index : PartitionTree.indexes(table)) {
      List<Integer> columns =
          index.computed().isEmpty()
              ? description.positions(index.places())
              : index.computed().get().keys().stream()
                  .map(
                      term ->
                          TableRules.bind(
                              draft.catalog(), description, term.sql(), Optional.empty()))
                  .flatMap(
                      term ->
                          term instanceof Scalar.Column column
                              ? Stream.of(column.id())
                              : Stream.empty())
                  .toList();
      if (table.shownKind(index) != IndexDefinition.Kind.PLAIN && !columns.containsAll(key)) {
        throw SqlState.FEATURE_NOT_SUPPORTED.error(
            "unique constraint on partitioned table must include all partitioning columns");
      }
    }
  }

  /// In PostgreSQL, a new index of the parent takes over any invalid one, but a new partition gets
  /// a valid one beside it.
  private void copy(
      TableDefinition parent,
      IndexDefinition index,
      TableDefinition child,
      boolean isNewPartition) {
    if (PartitionTree.copyOf(parent, index, child).isPresent()) {
      return;
    }
    if (!isNewPartition && PartitionTree.hasUnfilled(parent, index, child)) {
      throw SqlError.unsupported(
          "taking over an invalid index of " + child.name(), "run REINDEX, or drop that index");
    }
    Optional<IndexDefinition> existing =
        PartitionTree.attachable(parent, index, child).stream().findFirst();
    if (isNewPartition
        && existing
            .flatMap(one -> child.index(one.number()))
            .filter(one -> !draft.tree().isComplete(child, one))
            .isPresent()) {
      throw SqlError.unsupported(
          "attaching " + child.name() + " while its own partitions lack one of its indexes",
          "complete that index, or drop it");
    }
    if (existing.isEmpty()) {
      var template = new TableTemplate(draft, parent, Set.of());
      Names.key(parent, index)
          .ifPresentOrElse(
              key -> new Constraints(draft).add(child.number(), template.key(key)),
              () -> new Indexes(draft).create(template.index(index, draft.names().of(child))));
    }
    TableDefinition indexed = draft.table(child.number());
    IndexDefinition copy =
        existing.orElseGet(
            () -> created(PartitionTree.attachable(parent, index, indexed).getLast()));
    draft.put(indexed.replacing(copy, copy));
  }

  private static IndexDefinition created(IndexDefinition index) {
    return index.declared().status() == Status.ATTACHED_TO_KEY
        ? index.with(Status.CREATED_FOR_KEY)
        : index;
  }

  private void copy(
      TableDefinition parent, ConstraintDefinition constraint, TableDefinition child) {
    Optional<ConstraintDefinition> existing = PartitionTree.copyOf(parent, constraint, child);
    String name = Names.of(constraint);
    if (constraint instanceof ConstraintDefinition.Check check
        && existing
            .map(own -> !areSame(draft, check, (ConstraintDefinition.Check) own))
            .orElse(Lookup.findConstraint(child, name).isPresent())) {
      draft.naming().requireFreeConstraint(child, name);
    }
    if (existing.isPresent()) {
      draft.put(
          child.mapConstraints(
              one -> one.equals(existing.get()) && constraint.isValid() ? one.valid(true) : one));
    } else if (constraint instanceof ConstraintDefinition.ForeignKey key) {
      String free =
          Lookup.findConstraint(child, name).isEmpty()
              ? name
              : draft
                  .naming()
                  .constraint(draft.names().of(child), parent.columnNames(key.places()), "fkey");
      draft.put(
          child.plus(
              key.mapPlaces(places -> Lookup.places(child, parent.columnNames(places)))
                  .linking(Indexes.NONE, key.parent(), key.key())
                  .named(new Constraints(draft).stored(free))));
    } else {
      boolean isEmpty = draft.before.stored().table(child.number()).isEmpty();
      draft.put(
          child.plus(
              constraint
                  .named(new Constraints(draft).stored(name))
                  .valid(constraint.isValid() || isEmpty)));
    }
  }

  /// Stored texts keep the user's blanks and parentheses, which their printed forms lack.
  static boolean areSame(
      Draft draft, ConstraintDefinition.Check one, ConstraintDefinition.Check other) {
    Function<ConstraintDefinition.Check, List<String>> tokens =
        check ->
            Lexer.tokens(draft.catalog().printer().expression(check.expression())).stream()
                .map(Token::sql)
                .toList();
    return tokens.apply(one).equals(tokens.apply(other));
  }

  /// @param isNew false if the partition has the copy of an earlier version
  private void copy(Definition.Trigger trigger, TableDefinition child, boolean isNew) {
    Definition.Trigger old =
        draft.before.stored().definitions().get(trigger.number()) instanceof Definition.Trigger was
                && !isNew
            ? was
            : trigger;
    Optional<Definition.Trigger> existing = draft.tree().copyOf(old, child);
    boolean isRenamedToOwn =
        !old.name().equals(trigger.name()) && draft.tree().copyOf(trigger, child).isPresent();
    if (isRenamedToOwn || (isNew && existing.isPresent() && !draft.replacesTriggers)) {
      throw Routines.duplicateTrigger(trigger.name(), child.name());
    }
    draft.put(
        new Definition.Trigger(
            existing
                .map(Definition::number)
                .orElseGet(() -> draft.nextNumberBeside(child.number())),
            child.name(),
            trigger.function(),
            trigger.source(),
            existing.orElse(trigger).isEnabled()));
  }
}

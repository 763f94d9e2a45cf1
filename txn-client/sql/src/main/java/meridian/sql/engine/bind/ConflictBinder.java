package meridian.sql.engine.bind;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.catalog.ConstraintDefinition;
import meridian.sql.catalog.IndexDefinition;
import meridian.sql.engine.tree.Change;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.tree.TableDescription;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.upgrade.kept.FormerKeys;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.TriggerSource.Event;

/// Binds ON CONFLICT.
record ConflictBinder(Target target, Scope scope) {
  Change.Conflict bind(Statement.Conflict written) {
    List<Integer> indexes =
        written.constraint().map(this::ofConstraint).orElseGet(() -> inferred(written.target()));
    if (target.table().description().definition().deferrableKeys().stream()
        .anyMatch(key -> indexes.contains(key.index()))) {
      target
          .binder()
          .failLater(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
                  "ON CONFLICT does not support deferrable unique constraints as arbiters"));
    }
    return new Change.Conflict(
        indexes, written.assignments().isEmpty() ? Optional.empty() : Optional.of(update(written)));
  }

  private Change.Upsert update(Statement.Conflict written) {
    Binder binder = target.binder();
    List<Column> existing = target.newRow();
    List<Column> excluded = target.newRow();
    List<Column> inputs = Relation.concat(existing, excluded);
    scope.level().inputs.or(Scalars.ids(inputs));
    Scope inner =
        scope.seeing(
            List.of(target.source(existing), target.source(List.of("excluded"), excluded)));
    SortedMap<Integer, Scalar> assigned =
        target.assignments(written.assignments(), existing, binder.scalars(inner.in(Clause.SET)));
    Relation rows = Relation.Values.UNIT;
    if (written.where().isPresent()) {
      ScalarBinder scalars = binder.scalars(inner.in(Clause.WHERE));
      rows = new Relation.Filter(rows, scalars.condition(written.where().get(), "WHERE"));
    }
    return new Change.Upsert(
        new Change.Action(Event.UPDATE, List.copyOf(assigned.keySet()), 0),
        new Change.RowQuery(
            inputs, new Result(rows, List.of()).project(binder, List.copyOf(assigned.values()))));
  }

  private List<Integer> ofConstraint(String name) {
    TableDescription table = target.table().description();
    ConstraintDefinition constraint =
        table.definition().constraints().stream()
            .filter(one -> TableDescription.shownName(one.name()).equals(name))
            .findFirst()
            .orElseThrow(
                () ->
                    SqlState.UNDEFINED_OBJECT.error(
                        "constraint \"%s\" for table \"%s\" does not exist", name, table.name()));
    if (constraint instanceof ConstraintDefinition.Unique key) {
      return List.of(key.index());
    }
    return failing(
        SqlState.WRONG_OBJECT_TYPE.error(
            "constraint in ON CONFLICT clause has no associated index"));
  }

  /// Returns the unique indexes that have exactly the written keys, or all if there are none.
  private List<Integer> inferred(Statement.IndexKeys written) {
    TableDescription table = target.table().description();
    List<IndexDefinition> unique =
        table.definition().indexes().stream()
            .filter(
                index ->
                    index.isFilled()
                        && table.definition().shownKind(index) != IndexDefinition.Kind.PLAIN)
            .toList();
    if (written.keys().isEmpty()
        && table.definition().isPartitioned()
        && table.definition().deferrableKeys().isEmpty()) {
      return List.of(); // Each partition has indexes of its own too.
    }
    if (written.keys().isEmpty()) {
      return unique.stream().map(IndexDefinition::number).toList();
    }
    // These columns are numbered like those in the expressions of an index.
    List<Column> row =
        IntStream.range(0, target.table().columns().size()).mapToObj(table::reference).toList();
    ScalarBinder scalars =
        target
            .binder()
            .scalars(Scope.outermost().seeing(List.of(target.source(row))).in(Clause.DEFINITION));
    Set<Scalar> keys =
        written.keys().stream().map(key -> key(key, scalars)).collect(Collectors.toSet());
    List<Scalar> given =
        written
            .predicate()
            .map(term -> Scalars.conjuncts(scalars.condition(term.value(), "WHERE")))
            .orElse(List.of());
    List<IndexDefinition> candidates =
        unique.stream().filter(index -> areSame(terms(index).keys(), keys)).toList();
    List<Integer> implied =
        candidates.stream()
            .filter(
                index ->
                    terms(index).predicate().map(Scalars::conjuncts).stream()
                        .allMatch(given::containsAll))
            .map(IndexDefinition::number)
            .toList();
    if (!candidates.isEmpty() && implied.isEmpty() && !given.isEmpty()) {
      throw SqlError.unsupported(
          "this WHERE in the target of ON CONFLICT", "repeat the condition of the partial index");
    }
    return implied.isEmpty()
        ? failing(
            SqlState.INVALID_COLUMN_REFERENCE.error(
                "there is no unique or exclusion constraint matching the ON CONFLICT specification"))
        : implied;
  }

  private static boolean areSame(List<Scalar> stored, Set<Scalar> written) {
    return stored.stream()
            .allMatch(key -> written.stream().anyMatch(one -> FormerKeys.standsFor(key, one)))
        && written.stream()
            .allMatch(one -> stored.stream().anyMatch(key -> FormerKeys.standsFor(key, one)));
  }

  private static Scalar key(Statement.Term key, ScalarBinder scalars) {
    if (key.value() instanceof Expr.Collate || !key.operatorClass().isEmpty()) {
      throw SqlError.unsupported("a collation or an operator class in ON CONFLICT", "leave it out");
    }
    return scalars.bind(key.value());
  }

  private TableDescription.ComputedIndex terms(IndexDefinition index) {
    TableDescription table = target.table().description();
    return index.computed().isPresent()
        ? requireNonNull(table.rules().get().indexes().get(index.number()))
        : new TableDescription.ComputedIndex(
            table.positions(index.places()).stream().<Scalar>map(table::reference).toList(),
            Optional.empty());
  }

  private List<Integer> failing(SqlError error) {
    target.binder().failLater(error);
    return List.of();
  }
}

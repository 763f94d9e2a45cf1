package meridian.sql.engine.bind;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.ByteaType.BYTEA;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.PseudoType.VOID;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import meridian.sql.engine.tree.Change;
import meridian.sql.engine.tree.Command;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.TriggerSource.Event;

/// Binds INSERT, UPDATE, DELETE or MERGE. Its clauses are bound in PostgreSQL's order, which
/// decides the first error and the types of parameters.
final class ChangeBinder {
  private final Binder binder;
  private final Scope scope;
  private final Target target;
  private final List<Query.Item> returningItems;
  private final Statement.RowAliases aliases;

  /// The columns of the source after the version and the action.
  private final List<Scalar> values = new ArrayList<>();

  private final List<Change.Action> actions = new ArrayList<>();

  private ChangeBinder(
      Binder binder,
      Scope scope,
      From.Table table,
      List<Query.Item> returning,
      Statement.RowAliases aliases) {
    this.aliases = aliases;
    this.binder = binder;
    this.scope = scope;
    this.target = Target.of(binder, table);
    this.returningItems = GeneratedKeys.expand(returning, target.table());
  }

  static Change bind(Binder binder, Statement.Change written, Scope outer) {
    Scope scope = WithQuery.define(binder, written.with(), outer).inner();
    var change =
        new ChangeBinder(binder, scope, written.target(), written.returning(), written.aliases());
    return switch (written.action()) {
      case Statement.Insert insert -> change.insert(insert);
      case Statement.Update update ->
          change.ofExisting(Event.UPDATE, update.from(), update.where(), update.assignments());
      case Statement.Delete delete ->
          change.ofExisting(Event.DELETE, delete.using(), delete.where(), List.of());
      case Statement.Merge merge -> change.merge(merge);
    };
  }

  /// Binds COPY FROM, which supplies values for identity columns, but none for generated ones.
  static Command.Write copy(Binder binder, From.Table table, List<Expr.Name> columns) {
    var change =
        new ChangeBinder(
            binder, Scope.outermost().inner(), table, List.of(), Statement.RowAliases.NONE);
    Target target = change.target;
    target.requireTable(SqlState.WRONG_OBJECT_TYPE, "COPY");
    List<Integer> positions = target.copied(columns);
    List<Column> row = target.newRow();
    var input =
        new Relation.Returned(
            positions.stream().map(row::get).toList(), binder.newColumn(VOID, NO_MODIFIER));
    var given = new TreeMap<Integer, Scalar>();
    positions.forEach(position -> given.put(position, row.get(position)));
    change.addAction(Event.INSERT, change.withDefaults(given), UnaryOperator.identity());
    return new Command.Write(
        change.finish(
            "COPY", input, noVersion(), Scalars.integer(0), Optional.empty(), Optional.empty()),
        Optional.of(input));
  }

  private Change insert(Statement.Insert insert) {
    var _ = target.positions(insert.columns());
    ScalarBinder scalars = binder.scalars(scope.in(Clause.VALUES));
    Inserted rows =
        switch (insert.source().orElse(null)) {
          case null -> new Inserted(Relation.Values.UNIT, new TreeMap<>());
          case Query.Values list -> valueLists(list, insert, scalars);
          case Query query -> selected(query, insert, scalars);
        };
    addAction(Event.INSERT, withDefaults(rows.values()), UnaryOperator.identity());
    Optional<Change.Conflict> conflict =
        insert.conflict().map(written -> new ConflictBinder(target, scope).bind(written));
    Optional<Change.Returning> returning = returning(List.of(), List.of(), false);
    return finish("INSERT", rows.rows(), noVersion(), Scalars.integer(0), conflict, returning);
  }

  /// The source of an INSERT, and the values that it supplies by the positions of their columns.
  private record Inserted(Relation rows, SortedMap<Integer, Scalar> values) {}

  /// A sequence reveals the order of evaluation. As in PostgreSQL, a single row is computed in the
  /// order of the table's columns. Several are computed as written, each before its defaults.
  private Inserted valueLists(Query.Values lists, Statement.Insert insert, ScalarBinder scalars) {
    if (lists.rows().size() == 1) {
      List<Optional<Scalar>> row = Target.row(lists.rows().getFirst(), scalars);
      return new Inserted(Relation.Values.UNIT, target.inserted(row, insert, scalars));
    }
    var rows = new ArrayList<List<Scalar>>();
    List<Integer> positions = List.of();
    int width = 0;
    for (List<Expr> items : lists.rows()) {
      List<Optional<Scalar>> row = Target.row(items, scalars);
      if (!rows.isEmpty() && row.size() != width) {
        throw SqlState.SYNTAX_ERROR
            .error("VALUES lists must all be the same length")
            .at(lists.at());
      }
      width = row.size();
      SequencedMap<Integer, Scalar> given = target.listed(row, insert, scalars);
      positions = List.copyOf(given.keySet());
      rows.add(List.copyOf(given.values()));
    }
    List<Column> all = target.newRow();
    var kept = new TreeMap<Integer, Scalar>();
    positions.stream()
        .filter(position -> !target.discardsValues(position, insert.overriding()))
        .forEach(position -> kept.put(position, all.get(position)));
    return new Inserted(new Relation.Values(positions.stream().map(all::get).toList(), rows), kept);
  }

  private Inserted selected(Query query, Statement.Insert insert, ScalarBinder scalars) {
    Result result = new QueryBinder(binder).bind(query, scope);
    return new Inserted(
        result.rows(),
        target.inserted(result.values().stream().map(Optional::of).toList(), insert, scalars));
  }

  private SortedMap<Integer, Scalar> withDefaults(SortedMap<Integer, Scalar> given) {
    for (int position = 0; position < target.table().columns().size(); position++) {
      given.computeIfAbsent(position, target::defaultOf);
    }
    return given;
  }

  private Change ofExisting(
      Event event, List<From> from, Optional<Expr> where, List<Statement.Assignment> assignments) {
    List<Column> row = target.newRow();
    Column version = binder.newColumn(BYTEA, NO_MODIFIER);
    Relation rows = target.scan(row, version);
    FromBinder.Item others =
        new FromBinder(binder, scope)
            .bind(from, from.isEmpty() ? List.of() : List.of(target.source(row)));
    if (!from.isEmpty()) {
      rows = new Relation.Join(Relation.Join.Kind.INNER, rows, others.rows(), Constant.TRUE);
    }
    Scope inner = seeing(row, others.sources());
    if (where.isPresent()) {
      rows =
          new Relation.Filter(
              rows, binder.scalars(inner.in(Clause.WHERE)).condition(where.get(), "WHERE"));
    }
    Optional<Change.Returning> returning =
        returning(others.sources(), others.rows().columns(), false);
    addAction(
        event,
        target.assignments(assignments, row, binder.scalars(inner.in(Clause.SET))),
        UnaryOperator.identity());
    return finish(event.name(), rows, version, Scalars.integer(0), Optional.empty(), returning);
  }

  private Scope seeing(List<Column> targetRow, List<Source> others) {
    scope.level().inputs.or(Scalars.ids(targetRow));
    return scope.seeing(FromBinder.together(List.of(target.source(targetRow)), others));
  }

  /// Each value is computed only for the rows that take its branch.
  private Change merge(Statement.Merge merge) {
    checkReachable(merge.branches());
    target.requireTable(SqlState.FEATURE_NOT_SUPPORTED, "MERGE");
    List<Column> row = target.newRow();
    Column version = binder.newColumn(BYTEA, NO_MODIFIER);
    FromBinder.Item source = new FromBinder(binder, scope).bind(List.of(merge.source()));
    Scope both = seeing(row, source.sources());
    Optional<Column> ofSource = Optional.empty();
    Relation sourceRows = source.rows();
    if (has(merge, Statement.Match.ONLY_TARGET)) {
      ofSource = Optional.of(binder.newColumn(BOOL, NO_MODIFIER));
      sourceRows = extended(sourceRows, new Relation.Definition(ofSource.get(), Constant.TRUE));
    }

    Relation join =
        join(
            merge,
            sourceRows,
            target.scan(row, version),
            binder.scalars(both.in(Clause.JOIN)).condition(merge.on(), "JOIN/ON"));
    Scalar lacksTarget = Scalars.isNull(version);
    Optional<Scalar> lacksSource = ofSource.map(Scalars::isNull);
    Column chosen = binder.newColumn(INT4, NO_MODIFIER);
    var conditions = new ArrayList<Scalar>();
    var choices = new ArrayList<Scalar>();
    for (Statement.When branch : merge.branches()) {
      Scope inner =
          switch (branch.match()) {
            case BOTH -> both;
            case ONLY_SOURCE -> scope.seeing(source.sources());
            case ONLY_TARGET -> seeing(row, List.of());
          };
      Scalar applies =
          switch (branch.match()) {
            case BOTH ->
                Scalars.not(
                    Scalars.or(
                        Relation.concat(List.of(lacksTarget), lacksSource.stream().toList())));
            case ONLY_SOURCE -> lacksTarget;
            case ONLY_TARGET -> lacksSource.orElseThrow();
          };
      Scalar condition =
          branch
              .condition()
              .map(one -> binder.scalars(inner.in(Clause.WHERE)).condition(one, "WHEN"))
              .orElse(Constant.TRUE);
      conditions.add(onlyIf(applies, condition));
      Scalar number = Scalars.integer(actions.size());
      choices.add(branch.action().isPresent() ? number : new Constant(INT4, null));
      Scalar isChosen = binder.scalars(inner).operator("=", List.of(chosen, number));
      branch
          .action()
          .ifPresent(action -> addBranch(action, row, inner, value -> onlyIf(isChosen, value)));
    }
    choices.add(new Constant(INT4, null));
    var choice =
        new Relation.Definition(chosen, new Scalar.Case(conditions, choices, INT4, NO_MODIFIER));
    Optional<Change.Returning> returning =
        returning(source.sources(), source.rows().columns(), true);
    return finish("MERGE", extended(join, choice), version, chosen, Optional.empty(), returning);
  }

  private static boolean has(Statement.Merge merge, Statement.Match match) {
    return merge.branches().stream().anyMatch(branch -> branch.match() == match);
  }

  /// Keeps the unmatched rows of each side for which a branch exists.
  private static Relation join(Statement.Merge merge, Relation source, Relation table, Scalar on) {
    boolean keepsSource = has(merge, Statement.Match.ONLY_SOURCE);
    if (!has(merge, Statement.Match.ONLY_TARGET)) {
      return new Relation.Join(
          keepsSource ? Relation.Join.Kind.LEFT : Relation.Join.Kind.INNER, source, table, on);
    }

    return new Relation.Join(
        keepsSource ? Relation.Join.Kind.FULL : Relation.Join.Kind.LEFT, table, source, on);
  }

  private static Relation extended(Relation rows, Relation.Definition last) {
    return new Relation.Project(
        rows,
        Relation.concat(
            rows.columns().stream().map(Relation.Definition::of).toList(), List.of(last)));
  }

  private static void checkReachable(List<Statement.When> branches) {
    var exhausted = EnumSet.noneOf(Statement.Match.class);
    for (Statement.When branch : branches) {
      if (exhausted.contains(branch.match())) {
        throw SqlState.SYNTAX_ERROR.error(
            "unreachable WHEN clause specified after unconditional WHEN clause");
      }
      if (branch.condition().isEmpty()) {
        exhausted.add(branch.match());
      }
    }
  }

  private void addBranch(
      Statement.Action action, List<Column> old, Scope inner, UnaryOperator<Scalar> guard) {
    ScalarBinder scalars = binder.scalars(inner.in(Clause.SET));
    switch (action) {
      case Statement.Update update ->
          addAction(Event.UPDATE, target.assignments(update.assignments(), old, scalars), guard);
      case Statement.Insert insert -> {
        var _ = target.positions(insert.columns());
        SortedMap<Integer, Scalar> given =
            insert.source().orElse(null) instanceof Query.Values list
                ? target.inserted(Target.row(list.rows().getFirst(), scalars), insert, scalars)
                : new TreeMap<>();
        addAction(Event.INSERT, withDefaults(given), guard);
      }
      default -> addAction(Event.DELETE, new TreeMap<>(), guard);
    }
  }

  private static Scalar onlyIf(Scalar condition, Scalar value) {
    return new Scalar.Case(
        List.of(condition),
        List.of(value, new Constant(value.type(), null)),
        value.type(),
        NO_MODIFIER);
  }

  private void addAction(
      Event event, SortedMap<Integer, Scalar> assigned, UnaryOperator<Scalar> guard) {
    actions.add(new Change.Action(event, List.copyOf(assigned.keySet()), nextOffset()));
    assigned.values().forEach(value -> values.add(guard.apply(value)));
  }

  private int nextOffset() {
    return Change.ACTION + 1 + values.size();
  }

  /// @param others what it can see besides the changed row, in the columns `ofOthers`
  /// @param isOfMerge whether `*` lists those first, and `merge_action()` exists
  private Optional<Change.Returning> returning(
      List<Source> others, List<Column> ofOthers, boolean isOfMerge) {
    if (returningItems.isEmpty()) {
      return Optional.empty();
    }
    List<Column> row = target.newRow();
    RowVersions versions = RowVersions.of(target, row);
    var sources = new ArrayList<>(seeing(row, others).sources());
    if (isOfMerge) {
      Collections.rotate(sources, -1);
      scope.level().mergeAction = Optional.of(versions.action());
    }

    scope.level().inputs.or(Scalars.ids(versions.columns()));
    ScalarBinder scalars =
        binder.scalars(scope.seeing(versions.addedTo(sources, aliases)).in(Clause.RETURNING));
    var outputs = new ArrayList<Output>();
    returningItems.forEach(item -> outputs.addAll(new Selections(scalars).outputs(item)));
    Result result = new Result(Relation.Values.UNIT, outputs).resolved(binder);
    Relation rows = result.project(binder);
    BitSet read = rows.outerColumns();
    List<Column> carried = ofOthers.stream().filter(column -> read.get(column.id())).toList();
    boolean readsVersions = read.intersects(Scalars.ids(versions.columns()));
    List<Column> own = readsVersions ? Relation.concat(row, versions.columns()) : row;
    var returning =
        new Change.Returning(
            binder.origins.fields(result.outputs()),
            new Change.RowQuery(Relation.concat(own, carried), rows),
            nextOffset(),
            readsVersions);
    values.addAll(carried);
    return Optional.of(returning);
  }

  private static Scalar noVersion() {
    return new Constant(BYTEA, null);
  }

  private Change finish(
      String command,
      Relation rows,
      Scalar version,
      Scalar action,
      Optional<Change.Conflict> conflict,
      Optional<Change.Returning> returning) {
    Relation source =
        new Result(rows, List.of())
            .project(binder, Relation.concat(List.of(version, action), values));
    return new Change(command, target.table(), source, List.copyOf(actions), conflict, returning);
  }
}

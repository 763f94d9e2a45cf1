package meridian.sql.engine.bind;

import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.PseudoType.VOID;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import meridian.sql.engine.tree.Change;
import meridian.sql.engine.tree.NamedQuery;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Relation.Join;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;

/// A name that WITH defines. Under RECURSIVE, a query can use later ones, so each is bound when it
/// is first needed.
final class WithQuery {
  private final Binder binder;
  private final Query.Named written;
  private final Scope scope;

  /// The queries of the same clause that are being bound, with the innermost first.
  private final Deque<WithQuery> open;

  private State state = new State.Unbound();

  /// How often the text of the recursive term names the query.
  private int selfReferences;

  private sealed interface State {
    record Unbound() implements State {}

    /// A part that must not refer to the query is being bound.
    record Starting() implements State {}

    /// The term after UNION is being bound, in which the name means the previous round.
    record Stepping(List<Field> fields, Column previous) implements State {}

    record Bound(List<Field> fields, NamedQuery query) implements State {}

    /// A change without RETURNING.
    record Silent() implements State {}
  }

  private WithQuery(Binder binder, Query.Named written, Scope scope, Deque<WithQuery> open) {
    this.binder = binder;
    this.written = written;
    this.scope = scope;
    this.open = open;
  }

  /// Binds the queries of a WITH clause, and returns the scope that has their names.
  static Scope define(Binder binder, List<Query.Named> all, Scope outer) {
    if (all.stream().map(Query.Named::name).distinct().count() < all.size()) {
      throw SqlState.DUPLICATE_ALIAS.error("a WITH query name is specified more than once");
    }
    var visible = new LinkedHashMap<String, WithQuery>();
    var open = new ArrayDeque<WithQuery>();
    Scope scope = outer.inner(visible);
    binder.enter(all.size());
    for (Query.Named written : all) {
      var query = new WithQuery(binder, written, scope, open);
      if (!written.mayRecurse()) {
        query.bind();
      }
      visible.put(written.name(), query);
    }
    visible.values().forEach(WithQuery::bind);
    binder.leave(all.size());
    return scope;
  }

  /// Returns the rows for one mention of the name.
  Result use() {
    if (open.contains(this) && !equals(open.peek())) {
      throw SqlError.unsupported("mutual recursion between WITH items", "merge them into one");
    }
    bind();
    return switch (state) {
      case State.Bound(var fields, var query) ->
          Result.of(new Relation.Shared(columns(fields), query), names(fields));
      case State.Stepping(var fields, var previous) -> {
        selfReferences++;
        yield Result.of(new Relation.PreviousRound(columns(fields), previous), names(fields));
      }
      case State.Silent _ ->
          throw SqlState.FEATURE_NOT_SUPPORTED.error(
              "WITH query \"%s\" does not have a RETURNING clause", written.name());
      case State.Unbound _, State.Starting _ -> throw misplaced("outside the term after UNION");
    };
  }

  private void bind() {
    if (state instanceof State.Unbound) {
      state = new State.Starting();
      open.push(this);
      state =
          written.body() instanceof Statement.Read(Query query)
              ? read(query)
              : change((Statement.Change) written.body());
      open.pop();
    }
  }

  private State read(Query query) {
    Result result =
        (written.mayRecurse()
                ? recursive(query, scope)
                : new QueryBinder(binder).bind(query, scope))
            .resolved(binder);
    return new State.Bound(
        fields(result), new NamedQuery(result.project(binder), written.isMaterialized()));
  }

  private State change(Statement.Change body) {
    if (!binder.isTopLevel(scope.outer().orElseThrow())
        || body.action() instanceof Statement.Merge) {
      throw SqlError.unsupported(
              "this change in WITH", "use INSERT, UPDATE or DELETE in the outermost WITH")
          .at(written.at());
    }
    Change change = ChangeBinder.bind(binder, body, scope);
    Column name = binder.newColumn(VOID, NO_MODIFIER);
    binder.changes.put(name, change);
    if (change.returning().isEmpty()) {
      return new State.Silent();
    }
    List<Field> fields = change.returning().get().fields();
    var rows = new Relation.Returned(columns(fields), name);
    return new State.Bound(fields(Result.of(rows, names(fields))), new NamedQuery(rows, false));
  }

  private Result recursive(Query query, Scope outer) {
    var queries = new QueryBinder(binder);
    if (query instanceof Query.With with) {
      return recursive(with.body(), define(binder, with.queries(), outer));
    }
    if (query instanceof Query.Ordered ordered && ordered.body() instanceof Query.SetOperation) {
      if (recursive(ordered.body(), outer).rows() instanceof Relation.Recursion) {
        throw SqlError.unsupported(
            "ORDER BY, OFFSET or LIMIT in a recursive query", "apply it to the query's result");
      }
    }
    if (!(query instanceof Query.SetOperation union) || !union.operator().equals("UNION")) {
      return queries.bind(query, outer);
    }
    Result initial = queries.bind(union.left(), outer);
    List<Field> fields =
        fields(initial).stream()
            .map(
                one ->
                    one.type().equals(UNKNOWN)
                        ? new Field(one.name(), TEXT, NO_MODIFIER, one.collation(), one.origin())
                        : one)
            .toList();
    Column previous = binder.newColumn(VOID, NO_MODIFIER);
    state = new State.Stepping(fields, previous);
    Result step = queries.bind(union.right(), outer);
    if (!step.rows().outerColumns().get(previous.id())) {
      return queries.combine(union, initial, step);
    }
    checkLinear(step.rows(), previous);
    QueryBinder.Sides sides = queries.sides(union, initial, step);
    for (int i = 0; i < fields.size(); i++) {
      Column column = sides.columns().get(i);
      if (!column.type().equals(fields.get(i).type())
          || column.modifier() != fields.get(i).modifier()) {
        throw SqlState.DATATYPE_MISMATCH.error(
            "recursive query \"%s\" column %d has type %s in non-recursive term but type %s"
                + " overall",
            written.name(),
            i + 1,
            declared(fields.get(i).type(), fields.get(i).modifier()),
            declared(column.type(), column.modifier()));
      }
      if (column.collation() != fields.get(i).collation()) {
        throw SqlState.COLLATION_MISMATCH.error(
            "recursive query \"%s\" column %d has collation \"%s\" in non-recursive term but"
                + " collation \"%s\" overall",
            written.name(), i + 1, fields.get(i).collation().label, column.collation().label);
      }
    }
    return Result.of(
        new Relation.Recursion(
            sides.columns(), previous, union.isAll(), sides.left(), sides.right()),
        initial.names());
  }

  /// Checks that more rows in the previous round can only add rows, which makes rounds meaningful.
  private void checkLinear(Relation rows, Column previous) {
    var users = new ArrayList<Relation>();
    rows.forEach(
        input -> {
          if (input.outerColumns().get(previous.id())) {
            users.add(input);
          }
        },
        scalar -> {
          if (Scalars.columns(scalar).get(previous.id())) {
            throw misplaced("within a subquery");
          }
        });
    if (users.size() > 1) {
      throw selfReferences > 1
          ? misplaced("more than once")
          : SqlError.unsupported(
              "reading a recursive reference twice through WITH", "read the inner query once");
    }
    for (Relation user : users) {
      boolean isAllowed =
          switch (rows) {
            case Join join ->
                join.kind() == Join.Kind.INNER
                    || (join.kind() == Join.Kind.LEFT && user.equals(join.left()));
            case Relation.Match match ->
                !match.isAll() && (!match.isExcept() || user.equals(match.left()));

            default -> true;
          };
      if (!isAllowed) {
        throw misplaced("within an outer join, EXCEPT or INTERSECT ALL");
      }
      checkLinear(user, previous);
    }
  }

  private SqlError misplaced(String place) {
    return SqlState.INVALID_RECURSION.error(
        "recursive reference to query \"%s\" must not appear %s", written.name(), place);
  }

  private List<Field> fields(Result result) {
    return binder.origins.fields(
        FromBinder.renamed(result.outputs(), written.columns(), written.name()));
  }

  private List<Column> columns(List<Field> fields) {
    return fields.stream().map(binder::newColumn).toList();
  }

  private static List<String> names(List<Field> fields) {
    return fields.stream().map(Field::name).toList();
  }

  private static String declared(Type<?> type, int modifier) {
    return modifier == NO_MODIFIER ? type.sqlName() : type.sqlName(modifier);
  }
}

package meridian.sql.engine.bind;

import static meridian.sql.engine.types.ByteaType.BYTEA;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.List;
import meridian.sql.engine.tree.ChangeableTable;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Column;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;

/// Binds FOR UPDATE. It carries the version of each stored row up through the query, its subqueries
/// in FROM and its views, so that only the rows that the query returns are locked.
final class Locking {
  private final Binder binder;

  /// The whole rows of the items of FROM that OF does not name.
  private final List<Scalar> exempt;

  private final Relation.Lock.Waiting waiting;

  private final List<ChangeableTable> tables = new ArrayList<>();
  private final List<Column> versions = new ArrayList<>();

  /// How many tables it locks, including those that subqueries lock below their own LIMIT.
  private int lockedTables;

  private boolean isShared;

  private Locking(
      Binder binder, List<Scalar> exempt, Relation.Lock.Waiting waiting, boolean isShared) {
    this.isShared = isShared;
    this.waiting = waiting;
    this.binder = binder;
    this.exempt = exempt;
  }

  static Relation bind(Binder binder, Query.Lock clause, List<Source> sources, Relation rows) {
    for (String name : clause.tables()) {
      if (sources.stream().noneMatch(source -> source.isNamed(List.of(name)))) {
        throw SqlState.UNDEFINED_TABLE.error(
            "relation \"%s\" in FOR UPDATE clause not found in FROM clause", name);
      }
    }
    List<Scalar> exempt =
        sources.stream()
            .filter(_ -> !clause.tables().isEmpty())
            .filter(
                source -> clause.tables().stream().noneMatch(name -> source.isNamed(List.of(name))))
            .flatMap(source -> source.wholeRow().stream())
            .toList();
    var locking = new Locking(binder, exempt, waiting(clause), clause.sql().contains("FOR SHARE"));
    Relation locked = locking.lock(rows);
    if (locking.lockedTables < clause.tables().stream().distinct().count()) {
      throw SqlError.unsupported("FOR UPDATE OF something other than a table", "name only tables");
    }
    return locked;
  }

  private Relation lock(Relation rows) {
    Relation versioned = withVersions(rows);
    return tables.isEmpty()
        ? versioned
        : new Relation.Lock(versioned, tables, List.copyOf(versions), waiting, isShared);
  }

  /// As in PostgreSQL, a subquery locks its rows before it counts them, so that a row which it
  /// skips makes room for the next.
  private Relation lockBelow(Relation.Limit limit) {
    var inner = new Locking(binder, exempt, waiting, isShared);
    Relation locked = limit.mapInputs(inner::lock);
    lockedTables += inner.lockedTables;
    return locked;
  }

  private static Relation.Lock.Waiting waiting(Query.Lock clause) {
    return switch (clause.sql().replaceFirst("FOR (UPDATE|SHARE)", "").strip()) {
      case "" -> Relation.Lock.Waiting.WAIT;
      case "NOWAIT" -> Relation.Lock.Waiting.NOWAIT;
      case "SKIP LOCKED" -> Relation.Lock.Waiting.SKIP_LOCKED;
      default -> throw SqlState.SYNTAX_ERROR.error("syntax error at WAIT: use SET lock_timeout");
    };
  }

  private Relation withVersions(Relation relation) {
    int before = versions.size();
    return switch (relation) {
      case Relation.Scan(ChangeableTable table, var columns, var positions, var access) -> {
        if (table.description().definition().isMaterializedView()) {
          throw SqlState.WRONG_OBJECT_TYPE.error(
              "cannot lock rows in materialized view \"%s\"", table.rowType().name());
        }
        tables.add(table);
        lockedTables++;
        versions.add(binder.newColumn(BYTEA, NO_MODIFIER));
        yield new Relation.Scan(
            table,
            Relation.concat(columns, List.of(versions.getLast())),
            Relation.concat(positions, List.of(ChangeableTable.VERSION)),
            access);
      }
      case Relation.Project project when project.columns().stream().anyMatch(exempt::contains) ->
          project;
      case Relation.Project(var input, var definitions) -> {
        Relation below = withVersions(input);
        yield new Relation.Project(
            below,
            Relation.concat(
                definitions, versions.stream().skip(before).map(Relation.Definition::of).toList()));
      }
      case Relation.Join(var kind, var left, var right, var condition, var method) -> {
        int lockedBefore = lockedTables;
        Relation first = withVersions(left);
        int firstNullable = kind == Relation.Join.Kind.FULL ? lockedBefore : lockedTables;
        Relation second = withVersions(right);
        if (kind != Relation.Join.Kind.INNER && lockedTables > firstNullable) {
          throw SqlError.unsupported(
              "FOR UPDATE on the nullable side of an outer join", "name the other tables after OF");
        }
        yield new Relation.Join(kind, first, second, condition, method);
      }
      case Relation.Limit limit -> lockBelow(limit);
      case Relation.Lock own -> {
        // The subquery's own clause may name fewer tables, or wait in another way.
        if (own.waiting() != waiting) {
          throw SqlError.unsupported(
              "FOR UPDATE of a subquery that waits for its locks in another way", "use one clause");
        }
        isShared &= own.isShared();
        yield withVersions(own.input());
      }
      case Relation.Filter _, Relation.Sort _ -> relation.mapInputs(this::withVersions);
      case Relation.Values _, Relation.Shared _, Relation.PreviousRound _ -> relation;
      case Relation.Expand expand when expand.input() instanceof Relation.Values -> relation;
      default ->
          throw SqlError.unsupported(
              "FOR UPDATE of rows that are grouped, combined or not stored",
              "lock the rows in a query of their table");
    };
  }
}

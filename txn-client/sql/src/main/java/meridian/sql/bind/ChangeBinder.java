package meridian.sql.bind;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.sql.lower.BoundKeys;
import meridian.sql.lower.BoundQuery;
import meridian.sql.lower.Field;
import meridian.sql.lower.H2Text;
import meridian.sql.lower.InnerQuery;
import meridian.sql.lower.Lowering;
import meridian.sql.lower.Relation;
import meridian.sql.lower.SelectBlock;
import meridian.sql.lower.Source;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Write;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.Token;
import meridian.sql.types.Type;

/// Binds one INSERT, UPDATE, DELETE or MERGE.
final class ChangeBinder {
  private final Binder binder;
  private final Statement.Change change;
  private final Scope outer;
  private final Environment.Table table;
  private final Source source;
  private final FromBinder.Item target;
  private final Assignments assignments;
  private Optional<Write.OnConflict> conflict = Optional.empty();

  /// The other tables whose columns RETURNING reads, and how to find their row for a changed one.
  private Optional<Joined> returned = Optional.empty();

  /// The tables of FROM or USING, and the condition that joins them to the target.
  private record Joined(FromBinder.Item tables, Sql condition) {}

  ChangeBinder(Binder binder, Statement.Change change, Scope scope) {
    this.binder = binder;
    this.change = change;
    this.table = binder.tables.lookUp(change.target());
    this.source = binder.tables.source(change.target());
    this.outer = new WithBinder(binder, scope).bind(change.with());
    this.target = FromBinder.stored(change.target(), table, source);
    this.assignments = new Assignments(binder, change.target().name(), target);
  }

  Binder.Bound bind() {
    binder.changesRows = true;
    Sql bare =
        switch (change.action()) {
          case Statement.Insert insert -> {
            Sql rows = assignments.insert(insert, "", outer);
            binder.sequenceReads.check(insert, change.target().name(), table.columns());
            conflict = insert.conflict().map(this::conflict);
            // ON CONFLICT DO NOTHING makes H2 skip each row that the table reports as a duplicate.
            yield Sql.of(
                "INSERT INTO # ##",
                table.sql(),
                rows,
                conflict.isPresent() ? " ON CONFLICT DO NOTHING" : "");
          }
          case Statement.Replace replace ->
              Sql.of(
                  "MERGE INTO # #",
                  table.sql(),
                  assignments.insert(
                      replace.rows(),
                      replace.key().isEmpty()
                          ? ""
                          : replace.key().stream()
                              .map(Token::quoted)
                              .collect(Collectors.joining(", ", "KEY (", ")")),
                      outer));
          case Statement.Update update -> update(update);
          case Statement.Delete delete -> delete(delete);
          case Statement.Merge merge -> merge(merge);
        };
    binder.lowering.checkSize(bare.size());
    var write =
        Optional.of(
            new Write(
                H2Text.of(bare), !change.returning().isEmpty(), assignments.isDirect, conflict));
    if (change.returning().isEmpty()) {
      return new Binder.Bound(bare, Optional.empty(), write);
    }
    Scope scope = scope();
    returned.ifPresent(joined -> scope.add(joined.tables));
    List<Field> fields = SelectBinder.items(binder, change.returning(), scope);
    binder.readsAfterWriting |=
        fields.stream().anyMatch(field -> field.value().has(Sql.Trait.SUBQUERY));
    Sql from =
        Sql.of(
            " FROM # TABLE (#)##",
            change.action() instanceof Statement.Delete ? "OLD" : "FINAL",
            bare,
            source.declaration(),
            returned
                .map(one -> Sql.of(" LEFT JOIN # ON #", one.tables.operand(), one.condition))
                .orElse(Sql.empty()));
    BoundQuery rows = binder.queries.result(new BoundQuery.Select(fields, from));
    return new Binder.Bound(rows.sql(), Optional.of(rows.fields()), write);
  }

  private Scope scope() {
    return outer.repeated().add(target);
  }

  private Sql condition(Optional<Expr> written, Scope scope) {
    return written.map(one -> binder.expressions.filter(one, scope)).orElse(Sql.of("TRUE"));
  }

  private Sql where(Optional<Expr> written, Scope scope) {
    return written.isEmpty() ? Sql.empty() : Sql.of(" WHERE #", condition(written, scope));
  }

  private Sql limit(Optional<Query.Limit> limit) {
    return binder.queries.limit(Optional.empty(), limit, outer);
  }

  private Sql update(Statement.Update update) {
    if (update.from().isEmpty()) {
      Sql where = where(update.where(), scope()); // it precedes SET in typing the parameters

      return Sql.of(
          "UPDATE # SET ###",
          target.operand(),
          assignments.set(update.assignments(), scope()),
          where,
          limit(update.limit()));
    }
    Joined from = join(update.from(), update.where(), true);
    if (returned.isPresent() && !hasStableKey()) {
      throw SqlError.unsupported(
          "RETURNING a column of FROM when the primary key changes",
          "return only the table's own columns");
    }
    return Sql.of(
        "UPDATE # SET # FROM # WHERE ##",
        target.operand(),
        assignments.set(update.assignments(), scope().add(from.tables)),
        from.tables.operand(),
        from.condition,
        limit(update.limit()));
  }

  private Sql delete(Statement.Delete delete) {
    if (delete.using().isEmpty()) {
      return Sql.of(
          "DELETE FROM ###",
          target.operand(),
          where(delete.where(), scope()),
          limit(delete.limit()));
    }
    Joined using = join(delete.using(), delete.where(), false);
    return Sql.of(
        "DELETE FROM # WHERE EXISTS (SELECT 1 FROM # WHERE #)#",
        target.operand(),
        using.tables.relation().sql(),
        using.condition,
        limit(delete.limit()));
  }

  private List<Field> key() {
    return target.ranges().getFirst().key();
  }

  /// Whether a primary key links each changed row to its row of FROM or USING. Otherwise `RETURNING
  /// *` has only the target's columns through JDBC, and a gateway refuses it.
  private boolean hasStableKey() {
    boolean changesKey =
        change.action() instanceof Statement.Update update
            && update.assignments().stream()
                .flatMap(one -> one.columns().stream())
                .anyMatch(name -> Scope.find(key(), name.parts().getLast()).isPresent());
    return !key().isEmpty() && !changesKey;
  }

  /// @param needsOneTable whether H2 accepts only one table in this place
  private Joined join(List<From> from, Optional<Expr> where, boolean needsOneTable) {
    FromBinder.Item tables = binder.tables.bind(from, outer.repeated());
    Scope scope = scope().add(tables);
    Relation rows = tables.relation().where(condition(where, scope));
    Set<Source> sources = rows.sql().sources();
    // Through JDBC, an unqualified name of both sides is the target's.
    boolean isReturned =
        ((hasStableKey() || binder.isGateway())
                && change.returning().stream()
                    .anyMatch(
                        item -> item.value() instanceof Expr.Star star && star.table().isEmpty()))
            || Sql.join(
                    "",
                    Field.values(
                        SelectBinder.items(
                            binder,
                            change.returning(),
                            outer.repeated().add(tables).child().add(target))))
                .freeColumns()
                .stream()
                .anyMatch(column -> sources.contains(column.source()));
    boolean joinsFirst =
        tables.isJoin()
            || (!key().isEmpty()
                && where.filter(one -> findsOnly(sources, one, scope)).isPresent());
    if (!isReturned && !(needsOneTable && joinsFirst)) {
      return new Joined(tables, Sql.join(" AND ", rows.conditions()));
    }
    var inner = new InnerQuery(binder.lowering);
    if (key().isEmpty() && isReturned) {
      throw SqlError.unsupported(
          "RETURNING the columns of FROM or USING for a table without a primary key",
          "add a primary key, or return only the table's own columns, as in RETURNING t.*");
    }
    if (key().isEmpty()) {
      Sql condition = inner.selectParts(rows.conditions().getLast(), sources, any -> false);
      return new Joined(tables.through(inner), condition);
    }
    // Compute the whole join first, with one row for each key of the target.
    var block = new SelectBlock();
    block.from.add(target.operand());
    block.read(rows);
    block.distinctOn.addAll(Field.values(key()));
    Sql sameKey =
        Sql.join(
            " AND ",
            key().stream()
                .map(field -> Sql.of("# = #", field.value(), inner.select(field.value())))
                .toList());
    var joined = new Joined(tables.map(inner::select, () -> inner.materialized(block)), sameKey);
    returned = Optional.of(joined).filter(any -> isReturned);
    return joined;
  }

  /// Whether the equalities of a join can look up the rows of `sources`, but not those of the
  /// target. H2 would then scan the target for each row of FROM.
  private boolean findsOnly(Set<Source> sources, Expr condition, Scope scope) {
    var sides = new HashSet<Boolean>();
    Function<Expr, List<Boolean>> areOfSources =
        value ->
            binder.expressions.bind(value, scope).sql().freeColumns().stream()
                .map(column -> sources.contains(column.source()))
                .distinct()
                .toList();
    for (Expr part :
        condition instanceof Expr.Logical all && all.operator().equals("AND")
            ? all.operands()
            : List.of(condition)) {
      if (part instanceof Expr.Infix(var at, String operator, Expr left, Expr right)
          && operator.equals("=")) {
        List<Expr> names = Stream.of(left, right).filter(Expr.Name.class::isInstance).toList();
        for (Expr name : names) {
          List<Boolean> own = areOfSources.apply(name);
          List<Boolean> other = areOfSources.apply(name.equals(left) ? right : left);
          if (!other.isEmpty() && Collections.disjoint(own, other)) {
            sides.addAll(own);
          }
        }
      }
    }
    return sides.equals(Set.of(true));
  }

  private Sql merge(Statement.Merge merge) {
    FromBinder.Item given = binder.tables.bind(List.of(merge.source()), outer.child());
    var inner = new InnerQuery(binder.lowering);
    FromBinder.Item rows = given.isJoin() ? given.through(inner) : given;
    var branches = new ArrayList<Sql>();
    // H2 has no DO NOTHING, so its condition excludes the rows from the later branches.
    var skipped = new HashMap<Boolean, List<Sql>>();
    for (Statement.When when : merge.branches()) {
      Scope scope = when.isMatched() ? scope().add(rows) : outer.repeated().add(rows);
      List<Sql> earlier = skipped.computeIfAbsent(when.isMatched(), any -> new ArrayList<>());
      Sql condition = condition(when.condition(), scope);
      if (when.action().isEmpty()) {
        earlier.add(Sql.of("NOT COALESCE(#, FALSE)", condition));
        continue;
      }
      branches.add(
          Sql.of(
              "WHEN # AND ## THEN #",
              when.isMatched() ? "MATCHED" : "NOT MATCHED",
              condition,
              Sql.clause("AND", " AND ", earlier),
              switch (when.action().get()) {
                case Statement.Update update ->
                    Sql.of("UPDATE SET #", assignments.set(update.assignments(), scope));
                case Statement.Insert insert ->
                    Sql.of("INSERT #", assignments.insert(insert, "", scope));
                default -> "DELETE";
              }));
    }
    return Sql.of(
        "MERGE INTO # USING # ON # #",
        target.operand(),
        rows.operand(),
        binder.expressions.filter(merge.on(), scope().add(rows)),
        branches.isEmpty() ? "WHEN MATCHED AND FALSE THEN DELETE" : Sql.join(" ", branches));
  }

  private Write.OnConflict conflict(Statement.Conflict written) {
    String name = binder.environment.names().relation(change.target().name());
    Optional<BoundKeys> expressions =
        written.target().isPlain()
            ? Optional.empty()
            : Optional.of(new IndexBinder(binder, table).bind(written.target()));
    Optional<Function<List<String>, H2Text>> update =
        written.assignments().isEmpty() ? Optional.empty() : Optional.of(conflictUpdate(written));
    return new Write.OnConflict(
        name, written.target().names(), expressions, written.constraint(), update);
  }

  private Function<List<String>, H2Text> conflictUpdate(Statement.Conflict written) {
    Source excluded = binder.lowering.source("excluded");
    List<Field> proposed =
        table.columns().stream()
            .map(column -> excluded.field(column.name(), column.type()))
            .toList();
    Scope scope = scope();
    scope.ranges.add(new Range(-1, "excluded", proposed, List.of()));
    Sql update =
        Sql.of(
            "UPDATE # SET # WHERE #",
            target.operand(),
            assignments.set(written.assignments(), scope),
            condition(written.where(), scope));
    binder.readsAfterWriting |= update.has(Sql.Trait.SUBQUERY);
    Sql ofRow =
        Lowering.withArguments(
            update, proposed.stream().map(field -> field.value().sql()).toList());
    return byKey(ofRow, source, Field.names(proposed));
  }

  private static Function<List<String>, H2Text> byKey(
      Sql update, Source target, List<String> columns) {
    return key -> {
      var parts = new ArrayList<>(List.of(update));
      for (String column : key) {
        var value = new Sql.Parameter(-1 - columns.size() - columns.indexOf(column));
        parts.add(Sql.of("# IS NOT DISTINCT FROM #", target.column(column, Type.OTHER), value));
      }
      return H2Text.of(Sql.join(" AND ", parts));
    };
  }
}

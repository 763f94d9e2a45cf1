package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import meridian.sql.lower.BoundQuery;
import meridian.sql.lower.Field;
import meridian.sql.lower.Lowering;
import meridian.sql.lower.Operator;
import meridian.sql.lower.Place;
import meridian.sql.lower.Relation;
import meridian.sql.lower.Source;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.From;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Statement;
import meridian.sql.syntax.Token;
import meridian.sql.types.CommonType;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Binds a WITH clause. Each use of a plain query is a subquery, into which H2 can push conditions.
/// Volatile and recursive queries, and changes, are operators that all uses share.
final class WithBinder {
  /// The size from which a query is shared too, since its copies could multiply at each level.
  private static final int INLINED_SIZE_MAX = 5_000;

  private static final int WIDENINGS_MAX = 4;

  private final Binder binder;
  private final Scope outer;
  private final Scope scope;

  WithBinder(Binder binder, Scope outer) {
    this.binder = binder;
    this.outer = outer;
    this.scope = outer.child();
  }

  /// Returns a scope with the queries.
  Scope bind(List<Query.Named> queries) {
    for (Query.Named later : queries.stream().skip(1).filter(Query.Named::mayRecurse).toList()) {
      // RECURSIVE makes later queries visible too, so their names must not mean tables.
      scope.queries.put(
          later.name(),
          any -> {
            throw SqlError.unsupported(
                "reading the WITH query " + later.name() + " before its definition",
                "define it first");
          });
    }
    for (Query.Named named : queries) {
      try {
        if (binder.isExactGateway()
            && scope.query(named.name()).isPresent()
            && !scope.hasQueryExactly(named.name())) {
          throw SqlError.unsupported(
              "a WITH query whose name differs from another only in letter case",
              "rename " + named.name());
        }
        scope.queries.put(
            named.name(),
            named.body() instanceof Statement.Read(Query query)
                ? query(named, query, scope.child())
                : change(named));
      } catch (SqlError invalid) {
        throw invalid.at(named.at());
      }
    }
    return scope;
  }

  private Function<Source, Relation> change(Query.Named named) {
    if (!outer.isOutermost()) {
      throw SqlError.unsupported("a change within a nested WITH", "move it to the outermost one");
    }
    Binder.Bound change = new ChangeBinder(binder, (Statement.Change) named.body(), scope).bind();
    binder.readsAfterWriting = true;
    Lowering.Computed rows =
        binder.lowering.define(
            "a change",
            FromBinder.renamed(change.fields().orElse(List.of()), named.columns()),
            List.of(change.sql()),
            texts -> new Operator.Step(texts.getFirst(), change.write().orElseThrow()));
    return source -> {
      if (change.fields().isEmpty()) {
        throw new SqlError(
            "0A000", "WITH query \"" + named.name() + "\" does not have a RETURNING clause");
      }
      return Lowering.read(rows, source);
    };
  }

  private Function<Source, Relation> query(Query.Named named, Query query, Scope inner) {
    if (named.mayRecurse()) {
      if (query instanceof Query.With with) {
        // The inner queries hide this one if they have its name.
        return with.queries().stream().anyMatch(one -> one.name().equalsIgnoreCase(named.name()))
            ? plain(QueryBinder.renamed(binder.queries.typed(query, inner), named.columns()))
            : query(named, with.body(), new WithBinder(binder, inner).bind(with.queries()));
      }
      inner.queries.put(
          named.name(),
          any -> {
            throw query instanceof Query.Ordered
                ? SqlError.unsupported(
                    "ORDER BY, OFFSET or LIMIT in a recursive query",
                    "end the recursion with WHERE, and limit the rows in the query that reads it")
                : new SqlError(
                    "42P19",
                    "the recursive query \""
                        + named.name()
                        + "\" may read itself only after its last UNION");
          });
      if (query instanceof Query.SetOperation union && union.operator().equals("UNION")) {
        return recursive(named, union, inner);
      }
    }
    return plain(QueryBinder.renamed(binder.queries.typed(query, inner), named.columns()));
  }

  private Function<Source, Relation> plain(BoundQuery query) {
    Sql sql = query.sql();
    boolean locks = query instanceof BoundQuery.Select select && !select.lock().isEmpty();
    if (binder.isIn(Place.STATEMENT)
        && (locks || sql.has(Sql.Trait.VOLATILE) || sql.size() > INLINED_SIZE_MAX)) {
      Lowering.Computed rows = binder.lowering.apply(sql, query.fields());
      return source -> Lowering.read(rows, source);
    }
    return source -> binder.lowering.derive(query, source, false);
  }

  /// Binds the step until the types of its columns are those that it has assumed for its input.
  private Function<Source, Relation> recursive(
      Query.Named named, Query.SetOperation union, Scope inner) {
    BoundQuery seed =
        QueryBinder.renamed(binder.queries.typed(union.left(), inner), named.columns());
    List<Field> fields = seed.fields();
    String stored = Token.quoted(named.name().replace("$with", "") + "$with");
    for (int round = 0; round < WIDENINGS_MAX; round++) {
      List<Field> assumed = fields;
      Optional<Lowering.Computed> previous =
          binder.isIn(Place.STATEMENT)
              ? Optional.of(
                  binder.lowering.define(
                      "recursion", assumed, List.of(), none -> new Operator.Iteration()))
              : Optional.empty();
      var reads = new ArrayList<Source>();
      Scope stepScope = inner.repeated();
      stepScope.queries.put(
          named.name(),
          source -> {
            reads.add(source);
            return previous
                .map(rows -> Lowering.read(rows, source))
                .orElseGet(() -> storedReference(stored, assumed, source));
          });
      BoundQuery step = binder.queries.bind(union.right(), stepScope);
      BoundQuery.Combined both =
          binder.queries.combine(union.isAll() ? "UNION ALL" : "UNION", List.of(seed, step));
      if (reads.isEmpty()) {
        return plain(both);
      }
      checkEnds(named.name(), union.right(), step, reads.size());
      fields =
          IntStream.range(0, assumed.size())
              .mapToObj(i -> widened(assumed.get(i), both.fields().get(i).type()))
              .toList();
      if (fields.equals(assumed)) {
        return previous.isEmpty()
            ? inView(stored, both, assumed)
            : operator(both, assumed, previous.get().operator().name());
      }
    }
    throw new SqlError(
        "42804",
        "the column types of the recursive query \""
            + named.name()
            + "\" change with each step: cast them");
  }

  private static Field widened(Field field, Type found) {
    Type known = field.type();
    if (known.kind() == found.kind()
        && known.stored() == Kind.NUMERIC
        && found.stored() == Kind.NUMERIC
        && known.scale() == found.scale()) {
      return known.precision() >= 100
          ? field
          : field.with(Typed.NULL.as(Type.numeric(100 + known.scale(), known.scale())));
    }
    Type wider = CommonType.of(known, found).orElse(found);
    return wider.sql().equals(known.sql()) ? field : field.with(Typed.NULL.as(wider.unlimited()));
  }

  /// Refuses a step that returns rows for any input, as PostgreSQL does.
  private static void checkEnds(String name, Query written, BoundQuery step, int reads) {
    if (written instanceof Query.Select select
        && select.where().isEmpty()
        && select.having().isEmpty()
        && select.groupingSets().isEmpty()
        && (step.sql().has(Sql.Trait.AGGREGATE)
            || (reads > 1 && select.from().size() > 1)
            || select.from().stream()
                .anyMatch(
                    from ->
                        from instanceof From.Join join
                            && join.side() == From.Side.LEFT
                            && join.right() instanceof From.Table table
                            && table.name().getLast().equalsIgnoreCase(name)))) {
      throw new SqlError(
          "42P19",
          "the recursive query would not end: its recursive term must read it once, without an aggregate, and not on the right of a LEFT JOIN");
    }
  }

  private Function<Source, Relation> operator(
      BoundQuery.Combined both, List<Field> fields, String previous) {

    Lowering.Computed rows =
        binder.lowering.define(
            "recursion",
            fields,
            both.operands().stream().map(BoundQuery::sql).toList(),
            texts ->
                new Operator.Recursion(
                    texts.getFirst(), texts.getLast(), previous, both.operator().equals("UNION")));
    return source -> Lowering.read(rows, source);
  }

  /// H2 first plans its own recursion as if the columns were strings, so each reference has a cast.
  private static Relation storedReference(String table, List<Field> fields, Source source) {
    return new Relation(
        Sql.of("##", table, source.declaration()),
        fields.stream()
            .map(
                field ->
                    new Field(
                        field.name(), source.column(field.name(), field.type()).cast(field.type())))
            .toList());
  }

  private static Function<Source, Relation> inView(
      String table, BoundQuery.Combined both, List<Field> fields) {
    if (both.operator().equals("UNION")) {
      throw SqlError.unsupported(
          "UNION without ALL in a recursive view",
          "use UNION ALL, and limit the depth if the rows form a cycle");
    }
    Sql query =
        Sql.of(
            "(WITH RECURSIVE #1(#2) AS (#3) SELECT * FROM #1 OFFSET 0 ROWS)",
            table,
            Field.names(fields).stream().map(Token::quoted).toList(),
            both.sql());
    return source -> Lowering.renamed(query.marked(Sql.Trait.SUBQUERY), fields, source);
  }
}

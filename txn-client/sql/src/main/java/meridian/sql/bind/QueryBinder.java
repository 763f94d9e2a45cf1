package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import meridian.sql.lower.BoundQuery;
import meridian.sql.lower.Field;
import meridian.sql.lower.Relation;
import meridian.sql.lower.Source;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Binds queries: set operations, VALUES and limits. [SelectBinder] binds each SELECT.
record QueryBinder(Binder binder) {
  /// Binds a query whose untyped columns may still get a type from its context.
  BoundQuery bind(Query query, Scope scope) {
    BoundQuery bound =
        switch (query) {
          case Query.Select select ->
              ordered(
                  new Query.Ordered(
                      select, List.of(), Optional.empty(), Optional.empty(), Query.Lock.NONE),
                  scope);
          case Query.Ordered ordered -> ordered(ordered, scope);
          case Query.Values values ->
              values(values, scope, binder.lowering.source("$values"), List.of()).selectAll();
          case Query.SetOperation operation -> chain(operation, scope.child());
          case Query.With with ->
              bind(with.body(), new WithBinder(binder, scope).bind(with.queries()));
        };
    binder.lowering.checkSize(bound.sql().size());
    return bound;
  }

  BoundQuery typed(Query query, Scope scope) {
    return resolved(bind(query, scope));
  }

  BoundQuery resolved(BoundQuery query) {
    return query.map(
        (i, field) ->
            new Field(field.name(), binder.coercion.resolved(field.value()), field.label()));
  }

  /// Converts the columns that a client receives. Through a gateway, integers have PostgreSQL's
  /// sizes.
  BoundQuery result(BoundQuery query) {
    BoundQuery typed = resolved(query);
    // An outer query shows the names of OIDs once they are sorted, and converts the columns of a
    // set operation, whose operands may have other types.
    if (typed.fields().stream().anyMatch(field -> field.type().kind().isNamedOid())
        || (typed instanceof BoundQuery.Combined
            && typed.fields().stream().anyMatch(field -> !isShownAsItIs(field.value())))) {
      typed = binder.lowering.derive(typed).selectAll();
    }
    List<Field> columns = typed.fields();
    return typed.map(
        (i, field) -> {
          Typed value = binder.paddedStrings.shown(field.value());
          if (columns.get(i).type().kind().isNamedOid()) {
            return field.with(binder.casts.text(value));
          }
          return binder.isGateway() && value.kind().isInteger() && value.kind() != value.stored()
              ? field.with(value.cast(Type.of(value.kind())))
              : field.with(value);
        });
  }

  private boolean isShownAsItIs(Typed value) {
    return binder.paddedStrings.shown(value).type().equals(value.type());
  }

  static BoundQuery renamed(BoundQuery query, List<String> names) {
    if (names.size() > query.fields().size()) {
      throw columnCount();
    }
    return query.map((i, field) -> i < names.size() ? field.named(names.get(i)) : field);
  }

  static SqlError columnCount() {
    return new SqlError("21S02", "Column count does not match");
  }

  private BoundQuery ordered(Query.Ordered ordered, Scope scope) {
    var select = new SelectBinder(binder, scope, ordered);
    return ordered.body() instanceof Query.Select body
        ? select.bind(body)
        : select.sort(bind(ordered.body(), scope.child()));
  }

  Sql limit(Optional<Expr> offset, Optional<Query.Limit> limit, Scope scope) {
    var clauses = new ArrayList<Sql>();
    offset.ifPresent(count -> clauses.add(Sql.of(" OFFSET # ROWS", count(count, "0", scope))));
    limit.ifPresent(
        most ->
            clauses.add(
                Sql.of(
                    " FETCH FIRST ## ROWS #",
                    count(most.count(), "2147483647", scope),
                    most.isPercent() ? " PERCENT" : "",
                    most.hasTies() ? "WITH TIES" : "ONLY")));
    return clauses.isEmpty() ? Sql.empty() : Sql.join("", clauses);
  }

  private Typed count(Expr written, String ifNull, Scope scope) {
    Typed count =
        binder.coercion.implicit(binder.expressions.bind(written, scope.child()), Type.INT8);
    return count.literal().isPresent()
        ? count
        : Typed.of(Type.INT8, "COALESCE(#, #)", count, ifNull);
  }

  Relation values(Query.Values values, Scope scope, Source source, List<String> names) {
    List<List<Typed>> rows =
        values.rows().stream().map(row -> binder.expressions.withStars(row, scope)).toList();
    int width = rows.getFirst().size();
    if (rows.stream().anyMatch(row -> row.size() != width)) {
      throw columnCount().at(values.at());
    }
    var columns = new ArrayList<List<Typed>>();
    var fields = new ArrayList<Field>();
    while (columns.size() < width) {
      Coercion.Unified column = binder.coercion.unifyRows(at(rows, columns.size()));
      columns.add(column.values());
      String name = (binder.isGateway() ? "column" : "C") + columns.size();
      fields.add(new Field(name, Typed.NULL.as(column.type())));
    }
    List<Sql> lists =
        IntStream.range(0, rows.size()).mapToObj(i -> Sql.of("ROW(#)", at(columns, i))).toList();
    return binder.lowering.values(
        lists, FromBinder.renamed(fields, names), source, binder.leavesToH2(scope));
  }

  /// Returns the value at one position of each list.
  static List<Typed> at(List<List<Typed>> lists, int position) {
    return lists.stream().map(list -> list.get(position)).toList();
  }

  /// Binds `a UNION b UNION c ...` without recursion.
  private BoundQuery chain(Query.SetOperation last, Scope scope) {
    var written = new ArrayList<Query>(List.of(last.right()));
    Query first = last.left();
    boolean countsDuplicates = last.isAll() && !last.operator().equals("UNION");
    while (!countsDuplicates
        && first instanceof Query.SetOperation inner
        && inner.operator().equals(last.operator())
        && inner.isAll() == last.isAll()) {
      written.add(inner.right());
      first = inner.left();
    }
    written.add(first);
    try {
      BoundQuery.Combined all =
          combine(
              last.operator() + (last.isAll() ? " ALL" : ""),
              written.reversed().stream().map(operand -> bind(operand, scope)).toList());
      if (!countsDuplicates) {
        return all;
      }
      // With their duplicates numbered, all rows are distinct.
      Relation rows =
          binder.lowering.derive(
              combine(last.operator(), all.operands().stream().map(this::numbered).toList())
                  .fenced());
      return rows.select(rows.fields().subList(0, all.fields().size()))
          .map(
              (i, field) ->
                  all.fields().get(i).type().equals(Type.UNPADDED)
                      ? field.with(field.value().as(Type.UNPADDED))
                      : field);
    } catch (SqlError invalid) {
      throw invalid.at(last.at());
    }
  }

  private BoundQuery numbered(BoundQuery query) {
    Relation rows = binder.lowering.derive(query);
    var fields = new ArrayList<>(rows.fields());
    fields.add(
        new Field(
            "$copy",
            Typed.of(
                Type.INT8,
                "ROW_NUMBER() OVER (#)",
                Sql.clause(
                    "PARTITION BY",
                    ", ",
                    Field.values(fields).stream().map(binder.comparisons::equalityKey).toList()))));
    return rows.select(fields);
  }

  BoundQuery.Combined combine(String operator, List<BoundQuery> operands) {
    List<Field> first = operands.getFirst().fields();
    if (operands.stream().anyMatch(operand -> operand.fields().size() != first.size())) {
      throw columnCount();
    }
    var fields = new ArrayList<Field>();
    var padded = new ArrayList<Integer>();
    for (Field field : first) {
      List<Typed> values =
          operands.stream().map(operand -> operand.fields().get(fields.size()).value()).toList();
      Type type =
          values.stream().allMatch(Typed::isUnknown)
              ? Type.UNKNOWN
              : binder.coercion.unify(binder.paddedStrings.ofOneLength(values)).type();
      binder.paddedStrings.checkCombined(operator, values);
      if (!operator.equals("UNION ALL")) {
        type = binder.paddedStrings.combined(type, values);
      } else if (type.kind() == Kind.BPCHAR && binder.coercion.keepsLengths(values)) {
        type = Type.of(Kind.BPCHAR);
        padded.add(fields.size());
      }
      if ((type.isArray() ? type.element() : type).isMixedInterval()
          && !operator.equals("UNION ALL")) {
        // H2 would compare their texts.
        throw SqlError.unsupported(
            operator + " of intervals that may have both months and days",
            "use SELECT DISTINCT over UNION ALL, or EXISTS");
      }
      // The value stands for those of all operands, and is never printed.
      fields.add(
          new Field(field.name(), new Source("").column("$" + fields.size(), type), field.label()));
    }
    BiFunction<Integer, Field, Field> convert =
        (i, field) -> {
          Type type = fields.get(i).type();
          return field.with(
              padded.contains(i)
                  ? binder.casts.padded(field.value()).cast(type)
                  : operandValue(field.value(), type, first.get(i).type()));
        };
    return new BoundQuery.Combined(
        operator,
        operands.stream().map(operand -> operand.map(convert)).toList(),
        fields,
        Sql.empty());
  }

  /// Converts a value to the type of a set operation's column.
  private Typed operandValue(Typed given, Type type, Type ofFirstOperand) {
    if (type.stored() == Kind.BPCHAR && given.isUnknown() && binder.isGateway()) {
      return given.cast(type);
    }
    Typed value = binder.coercion.implicit(given, type);
    if (type.stored() == Kind.HOURS && binder.isExactGateway()) {
      // H2 holds less than a day in its type for days, which would prevail.
      return value.cast(type.unlimited());
    }
    // After a CHAR(n), trailing blanks do not count in any operand.
    return ofFirstOperand.kind() == Kind.BPCHAR
            && value.kind() == Kind.TEXT
            && !value.sql().startsWith("RTRIM(")
        ? value.wrapped("RTRIM(#)")
        : value;
  }
}

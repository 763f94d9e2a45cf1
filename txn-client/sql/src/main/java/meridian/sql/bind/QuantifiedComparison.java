package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import meridian.sql.lower.BoundQuery;
import meridian.sql.lower.Field;
import meridian.sql.lower.Place;
import meridian.sql.lower.Relation;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Query;
import meridian.sql.syntax.SqlError;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Binds IN, ANY or ALL of a subquery or an array.
record QuantifiedComparison(Binder binder, Expr.Quantified written, Scope scope) {
  private String operator() {
    return written.operator();
  }

  /// @param isFilter whether NULL has the same effect as false
  Typed bind(boolean isFilter) {
    Typed value = binder.expressions.bind(written.operand(), scope);
    if (!(written.set() instanceof Expr.Subquery subquery) || !subquery.keyword().isEmpty()) {
      return ofArray(value, binder.expressions.bind(written.set(), scope));
    }
    // DISTINCT and GROUP BY recognize a repeated comparison only if it has the same tree.
    var key = List.of(value, operator(), written.isAll(), subquery.text(), isFilter);
    Typed known = scope.comparisons.get(key);
    if (known != null) {
      return known;
    }
    // H2 adds DISTINCT to the subquery, and then rejects an ORDER BY, which has no effect anyway.
    Query unsorted =
        subquery.query() instanceof Query.Ordered ordered
                && ordered.limit().isEmpty()
                && ordered.offset().isEmpty()
                && ordered.lock().isEmpty()
                && ordered.body() instanceof Query.Select select
                && select.distinctOn().isEmpty()
            ? select
            : subquery.query();
    BoundQuery query = binder.queries.bind(unsorted, scope.repeated());
    boolean isVolatile = query.sql().has(Sql.Trait.VOLATILE);
    if (isVolatile && binder.prefersLibrary()) {
      query = binder.lowering.derive(query).selectAll();
    }
    Typed result =
        Comparisons.OPERATORS.contains(operator())
            ? ofQuery(value, query, isFilter)
            : rowByRow(value, binder.lowering.derive(query));
    if (!isVolatile && !value.has(Sql.Trait.VOLATILE)) {
      scope.comparisons.put(key, result);
    }
    return result;
  }

  private Typed ofArray(Typed value, Typed given) {
    Type wanted = binder.coercion.resolved(value).type().array();
    Typed array =
        given.isUnknown() || (!given.members().isEmpty() && !given.type().hasAddresses())
            ? binder.coercion.implicit(given, wanted)
            : given;
    if (!array.type().isArray()) {
      throw new SqlError("42809", "ANY and ALL need an array or a subquery");
    }
    if (array.type().element().kind().isText() && !value.isUnknown() && !value.kind().isText()) {
      array = binder.casts.convert(array, wanted.unlimited());
    }
    Typed sought =
        value.isUnknown()
            ? binder.coercion.implicit(value, array.type().element())
            : binder.casts.unpadded(value);
    if (Comparisons.OPERATORS.contains(operator())
        && sought.kind() != Kind.JSON
        && (!array.type().hasAddresses()
            || (Comparisons.isEquality(operator()) && sought.type().equals(array.type().element())))
        && (sought.kind() != Kind.ENUM || Comparisons.isEquality(operator()))
        && !binder
            .comparisons
            .comparedAs(List.of(sought.type(), array.type().element()))
            .isMixedInterval()) {
      return compared(
          sought,
          Sql.of(
              "(#)", array.sql().trait() == Sql.Trait.SUBQUERY ? array.cast(array.type()) : array),
          false);
    }
    if (!given.members().isEmpty() && !value.has(Sql.Trait.VOLATILE)) {
      return Comparisons.connect(
          written.isAll() ? "AND" : "OR",
          given.members().stream()
              .map(one -> binder.operators.infix(operator(), sought, one))
              .toList());
    }
    Relation elements =
        binder.lowering.expand(
            binder.setCalls.resolve("unnest", List.of(array)), binder.lowering.source("$elements"));
    return Typed.of(
        Type.BOOL, "CASE WHEN # IS NOT NULL THEN # END", array, rowByRow(sought, elements));
  }

  /// Applies an operator that H2 cannot quantify to each row.
  private Typed rowByRow(Typed value, Relation rows) {
    if (value.has(Sql.Trait.AGGREGATE) || value.has(Sql.Trait.WINDOW) || rows.fields().isEmpty()) {
      throw SqlError.unsupported(
          "ANY or ALL with this operator and operand", "compute the operand in a subquery");
    }
    var test =
        new Field(
            "test", binder.operators.infix(operator(), value, rows.fields().getFirst().value()));
    return Typed.of(
        Type.BOOL,
        written.isAll() ? "(NOT (FALSE IN #))" : "(TRUE IN #)",
        rows.select(List.of(test)).subquery());
  }

  private Typed ofQuery(Typed value, BoundQuery given, boolean isFilter) {
    List<Typed> fields =
        value.kind() == Kind.ROW && given.fields().size() != 1
            ? Field.values(binder.expressions.fields(value))
            : List.of(value);
    if (fields.size() != given.fields().size()) {
      throw new SqlError(
          "90110",
          "the subquery has %d columns, and is compared with %d"
              .formatted(given.fields().size(), fields.size()));
    }
    boolean isEquality = Comparisons.isEquality(operator());
    var types = new ArrayList<Type>();
    var sought = new ArrayList<Typed>();
    IntFunction<List<Type>> pair = i -> List.of(fields.get(i).type(), given.fields().get(i).type());
    BiFunction<Integer, Typed, Typed> key =
        (i, one) ->
            binder.comparisons.comparable(
                binder.paddedStrings.comparable(one, pair.apply(i)), types.get(i), isEquality);
    for (int i = 0; i < fields.size(); i++) {
      binder.coercion.expectAlike(List.of(fields.get(i), given.fields().get(i).value()));
      types.add(binder.comparisons.comparedAs(pair.apply(i)));
      sought.add(key.apply(i, fields.get(i)));
    }
    BoundQuery query = given.map((i, field) -> field.with(key.apply(i, field.value())));
    if (sought.size() == 1) {
      return compared(
          sought.getFirst(),
          query.subquery(),
          !types.getFirst().stored().isInteger() && types.getFirst().stored() != value.stored());
    }
    Typed row = Typed.row(List.of(), sought);
    if (binder.hasGuards) {
      return compared(row, query.subquery(), false);
    }
    if (!operator().equals(written.isAll() ? "<>" : "=")) {
      return Typed.of(
          Type.BOOL,
          "COALESCE(#1, CASE WHEN MERIDIAN_IS_COMPARABLE(#2) THEN #1 END)",
          compared(row, query.subquery(), false),
          row);
    }
    return written.isAll()
        ? Comparisons.not(exactIn(row, query))
        : isFilter ? compared(row, query.subquery(), false) : exactIn(row, query);
  }

  /// H2's IN is NULL if either side has a NULL, even where another field decides the result. Its
  /// `<> ALL` is right for a row without NULL; any other row is compared field by field.
  private Typed exactIn(Typed row, BoundQuery query) {
    Sql rest = Sql.of("WHEN MERIDIAN_IS_COMPARABLE(#) THEN NULL", row);
    if (binder.isIn(Place.STATEMENT) || query.sql().freeColumns().isEmpty()) {
      Relation rows = binder.lowering.derive(query);
      rest =
          Sql.of(
              "WHEN MERIDIAN_DIFFERS(#, ARRAY#) THEN FALSE",
              row,
              rows.select(
                      List.of(new Field("row", Typed.row(List.of(), Field.values(rows.fields())))))
                  .subquery());
    }
    return Typed.of(
        Type.BOOL,
        "COALESCE(#1 IN #2, CASE WHEN #1 IS NOT NULL THEN CASE #1 <> ALL #2 WHEN TRUE THEN FALSE END #3 END)",
        row,
        query.subquery(),
        rest);
  }

  /// @param isFiner whether H2 would round the set's values to look them up in an index
  private Typed compared(Typed value, Sql set, boolean isFiner) {
    // For `= ALL`, an index lookup would find no row if the set is empty.
    boolean hidesIndex = value.isColumn() && operator().equals("=") && (written.isAll() || isFiner);
    return Typed.of(
        Type.BOOL,
        "(# # # #)",
        hidesIndex ? value.wrapped("COALESCE(#1, #1)") : value,
        operator(),
        written.isAll() ? "ALL" : "ANY",
        set);
  }
}

package meridian.sql.bind;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.sql.lower.BoundQuery;
import meridian.sql.lower.Field;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Binds expressions: resolves their names, and passes their operands to the rules for their types.
record ExpressionBinder(Binder binder) {
  private static final Pattern LONG_EXPONENT = Pattern.compile("[\\d.]++[eE][+-]?\\d{6,}");

  Typed bind(Expr expression, Scope scope) {
    return bind(expression, scope, false);
  }

  List<Typed> bind(List<Expr> expressions, Scope scope) {
    var bound = new ArrayList<Typed>(expressions.size());
    for (Expr expression : expressions) {
      bound.add(bind(expression, scope, false));
    }
    return bound;
  }

  /// Binds one operation by JDBC's rules, and its operands by those of the session.
  Typed withH2Result(Expr operation, Scope scope) {
    binder.keepsH2Result = true;
    try {
      return dispatch(operation, scope, false);
    } finally {
      binder.keepsH2Result = false;
    }
  }

  /// Binds the condition of WHERE, ON or a similar clause.
  Sql filter(Expr condition, Scope scope) {
    return condition(condition, scope, true).sql();
  }

  private Typed condition(Expr condition, Scope scope, boolean isFilter) {
    return binder.coercion.implicit(bind(condition, scope, isFilter), Type.BOOL);
  }

  /// @param isFilter whether NULL has the same effect as false
  private Typed bind(Expr expression, Scope scope, boolean isFilter) {
    boolean parentKeepsH2Result = binder.keepsH2Result;
    binder.keepsH2Result = false;
    try {
      binder.spend(1);
      Typed bound = dispatch(expression, scope, isFilter);
      if (bound.kind().hasDate()
          && bound.sql().isConstant()
          && binder.isGatewayStatement()
          && !bound.sql().startsWith("CAST(")) {
        bound = bound.cast(bound.type().unlimited()); // H2 may fold it to a NULL without a type
      }
      binder.lowering.checkSize(bound.sql().size());
      binder.observer.accept(expression, bound.type());
      return bound;
    } catch (SqlError invalid) {
      throw invalid.at(expression.at());
    } finally {
      binder.keepsH2Result = parentKeepsH2Result;
    }
  }

  private Typed dispatch(Expr expression, Scope scope, boolean isFilter) {
    return switch (expression) {
      case Expr.Literal literal -> Constants.of(literal.token());
      case Expr.Parameter parameter -> binder.parameters.bind(parameter.number());
      case Expr.Name name when name.variable().isPresent() ->
          new RoutineCalls(binder).variable(name, column(name.parts(), scope), scope);
      case Expr.Name name ->
          column(name.parts(), scope).map(Field::value).orElseGet(() -> notColumn(name, scope));
      case Expr.Star star -> wholeRow(range(star, scope));
      case Expr.Default any -> throw new SqlError("42000", "DEFAULT is not allowed here");
      case Expr.Prefix prefix ->
          binder.operators.prefix(prefix.operator(), bind(prefix.operand(), scope));
      case Expr.Infix infix -> chain(infix, scope);
      case Expr.Ambiguous both ->
          switch (bind(both.ofPostgres().left(), scope).kind()) {
            case BOOL, UNKNOWN -> bind(both.ofPostgres(), scope);
            default -> bind(both.ofH2(), scope);
          };
      case Expr.Logical logical ->
          Comparisons.connect(
              logical.operator(),
              logical.operands().stream().map(one -> condition(one, scope, isFilter)).toList());
      case Expr.Test test -> binder.comparisons.test(bind(test.operand(), scope), test.predicate());
      case Expr.Between range ->
          binder.comparisons.between(
              bind(List.of(range.operand(), range.low(), range.high()), scope),
              range.isSymmetric());
      case Expr.In in ->
          binder.comparisons.in(bind(in.operand(), scope), bind(in.values(), scope), isFilter);
      case Expr.Quantified some -> new QuantifiedComparison(binder, some, scope).bind(isFilter);
      case Expr.Case choice -> choice(choice, scope);
      case Expr.Cast cast ->
          binder.casts.written(bind(cast.operand(), scope), cast.type(), cast.isLiteral());
      case Expr.Row row -> Typed.row(List.of(), withStars(row.fields(), scope));
      case Expr.Array array -> array(bind(array.elements(), scope));
      case Expr.Subscript subscript -> subscript(subscript, scope);
      case Expr.Member member -> member(bind(member.operand(), scope), member.name());
      case Expr.Subquery query ->
          Optional.ofNullable(scope.subqueries.get(query.text()))
              .orElseGet(() -> subquery(query, scope));
      case Expr.Call call -> binder.calls.bind(call, scope);
      case Expr.Keyword keyword ->
          new SessionCalls(binder).keyword(keyword.name(), keyword.precision());
      case Expr.Extension extension -> extension(extension, scope);
      case Expr.Verbatim verbatim -> Typed.of(Type.OTHER, "#", verbatim.text());
      case Expr.Exact exact -> throw new IllegalArgumentException("another profile's " + exact);
    };
  }

  /// Binds `a + b + c ...` without recursion.
  private Typed chain(Expr.Infix last, Scope scope) {
    var operations = new ArrayList<Expr.Infix>();
    Expr first = last;
    while (first instanceof Expr.Infix infix) {
      operations.add(infix);
      first = infix.left();
    }
    Typed result = operand(operations.getLast(), first, scope);
    for (Expr.Infix infix : operations.reversed()) {
      try {
        result =
            binder.operators.infix(infix.operator(), result, operand(infix, infix.right(), scope));
        binder.lowering.checkSize(result.sql().size());
        binder.observer.accept(infix, result.type());
      } catch (SqlError invalid) {
        throw invalid.at(infix.at());
      }
    }
    return result;
  }

  private Typed operand(Expr.Infix infix, Expr operand, Scope scope) {
    Expr unsigned =
        operand instanceof Expr.Prefix prefix && prefix.operator().equals("-")
            ? prefix.operand()
            : operand;
    return unsigned instanceof Expr.Literal(int at, Token token)
            && token.category() == Token.Category.NUMBER
            && LONG_EXPONENT.matcher(token.value()).matches()
            && infix.operator().matches("[<>!]?=|<>?|>")
        ? Constants.comparedNumber((unsigned.equals(operand) ? "" : "-") + token.value())
        : bind(operand, scope);
  }

  private Typed extension(Expr.Extension extension, Scope scope) {
    if (extension.layout().contains("VALUE FOR")) {
      List<String> name = ((Expr.Name) extension.operands().getFirst()).parts();
      String stored = Token.quoted(binder.environment.names().relation(name));
      return SessionCalls.sequenceValue(Typed.of(Type.INT8, extension.layout(), stored));
    }
    Typed value = binder.typedByH2(extension.layout(), bind(extension.operands(), scope));
    boolean isVariable = extension.operands().getFirst() instanceof Expr.Verbatim;
    return isVariable ? value.marked(Sql.Trait.STABLE) : value;
  }

  private Typed notColumn(Expr.Name name, Scope scope) {
    if (name.parts().size() > 1) {
      throw Scope.noColumn(name.parts());
    }
    String word = name.parts().getFirst();
    return Scope.find(scope.aliases, word)
        .map(Field::value)
        .or(
            () ->
                name.mayBeUser()
                    ? Optional.of(new SessionCalls(binder).keyword("current_user", ""))
                    : scope.range(word).map(this::wholeRow))
        .orElseThrow(() -> Scope.noColumn(name.parts()));
  }

  private Optional<Field> column(List<String> parts, Scope scope) {
    Optional<Range> table = namesake(parts.subList(0, parts.size() - 1), scope);
    Optional<Field> exact =
        !binder.isExactGateway()
            ? Optional.empty()
            : parts.size() == 1
                ? scope.exactColumn(parts.getFirst())
                : table
                    .or(() -> scope.range(parts.get(parts.size() - 2)))
                    .flatMap(range -> Scope.findExactly(range.fields(), parts.getLast()));
    if (exact.isPresent()) {
      return exact;
    }
    return table.isPresent()
        ? Scope.find(table.get().fields(), parts.getLast())
        : scope.column(parts);
  }

  /// Finds the FROM item that `schema.table` denotes. Tables of different schemas may share a name,
  /// and so may a gateway's items, apart from letter case.
  private Optional<Range> namesake(List<String> name, Scope scope) {
    if (name.size() == 1 && binder.isGateway()) {
      return scope.rangeByCase(name.getFirst());
    }
    Optional<Environment.Table> table =
        name.size() < 2 ? Optional.empty() : binder.environment.table(name);
    Optional<Range> found =
        table.flatMap(
            one ->
                scope.range(
                    name.getLast(),
                    range -> one.sql().equals(binder.storedTables.get(range.at()))));
    if (found.isEmpty()
        && table.isPresent()
        && !name.get(name.size() - 2).matches("(?i)pg_catalog|information_schema")
        && scope
            .range(name.getLast(), range -> binder.storedTables.containsKey(range.at()))
            .isPresent()) {
      throw new SqlError("42S02", "the statement does not read table " + String.join(".", name));
    }
    return found;
  }

  Range range(Expr.Star star, Scope scope) {
    if (star.table().isEmpty()) {
      throw new SqlError("42000", "* is not allowed here");
    }
    return namesake(star.table(), scope)
        .or(() -> scope.range(star.table().getLast()))
        .orElseThrow(() -> Scope.noTable(star.table()).at(star.at()));
  }

  private Typed wholeRow(Range range) {
    Typed row = Typed.row(Field.names(range.fields()), Field.values(range.fields()));
    if (!range.isOptional()) {
      return row;
    }
    if (range.witness().isEmpty()) {
      binder.markedItems.add(range.at());
    }
    return Typed.of(
        row.type(), "CASE WHEN # IS NOT NULL THEN # END", range.witness().orElse(row), row);
  }

  private Typed choice(Expr.Case choice, Scope scope) {
    Optional<Typed> operand = choice.operand().map(one -> bind(one, scope));
    var tests = new ArrayList<Typed>();
    if (operand.isPresent()) {
      tests.add(operand.get());
      tests.addAll(bind(choice.tests(), scope));
      tests = new ArrayList<>(binder.comparisons.comparable(tests, true));
      operand = Optional.of(tests.removeFirst());
      tests.replaceAll(this::asCaseValue);
    } else {
      for (Expr test : choice.tests()) {
        tests.add(condition(test, scope, true));
      }
    }
    List<Typed> written = bind(choice.results(), scope);
    choice.otherwise().ifPresent(one -> written.add(bind(one, scope)));
    Coercion.Unified results =
        binder.coercion.unifyAlternatives(
            written, choice.otherwise().isPresent() ? written.getLast() : Typed.NULL);
    var branches = new ArrayList<Sql>();
    for (int i = 0; i < written.size(); i++) {
      Typed result = results.values().get(i);
      branches.add(
          i < tests.size()
              ? Sql.of("WHEN # THEN #", tests.get(i), result)
              : Sql.of("ELSE #", result));
    }
    Typed whole =
        Typed.of(
            results.type(), "CASE # # END", operand.stream().toList(), Sql.join(" ", branches));
    // H2 replaces a CASE whose conditions it can decide by the chosen result, with that result's
    // type.
    boolean isUniform =
        choice.otherwise().isPresent()
            && results.values().stream()
                .allMatch(one -> one.stored() == results.type().stored() && !one.isNull());
    if (results.type().isArray()
        && !binder.hasGuards
        && !binder.isIn(Place.TABLE)
        && results.values().stream().allMatch(one -> one.sql().isConstant())) {
      return whole.cast(results.type()); // H2 makes it a text if all results are NULL
    }
    return isUniform
            || binder.hasGuards
            || (binder.isIn(Place.TABLE) && operand.orElse(tests.getFirst()).has(Sql.Trait.COLUMN))
        ? whole
        : Coercion.widened(whole, results.type());
  }

  /// H2 stores `CASE a WHEN b > 1` without its `b`, as `CASE a WHEN > 1`.
  private Typed asCaseValue(Typed value) {
    boolean mayBePredicate =
        value.kind() == Kind.BOOL && !value.isColumn() && !value.sql().startsWith("NULLIF(");
    return mayBePredicate && !value.sql().isConstant() && !binder.isIn(Place.STATEMENT)
        ? value.wrapped("NULLIF(#, NULL)")
        : value;
  }

  Typed array(List<Typed> elements) {
    binder.paddedStrings.checkArray(elements);
    Coercion.Unified unified = binder.coercion.unify(binder.paddedStrings.ofOneLength(elements));
    if (unified.type().stored() == Kind.NUMERIC
        && unified.values().stream()
                .filter(one -> !one.isNull())
                .map(one -> one.type().scale())
                .distinct()
                .count()
            > 1
        && binder.isExactGateway()) {
      unified =
          binder.coercion.unify(
              unified.values().stream().map(one -> one.cast(Type.NUMERIC)).toList());
    }
    // The members stay unconverted, for a cast of the whole array.
    return new Typed(
        binder.paddedStrings.combined(unified.type(), elements).array(),
        Sql.of("ARRAY[#]", unified.values()),
        Optional.empty(),
        elements);
  }

  private Typed subscript(Expr.Subscript subscript, Scope scope) {
    Typed value = bind(subscript.operand(), scope);
    if (subscript.index() instanceof Expr.Call call
        && call.name().equals("ordinal")
        && call.arguments().size() == 1) {
      // H2's own subscript, which counts from 1 in JSON too. Dumps use it.
      return Typed.of(
          value.type().isArray() ? value.type().element() : value.type(),
          "(#)[#]",
          value,
          bind(call.arguments(), scope));
    }
    Typed index = bind(subscript.index(), scope);
    if (value.kind() == Kind.JSON) {
      return binder.json.subscript(value, index, subscript.isQuoted());
    }
    if (value.kind() == Kind.NAME) {
      return Typed.of(
          Type.of(Kind.CHAR),
          "SUBSTR(#, # + 1, 1)",
          value,
          binder.coercion.implicit(index, Type.INT4));
    }
    if (!value.type().isArray()) {
      throw new SqlError("42804", "a value of type " + value.type() + " has no subscripts");
    }
    index =
        binder
            .coercion
            .implicit(index, Type.INT4)
            .wrapped(value.kind() == Kind.VECTOR ? "(# + 1)" : "#");
    // H2's subscript fails beyond the array's bounds.
    return binder.prefersLibrary() || value.has(Sql.Trait.VOLATILE) || index.has(Sql.Trait.VOLATILE)
        ? binder.library("element", value.type().element(), value, index)
        : Typed.of(
            value.type().element(),
            "(#1)[CASE WHEN #2 BETWEEN 1 AND CARDINALITY(#1) THEN #2 END]",
            value,
            index);
  }

  private Typed member(Typed value, String name) {
    if (value.kind() == Kind.JSON) {
      return Typed.of(Type.JSON, "(#).#", value, Token.quoted(name));
    }
    List<Field> fields = fields(value);
    if (name.equals("*")) {
      return value;
    }
    return Scope.find(fields, name)
        .or(() -> Scope.find(fields, name.replaceFirst("^[cC]", "f")))
        .orElseThrow(() -> Scope.noColumn(List.of(name)))
        .value();
  }

  List<Field> fields(Typed row) {
    if (row.kind() != Kind.ROW) {
      throw new SqlError("42809", "a value of type " + row.type() + " has no fields");
    }
    List<Type.Member> members = row.type().members();
    return IntStream.range(0, members.size())
        .mapToObj(
            i ->
                new Field(
                    members.get(i).name(),
                    row.members().isEmpty()
                        ? Typed.of(members.get(i).type(), "(#).C#", row.cast(row.type()), i + 1)
                        : row.members().get(i)))
        .toList();
  }

  private Typed subquery(Expr.Subquery subquery, Scope scope) {
    BoundQuery query =
        binder.queries.typed(
            subquery.query(),
            binder.isIn(Place.STATEMENT) ? scope.repeated() : scope.storedSubquery());
    if (query.sql().has(Sql.Trait.VOLATILE)
        && query.sql().freeColumns().isEmpty()
        && binder.prefersLibrary()) {
      // H2 would evaluate it for each row. An operator runs once, and each occurrence needs its
      // own.
      return valueOf(subquery, binder.lowering.derive(query).selectAll());
    }
    Typed value = valueOf(subquery, query);
    scope.subqueries.put(subquery.text(), value);
    return value;
  }

  private static Typed valueOf(Expr.Subquery subquery, BoundQuery query) {
    List<Field> fields = query.fields();
    Type type =
        fields.size() == 1
            ? fields.getFirst().type()
            : Typed.row(Field.names(fields), Field.values(fields)).type();
    return switch (subquery.keyword()) {
      case "" -> new Typed(type, query.subquery());
      case "ARRAY" -> Typed.of(type.array(), "ARRAY#", query.subquery());
      default -> Typed.of(Type.BOOL, "(# #)", subquery.keyword(), query.subquery());
    };
  }

  /// Binds the fields of a row, among which `t.*` stands for all columns of a table.
  List<Typed> withStars(List<Expr> fields, Scope scope) {
    return RoutineCalls.expanded(fields).stream()
        .flatMap(
            one ->
                one instanceof Expr.Star star
                    ? Field.values(range(star, scope).fields()).stream()
                    : Stream.of(bind(one, scope)))
        .toList();
  }
}

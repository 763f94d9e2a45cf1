package meridian.sql.engine.bind;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.IntegerType.INT8;
import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.PseudoType.ANY;
import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.RecordType.RECORD;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Call;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.tree.Scalar.Subquery.Use;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Ascii;
import meridian.sql.engine.types.Collation;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.OperatorName;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.StatementParser;
import meridian.sql.syntax.Token;

/// Binds the expressions of one clause.
record ScalarBinder(Binder binder, Scope scope) {
  Scalar bind(Expr expression) {
    try {
      binder.enter(1);
      Scalar bound = binder.observer.occurrence(dispatch(expression));
      binder.observer.expression(expression, bound);
      binder.leave(1);
      return bound;
    } catch (SqlError invalid) {
      throw invalid.at(expression.at());
    }
  }

  List<Scalar> bind(List<Expr> expressions) {
    var bound = new ArrayList<Scalar>();
    for (Expr expression : expressions) {
      bound.add(bind(expression));
    }
    return bound;
  }

  Scalar condition(Expr expression, String construct) {
    Scalar bound = coercions().condition(bind(expression), construct);
    if (bound.contains(Scalars::returnsSet)) {
      throw SqlState.DATATYPE_MISMATCH.error("argument of %s must not return a set", construct);
    }
    return bound;
  }

  Coercions coercions() {
    return binder.coercions;
  }

  private Scalar dispatch(Expr expression) {
    return switch (expression) {
      case Expr.Literal literal -> literal(literal.token());
      case Expr.Parameter(_, int number) ->
          binder
              .variables
              .find(List.of("$" + number))
              .orElseGet(() -> binder.parameters.reference(number));
      case Expr.Name name -> new Selections(this).name(name.parts());
      case Expr.Star star -> new Selections(this).wholeRow(star.table());
      case Expr.Member member -> new Selections(this).member(member);
      case Expr.Subscripts subscripts -> new Selections(this).subscripts(subscripts);
      case Expr.Prefix prefix -> prefix(prefix);
      case Expr.Infix infix -> new Comparisons(this).infix(infix);
      case Expr.Logical logical ->
          Scalars.logical(
              logical.operator().equals("AND"),
              logical.operands().stream().map(one -> condition(one, logical.operator())).toList());
      case Expr.Test test -> new Comparisons(this).test(test);
      case Expr.Between between -> new Comparisons(this).between(between);
      case Expr.In in -> new Comparisons(this).in(in);
      case Expr.Quantified quantified -> new Comparisons(this).quantified(quantified);
      case Expr.Case choice -> new Constructors(this).choice(choice);
      case Expr.Special special -> new Constructors(this).special(special);
      case Expr.Row row -> new Constructors(this).row(row);
      case Expr.Array array -> new Constructors(this).array(array, Optional.empty());
      case Expr.Cast cast -> cast(cast);
      case Expr.Collate collate -> collate(collate);
      case Expr.Call call -> new Calls(this).bind(call);
      case Expr.Subquery subquery -> subquery(subquery);
      case Expr.Default _ ->
          throw SqlState.SYNTAX_ERROR.error("DEFAULT is not allowed in this context");
      case Expr.Argument _, Expr.JsonClauses _ ->
          throw SqlState.SYNTAX_ERROR.error("only a function has such arguments");
    };
  }

  private Scalar literal(Token token) {
    return switch (token.category()) {
      case NUMBER -> number(token.value());
      case STRING -> new Constant(UNKNOWN, token.value());
      default ->
          token.is("NULL") ? new Constant(UNKNOWN, null) : new Constant(BOOL, token.is("TRUE"));
    };
  }

  /// A number has the first of `integer`, `bigint` and `numeric` that holds it.
  private Scalar number(String text) {
    var number = (BigDecimal) NUMERIC.parse(text, binder.context);
    int bits =
        text.chars().allMatch(c -> Ascii.isDigit(c) || c == '-')
            ? number.unscaledValue().bitLength()
            : Long.SIZE;
    if (bits < Integer.SIZE) {
      return new Constant(INT4, number.intValue());
    }
    return bits < Long.SIZE
        ? new Constant(INT8, number.longValue())
        : new Constant(NUMERIC, number);
  }

  private Scalar prefix(Expr.Prefix prefix) {
    if (prefix.operator().equals("NOT")) {
      return Scalars.not(condition(prefix.operand(), "NOT"));
    }
    return signedNumber(prefix)
        .map(this::number)
        .orElseGet(() -> operator(prefix.operator(), List.of(bind(prefix.operand()))));
  }

  /// A minus sign is part of a number, so that -2147483648 is an integer.
  static Optional<String> signedNumber(Expr expression) {
    return switch (expression) {
      case Expr.Literal(_, Token token) when token.category() == Token.Category.NUMBER ->
          Optional.of(token.value());
      case Expr.Prefix(_, String operator, Expr operand) when operator.equals("-") ->
          signedNumber(operand).map(text -> text.startsWith("-") ? text.substring(1) : "-" + text);
      default -> Optional.empty();
    };
  }

  Call operator(String written, List<Scalar> operands) {
    OperatorName name = OperatorName.of(written);
    List<Type<?>> types = Coercions.typesOf(operands);
    var citext = new CitextLookup(binder);
    List<Overload> ofExtension = citext.rows(name.qualifier(), name.sign(), types);
    boolean mayBeBuiltIn =
        ofExtension.isEmpty()
            ? binder.mayBeBuiltIn(Relation.concat(name.qualifier(), List.of(name.sign())))
            : name.qualifier().isEmpty();
    Candidate chosen = Overloads.operator(name.sign(), types, mayBeBuiltIn, ofExtension);
    Call call = citext.requireVisible(name.qualifier(), chosen).apply(operands, coercions());
    Collations.requireAgreement(call.arguments());
    if (call.function().parameters().equals(List.of(RECORD, RECORD))) {
      Collations.requireShared(operands.getFirst(), operands.getLast());
    }
    return inlined(call);
  }

  /// Replaces a call of a function that stands for an expression.
  Call inlined(Call call) {
    if (!(call.function().body() instanceof Body.Inline(String text))) {
      return call;
    }
    // PostgreSQL first folds a strict call that has a NULL, and so will the folder.
    if (call.function().isStrict() && call.arguments().stream().anyMatch(ScalarBinder::isNull)) {
      return call;
    }
    List<Output> arguments =
        IntStream.range(0, call.arguments().size())
            .mapToObj(i -> new Output(Character.toString('a' + i), call.arguments().get(i)))
            .toList();
    return (Call) detached(text, arguments);
  }

  private static boolean isNull(Scalar value) {
    return Scalars.unlabeled(value) instanceof Constant constant && constant.value() == null;
  }

  /// Binds an expression of a function's definition, which sees only `arguments`.
  Scalar detached(String text, List<Output> arguments) {
    Scope inner = Scope.outermost().seeing(List.of(Source.unnamed(arguments)));
    Variables variables = binder.variables;
    binder.variables = Variables.NONE;
    // Its errors belong at the place of the call, not at a place in this text.
    try {
      return binder.observer.inlined(
          () -> binder.scalars(inner).bind(StatementParser.expression(text)));
    } catch (SqlError invalid) {
      throw new SqlError(invalid.state(), String.valueOf(invalid.getMessage()));
    } finally {
      binder.variables = variables;
    }
  }

  private Scalar cast(Expr.Cast cast) {
    Field target = binder.type(cast.type());
    Type<?> type = target.type();
    if (Polymorphism.isPolymorphic(type) || type.equals(ANY) || type.equals(UNKNOWN)) {
      throw SqlError.unsupported("a cast to the pseudo-type " + type, "leave it out");
    }
    int modifier = type instanceof DomainType<?> domain ? domain.baseModifier() : target.modifier();
    Scalar value =
        cast.operand() instanceof Expr.Array array && type.base() instanceof ArrayType base
            ? new Constructors(this).array(array, Optional.of(new Field("", base, modifier)))
            : bind(cast.operand());
    return coercions().cast(value, type, target.modifier());
  }

  private Scalar collate(Expr.Collate collate) {
    Scalar value = bind(collate.operand());
    if (!Scalars.isCollatable(value) && !value.type().equals(UNKNOWN)) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "collations are not supported by type %s", value.type());
    }
    return Scalars.collated(value, Collation.named(collate.collation()));
  }

  private Scalar subquery(Expr.Subquery subquery) {
    boolean isShared = scope.clause().allowsAggregates() || scope.clause() == Clause.GROUP_BY;
    return use(subquery.keyword(), isShared ? shared(subquery) : rows(subquery));
  }

  /// Binds the subquery of a comparison. In HAVING it can become a join, and needs its own columns.
  Relation compared(Expr.Subquery subquery) {
    return scope.clause() == Clause.OUTPUT || scope.clause() == Clause.GROUP_BY
        ? shared(subquery)
        : rows(subquery);
  }

  /// Gives equal texts the same rows, so that an output can match a key of GROUP BY or ORDER BY.
  private Relation shared(Expr.Subquery subquery) {
    Relation earlier = scope.level().subqueries.get(subquery.text());
    if (earlier != null && binder.observer.equals(Observer.NONE)) {
      return earlier;
    }
    Relation bound = rows(subquery); // An observer must see each occurrence.
    return scope.level().subqueries.computeIfAbsent(subquery.text(), _ -> bound);
  }

  private static Scalar use(String keyword, Relation rows) {
    if (keyword.equals("EXISTS")) {
      return new Scalar.Subquery(Use.ANY, rows, Constant.TRUE, BOOL);
    }
    if (rows.columns().size() != 1) {
      throw SqlState.SYNTAX_ERROR.error("subquery must return only one column");
    }
    Scalar value = rows.columns().getFirst();
    Type<?> type = RecordType.withoutAnonymousFields(value.type());
    if (keyword.isEmpty()) {
      return new Scalar.Subquery(Use.SINGLE, rows, value, type);
    }
    Constructors.refuseVector(type);
    return new Scalar.Subquery(
        Use.ARRAY, rows, value, type instanceof ArrayType ? type : type.array());
  }

  Relation rows(Expr.Subquery subquery) {
    if (scope.clause() == Clause.DEFINITION) {
      throw SqlError.unsupported("a subquery in a definition", "use a trigger");
    }
    Result result = new QueryBinder(binder).bind(subquery.query(), scope).resolved(binder);
    result.names().stream()
        .findFirst()
        .ifPresent(name -> binder.names.subqueries().put(subquery.text(), name));
    return result.project(binder);
  }
}

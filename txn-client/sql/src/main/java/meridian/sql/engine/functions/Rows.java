package meridian.sql.engine.functions;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.PseudoType.ANY;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.ToIntBiFunction;
import java.util.function.ToIntFunction;
import meridian.sql.engine.functions.Overload.Kind;
import meridian.sql.engine.functions.Overload.Volatility;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Token;
import org.jspecify.annotations.Nullable;

/// Collects the rows that the families declare. A declaration names the parameters, then the result
/// and the body, and then whatever is unusual:
///
/// ```java
/// rows.function("ceil ceiling", FLOAT8).returns(FLOAT8, Math::ceil);
/// rows.operator("||", TEXT, TEXT).returns(TEXT, String::concat);
/// rows.cast(IMPLICIT_CAST, INT4).returns(INT8, n -> (long) n);
/// rows.function("concat", ANY).computes(TEXT, call -> ...).variadic().acceptsNulls().stable();
/// ```
///
/// Names that are separated by spaces are synonyms. A row is strict and immutable by default.
final class Rows {
  private final List<Row> rows = new ArrayList<>();

  Head function(String names, Type<?>... parameters) {
    return new Head(Kind.FUNCTION, names, parameters);
  }

  <A> Head1<A> function(String names, Type<A> a) {
    return new Head1<>(Kind.FUNCTION, names, a);
  }

  <A, B> Head2<A, B> function(String names, Type<A> a, Type<B> b) {
    return new Head2<>(Kind.FUNCTION, names, a, b);
  }

  <A, B, C> Head3<A, B, C> function(String names, Type<A> a, Type<B> b, Type<C> c) {
    return new Head3<>(names, a, b, c);
  }

  /// Declares a prefix operator.
  <A> Head1<A> operator(String names, Type<A> a) {
    return new Head1<>(Kind.OPERATOR, names, a);
  }

  <A, B> Head2<A, B> operator(String names, Type<A> a, Type<B> b) {
    return new Head2<>(Kind.OPERATOR, names, a, b);
  }

  /// Declares a cast. Casts through the text form, and those of arrays, need no row.
  <A> Head1<A> cast(Kind kind, Type<A> source) {
    return new Head1<>(kind, "", source);
  }

  /// Declares the six comparison operators of a type.
  <A> void comparisons(Type<A> type) {
    operator("=", type, type).returns(BOOL, type::equal);
    operator("<>", type, type).returns(BOOL, (a, b) -> !type.equal(a, b));
    inequalities(type, type, type::compare);
  }

  /// Declares the six comparison operators between two types, in this order of the operands.
  <A, B> void comparisons(Type<A> left, Type<B> right, ToIntBiFunction<A, B> order) {
    operator("=", left, right).returns(BOOL, (a, b) -> order.applyAsInt(a, b) == 0);
    operator("<>", left, right).returns(BOOL, (a, b) -> order.applyAsInt(a, b) != 0);
    inequalities(left, right, order);
  }

  private <A, B> void inequalities(Type<A> left, Type<B> right, ToIntBiFunction<A, B> order) {
    operator("<", left, right).returns(BOOL, (a, b) -> order.applyAsInt(a, b) < 0);
    operator("<=", left, right).returns(BOOL, (a, b) -> order.applyAsInt(a, b) <= 0);
    operator(">", left, right).returns(BOOL, (a, b) -> order.applyAsInt(a, b) > 0);
    operator(">=", left, right).returns(BOOL, (a, b) -> order.applyAsInt(a, b) >= 0);
  }

  /// Declares the six comparison operators, for an order that needs the context or the types.
  void comparisons(Type<?> left, Type<?> right, Volatility volatility, ToIntFunction<Call> order) {
    for (String name : List.of("=", "<>", "<", "<=", ">", ">=")) {
      boolean ifLess = name.contains("<");
      boolean ifEqual = name.contains("=");
      boolean ifGreater = name.contains(">");
      Body.General<Boolean> test =
          call -> {
            int sign = order.applyAsInt(call);
            return sign < 0 ? ifLess : sign == 0 ? ifEqual : ifGreater;
          };
      operator(name, left, right).computes(BOOL, test).volatility = volatility;
    }
  }

  /// Declares the six comparison operators of a polymorphic type, which use the actual type.
  void polymorphicComparisons(Type<?> type) {
    operator("=", type, type).computes(BOOL, Rows::areEqual);
    operator("<>", type, type).computes(BOOL, call -> !areEqual(call));
    operator("<", type, type).computes(BOOL, call -> compare(call) < 0);
    operator("<=", type, type).computes(BOOL, call -> compare(call) <= 0);
    operator(">", type, type).computes(BOOL, call -> compare(call) > 0);
    operator(">=", type, type).computes(BOOL, call -> compare(call) >= 0);
  }

  private static boolean areEqual(Call call) {
    return call.type(0).equal(call.get(0, ANY), call.get(1, ANY));
  }

  private static int compare(Call call) {
    return call.type(0).compare(call.get(0, ANY), call.get(1, ANY));
  }

  /// Declares the aggregates `min` and `max`. Of equal values, the last one is the result.
  <A> void minAndMax(Type<A> type) {
    function("min", type).aggregates(type, () -> new Extreme<>(type, -1));
    function("max", type).aggregates(type, () -> new Extreme<>(type, 1));
  }

  List<Overload> toList() {
    return rows.stream().flatMap(row -> row.overloads().stream()).toList();
  }

  /// A function of three arguments.
  interface Ternary<A, B, C, R> {
    @Nullable R apply(A a, B b, C c);
  }

  /// A function of four arguments.
  interface Quaternary<A, B, C, D, R> {
    @Nullable R apply(A a, B b, C c, D d);
  }

  /// The names and parameters of a declaration.
  class Head {
    private final Kind kind;
    private final String names;
    private final List<Type<?>> parameters;

    private Head(Kind kind, String names, Type<?>... parameters) {
      this.kind = kind;
      this.names = names;
      this.parameters = List.of(parameters);
    }

    <R> Row computes(Type<R> result, Body.General<R> body) {
      return add(result, body);
    }

    /// For several columns, `result` is a record type with their names.
    <R> Row returnsSet(Type<R> result, Body.SetReturning<R> body) {
      return add(result, body);
    }

    <R> Row aggregates(Type<R> result, Body.Aggregate<R> body) {
      return add(result, body);
    }

    <R> Row aggregatesSorted(Type<R> result, Body.OrderedSet<R> body) {
      return add(result, body);
    }

    /// See [Body.Inline].
    Row means(Type<?> result, String expression) {
      return add(result, new Body.Inline(expression));
    }

    <R> Row overWindow(Type<R> result, Body.Window<R> body) {
      return add(result, body);
    }

    final Row add(Type<?> result, Body body) {
      var row = new Row(this, result, body);
      rows.add(row);
      return row;
    }
  }

  /// A declaration with one parameter.
  final class Head1<A> extends Head {
    private final Type<A> a;

    private Head1(Kind kind, String names, Type<A> a) {
      super(kind, names, a);
      this.a = a;
    }

    <R> Row returns(Type<R> result, Body.Unary<A, R> body) {
      return add(result, body);
    }

    /// Declares a stable function, which receives the context first.
    <R> Row stable(Type<R> result, Body.Binary<Context, A, R> body) {
      return computes(result, call -> body.apply(call.context(), call.get(0, a))).stable();
    }

    /// Declares a cast between types that have the same values.
    Row relabels(Type<A> result) {
      return add(result, new Body.Same());
    }

    /// Declares an aggregate whose state starts as the first value.
    Row reduces(BinaryOperator<A> step) {
      return aggregates(a, () -> new Reduction<>(a, step));
    }
  }

  /// A declaration with two parameters.
  final class Head2<A, B> extends Head {
    private final Type<A> a;
    private final Type<B> b;

    private Head2(Kind kind, String names, Type<A> a, Type<B> b) {
      super(kind, names, a, b);
      this.a = a;
      this.b = b;
    }

    <R> Row returns(Type<R> result, Body.Binary<A, B, R> body) {
      return add(result, body);
    }

    /// Declares a stable function, which receives the context first.
    <R> Row stable(Type<R> result, Ternary<Context, A, B, R> body) {
      return computes(result, call -> body.apply(call.context(), call.get(0, a), call.get(1, b)))
          .stable();
    }
  }

  /// A declaration with three parameters.
  final class Head3<A, B, C> extends Head {
    private final Type<A> a;
    private final Type<B> b;
    private final Type<C> c;

    private Head3(String names, Type<A> a, Type<B> b, Type<C> c) {
      super(Kind.FUNCTION, names, a, b, c);
      this.a = a;
      this.b = b;
      this.c = c;
    }

    <R> Row returns(Type<R> result, Ternary<A, B, C, R> body) {
      return computes(result, call -> body.apply(call.get(0, a), call.get(1, b), call.get(2, c)));
    }

    /// Declares a stable function, which receives the context first.
    <R> Row stable(Type<R> result, Quaternary<Context, A, B, C, R> body) {
      return computes(
              result,
              call -> body.apply(call.context(), call.get(0, a), call.get(1, b), call.get(2, c)))
          .stable();
    }
  }

  /// A complete declaration, whose properties can still be changed.
  static final class Row {
    private final Head head;
    private final Type<?> result;
    private final Body body;
    private Volatility volatility = Volatility.IMMUTABLE;
    private boolean isStrict = true;
    private boolean isVariadic;
    private List<String> parameterNames = List.of();
    private List<String> defaults = List.of();

    private Row(Head head, Type<?> result, Body body) {
      this.head = head;
      this.result = result;
      this.body = body;
    }

    Row stable() {
      return volatility(Volatility.STABLE);
    }

    Row volatility(Volatility value) {
      volatility = value;
      return this;
    }

    /// Passes NULL arguments to the body, which must take a [Call].
    Row acceptsNulls() {
      isStrict = false;
      return this;
    }

    Row variadic() {
      isVariadic = true;
      return this;
    }

    /// Names the parameters, so that arguments can be passed by name.
    Row named(String... names) {
      parameterNames = List.of(names);
      return this;
    }

    /// Gives the last parameters default values, in their text forms.
    Row defaults(String... texts) {
      defaults = Arrays.stream(texts).map(Token::literal).toList();
      return this;
    }

    private List<Overload> overloads() {
      return Arrays.stream((head.kind.isCast() ? result.name() : head.names).split(" "))
          .map(
              name ->
                  new Overload(
                      head.kind,
                      name,
                      head.parameters,
                      result,
                      volatility,
                      isStrict,
                      isVariadic,
                      parameterNames,
                      defaults,
                      body))
          .toList();
    }
  }
}

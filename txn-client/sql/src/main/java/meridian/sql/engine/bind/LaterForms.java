package meridian.sql.engine.bind;

import static meridian.sql.engine.json.JsonType.JSON;
import static meridian.sql.engine.json.JsonbType.JSONB;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.ByteaType.BYTEA;
import static meridian.sql.engine.types.RecordType.RECORD;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.TextType.VARCHAR;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.JsonBuilders;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.functions.Types;
import meridian.sql.engine.functions.Validations;
import meridian.sql.engine.time.TimeType;
import meridian.sql.engine.time.TimeTzType;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.EnumType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.ObjectNameType;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.Lexer;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Tokens;
import meridian.sql.syntax.TypeName;

/// Binds the additions of PostgreSQL 16 to 18 that look like calls or tests, but are no rows of the
/// function table.
record LaterForms(ScalarBinder scalars) {
  /// Whether a call has the clauses of a JSON constructor, and so cannot be that of a function.
  static boolean hasJsonClauses(Expr.Call call) {
    return !call.arguments().isEmpty() && call.arguments().getLast() instanceof Expr.JsonClauses;
  }

  /// Binds a call that no function accepts.
  ///
  /// @param values its arguments, of which none has a name
  Optional<Scalar> call(Expr.Call call, List<Scalar> values) {
    Expr.Clauses clauses = call.clauses();
    boolean isPlain = clauses.equals(Expr.Clauses.NONE) && !Calls.isStar(call);
    boolean isSyntax = call.qualifier().isEmpty();
    if (hasJsonClauses(call)) {
      if (!clauses.withinGroup().isEmpty() || !(isPlain || call.name().endsWith("agg"))) {
        throw SqlState.SYNTAX_ERROR.error("%s cannot have this clause", call.name());
      }

      return Optional.of(constructor(call, values, (Expr.JsonClauses) call.arguments().getLast()));
    }

    boolean isConstructor =
        switch (call.name()) {
          case "json_array" -> isPlain;
          case "json_object" -> isPlain && values.isEmpty();
          case "json_arrayagg" ->
              values.size() == 1 && !clauses.isDistinct() && clauses.withinGroup().isEmpty();
          default -> false;
        };
    if (isSyntax && isConstructor) {
      return Optional.of(
          constructor(
              call,
              values,
              new Expr.JsonClauses(call.at(), Optional.empty(), false, Optional.empty())));
    }

    if (isSyntax && isPlain && call.name().equals("merge_action") && values.isEmpty()) {
      return scalars.scope().mergeAction();
    }

    return isPlain
            && call.name().equals("pg_input_is_valid")
            && values.size() == 2
            && values.stream().allMatch(one -> Casts.isImplicit(one.type(), TEXT))
        ? Optional.of(inputTest(values.getFirst(), values.getLast()))
        : Optional.empty();
  }

  private Scalar constructor(Expr.Call written, List<Scalar> given, Expr.JsonClauses clauses) {
    boolean hasKeys = written.name().contains("object");

    // A stored key must not get a cast, which cannot precede VALUE.
    List<Scalar> values =
        IntStream.range(0, given.size())
            .mapToObj(
                i ->
                    hasKeys && i % 2 == 0 && given.get(i) instanceof Scalar.Constant
                        ? given.get(i)
                        : scalars.coercions().resolved(given.get(i)))
            .toList();
    Field result =
        clauses
            .returning()
            .map(scalars.binder()::type)
            .orElseGet(
                () ->
                    new Field(
                        "",
                        values.stream().anyMatch(one -> one.type().equals(JSONB)) ? JSONB : JSON));
    if (!List.of(JSON, JSONB, TEXT, VARCHAR).contains(result.type())) {
      throw SqlError.unsupported(
          "RETURNING " + result.type() + " in a JSON constructor", "cast its result");
    }

    Type<?> type = result.type().equals(JSONB) ? JSONB : JSON;
    var options =
        new JsonBuilders.Options(clauses.skipsNulls().orElse(!hasKeys), clauses.hasUniqueKeys());
    boolean isStable = values.stream().anyMatch(one -> dependsOnSession(one.type().base()));
    var call =
        new Scalar.Call(
            JsonBuilders.constructor(
                written.name(),
                type,
                options,
                isStable ? Overload.Volatility.STABLE : Overload.Volatility.IMMUTABLE),
            values,
            type,
            NO_MODIFIER);
    Scalar built =
        call.function().body() instanceof Body.Aggregate
            ? new Aggregates(scalars).bind(written, call, given)
            : call;
    return scalars.coercions().assign(built, result.type(), result.modifier(), "RETURNING");
  }

  private static boolean dependsOnSession(Type<?> type) {
    return switch (type) {
      case ArrayType array -> dependsOnSession(array.element().base());
      case RecordType row ->
          row.equals(RECORD)
              || row.fields().orElseThrow().stream()
                  .anyMatch(one -> dependsOnSession(one.type().base()));
      case TimeType _, TimeTzType _ -> false;
      case ObjectNameType _ -> true;
      default -> Coercions.dependsOnSession(type);
    };
  }

  /// Binds `value FORMAT JSON`.
  Scalar formatted(Scalar operand) {
    Scalar value = scalars.coercions().resolved(operand);
    Type<?> type = value.type();
    if (type.category() == Category.STRING || type.equals(JSON)) {
      return scalars.coercions().cast(value, JSON, NO_MODIFIER);
    }

    throw type.base().category() == Category.USER
        ? SqlError.unsupported(
            "FORMAT JSON on the type " + type, "leave it out, or cast the value to json")
        : SqlState.DATATYPE_MISMATCH.error(
            "cannot use non-string types with explicit FORMAT JSON clause");
  }

  /// Binds `IS JSON`.
  Scalar jsonTest(Expr.Test test) {
    Scalar value = scalars.coercions().resolved(scalars.bind(test.operand()));
    Type<?> type = value.type().base();
    if (type.category() != Category.STRING && !List.of(JSON, JSONB, BYTEA).contains(type)) {
      throw SqlState.DATATYPE_MISMATCH.error("cannot use type %s in IS JSON predicate", type);
    }

    return new Scalar.Call(Validations.json(test.predicate()), BOOL, value);
  }

  private Scalar inputTest(Scalar text, Scalar name) {
    if (!(scalars.coercions().implicit(name, TEXT)
        instanceof Scalar.Constant(_, _, String written))) {
      throw SqlError.unsupported(
          "pg_input_is_valid with a computed type", "name the type in a literal");
    }

    var in = new Tokens(Lexer.tokens(written));
    Field field = scalars.binder().type(TypeName.parse(in));
    in.expectEnd();
    Type<?> element =
        field.type().base() instanceof ArrayType array ? array.element() : field.type().base();
    if (!Types.SCALARS.contains(element) && !(element instanceof EnumType)) {
      throw SqlError.unsupported(
          "pg_input_is_valid for the type " + field.type(), "handle the error of a cast");
    }

    return new Scalar.Call(
        Validations.INPUT,
        List.of(
            scalars.coercions().implicit(text, TEXT),
            new Scalar.Constant(field.type(), null),
            Scalars.integer(field.modifier())),
        BOOL,
        NO_MODIFIER);
  }
}

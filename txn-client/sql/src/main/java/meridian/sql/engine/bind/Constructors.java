package meridian.sql.engine.bind;

import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Call;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.tree.Scalar.Local;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.engine.types.VectorType;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.SqlError;

/// Binds the constructs that choose or combine values: CASE and its relatives, ROW and ARRAY.
record Constructors(ScalarBinder scalars) {
  private static final int FIELDS_MAX = 1_664;

  Scalar choice(Expr.Case choice) {
    Coercions coercions = scalars.coercions();
    Optional<Scalar> operand = choice.operand().map(scalars::bind).map(coercions::resolved);
    var conditions = new ArrayList<Scalar>();
    var results = new ArrayList<Scalar>();
    for (int i = 0; i < choice.tests().size(); i++) {
      Expr test = choice.tests().get(i);
      conditions.add(
          operand.isEmpty()
              ? scalars.condition(test, "CASE/WHEN")
              : scalars.operator("=", List.of(local(0, operand.get()), scalars.bind(test))));
      results.add(scalars.bind(choice.results().get(i)));
    }
    // The ELSE comes first in choosing the type.
    results.addFirst(choice.otherwise().map(scalars::bind).orElse(new Constant(UNKNOWN, null)));
    Coercions.Unified unified = coercions.unify(results, "CASE");
    var ordered = new ArrayList<>(unified.values());
    Collections.rotate(ordered, -1);
    Scalar bound = new Scalar.Case(conditions, ordered, unified.type(), unified.modifier());
    return withoutSets(
        operand.isEmpty() ? bound : new Scalar.Let(List.of(operand.get()), bound), "CASE");
  }

  Scalar special(Expr.Special special) {
    List<Scalar> operands = scalars.bind(special.operands());
    return switch (special.keyword()) {
      case "coalesce" -> {
        Coercions.Unified unified = scalars.coercions().unify(operands, "COALESCE");
        yield withoutSets(
            new Scalar.Coalesce(unified.values(), unified.type(), unified.modifier()), "COALESCE");
      }
      case "greatest", "least" -> {
        Coercions.Unified unified = scalars.coercions().unify(operands, special.keyword());
        Overload form = special.keyword().equals("least") ? Forms.LEAST : Forms.GREATEST;
        yield new Call(form, unified.values(), unified.type(), unified.modifier());
      }
      case "nullif" -> nullIf(scalars.operator("=", operands));
      case "format json" -> new LaterForms(scalars).formatted(operands.getFirst());
      case "grouping" -> new Aggregates(scalars).grouping(operands);
      default -> operands.getFirst();
    };
  }

  /// The result is the first operand, as the operator has converted it.
  private static Scalar nullIf(Call equality) {
    Scalar first = local(0, equality.arguments().getFirst());
    Type<?> type = RecordType.withoutAnonymousFields(first.type());
    List<Scalar> results = List.of(new Constant(type, first.modifier(), null), first);
    return new Scalar.Let(
        equality.arguments(),
        new Scalar.Case(List.of(overLocals(equality)), results, type, first.modifier()));
  }

  static Local local(int index, Scalar value) {
    return new Local(index, value);
  }

  /// Returns the same operator, applied to the locals 0 and 1.
  static Call overLocals(Call operator) {
    List<Scalar> operands = operator.arguments();
    return new Call(
        operator.function(), operator.type(), local(0, operands.get(0)), local(1, operands.get(1)));
  }

  private static Scalar withoutSets(Scalar bound, String construct) {
    if (bound.contains(Scalars::returnsSet)) {
      throw SqlError.unsupported(
          "a set-returning function in " + construct, "move it to a LATERAL item of FROM");
    }
    return bound;
  }

  Scalar row(Expr.Row row) {
    var values = new ArrayList<Scalar>();
    for (Expr field : row.fields()) {
      new Selections(scalars)
          .star(field)
          .ifPresentOrElse(
              all -> all.forEach(one -> values.add(one.value())),
              () -> values.add(scalars.bind(field)));
    }
    checkWidth(values.size());
    return row(
        IntStream.range(0, values.size())
            .mapToObj(i -> new Output("f" + (i + 1), values.get(i)))
            .toList());
  }

  static Scalar row(List<Output> fields) {
    return row(fields, RecordType.of(fields.stream().map(Output::field).toList()));
  }

  static Scalar row(List<Output> fields, RecordType type) {
    return new Call(Forms.ROW, fields.stream().map(Output::value).toList(), type, NO_MODIFIER);
  }

  static void checkWidth(int columns) {
    if (columns > FIELDS_MAX) {
      throw SqlState.TOO_MANY_COLUMNS.error("a row can have at most %d entries", FIELDS_MAX);
    }
  }

  /// @param cast the array type to which the constructor is cast, which its elements then take
  Scalar array(Expr.Array array, Optional<Field> cast) {
    var elements = new ArrayList<Scalar>();
    for (Expr element : array.elements()) {
      elements.add(
          element instanceof Expr.Array inner ? array(inner, cast) : scalars.bind(element));
    }
    elements.forEach(element -> refuseVector(element.type()));
    cast.ifPresent(target -> refuseVector(target.type()));
    boolean isNested = elements.stream().anyMatch(element -> element.type() instanceof ArrayType);
    Overload form = isNested ? Forms.STACK : Forms.ARRAY;
    if (cast.isPresent()) {
      var type = (ArrayType) cast.get().type();
      int modifier = cast.get().modifier();
      List<Scalar> converted =
          Scalar.map(
              elements,
              one -> scalars.coercions().cast(one, isNested ? type : type.element(), modifier));
      return new Call(form, converted, type, modifier);
    }
    if (elements.isEmpty()) {
      throw SqlState.INDETERMINATE_DATATYPE.error(
          "cannot determine type of empty array: cast it, as in ARRAY[]::integer[]");
    }
    if (!isNested && scalars.coercions().commonType(elements, "ARRAY") instanceof ArrayType base) {
      throw SqlState.UNDEFINED_OBJECT.error("could not find array type for data type %s", base);
    }
    Coercions.Unified unified = scalars.coercions().unify(elements, "ARRAY");
    return new Call(
        form,
        unified.values(),
        isNested ? unified.type() : unified.type().array(),
        unified.modifier());
  }

  /// PostgreSQL's vectors are arrays for most purposes, but not for constructors.
  static void refuseVector(Type<?> type) {
    if (type instanceof VectorType) {
      throw SqlError.unsupported("ARRAY with the type " + type, "use an ordinary array type");
    }
  }
}

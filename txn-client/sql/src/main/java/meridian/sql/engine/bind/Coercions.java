package meridian.sql.engine.bind;

import static meridian.sql.engine.functions.Overload.Kind.ASSIGNMENT_CAST;
import static meridian.sql.engine.functions.Overload.Kind.EXPLICIT_CAST;
import static meridian.sql.engine.functions.Overload.Kind.IMPLICIT_CAST;
import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.PseudoType.ANY;
import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.RecordType.RECORD;
import static meridian.sql.engine.types.TextType.TEXT;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.functions.Overload.Kind;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Call;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Collation;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;

/// Converts expressions to other types and modifiers.
record Coercions(Context context, Parameters parameters, Observer observer) {
  Scalar cast(Scalar value, Type<?> target, int modifier) {
    if (!Casts.exists(value.type(), target, EXPLICIT_CAST)) {
      throw cannotCast(value, target);
    }
    return convert(value, target, modifier, EXPLICIT_CAST);
  }

  /// Converts a value for a column, a variable or a clause, which `place` names.
  Scalar assign(Scalar value, Type<?> target, int modifier, String place) {
    if (!Casts.exists(value.type(), target, ASSIGNMENT_CAST)) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "%s must be type %s, not type %s", place, target, value.type());
    }
    return reported(value, convert(value, target, modifier, ASSIGNMENT_CAST));
  }

  private Scalar reported(Scalar value, Scalar converted) {
    observer.conversion(value, converted);
    return converted;
  }

  Scalar condition(Scalar value, String construct) {
    return assign(value, BOOL, NO_MODIFIER, "argument of " + construct);
  }

  /// Applies an implicit cast. A value that already has the type keeps its modifier.
  Scalar implicit(Scalar value, Type<?> target) {
    if (!Casts.isImplicit(value.type(), target)) {
      throw cannotCast(value, target);
    }
    return value.type().equals(target)
        ? value
        : reported(value, convert(value, target, NO_MODIFIER, IMPLICIT_CAST));
  }

  /// Makes a literal whose type nothing has decided a text.
  Scalar resolved(Scalar value) {
    return value.type().equals(UNKNOWN) ? implicit(value, TEXT) : value;
  }

  Type<?> commonType(List<Scalar> values, String construct) {
    List<Type<?>> types = typesOf(values);
    return Casts.commonType(types)
        .orElseThrow(
            () ->
                SqlState.DATATYPE_MISMATCH.error(
                    "%s types %s cannot be matched",
                    construct,
                    types.stream()
                        .filter(type -> !type.equals(UNKNOWN))
                        .map(Type::sqlName)
                        .distinct()
                        .collect(Collectors.joining(" and "))));
  }

  /// Values of one type, and the modifier that they all have.
  record Unified(List<Scalar> values, Type<?> type, int modifier) {}

  Unified unify(List<Scalar> values, String construct) {
    Unified unified = unifyColumn(values, construct);
    return new Unified(
        unified.values(), RecordType.withoutAnonymousFields(unified.type()), unified.modifier());
  }

  /// Unifies a column of a set operation, which alone keeps the fields of a `record`.
  Unified unifyColumn(List<Scalar> values, String construct) {
    Type<?> type = commonType(values, construct);
    List<Scalar> converted = Scalar.map(values, value -> implicit(value, type));
    Collations.requireAgreement(converted);
    return new Unified(converted, type, commonModifier(converted));
  }

  static int commonModifier(List<Scalar> values) {
    int first = values.getFirst().modifier();
    return values.stream().allMatch(value -> value.modifier() == first) ? first : NO_MODIFIER;
  }

  static List<Type<?>> typesOf(List<Scalar> values) {
    return values.stream().<Type<?>>map(Scalar::type).toList();
  }

  /// Returns a domain's value as one of its base type.
  static Scalar toBase(Scalar value) {
    return value.type() instanceof DomainType<?> domain
        ? new Call(Forms.RELABEL, List.of(value), domain.base(), domain.baseModifier())
        : value;
  }

  private Scalar convert(Scalar value, Type<?> target, int modifier, Kind kind) {
    if (value.type().equals(target)) {
      return fit(value, modifier, kind);
    }
    if (Casts.isAlready(value.type(), target)) {
      return target.equals(ANY) ? value : toBase(value);
    }
    if (value instanceof Call call
        && value.type().equals(UNKNOWN)
        && Forms.collationOf(call.function()).isPresent()) {
      // COLLATE leaves the type of a literal open, and has no effect if that is not a text.
      Collation collation = Forms.collationOf(call.function()).orElseThrow();
      Scalar operand = call.arguments().getFirst();
      Scalar converted = reported(operand, convert(operand, target, modifier, kind));
      return Scalars.isCollatable(converted) ? Scalars.collated(converted, collation) : converted;
    }
    if (value instanceof Scalar.Parameter parameter && value.type().equals(UNKNOWN)) {
      return fit(parameters.infer(parameter, target), modifier, kind);
    }
    if (target instanceof DomainType<?> domain) {
      return new Call(
          domain.hasConstraints() ? Forms.CHECK : Forms.RELABEL,
          domain,
          convert(value, domain.base(), domain.baseModifier(), kind));
    }
    if (value instanceof Constant literal && value.type().equals(UNKNOWN)) {
      return fit(literal(literal, target, modifier), modifier, kind);
    }
    if (value.type() instanceof DomainType) {
      return convert(toBase(value), target, modifier, kind);
    }
    return fit(change(value, target, kind), modifier, kind);
  }

  private Scalar literal(Constant literal, Type<?> target, int modifier) {
    // An interval's fields decide how its text is read. Any other modifier applies afterwards,
    // because an explicit cast may truncate what the input function would refuse.
    int fields = target.category() == Category.TIMESPAN ? modifier : NO_MODIFIER;
    var value =
        new Constant(
            target,
            fields,
            literal.value() instanceof String text ? target.parse(text, fields, context) : null);
    observer.literal(literal, value);
    return value;
  }

  private Scalar change(Scalar value, Type<?> target, Kind kind) {
    Type<?> source = value.type();
    Optional<Overload> row = Casts.row(source, target);
    if (row.isPresent()) {
      if (row.get().body() instanceof Body.Missing) {
        throw SqlError.unsupported(
            "the cast from " + source + " to " + target, "cast through text");
      }
      return new Call(row.get(), target, value);
    }
    if (source instanceof ArrayType from && target instanceof ArrayType to) {
      var element = new Scalar.Local(0, from.element(), value.modifier());
      return new Scalar.EachElement(value, convert(element, to.element(), NO_MODIFIER, kind), to);
    }
    if (source instanceof RecordType partition && partition.descendsFrom(target)) {
      throw SqlError.unsupported(
          "converting a row of the partition " + source + " to " + target,
          "read the row through " + target);
    }
    if (source.equals(RECORD) && target instanceof RecordType record) {
      return toRowType(value, record, kind);
    }
    if (source.equals(UNKNOWN) && target.category() != Category.STRING) {
      throw SqlError.unsupported(
          "converting an untyped field to " + target, "give the field a type");
    }
    boolean isStable = dependsOnSession(source) || dependsOnSession(target);
    return new Call(isStable ? Forms.VIA_SESSION_TEXT : Forms.VIA_TEXT, target, value);
  }

  static boolean dependsOnSession(Type<?> type) {
    return switch (type.category()) {
      case ARRAY, COMPOSITE, DATETIME, ENUM, PSEUDO, TIMESPAN -> true;
      default -> false;
    };
  }

  /// Converts a row constructor field by field.
  private Scalar toRowType(Scalar value, RecordType target, Kind kind) {
    List<Field> fields = target.fields().orElseThrow();
    if (!(value instanceof Call row)
        || !row.is(Forms.ROW)
        || row.arguments().size() != fields.size()) {
      throw cannotCast(value, target);
    }
    var converted = new ArrayList<Scalar>();
    for (Field field : fields) {
      Scalar argument = row.arguments().get(converted.size());
      if (!Casts.exists(argument.type(), field.type(), kind)) {
        throw cannotCast(value, target);
      }
      converted.add(convert(argument, field.type(), field.modifier(), kind));
    }
    return new Call(Forms.ROW, converted, target, NO_MODIFIER);
  }

  private static Scalar fit(Scalar value, int modifier, Kind kind) {
    if (modifier == value.modifier()) {
      return value;
    }
    return modifier == NO_MODIFIER
        ? new Call(Forms.RELABEL, value.type(), value)
        : new Call(
            Forms.FIT,
            List.of(value, Scalars.integer(modifier), new Constant(BOOL, kind == EXPLICIT_CAST)),
            value.type(),
            modifier);
  }

  private static SqlError cannotCast(Scalar value, Type<?> target) {
    return SqlState.CANNOT_COERCE.error("cannot cast type %s to %s", value.type(), target);
  }
}

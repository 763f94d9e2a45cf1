package meridian.sql.engine.routine;

import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.RecordType.RECORD;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import meridian.sql.engine.Execution;
import meridian.sql.engine.bind.Binder;
import meridian.sql.engine.catalog.Catalog;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.eval.Slots;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.RecordType;
import meridian.sql.engine.types.RecordValue;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Converts values as PL/pgSQL assigns them: by the assignment cast if there is one, or else
/// through the text form. A row is converted field by field.
final class Conversions {
  private record Key(Type<?> source, int sourceModifier, Type<?> target, int targetModifier) {}

  private interface Conversion {
    @Nullable Object apply(@Nullable Object value, Execution execution);
  }

  private final Catalog catalog;
  private final Map<Key, Conversion> known = new ConcurrentHashMap<>();

  Conversions(Catalog catalog) {
    this.catalog = catalog;
  }

  @Nullable Object convert(Constant value, Field target, Execution execution) {
    Type<?> type = target.type();
    if (value.type().equals(type)
        && !type.equals(RECORD)
        && (target.modifier() == NO_MODIFIER || target.modifier() == value.modifier())) {
      return value.value();
    }
    if (type.base() instanceof RecordType record && value.type().base() instanceof RecordType) {
      Object row =
          value.value() instanceof RecordValue given
              ? row(given, record.fields().orElse(given.fields()), execution)
              : null;
      type.erased().check(row, execution);
      return row;
    }
    var key = new Key(value.type(), value.modifier(), type, target.modifier());
    return known.computeIfAbsent(key, _ -> find(key, execution)).apply(value.value(), execution);
  }

  /// Extra fields are dropped, and missing ones are NULL.
  private RecordValue row(RecordValue given, List<Field> fields, Execution execution) {
    var values = new ArrayList<@Nullable Object>();
    for (Field field : fields) {
      values.add(convert(fieldOf(given, values.size()), field, execution));
    }
    return new RecordValue(fields, values);
  }

  static Constant fieldOf(RecordValue row, int index) {
    return index < row.size()
        ? valueOf(row.fields().get(index), row.values().get(index))
        : new Constant(UNKNOWN, null);
  }

  static Constant valueOf(Field field, @Nullable Object value) {
    return new Constant(field.type(), field.modifier(), value);
  }

  private Conversion find(Key key, Context context) {
    if (!key.source().equals(UNKNOWN) && Binder.isAssignable(key.source(), key.target())) {
      Scalar cast =
          new Binder(catalog, context, List.of())
              .expression(
                  new Expr.Name(0, List.of("value")),
                  List.of(new Field("value", key.source(), key.sourceModifier())),
                  new Field("", key.target(), key.targetModifier()));
      var slots = new Slots();
      var column = new Scalar.Column(0, key.source(), key.sourceModifier());
      Evaluator evaluator =
          new ScalarCompiler(slots, ScalarCompiler.Subqueries.NONE, List.of(column)).compile(cast);
      return (value, execution) ->
          evaluator.evaluate(
              new @Nullable Object[] {value},
              slots.newFrame(execution, List.of(), execution.memory()));
    }
    return (value, execution) -> {
      if (value == null) {
        key.target().check(null, execution);
        return null;
      }
      String text = key.source().erased().format(value, execution);
      return key.target().parse(text, key.targetModifier(), execution);
    };
  }

  /// Refuses rows that would need a conversion, where PL/pgSQL makes none.
  static void checkStructure(List<Field> actual, List<Field> expected, String message) {
    String detail = "";
    if (actual.size() != expected.size()) {
      detail =
          "Number of returned columns (%d) does not match expected column count (%d)."
              .formatted(actual.size(), expected.size());
    }
    for (int i = 0; detail.isEmpty() && i < actual.size(); i++) {
      Field given = actual.get(i);
      Field wanted = expected.get(i);
      if (!given.type().equals(wanted.type())
          || (wanted.modifier() != NO_MODIFIER && wanted.modifier() != given.modifier())) {
        detail =
            "Returned type %s does not match expected type %s in column %d."
                .formatted(describe(given), describe(wanted), i + 1);
      }
    }
    if (!detail.isEmpty()) {
      throw SqlState.DATATYPE_MISMATCH.error("%s", message).with(SqlError.Part.DETAIL, detail);
    }
  }

  private static String describe(Field field) {
    return field.modifier() == NO_MODIFIER
        ? field.type().sqlName()
        : field.type().sqlName(field.modifier());
  }

  static SqlError notComposite() {
    return SqlState.DATATYPE_MISMATCH.error(
        "cannot return non-composite value from function returning composite type");
  }
}

package meridian.sql.engine.table;

import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.Field;
import meridian.sql.engine.types.IntegerType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.SqlError;
import org.jspecify.annotations.Nullable;

/// Converts values between the columns of a foreign key, whose types may differ.
public final class KeyValues {
  private KeyValues() {}

  /// Returns the equal key in other columns, if their types have one.
  static Optional<List<Object>> equal(
      List<Object> key, List<Field> from, List<Field> to, Context context) {
    var converted = new ArrayList<Object>(key.size());
    for (int i = 0; i < key.size(); i++) {
      Type<Object> source = from.get(i).type().base().erased();
      Type<Object> target = to.get(i).type().base().erased();
      try {
        Object value = convert(key.get(i), source, target, context);
        if (!source.equals(target)
            && source.category() != Category.STRING
            && !source.equal(key.get(i), convert(value, target, source, context))) {
          return Optional.empty();
        }
        converted.add(value);
      } catch (SqlError outOfRange) {
        return Optional.empty();
      }
    }
    return Optional.of(converted);
  }

  /// Converts a value as an assignment to a column does.
  public static @Nullable Object assigned(
      @Nullable Object value, Field from, Field to, Context context) {
    Type<Object> target = to.type().base().erased();
    int modifier =
        to.type() instanceof DomainType<?> domain ? domain.baseModifier() : to.modifier();
    Object source =
        value instanceof BigDecimal number && target instanceof IntegerType
            ? number.setScale(0, RoundingMode.HALF_UP)
            : value;
    Object result =
        source == null ? null : convert(source, from.type().base().erased(), target, context);
    if (result != null && modifier != NO_MODIFIER) {
      result = target.fit(result, modifier, false);
    }
    to.type().erased().check(result, context);
    return result;
  }

  private static Object convert(Object value, Type<Object> from, Type<Object> to, Context context) {
    if (from.equals(to)) {
      return value;
    }
    String text =
        switch (value) {
          case BigDecimal number -> number.stripTrailingZeros().toPlainString();
          case Float single -> Double.toString(single.doubleValue());
          case String padded when from.name().equals("bpchar") -> padded.replaceFirst(" +$", "");
          default -> from.format(value, context);
        };
    return to.parse(text, context);
  }
}

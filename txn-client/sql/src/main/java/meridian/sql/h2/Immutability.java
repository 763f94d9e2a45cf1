package meridian.sql.h2;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.sql.h2.internals.PlanTree;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionVisitor;
import org.h2.expression.condition.Comparison;
import org.h2.expression.function.CastSpecification;
import org.h2.expression.function.JavaFunction;
import org.h2.message.DbException;
import org.h2.value.DataType;
import org.h2.value.TypeInfo;
import org.h2.value.Value;

/// Refuses an index expression that two sessions could evaluate differently. One would not find the
/// entry that the other has written.
final class Immutability {
  /// The functions that depend on the locale, the time zone or the session's text formats.
  private static final Pattern OF_SESSION =
      Pattern.compile(
          "TO_(CHAR|DATE|TIMESTAMP)\\(|(FORMAT|PARSE)DATETIME\\(|(DAY|MONTH)NAME\\(|MERIDIAN_WITH_OFFSET\\("
              + "|(EXTRACT|DATE_TRUNC|DATEDIFF)\\((TIMEZONE|WEEK|DAY_OF_WEEK)|MERIDIAN_CALL\\('(array_to_string|to_json)'");

  /// The functions that take or return an instant without using the session's time zone.
  private static final Pattern OF_INSTANTS =
      Pattern.compile("MERIDIAN_(LOCAL_TIME|IN_ZONE|FROM_EPOCH)\\(");

  private static final Pattern CHOICE =
      Pattern.compile("(COALESCE|NULLIF|GREATEST|LEAST|CAST)\\(|CASE ");

  /// The types whose text is the same in every session.
  private static final Set<Integer> FIXED_TEXT =
      Set.of(
          Value.CHAR,
          Value.VARCHAR,
          Value.BOOLEAN,
          Value.SMALLINT,
          Value.INTEGER,
          Value.BIGINT,
          Value.NUMERIC,
          Value.DECFLOAT);

  private Immutability() {}

  static void check(Expression expression, String source) {
    // The order of an enum's labels never changes, although their positions do.
    boolean isDeterministic =
        expression.isEverything(ExpressionVisitor.DETERMINISTIC_VISITOR)
            || IndexTerms.text(expression).contains("MERIDIAN_ENUM_RANK(");
    if (!isDeterministic
        || PlanTree.all(Expression.class, expression).anyMatch(Immutability::dependsOnSession)) {
      throw DbException.fromUser(
          "42P17",
          "an index expression must be immutable: "
              + source
              + " may depend on the time zone or on other settings");
    }
  }

  private static boolean dependsOnSession(Expression node) {
    List<Integer> operands = PlanTree.operands(node).stream().map(Immutability::type).toList();
    if (operands.isEmpty()) {
      return false;
    }
    String text = IndexTerms.text(node);
    boolean isCall = node instanceof JavaFunction;
    if (OF_SESSION.matcher(text).lookingAt()
        || (isCall
            && text.startsWith("MERIDIAN_TEXT(")
            && !FIXED_TEXT.contains(node.getSubexpression(0).getType().getValueType()))) {
      return true;
    }
    if (isCall && OF_INSTANTS.matcher(text).lookingAt()) {
      return false;
    }
    boolean isCondition = node.getClass().getPackage().equals(Comparison.class.getPackage());
    boolean parsesText =
        operands.stream().anyMatch(DataType::isCharacterStringType)
            && (node instanceof CastSpecification
                ? DataType.isDateTimeType(type(node))
                    || (node.getType().getValueType() == Value.ARRAY
                        && node.getSubexpression(0).getType().getValueType() != Value.ARRAY)
                : isCondition && operands.stream().anyMatch(DataType::isDateTimeType));
    List<Integer> types =
        Stream.concat(operands.stream(), Stream.of(type(node)))
            .filter(type -> type != Value.BOOLEAN && type != Value.NULL)
            .distinct()
            .toList();
    boolean hasZone = types.contains(Value.TIMESTAMP_TZ) || types.contains(Value.TIME_TZ);
    return parsesText
        || (hasZone && !(types.size() == 1 && (isCondition || CHOICE.matcher(text).lookingAt())));
  }

  private static int type(Expression node) {
    return (node.getType().getExtTypeInfo() instanceof TypeInfo element ? element : node.getType())
        .getValueType();
  }
}

package meridian.sql.h2.internals;

import java.util.function.UnaryOperator;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.expression.Operation1;
import org.h2.expression.Operation1_2;
import org.h2.expression.function.CastSpecification;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// Takes the place of an expression in a prepared statement, and passes its values through a
/// function. It has the text and the name of that expression.
public final class MappedExpression extends Operation1 {
  private static final H2Field<Expression> CAST_OPERAND = H2Field.of(Operation1_2.class, "left");

  private final UnaryOperator<Value> function;

  public MappedExpression(Expression original, TypeInfo type, UnaryOperator<Value> function) {
    super(original);
    this.type = type;
    this.function = function;
  }

  /// Passes the values of an operand through a function, without changing its type.
  public static void install(
      H2Field<Expression> operand, Expression owner, UnaryOperator<Value> function) {
    Expression original = operand.get(owner);
    operand.set(owner, new MappedExpression(original, original.getType(), function));
  }

  public static void installInCast(CastSpecification cast, UnaryOperator<Value> function) {
    install(CAST_OPERAND, cast, function);
  }

  @Override
  public Value getValue(SessionLocal session) {
    return function.apply(arg.getValue(session));
  }

  @Override
  public Expression optimize(SessionLocal session) {
    return this;
  }

  @Override
  public boolean needParentheses() {
    return arg.needParentheses();
  }

  @Override
  public StringBuilder getUnenclosedSQL(StringBuilder sql, int flags) {
    return arg.getUnenclosedSQL(sql, flags);
  }

  @Override
  public String getAlias(SessionLocal session, int index) {
    return arg.getAlias(session, index);
  }

  @Override
  public String getColumnName(SessionLocal session, int index) {
    return arg.getColumnName(session, index);
  }

  @Override
  public @Nullable String getTableName() {
    return arg.getTableName();
  }
}

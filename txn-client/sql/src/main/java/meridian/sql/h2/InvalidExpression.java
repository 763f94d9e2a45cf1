package meridian.sql.h2;

import meridian.sql.h2.internals.PassThroughException;
import org.h2.engine.SessionLocal;
import org.h2.expression.ExpressionVisitor;
import org.h2.expression.Operation0;
import org.h2.message.DbException;
import org.h2.value.TypeInfo;
import org.h2.value.Value;

/// A placeholder for a stored expression that cannot be compiled. It keeps the text, and fails only
/// when it is evaluated, so that its table can still be read and repaired.
final class InvalidExpression extends Operation0 {
  static final String STATE = "42P17";

  private final String text;
  private final String problem;

  InvalidExpression(String text, String problem) {
    this.text = text;
    this.problem = problem;
  }

  @Override
  public Value getValue(SessionLocal session) {
    throw new PassThroughException(
        DbException.fromUser(STATE, problem + ": drop or replace it with ALTER TABLE"));
  }

  @Override
  public TypeInfo getType() {
    return TypeInfo.TYPE_NULL;
  }

  @Override
  public StringBuilder getUnenclosedSQL(StringBuilder sql, int flags) {
    return sql.append(text);
  }

  @Override
  public boolean isEverything(ExpressionVisitor visitor) {
    return true;
  }

  @Override
  public int getCost() {
    return 1;
  }
}

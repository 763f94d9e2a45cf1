package meridian.sql.h2.correct;

import java.lang.reflect.Field;
import java.util.Optional;
import meridian.sql.h2.internals.H2Internals;
import org.h2.engine.SessionLocal;
import org.h2.expression.Expression;
import org.h2.expression.ExpressionVisitor;
import org.h2.expression.Operation0;
import org.h2.expression.analysis.DataAnalysisOperation;
import org.h2.expression.analysis.WindowFrame;
import org.h2.expression.analysis.WindowFrameBound;
import org.h2.expression.analysis.WindowFrameUnits;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/// A RANGE frame offset that checks for cancellation. H2 does arithmetic on this offset, so it
/// cannot be a `FrameOffset`; it is inserted into the prepared query instead.
public final class CancellableRangeOffset extends Operation0 {
  private static final Field VALUE = H2Internals.field(WindowFrameBound.class, "value");

  private final Expression offset;

  private CancellableRangeOffset(Expression offset) {
    this.offset = offset;
  }

  /// Replaces the constant offsets within an expression.
  public static void install(Expression expression) {
    Expression value = expression.getNonAliasExpression();
    if (value instanceof DataAnalysisOperation function && function.getOverCondition() != null) {
      WindowFrame frame = function.getOverCondition().getWindowFrame();
      if (frame != null && frame.getUnits() == WindowFrameUnits.RANGE) {
        replace(frame.getStarting());
        replace(frame.getFollowing());
      }
    }
    for (int i = 0; i < value.getSubexpressionCount(); i++) {
      Optional.ofNullable(value.getSubexpression(i)).ifPresent(CancellableRangeOffset::install);
    }
  }

  private static void replace(@Nullable WindowFrameBound bound) {
    if (bound != null
        && bound.isParameterized()
        && !bound.isVariable()
        && !(bound.getValue() instanceof CancellableRangeOffset)) {
      H2Internals.write(VALUE, bound, new CancellableRangeOffset(bound.getValue()));
    }
  }

  @Override
  public Value getValue(SessionLocal session) {
    session.checkCanceled();
    return offset.getValue(session);
  }

  @Override
  public boolean isConstant() {
    return offset.isConstant();
  }

  @Override
  public TypeInfo getType() {
    return offset.getType();
  }

  @Override
  public StringBuilder getUnenclosedSQL(StringBuilder sql, int flags) {
    return offset.getUnenclosedSQL(sql, flags);
  }

  @Override
  public boolean isEverything(ExpressionVisitor visitor) {
    return offset.isEverything(visitor);
  }

  @Override
  public int getCost() {
    return offset.getCost();
  }
}

package meridian.sql.engine.exec;

import java.util.List;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.eval.RowKey;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// Expressions by which rows are grouped or matched.
record Keys(List<Type<Object>> types, Evaluator[] values) {
  static Keys of(ScalarCompiler scalars, List<? extends Scalar> keys) {
    return new Keys(RowKey.typesOf(keys), scalars.compile(keys));
  }

  RowKey of(@Nullable Object[] row, Frame frame) {
    return new RowKey(types, Evaluator.all(values, row, frame));
  }
}

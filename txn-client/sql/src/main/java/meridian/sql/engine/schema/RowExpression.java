package meridian.sql.engine.schema;

import java.util.List;
import java.util.stream.IntStream;
import meridian.sql.engine.eval.Evaluator;
import meridian.sql.engine.eval.Memory;
import meridian.sql.engine.eval.ScalarCompiler;
import meridian.sql.engine.eval.Slots;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Context;
import meridian.sql.engine.types.Field;
import org.jspecify.annotations.Nullable;

/// A compiled expression over the columns of one row, which are numbered by their positions.
public final class RowExpression {
  private final Slots slots = new Slots();
  private final Evaluator evaluator;

  public RowExpression(Scalar value, List<Field> fields) {
    List<Scalar.Column> columns =
        IntStream.range(0, fields.size())
            .mapToObj(i -> new Scalar.Column(i, fields.get(i)))
            .toList();
    evaluator = new ScalarCompiler(slots, ScalarCompiler.Subqueries.NONE, columns).compile(value);
  }

  public @Nullable Object evaluate(@Nullable Object[] row, Context context) {
    // Without subqueries, an expression holds no rows.
    return evaluator.evaluate(row, slots.newFrame(context, List.of(), new Memory(Long.MAX_VALUE)));
  }
}

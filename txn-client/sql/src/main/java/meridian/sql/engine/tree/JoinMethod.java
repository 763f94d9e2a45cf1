package meridian.sql.engine.tree;

import java.util.List;
import java.util.function.UnaryOperator;

/// How a join finds the right rows that may match a left row. Its condition then tests each pair.
public sealed interface JoinMethod {
  /// Tries all right rows. If they depend on the left row, they are computed again for each.
  record Loop() implements JoinMethod {}

  /// Finds the right rows with equal keys in a hash table. A NULL key equals nothing.
  ///
  /// @param isLookup whether the right side is a scan whose ranges depend on the left row. The
  ///   ranges for a whole batch of left rows are then read together, in one round trip.
  record Hash(List<Scalar> leftKeys, List<Scalar> rightKeys, boolean isLookup)
      implements JoinMethod {}

  default JoinMethod map(UnaryOperator<Scalar> change) {
    return switch (this) {
      case Loop _ -> this;
      case Hash(var left, var right, boolean isLookup) ->
          new Hash(Scalar.map(left, change), Scalar.map(right, change), isLookup);
    };
  }
}

package meridian.sql.engine.exec;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import meridian.sql.engine.eval.Frame;
import meridian.sql.engine.tree.Scalar.Column;
import org.jspecify.annotations.Nullable;

/// Passes the columns of a row that a nested plan needs, through the slots of the frame.
record Correlation(int[] positions, int[] slots) {
  static Correlation of(Compiler compiler, List<Column> columns, BitSet needed) {
    int[] positions =
        IntStream.range(0, columns.size()).filter(i -> needed.get(columns.get(i).id())).toArray();
    return new Correlation(
        positions,
        IntStream.of(positions).map(i -> compiler.slots.ofColumn(columns.get(i).id())).toArray());
  }

  boolean isEmpty() {
    return positions.length == 0;
  }

  void pass(@Nullable Object[] row, Frame frame) {
    for (int i = 0; i < positions.length; i++) {
      frame.slots()[slots[i]] = row[positions[i]];
    }
  }
}

package meridian.sql.engine.tree;

import java.util.List;
import java.util.function.UnaryOperator;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Relation.Order;
import meridian.sql.syntax.WindowFrame;

/// A window: its partitions, their order, and the frame around each row.
///
/// @param offsets the offsets of those ends of the frame that have one
/// @param inRange for each offset of a RANGE frame, the function that compares a key with the
///   current key plus or minus the offset
public record WindowSpec(
    List<Scalar> partition,
    List<Order> order,
    WindowFrame frame,
    List<Scalar> offsets,
    List<Overload> inRange) {

  public WindowSpec map(UnaryOperator<Scalar> change) {
    return new WindowSpec(
        Scalar.map(partition, change),
        Relation.mapOrder(order, change),
        frame,
        Scalar.map(offsets, change),
        inRange);
  }
}

package meridian.sql.engine.exec;

import java.util.Comparator;
import java.util.List;
import meridian.sql.engine.eval.RowKey;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.Type;
import org.jspecify.annotations.Nullable;

/// Compares arrays that begin with the values of some sort keys.
final class KeyOrder implements Comparator<@Nullable Object[]> {
  private final List<Type<Object>> types;
  private final int[] signs;
  private final int[] signsOfNull;

  KeyOrder(List<Relation.Order> order) {
    this.types = RowKey.typesOf(keysOf(order));
    this.signs = order.stream().mapToInt(one -> one.isDescending() ? -1 : 1).toArray();
    this.signsOfNull = order.stream().mapToInt(one -> one.hasNullsFirst() ? -1 : 1).toArray();
  }

  static List<Scalar> keysOf(List<Relation.Order> order) {
    return order.stream().map(Relation.Order::key).toList();
  }

  @Override
  public int compare(@Nullable Object[] left, @Nullable Object[] right) {
    for (int i = 0; i < signs.length; i++) {
      Object a = left[i];
      Object b = right[i];
      int order =
          (a == null || b == null)
              ? signsOfNull[i] * Integer.signum(Boolean.compare(a == null, b == null))
              : signs[i] * Integer.signum(types.get(i).compare(a, b));
      if (order != 0) {
        return order;
      }
    }
    return 0;
  }
}

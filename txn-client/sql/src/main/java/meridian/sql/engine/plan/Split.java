package meridian.sql.engine.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import meridian.sql.engine.tree.Scalar;

/// Some conditions, divided by a test. Each part keeps their order.
record Split(List<Scalar> passed, List<Scalar> failed) {
  static Split of(List<Scalar> conditions, Predicate<Scalar> test) {
    var split = new Split(new ArrayList<>(), new ArrayList<>());
    conditions.forEach(one -> (test.test(one) ? split.passed : split.failed).add(one));
    return split;
  }
}

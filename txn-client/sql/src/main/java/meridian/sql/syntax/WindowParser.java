package meridian.sql.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Parses a window, or the name of one.
record WindowParser(Tokens in, ExpressionParser expressions, QueryParser queries) {

  Expr.Window window() {
    if (!in.take("(")) {
      return new Expr.Window(Optional.of(in.name()), List.of(), List.of(), "", List.of(), true);
    }
    boolean hasBase =
        in.isName() && !in.peek().isAny(Set.of("PARTITION", "ROWS", "RANGE", "GROUPS"));
    Optional<String> base = hasBase ? Optional.of(in.name()) : Optional.empty();
    List<Expr> partition =
        in.take("PARTITION", "BY") ? in.list(expressions::expression) : List.of();
    List<Query.Order> order = queries.order();
    var offsets = new ArrayList<Expr>();
    String frame = in.takeAny("ROWS", "RANGE", "GROUPS");
    if (!frame.isEmpty()) {
      if (in.take("BETWEEN")) {
        frame += " BETWEEN " + bound(offsets) + " " + in.expectAny("AND");
      }
      frame +=
          " "
              + bound(offsets)
              + " "
              + in.takeAny(
                  "EXCLUDE CURRENT ROW", "EXCLUDE GROUP", "EXCLUDE TIES", "EXCLUDE NO OTHERS");
    }
    in.expect(")");
    return new Expr.Window(base, partition, order, frame, offsets);
  }

  private String bound(List<Expr> offsets) {
    String fixed = in.takeAny("CURRENT ROW", "UNBOUNDED PRECEDING", "UNBOUNDED FOLLOWING");
    if (!fixed.isEmpty()) {
      return fixed;
    }
    offsets.add(expressions.value());
    return "# " + in.expectAny("PRECEDING", "FOLLOWING");
  }
}

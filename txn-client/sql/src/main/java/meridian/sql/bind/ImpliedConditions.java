package meridian.sql.bind;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import meridian.sql.syntax.Expr;

/// Finds the equalities of columns that every alternative of an OR repeats. H2 joins by an equality
/// only if it stands outside the OR.
final class ImpliedEqualities {
  private ImpliedEqualities() {}

  /// Returns a condition, followed by the equalities that its alternatives share.
  static List<Expr> with(Expr condition) {
    Map<Set<List<String>>, Expr> shared = new LinkedHashMap<>();
    operands(condition, "AND")
        .filter(part -> isLogical(part, "OR"))
        .forEach(part -> shared.putAll(implied(part)));
    return Stream.concat(Stream.of(condition), shared.values().stream()).toList();
  }

  /// Returns the equalities that hold whenever a condition does, by the names that they compare.
  private static Map<Set<List<String>>, Expr> implied(Expr condition) {
    Map<Set<List<String>>, Expr> found = new LinkedHashMap<>();
    if (condition instanceof Expr.Infix infix
        && infix.operator().equals("=")
        && infix.left() instanceof Expr.Name left
        && infix.right() instanceof Expr.Name right) {
      found.put(Set.copyOf(List.of(left.parts(), right.parts())), condition);
    } else if (isLogical(condition, "AND")) {
      operands(condition, "AND").forEach(part -> found.putAll(implied(part)));
    } else if (isLogical(condition, "OR")) {
      var alternatives = operands(condition, "OR").map(ImpliedEqualities::implied).toList();
      found.putAll(alternatives.getFirst());
      alternatives.forEach(alternative -> found.keySet().retainAll(alternative.keySet()));
    }
    return found;
  }

  private static Stream<Expr> operands(Expr condition, String operator) {
    return isLogical(condition, operator)
        ? ((Expr.Logical) condition).operands().stream()
        : Stream.of(condition);
  }

  private static boolean isLogical(Expr condition, String operator) {
    return condition instanceof Expr.Logical logical && logical.operator().equals(operator);
  }
}

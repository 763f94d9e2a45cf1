package meridian.sql.bind;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.sql.syntax.Expr;

/// Finds what every alternative of an OR implies. H2 joins by an equality, or filters before a
/// join, only if the condition stands outside the OR.
final class ImpliedConditions {
  private static final Set<String> COMPARISONS = Set.of("=", "<", "<=", ">", ">=");

  private ImpliedConditions() {}

  /// Returns a condition, followed by the equalities that its alternatives share.
  static List<Expr> with(Expr condition) {
    Map<Set<List<String>>, Expr> shared = new LinkedHashMap<>();
    operands(condition, "AND")
        .filter(part -> isLogical(part, "OR"))
        .forEach(part -> shared.putAll(implied(part)));
    return Stream.concat(Stream.of(condition), shared.values().stream()).toList();
  }

  /// Returns the filters on single tables that an OR across tables implies, which H2 can test
  /// before the join. `(a.x = 1 AND b.x = 2) OR (a.x = 3 AND b.x = 4)` gives `a.x = 1 OR a.x = 3`,
  /// and the like for `b`. An OR with other terms gives none: a filter without them could displace
  /// a narrower search of an index.
  static List<Expr> filters(Expr condition, Predicate<Expr.Literal> isSafe) {
    var filters = new ArrayList<Expr>();
    for (Expr part : operands(condition, "AND").filter(one -> isLogical(one, "OR")).toList()) {
      List<Map<List<String>, List<Expr>>> alternatives =
          operands(part, "OR")
              .map(
                  one ->
                      operands(one, "AND")
                          .collect(
                              groupingBy(
                                  term -> table(term, isSafe), LinkedHashMap::new, toList())))
              .collect(toList());
      if (alternatives.stream().anyMatch(terms -> terms.containsKey(List.of()))
          || alternatives.stream().allMatch(terms -> terms.size() == 1)) {
        continue;
      }
      for (List<String> table : alternatives.getFirst().keySet()) {
        if (alternatives.stream().allMatch(terms -> terms.containsKey(table))) {
          filters.add(
              joined(
                  "OR",
                  alternatives.stream()
                      .map(terms -> joined("AND", Objects.requireNonNull(terms.get(table))))
                      .toList()));
        }
      }
    }
    return filters;
  }

  /// Returns the qualifier of a column that a term compares with a literal; otherwise no parts.
  private static List<String> table(Expr term, Predicate<Expr.Literal> isSafe) {
    return term instanceof Expr.Infix infix
            && COMPARISONS.contains(infix.operator())
            && infix.left() instanceof Expr.Name column
            && infix.right() instanceof Expr.Literal literal
            && isSafe.test(literal)
        ? column.parts().subList(0, column.parts().size() - 1)
        : List.of();
  }

  private static Expr joined(String operator, List<Expr> operands) {
    return operands.size() == 1
        ? operands.getFirst()
        : new Expr.Logical(operands.getFirst().at(), operator, operands);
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
      var alternatives = operands(condition, "OR").map(ImpliedConditions::implied).toList();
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

package meridian.sql.bind;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.sql.lower.Source;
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
  /// and the like for `b`. An OR with other terms than these and equalities of columns gives none:
  /// a filter without them could displace a narrower search of an index.
  ///
  /// @param tableOf the table that has a column; empty for any other name
  static List<Expr> filters(
      Expr condition,
      Predicate<Expr.Literal> isSafe,
      Function<Expr.Name, Optional<Source>> tableOf) {
    var filters = new ArrayList<Expr>();
    for (Expr part : operands(condition, "AND").filter(one -> isLogical(one, "OR")).toList()) {
      List<Map<Optional<Source>, List<Expr>>> alternatives =
          operands(part, "OR")
              .map(
                  one ->
                      operands(one, "AND")
                          .filter(term -> implied(term).isEmpty())
                          .collect(
                              groupingBy(
                                  term -> filtered(term, isSafe).flatMap(tableOf),
                                  LinkedHashMap::new,
                                  toList())))
              .collect(toList());
      if (alternatives.stream().anyMatch(terms -> terms.containsKey(Optional.<Source>empty()))
          || (alternatives.stream().allMatch(terms -> terms.size() == 1)
              && implied(part).isEmpty())) {
        continue;
      }
      for (Optional<Source> table : alternatives.getFirst().keySet()) {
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

  /// Returns the column that a term compares with constants.
  private static Optional<Expr.Name> filtered(Expr term, Predicate<Expr.Literal> isSafe) {
    List<Expr> operands =
        switch (term) {
          case Expr.Infix infix when COMPARISONS.contains(infix.operator()) ->
              List.of(infix.left(), infix.right());
          case Expr.Between range -> List.of(range.operand(), range.low(), range.high());
          case Expr.In in -> Stream.concat(Stream.of(in.operand()), in.values().stream()).toList();
          default -> List.of(term, term);
        };
    return operands.getFirst() instanceof Expr.Name column
            && operands.stream().skip(1).allMatch(value -> isConstant(value, isSafe))
        ? Optional.of(column)
        : Optional.empty();
  }

  private static boolean isConstant(Expr value, Predicate<Expr.Literal> isSafe) {
    return (value instanceof Expr.Infix sum && sum.operator().matches("[+-]"))
        ? isConstant(sum.left(), isSafe) && isConstant(sum.right(), isSafe)
        : value instanceof Expr.Literal literal && isSafe.test(literal);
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

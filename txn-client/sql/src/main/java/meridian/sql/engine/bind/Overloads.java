package meridian.sql.engine.bind;

import static meridian.sql.engine.types.PseudoType.UNKNOWN;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.FunctionTable;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.functions.Overload.Kind;
import meridian.sql.engine.tree.Relation;
import meridian.sql.engine.types.Category;
import meridian.sql.engine.types.SqlState;
import meridian.sql.engine.types.Type;

/// Chooses among functions or operators of one name, by the steps in sections 10.2 and 10.3 of
/// PostgreSQL's manual.
final class Overloads {
  private Overloads() {}

  /// @param others the operators of this name that an extension has
  static Candidate operator(
      String name, List<Type<?>> operands, boolean mayBeBuiltIn, List<Overload> others) {
    List<Type<?>> known = operands.stream().filter(type -> !type.equals(UNKNOWN)).toList();
    // Beside a literal, the operator for two values of the other side's type is an exact match.
    List<List<Type<?>>> exact =
        known.size() == 1 && operands.size() == 2
            ? List.of(
                List.of(known.getFirst(), known.getFirst()),
                List.of(known.getFirst().base(), known.getFirst().base()))
            : List.of(operands);
    for (List<Type<?>> types : exact) {
      for (Overload row : FunctionTable.named(name)) {
        if (mayBeBuiltIn && row.parameters().equals(types)) {
          return Candidate.of(row, types.size(), List.of(), false).orElseThrow();
        }
      }
    }
    List<Candidate> candidates =
        Relation.concat(mayBeBuiltIn ? FunctionTable.namedInPostgres(name) : List.of(), others)
            .stream()
            .filter(row -> row.parameters().size() == operands.size())
            .flatMap(row -> Candidate.of(row, operands.size(), List.of(), false).stream())
            .toList();
    return exact.stream()
        .flatMap(types -> exact(candidates, types).stream())
        .findFirst()
        .orElseGet(() -> best(Kind.OPERATOR, name, candidates, operands));
  }

  /// Drops each candidate that an earlier one, or one without expansion, has the same types as.
  static List<Candidate> distinct(List<Candidate> candidates) {
    var bySignature = new LinkedHashMap<List<Type<?>>, Candidate>();
    for (Candidate next : candidates) {
      bySignature.merge(
          next.parameters(),
          next,
          (first, _) -> first.isExpanded() && !next.isExpanded() ? next : first);
    }
    return List.copyOf(bySignature.values());
  }

  /// Refuses a user's function if another takes the same arguments, which defaults make possible.
  static void requireUnique(Candidate chosen, List<Candidate> all, List<Type<?>> arguments) {
    Predicate<Candidate> isTwin =
        one ->
            one.function().body() instanceof Body.UserDefined
                && one.isExpanded() == chosen.isExpanded()
                && one.parameters().equals(chosen.parameters());
    if (isTwin.test(chosen) && keep(all, isTwin).size() > 1) {
      throw SqlState.AMBIGUOUS_FUNCTION.error(
          "%s is not unique", describe(Kind.FUNCTION, chosen.function().name(), arguments));
    }
  }

  static Optional<Candidate> exact(List<Candidate> candidates, List<Type<?>> arguments) {
    return candidates.stream().filter(one -> one.parameters().equals(arguments)).findFirst();
  }

  static Candidate best(Kind kind, String name, List<Candidate> all, List<Type<?>> arguments) {
    List<Candidate> left = keep(all, one -> one.accepts(arguments));
    if (left.isEmpty()) {
      throw SqlState.UNDEFINED_FUNCTION.error("%s does not exist", describe(kind, name, arguments));
    }
    List<Type<?>> types = arguments.stream().<Type<?>>map(Type::base).toList();
    left = keepMost(left, types, Type::equals);
    left =
        keepMost(
            left,
            types,
            (given, declared) ->
                declared.equals(given)
                    || (declared.isPreferred() && declared.category() == given.category()));
    if (left.size() > 1 && types.contains(UNKNOWN)) {
      left = byCategoriesOfLiterals(left, types);
    }
    List<Type<?>> known = types.stream().filter(type -> !type.equals(UNKNOWN)).distinct().toList();
    if (left.size() > 1 && types.contains(UNKNOWN) && known.size() == 1) {
      left = keep(left, one -> one.accepts(Collections.nCopies(types.size(), known.getFirst())));
    }
    if (left.size() != 1) {
      throw SqlState.AMBIGUOUS_FUNCTION.error("%s is not unique", describe(kind, name, arguments));
    }
    return left.getFirst();
  }

  /// Keeps the candidates for which the most arguments of known types pass a test.
  private static List<Candidate> keepMost(
      List<Candidate> candidates, List<Type<?>> types, BiPredicate<Type<?>, Type<?>> test) {
    ToIntFunction<Candidate> score =
        one ->
            (int)
                IntStream.range(0, types.size())
                    .filter(
                        i ->
                            !types.get(i).equals(UNKNOWN)
                                && test.test(types.get(i), one.parameters().get(i)))
                    .count();
    int most = candidates.stream().mapToInt(score).max().orElseThrow();
    return keep(candidates, one -> score.applyAsInt(one) == most);
  }

  /// Takes each literal as a string if any candidate allows that, or else as the only category that
  /// they allow, and within the category as its preferred type.
  private static List<Candidate> byCategoriesOfLiterals(
      List<Candidate> candidates, List<Type<?>> types) {
    List<Candidate> left = candidates;
    for (int i = 0; i < types.size(); i++) {
      if (!types.get(i).equals(UNKNOWN)) {
        continue;
      }
      int position = i;
      List<Type<?>> declared =
          candidates.stream().<Type<?>>map(one -> one.parameters().get(position)).toList();
      List<Category> categories = declared.stream().map(Type::category).distinct().toList();
      if (categories.size() > 1 && !categories.contains(Category.STRING)) {
        return candidates;
      }
      Category category = categories.size() > 1 ? Category.STRING : categories.getFirst();
      boolean hasPreferred =
          declared.stream().anyMatch(type -> type.category() == category && type.isPreferred());
      left =
          keep(
              left,
              one -> {
                Type<?> type = one.parameters().get(position);
                return type.category() == category && (type.isPreferred() || !hasPreferred);
              });
    }
    return left.isEmpty() ? candidates : left;
  }

  private static List<Candidate> keep(List<Candidate> candidates, Predicate<Candidate> test) {
    return candidates.stream().filter(test).toList();
  }

  static String describe(Kind kind, String name, List<Type<?>> types) {
    if (kind == Kind.OPERATOR) {
      return "operator "
          + (types.size() > 1 ? types.getFirst() + " " : "")
          + name
          + " "
          + types.getLast();
    }
    return types.stream()
        .map(Type::sqlName)
        .collect(Collectors.joining(", ", "function " + name + "(", ")"));
  }
}

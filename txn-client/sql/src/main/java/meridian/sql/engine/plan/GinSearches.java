package meridian.sql.engine.plan;

import static meridian.sql.engine.types.ByteaType.BYTEA;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.functions.GinTerms;
import meridian.sql.engine.functions.Overload;
import meridian.sql.engine.tree.Access;
import meridian.sql.engine.tree.Relation.Scan;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;

/// Finds the conditions that a `gin` index serves.
///
/// They are no [Restriction]s, because equal terms do not imply that a condition holds.
///
/// @param key the call that gives a row's terms
record GinSearches(Scan scan, Scalar.Call key) {
  static Optional<GinSearches> of(Scan scan, List<Scalar> keys) {
    return keys.size() == 1
            && keys.getFirst() instanceof Scalar.Call key
            && GinTerms.isOfStored(key.function())
        ? Optional.of(new GinSearches(scan, key))
        : Optional.empty();
  }

  /// Returns searches among whose rows are all that pass some conditions.
  ///
  /// Each has a list of values, even for one set of terms, so no plan expects its rows in any
  /// order.
  Optional<List<Access.Search>> searches(List<Scalar> conditions) {
    return conditions.stream()
        .flatMap(one -> searches(one).stream())
        .min(Comparator.comparingDouble(GinSearches::lists));
  }

  private static double lists(List<Access.Search> searches) {
    return searches.stream()
        .mapToDouble(one -> Estimates.length(one.prefix().getFirst().value()))
        .sum();
  }

  private Optional<List<Access.Search>> searches(Scalar condition) {
    if (condition instanceof Scalar.Logical logical) {
      List<Optional<List<Access.Search>>> each =
          logical.operands().stream().map(one -> searches(Scalars.conjuncts(one))).toList();
      return each.contains(Optional.<List<Access.Search>>empty())
          ? Optional.empty()
          : Optional.of(each.stream().flatMap(one -> one.orElseThrow().stream()).toList());
    }

    if (!(condition instanceof Scalar.Call call)
        || call.function().kind() != Overload.Kind.OPERATOR
        || call.arguments().size() != 2) {
      return Optional.empty();
    }

    String name = call.function().name();
    String mirrored = name.equals("<@") ? "@>" : name.equals("&&") ? name : "";
    return search(name, call.arguments())
        .or(() -> search(mirrored, call.arguments().reversed()))
        .map(List::of);
  }

  private Optional<Access.Search> search(String operator, List<Scalar> sides) {
    Scalar value = sides.getLast();
    boolean isSearch =
        Scalars.unlabeled(sides.getFirst()).equals(Scalars.unlabeled(key.arguments().getFirst()))
            && Restriction.isKnownBefore(value, Scalars.ids(scan.columns()));
    return GinTerms.ofSearch(operator, key.function())
        .filter(_ -> isSearch)
        .map(
            terms ->
                GinTerms.hasAlternatives(terms)
                    ? new Scalar.Call(terms, BYTEA.array(), value)
                    : new Scalar.Call(
                        Forms.ARRAY, BYTEA.array(), new Scalar.Call(terms, BYTEA, value)))
        .map(
            sets ->
                new Access.Search(
                    List.of(new Access.Key(sets, Access.Key.Kind.ANY)),
                    Optional.empty(),
                    Optional.empty()));
  }
}

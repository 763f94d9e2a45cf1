package meridian.sql.engine.deparse;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import meridian.sql.engine.bind.Observer;
import meridian.sql.engine.bind.Output;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;

/// What the binder has reported about the parts of one syntax tree. A part can be bound several
/// times, as the operand of BETWEEN is.
final class Bindings implements Observer {
  /// One binding of an item of FROM.
  record Item(List<Output> columns, Scalar wholeRow) {}

  private final IdentityHashMap<Expr, List<Scalar>> values = new IdentityHashMap<>();
  private final IdentityHashMap<Scalar, Scalar> conversions = new IdentityHashMap<>();
  private final IdentityHashMap<From, List<Item>> items = new IdentityHashMap<>();
  private final IdentityHashMap<Expr, List<Output>> expansions = new IdentityHashMap<>();
  private final IdentityHashMap<From.Join, List<Output>> merges = new IdentityHashMap<>();
  private int inlinedDepth;

  boolean isBound(Expr written) {
    return values.containsKey(written);
  }

  boolean contains(Predicate<Scalar> part) {
    return values.values().stream().flatMap(List::stream).anyMatch(one -> one.contains(part));
  }

  /// Returns the columns of all joins with USING or NATURAL.
  Stream<Output> allMerged() {
    return merges.values().stream().flatMap(List::stream);
  }

  Scalar value(Expr written) {
    return value(written, 0);
  }

  Scalar value(Expr written, int binding) {
    List<Scalar> all = values.getOrDefault(written, List.of());
    if (binding >= all.size()) {
      throw new Unprintable("an expression that is not bound");
    }
    return all.get(binding);
  }

  /// Returns the result of the implicit cast of a value.
  Optional<Scalar> converted(Scalar value) {
    return Optional.ofNullable(conversions.get(value));
  }

  List<Item> items(From written) {
    return items.getOrDefault(written, List.of());
  }

  List<Output> merged(From.Join written) {
    return merges.getOrDefault(written, List.of());
  }

  /// Whether a merged column is more than a column of one side.
  boolean computesColumns(From.Join written) {
    return merged(written).stream().anyMatch(one -> !(one.value() instanceof Scalar.Column));
  }

  Optional<List<Output>> expanded(Expr written) {
    return Optional.ofNullable(expansions.get(written));
  }

  /// Each occurrence gets an object of its own, by which its conversion is recognized.
  @Override
  public Scalar occurrence(Scalar value) {
    return switch (value) {
      case Scalar.Column(int id, var type, int modifier, var collation) ->
          new Scalar.Column(id, type, modifier, collation);
      case Scalar.Constant one -> new Scalar.Constant(one.type(), one.modifier(), one.value());
      default -> value.map(UnaryOperator.identity());
    };
  }

  @Override
  public void expression(Expr written, Scalar value) {
    values.computeIfAbsent(written, _ -> new ArrayList<>()).add(value);
  }

  @Override
  public void conversion(Scalar value, Scalar converted) {
    if (inlinedDepth == 0) {
      conversions.putIfAbsent(value, converted);
    }
  }

  @Override
  public void item(From written, List<Output> columns, Scalar wholeRow) {
    items.computeIfAbsent(written, _ -> new ArrayList<>()).add(new Item(columns, wholeRow));
  }

  @Override
  public void merged(From.Join written, List<Output> columns) {
    merges.putIfAbsent(written, columns);
  }

  @Override
  public void expansion(Expr star, List<Output> expanded) {
    expansions.putIfAbsent(star, expanded);
  }

  @Override
  public Scalar inlined(Supplier<Scalar> binding) {
    inlinedDepth++;
    try {
      return binding.get();
    } finally {
      inlinedDepth--;
    }
  }
}

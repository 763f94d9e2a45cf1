package meridian.sql.engine.schema;

import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import meridian.sql.engine.bind.Observer;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.From;

/// What the binder has reported about the parts of one text, by their offsets.
final class Meanings implements Observer {
  final Map<Integer, From.Table> relations = new TreeMap<>();
  final Map<Integer, Scalar> names = new TreeMap<>();
  final IdentityHashMap<Expr.Call, Scalar> calls = new IdentityHashMap<>();

  /// The values of each string literal, of which BETWEEN and IN can make several.
  final Map<Integer, Set<Scalar.Constant>> literals = new TreeMap<>();

  /// The literals whose type is written.
  final Set<Integer> typed = new HashSet<>();

  private final IdentityHashMap<Scalar, Integer> unknown = new IdentityHashMap<>();

  private int inlinedDepth;

  @Override
  public Scalar inlined(Supplier<Scalar> binding) {
    inlinedDepth++;
    try {
      return binding.get();
    } finally {
      inlinedDepth--;
    }
  }

  @Override
  public void expression(Expr written, Scalar value) {
    if (inlinedDepth > 0) {
      return;
    }
    switch (written) {
      case Expr.Parameter(_, int number) ->
          throw SqlState.UNDEFINED_PARAMETER.error("there is no parameter $%d", number);
      case Expr.Literal literal -> unknown.put(value, literal.at());
      case Expr.Cast(_, Expr.Literal literal, _, _) -> typed.add(literal.at());
      case Expr.Name name -> names.put(name.at(), value);
      case Expr.Call call -> calls.put(call, value);
      default -> {}
    }
  }

  @Override
  public void relation(From.Table written) {
    relations.put(written.at(), written);
  }

  @Override
  public void literal(Scalar.Constant written, Scalar.Constant value) {
    Integer offset = unknown.get(written);
    if (offset != null && value.value() != null) {
      literals.computeIfAbsent(offset, _ -> new LinkedHashSet<>()).add(value);
    }
  }

  /// Returns the index of the token with which a relation's name starts.
  static int start(TokenText text, From.Table relation) {
    int first = text.at(relation.at());
    while (text.get(first).is("TABLE") || text.get(first).is("ONLY")) {
      first++;
    }
    return first;
  }
}

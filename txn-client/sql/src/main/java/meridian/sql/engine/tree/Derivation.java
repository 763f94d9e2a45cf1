package meridian.sql.engine.tree;

import java.util.List;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.types.Collation;
import meridian.sql.engine.types.DomainType;
import meridian.sql.engine.types.RecordType;

/// The collation of an expression, by PostgreSQL's rules: a text inherits it from the texts from
/// which it is computed. A COLLATE clause wins over a column, and any collation over the default.
///
/// @param isExplicit whether it comes from a clause in the expression
public record Derivation(Collation collation, boolean isExplicit) {
  private static final Derivation DEFAULT = implicit(Collation.DEFAULT);

  private static Derivation implicit(Collation collation) {
    return new Derivation(collation, false);
  }

  /// Returns the collation that a function of some values uses.
  public static Derivation ofAll(List<? extends Scalar> values) {
    Derivation strongest = DEFAULT;
    for (Scalar value : values) {
      Derivation next = of(value);
      if (!strongest.isExplicit && (next.isExplicit || strongest.equals(DEFAULT))) {
        strongest = next;
      }
    }
    return strongest;
  }

  public static Derivation of(Scalar value) {
    if (!hasCollation(value)) {
      return DEFAULT;
    }
    return switch (value) {
      case Scalar.Column column -> implicit(column.collation());
      case Scalar.Local local -> implicit(local.collation());
      case Scalar.Parameter parameter -> implicit(parameter.collation());
      case Scalar.Subquery subquery -> implicit(of(subquery.value()).collation);
      case Scalar.Let let when !(let.type() instanceof DomainType) -> of(let.body());
      case Scalar.Call call
          when call.is(Forms.FIELD)
              && call.arguments().getFirst().type().base() instanceof RecordType row
              && row.fields().isPresent()
              && call.arguments().getLast() instanceof Scalar.Constant(_, _, Integer index) ->
          implicit(row.fields().get().get(index).collation());
      case Scalar.Call call ->
          Forms.collationOf(call.function())
              .map(named -> new Derivation(named, true))
              .orElseGet(() -> inherited(call));
      default -> inherited(value);
    };
  }

  /// A literal with a COLLATE clause has a collation even before it has a type.
  private static boolean hasCollation(Scalar value) {
    return Scalars.isCollatable(value)
        || (value instanceof Scalar.Call call && Forms.collationOf(call.function()).isPresent());
  }

  private static Derivation inherited(Scalar value) {
    Collation own = Collation.of(value.type());
    boolean isOfDomain = value.type() instanceof DomainType && own != Collation.DEFAULT;
    List<Scalar> operands = value.operands();
    return isOfDomain || operands.stream().noneMatch(Derivation::hasCollation)
        ? implicit(own)
        : ofAll(operands);
  }

  public boolean isAsciiOnly() {
    return collation != Collation.DEFAULT;
  }
}

package meridian.sql.engine.bind;

import static meridian.sql.engine.types.RecordType.RECORD;

import java.util.List;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.tree.Derivation;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.SqlState;
import meridian.sql.syntax.SqlError;

/// Refuses the expressions in which PostgreSQL loses the collation of a text. It then fails with
/// 42P22, but only if a row reaches a function that needs the collation.
final class Collations {
  private Collations() {}

  /// Checks the values that one operation combines.
  static void requireAgreement(List<Scalar> values) {
    if (values.size() < 2) {
      return;
    }
    Derivation chosen = Derivation.ofAll(values);
    if (!chosen.isExplicit() && !chosen.isAsciiOnly()) {
      return;
    }
    for (Scalar value : values) {
      Derivation own = Derivation.of(value);
      if (own.collation() == chosen.collation()) {
        continue;
      }
      String both = "\"%s\" and \"%s\"".formatted(chosen.collation().label, own.collation().label);
      if (own.isExplicit()) {
        throw SqlState.COLLATION_MISMATCH.error(
            "collation mismatch between explicit collations %s", both);
      }
      if (own.isAsciiOnly() && !chosen.isExplicit()) {
        throw SqlError.unsupported(
            "combining texts with the collations " + both, "choose one with COLLATE");
      }
    }
  }

  /// PostgreSQL selects a field before it derives the collations of computed values.
  static Scalar requireDerived(Scalar field) {
    if (field instanceof Scalar.Call call
        && call.is(Forms.FIELD)
        && isAnonymousRow(call.arguments().getFirst())
        && call.arguments().getLast() instanceof Scalar.Constant(_, _, Integer index)
        && Scalars.isCollatable(field)
        && !call.arguments().getFirst().operands().get(index).operands().isEmpty()) {
      throw SqlError.unsupported(
          "selecting a computed text from a row constructor", "write the text without the row");
    }
    return field;
  }

  /// The operators of `record` compare two fields only under a collation that both have.
  static void requireShared(Scalar left, Scalar right) {
    if (!isAnonymousRow(left) && !isAnonymousRow(right)) {
      return;
    }
    List<Scalar> first = fields(left);
    List<Scalar> second = fields(right);
    for (int i = 0; i < Math.min(first.size(), second.size()); i++) {
      Scalar a = first.get(i);
      Scalar b = second.get(i);
      if (a.type().equals(b.type())
          && Derivation.of(a).collation() != Derivation.of(b).collation()) {
        throw SqlError.unsupported(
            "comparing records whose fields have different collations",
            "compare the fields one by one");
      }
    }
  }

  private static List<Scalar> fields(Scalar row) {
    return isAnonymousRow(row)
        ? row.operands()
        : Selections.fields(row).orElse(List.of()).stream().map(Output::value).toList();
  }

  private static boolean isAnonymousRow(Scalar value) {
    return value instanceof Scalar.Call call && call.is(Forms.ROW) && call.type().equals(RECORD);
  }
}

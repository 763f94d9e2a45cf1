package meridian.sql.engine.deparse;

import static meridian.sql.engine.types.BooleanType.BOOL;
import static meridian.sql.engine.types.IntegerType.INT4;
import static meridian.sql.engine.types.NumericType.NUMERIC;
import static meridian.sql.engine.types.PseudoType.UNKNOWN;
import static meridian.sql.engine.types.TextType.BPCHAR;
import static meridian.sql.engine.types.Type.NO_MODIFIER;

import java.util.Optional;
import meridian.sql.engine.deparse.Term.Form;
import meridian.sql.engine.functions.Body;
import meridian.sql.engine.functions.Forms;
import meridian.sql.engine.schema.NeutralContext;
import meridian.sql.engine.schema.Oids;
import meridian.sql.engine.tree.Scalar;
import meridian.sql.engine.tree.Scalar.Constant;
import meridian.sql.engine.tree.Scalars;
import meridian.sql.engine.types.ArrayType;
import meridian.sql.engine.types.Type;
import meridian.sql.syntax.Identifiers;
import meridian.sql.syntax.Token;

/// Prints constants, columns, casts and the names of types.
record ValueText(Subject subject) {
  Term constant(Constant constant) {
    String text = bare(constant);
    Type<?> type = constant.type();
    boolean showsType =
        constant.value() == null
            || ((type.equals(INT4) || type.equals(NUMERIC))
                ? text.startsWith("'")
                : !type.equals(BOOL) && !type.equals(UNKNOWN));
    return new Term(
        Form.ENCLOSED, "", Optional.of(constant), showsType ? labeled(constant) : Piece.of(text));
  }

  Piece labeled(Constant constant) {
    return Piece.of(bare(constant), "::", type(constant.type(), constant.modifier()));
  }

  /// A number has no quotes only if it would be read as its own type.
  private static String bare(Constant constant) {
    Object value = constant.value();
    if (value == null || value instanceof Boolean) {
      return value == null ? "NULL" : value.toString();
    }
    String text = constant.type().erased().format(value, NeutralContext.INSTANCE);
    return (constant.type().equals(INT4) && text.matches("\\d+"))
            || (constant.type().equals(NUMERIC) && text.matches("\\d+\\.\\d+"))
        ? text
        : Token.literal(text);
  }

  /// @param isShown false for an implicit cast in a place where PostgreSQL hides it
  Term cast(Term operand, Scalar from, Scalar to, boolean isShown) {
    if (from instanceof Constant literal
        && from.type().equals(UNKNOWN)
        && !to.type().equals(UNKNOWN)) {
      Type<?> type = to.type().base();
      Constant typed =
          to instanceof Constant ready && ready.type().equals(type)
              ? ready
              : new Constant(
                  type,
                  literal.value() instanceof String text
                      ? type.parse(text, NeutralContext.INSTANCE)
                      : null);
      return cast(constant(typed), typed, to, isShown);
    }
    if (from.type().equals(to.type()) && from.modifier() == to.modifier()) {
      return operand;
    }
    Form form = callsFunction(to) ? Form.CALL : operand.isAtom() ? Form.ENCLOSED : Form.OTHER;
    if (!isShown) {
      return new Term(form, operand.operand());
    }
    Piece value =
        operand
            .constant()
            .filter(one -> one.type().equals(to.type()) && one.modifier() == NO_MODIFIER)
            .map(one -> Piece.of(bare(one)))
            .orElse(operand.operand().explicit());
    return new Term(form, Piece.of(value, "::", type(to.type(), to.modifier())));
  }

  /// Whether PostgreSQL has a function for a conversion.
  static boolean callsFunction(Scalar converted) {
    return converted instanceof Scalar.Call call
        && (call.is(Forms.FIT)
            || (call.function().kind().isCast() && !(call.function().body() instanceof Body.Same)));
  }

  /// @param name that of a column that USING has merged, which belongs to no item of FROM
  Term column(Scalar value, String name) {
    if (!(value instanceof Scalar.Column column)) {
      if (name.equals("tableoid")) {
        // It is computed from the whole row.
        Range range =
            Scalars.columns(value).stream()
                .boxed()
                .findFirst()
                .map(subject.places::get)
                .orElseThrow(() -> new Unprintable("a system column without a table"))
                .range();
        return new Term(
            Form.COLUMN,
            Piece.of(range.name.isEmpty() ? "" : Identifiers.quoteIdent(range.name) + ".", name));
      }
      // It has the name of the columns that it merges.
      Optional<Range.Place> merged =
          Scalars.columns(value).stream().boxed().findFirst().map(subject.places::get);
      return new Term(
          Form.COLUMN,
          out ->
              out.add(
                  Identifiers.quoteIdent(
                      merged.flatMap(one -> one.range().joinedName(one.column())).orElse(name))));
    }
    Range.Place place = place(column);
    Range range = place.range();
    String qualifier = range.name.isEmpty() ? "" : Identifiers.quoteIdent(range.name) + ".";
    return new Term(
        Form.COLUMN,
        out ->
            out.add(
                switch (place.column()) {
                  case Range.Place.DOMAIN_VALUE -> "VALUE";
                  case Range.Place.WHOLE_ROW -> qualifier + "*";
                  default -> qualifier + Identifiers.quoteIdent(place.name());
                }));
  }

  Range.Place place(Scalar.Column column) {
    Range.Place place = subject.places.get(column.id());
    if (place == null) {
      throw new Unprintable("a column without an item of FROM");
    }
    return place;
  }

  String type(Type<?> type, int modifier) {
    if (type instanceof ArrayType array && type.sqlName().endsWith("[]")) {
      return type(array.element(), modifier) + "[]";
    }
    return Oids.owner(subject.catalog.stored(), type.oid())
        .map(subject.catalog.printer()::name)
        .orElseGet(
            () ->
                modifier != NO_MODIFIER
                    ? type.sqlName(modifier)
                    // In a cast, `character` would mean a length of 1.
                    : type.equals(BPCHAR) ? type.name() : type.sqlName());
  }
}

package meridian.sql.lower;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// A bound expression.
///
/// @param sql an operand that needs no further parentheses
/// @param literal the text of a constant string, number or interval
/// @param members the operands of a row or array constructor
public record Typed(Type type, Sql sql, Optional<String> literal, List<Typed> members) {
  public static final Typed NULL = of(Type.UNKNOWN, "NULL");

  public Typed(Type type, Sql sql) {
    this(type, sql, Optional.empty(), List.of());
  }

  /// Fills a template of [Sql#of].
  public static Typed of(Type type, String template, Object... arguments) {
    return new Typed(type, Sql.of(template, arguments));
  }

  public static Typed constant(Type type, String sql, String literal) {
    return new Typed(type, new Sql.Text(sql), Optional.of(literal), List.of());
  }

  public static Typed string(String text) {
    return constant(Type.TEXT, Token.literal(text), text);
  }

  public static Typed row(List<String> names, List<Typed> fields) {
    Type type =
        Type.row(
            IntStream.range(0, fields.size())
                .mapToObj(
                    i ->
                        new Type.Member(
                            names.isEmpty() ? "f" + (i + 1) : names.get(i), fields.get(i).type))
                .toList());
    return new Typed(type, Sql.of("ROW(#)", fields), Optional.empty(), fields);
  }

  public Kind kind() {
    return type.kind();
  }

  public Kind stored() {
    return type.stored();
  }

  public boolean isUnknown() {
    return kind() == Kind.UNKNOWN;
  }

  public boolean isNull() {
    return sql.equals(NULL.sql);
  }

  public boolean isColumn() {
    return sql instanceof Sql.Column;
  }

  public boolean has(Sql.Trait trait) {
    return sql.has(trait);
  }

  /// Returns the parameter that this value is, apart from the cast that declares its type.
  public Optional<Sql.Parameter> parameter() {
    return sql.trait() == Sql.Trait.PARAMETER && !sql.parts().isEmpty()
        ? Optional.of((Sql.Parameter) sql.parts().get(1))
        : Optional.empty();
  }

  public static Typed parameter(int number, Type type) {
    return of(type, "CAST(# AS #)", new Sql.Parameter(number), type.sql())
        .marked(Sql.Trait.PARAMETER);
  }

  /// Removes the cast from a parameter, for the places where H2 needs none.
  public Typed bare() {
    return parameter().map(this::with).orElse(this);
  }

  public Typed as(Type other) {
    return new Typed(other, sql, literal, members);
  }

  public Typed with(Sql other) {
    return other.equals(sql) ? this : new Typed(type, other);
  }

  /// Applies a template that keeps the type.
  public Typed wrapped(String template) {
    return of(type, template, this);
  }

  public Typed marked(Sql.Trait trait) {
    return new Typed(type, sql.marked(trait));
  }

  /// Prepares an operand of a comparison. H2 prints `EXISTS (...) IS TRUE` or `EXISTS (...) = b`
  /// without parentheses, and then cannot parse it.
  public Typed enclosed() {
    boolean isHidden = kind() == Kind.BOOL && has(Sql.Trait.SUBQUERY) && !sql.startsWith("NULLIF(");
    return isHidden ? wrapped("NULLIF(#, NULL)") : this;
  }

  /// Applies H2's own cast.
  public Typed cast(Type target) {
    return cast(target, target.sql());
  }

  public Typed cast(Type target, String name) {
    List<Sql> parts = sql.parts();
    boolean isDone =
        parts.size() == 5
            && parts.getFirst().equals(new Sql.Text("CAST("))
            && parts.get(3).equals(new Sql.Text(name))
            && parameter().isEmpty();
    return isDone ? as(target) : of(target, "CAST(# AS #)", bare(), name);
  }
}

package meridian.sql.bind;

import java.util.Optional;
import java.util.stream.Stream;
import meridian.sql.lower.Field;
import meridian.sql.lower.H2Text;
import meridian.sql.lower.Place;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.Expr;
import meridian.sql.syntax.SchemaAction;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.syntax.TypeName;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Binds CREATE DOMAIN and casts to domains. Once it is checked, a value has the domain's base
/// type.
record Domains(Binder binder) {
  Optional<StoredNames.Domain> find(TypeName type) {
    Optional<StoredNames.Domain> found = binder.environment.names().domain(type.parts());
    if (found.isPresent() && type.dimensions() > 0) {
      throw SqlError.unsupported("an array of a domain", "use an array of its base type");
    }
    if (found.isPresent() && type.element().endsWith(")")) {
      throw new SqlError("42601", "type modifier is not allowed for domain " + found.get().name());
    }
    return found;
  }

  /// Returns the base type of a domain, and any other type unchanged.
  TypeName base(TypeName type) {
    return find(type).map(StoredNames.Domain::base).orElse(type);
  }

  Typed checked(Typed value, StoredNames.Domain domain) {
    Type type = binder.casts.resolve(domain.base());
    return Typed.of(type, "MERIDIAN_DOMAIN(#, #)", Token.literal(domain.name()), value)
        .cast(type, h2Name(domain.base(), type));
  }

  private static String h2Name(TypeName name, Type type) {
    return type.hasAddresses() || type.equals(Type.TEXT) ? type.sql() : name.sql();
  }

  boolean refusesNull(StoredNames.Domain domain) {
    try {
      simplified(checked(Typed.NULL, domain));
      return false;
    } catch (SqlError violation) {
      return violation.state().startsWith("23");
    }
  }

  BoundDefinition.Domain define(SchemaAction.CreateDomain create) {
    binder.definesDomain = true;
    binder.lowering.setPlace(Place.TABLE);
    Type type = binder.casts.resolve(create.base());
    if (find(create.base()).isPresent()
        || !type.members().isEmpty()
        || type.kind() == Kind.INTERVAL
        || create.base().name().contains("serial")) {
      throw SqlError.unsupported(
          "a domain over " + create.source(), "use a scalar built-in type that a column can have");
    }
    Typed value =
        Typed.of(type, "CAST(?1 AS #)", h2Name(create.base(), type)).marked(Sql.Trait.COLUMN);
    Scope scope = Scope.outermost().repeated();
    Optional<String> initial =
        create
            .initial()
            .map(term -> binder.expressions.bind(term.value(), scope))
            .map(given -> standalone(binder.coercion.stored(given, type)));
    scope.columns.add(new Field("value", value));
    return new BoundDefinition.Domain(
        simplified(value).replaceFirst("CAST\\(\\?1 AS (.*)\\)", "$1"),
        initial,
        create.checks().stream()
            .map(check -> condition(check.condition().value(), scope))
            .toList());
  }

  private String condition(Expr written, Scope scope) {
    Typed condition = binder.coercion.implicit(binder.expressions.bind(written, scope), Type.BOOL);
    if (condition.kind() != Kind.BOOL) {
      throw new SqlError(
          "42804", "argument of CHECK must be type boolean, not " + condition.type());
    }
    return standalone(condition);
  }

  /// A domain depends on no other object, so nothing can invalidate it.
  private String standalone(Typed value) {
    if (Stream.of(
                Sql.Trait.SUBQUERY,
                Sql.Trait.SEQUENCE,
                Sql.Trait.AGGREGATE,
                Sql.Trait.WINDOW,
                Sql.Trait.PARAMETER)
            .anyMatch(value::has)
        || H2Text.of(value.sql()).sql().matches("(?s).*MERIDIAN_(ENUM|DOMAIN).*")) {
      throw SqlError.unsupported(
          "a subquery, an aggregate, a parameter, a sequence or a user's type in a domain",
          "put the expression into the table's definition");
    }
    return simplified(value);
  }

  private String simplified(Typed value) {
    return binder.environment.simplified(H2Text.of(value.sql()).sql());
  }
}

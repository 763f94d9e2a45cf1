package meridian.sql.bind;

import java.util.List;
import java.util.Optional;
import meridian.sql.lower.Sql;
import meridian.sql.lower.Typed;
import meridian.sql.syntax.SqlError;
import meridian.sql.syntax.Token;
import meridian.sql.types.Kind;
import meridian.sql.types.Type;

/// Operations on enums. H2 holds a value as its label, so equality needs nothing, and ordering
/// looks up the label's position.
record Enums(Binder binder) {
  /// Converts a text to an enum, or an array of texts to an array of enums.
  Typed checked(Typed value, Type type) {
    if (value.type().equals(type)) {
      return value;
    }
    Kind from =
        (value.type().isArray() && type.isArray() ? value.type().element() : value.type()).kind();
    if (from != Kind.UNKNOWN && !from.isText()) {
      throw new SqlError("42846", "cannot cast type " + value.type() + " to " + type);
    }
    if (value.literal().isEmpty()) {
      return call("MERIDIAN_ENUM", type, value.cast(type)).cast(type);
    }
    String label = value.literal().get();
    List<String> name = List.of("public", type.enumName().orElseThrow());
    if (!binder.environment.names().enumType(name).orElseThrow().labels().contains(label)) {
      throw new SqlError("22P02", "invalid input value for enum " + type + ": \"" + label + '"');
    }
    return Typed.of(type, "#", Token.literal(label));
  }

  static Typed rank(Typed value) {
    if (value.kind() != Kind.ENUM) {
      throw SqlError.unsupported("ordering by an array or a row of enums", "order by its elements");
    }
    return call("MERIDIAN_ENUM_RANK", value.type(), value).as(Type.INT4);
  }

  static Typed ofRank(Typed rank, Type type) {
    return call("MERIDIAN_ENUM_AT", type, rank);
  }

  static boolean occurIn(Type type) {
    return type.kind() == Kind.ENUM
        || type.members().stream().anyMatch(member -> occurIn(member.type()));
  }

  /// Binds `enum_range`, `enum_first` or `enum_last`.
  static Optional<Typed> function(String name, List<Typed> arguments) {
    Type type = arguments.getFirst().type();
    if (type.kind() != Kind.ENUM || arguments.size() > 1) {
      return Optional.empty();
    }
    Typed labels =
        Typed.of(
                type.array(),
                "MERIDIAN_ENUM_RANGE(#)",
                Token.literal(type.enumName().orElseThrow()))
            .marked(Sql.Trait.STABLE)
            .cast(type.array());
    return Optional.of(
        name.equals("enum_range")
            ? labels
            : Typed.of(
                type, name.equals("enum_first") ? "(#)[1]" : "(#1)[CARDINALITY(#1)]", labels));
  }

  private static Typed call(String function, Type type, Typed argument) {
    return Typed.of(
        type, function + "(#, #)", Token.literal(type.enumName().orElseThrow()), argument);
  }
}

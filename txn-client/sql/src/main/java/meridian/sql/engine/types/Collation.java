package meridian.sql.engine.types;

import java.util.Optional;
import java.util.stream.Stream;

/// A collation. All of them order by code point, but only the default one knows the case and the
/// class of characters beyond ASCII.
public enum Collation {
  DEFAULT("default"),
  C("C"),
  POSIX("POSIX"),
  UCS_BASIC("ucs_basic");

  public final String label;

  Collation(String label) {
    this.label = label;
  }

  public static Collation named(String label) {
    return Stream.of(values()).filter(one -> one.label.equals(label)).findFirst().orElseThrow();
  }

  /// Returns the collation of a type's values where no clause names another.
  public static Collation of(Type<?> type) {
    return switch (type) {
      case DomainType<?> domain -> domain.collation();
      case ArrayType array -> of(array.element());
      default -> type.equals(TextType.NAME) ? C : DEFAULT;
    };
  }

  /// Returns the name for a COLLATE clause, if a type needs one to have this collation.
  public Optional<String> clauseFor(Type<?> type) {
    return this == of(type) ? Optional.empty() : Optional.of(label);
  }
}

package meridian.sql.catalog;

import java.util.List;
import java.util.Optional;

/// What the user has declared about a column, beyond its encoding.
///
/// @param type the type as written through a gateway, such as `varchar` or `bigserial`; `[]` if a
///   query gives an array of enums; for a domain, its base type; always `inet` or `cidr` for these;
///   otherwise empty. A [CollateClause] can follow
/// @param userType the stored name of the enum or domain to which its values, or their elements,
///   belong
/// @param ownedSequences the numbers of the sequences that are dropped with it (OWNED BY)
public record ColumnDeclaration(String type, Optional<String> userType, List<Long> ownedSequences) {
  /// The prefix with which a type is recorded through JDBC too, as that of a dump must be.
  public static final String SCHEMA = "pg_catalog.";

  public static final ColumnDeclaration NONE =
      new ColumnDeclaration("", Optional.empty(), List.of());

  public ColumnDeclaration {
    ownedSequences = List.copyOf(ownedSequences);
  }

  public Optional<String> collation() {
    return CollateClause.nameIn(type);
  }

  public boolean isSerial() {
    return userType.isEmpty() && type.matches("(small|big)?serial[248]?");
  }

  public ColumnDeclaration typed(String written, Optional<String> name) {
    return new ColumnDeclaration(written, name, ownedSequences);
  }

  public ColumnDeclaration owning(List<Long> sequences) {
    return new ColumnDeclaration(type, userType, sequences);
  }

  /// The type of its values, or their elements, if they are network addresses.
  public Optional<String> network() {
    return switch (type) {
      case "inet", "inet[]" -> Optional.of("INET");
      case "cidr", "cidr[]" -> Optional.of("CIDR");
      default -> Optional.empty();
    };
  }
}

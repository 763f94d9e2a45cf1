package meridian.sql.bind;

import java.util.List;
import java.util.Optional;
import meridian.sql.lower.BoundKeys;
import meridian.sql.syntax.Statement;
import meridian.sql.types.Type;

/// What a schema change or a setting does beyond its statement for H2.
///
/// @param subject the stored name of the statement's subject; empty if it has none
/// @param result the column types of a view or of CREATE TABLE AS
/// @param query the query of such a statement, for H2; otherwise empty
public record BoundDefinition(
    Statement.Utility statement,
    String subject,
    List<Declared> columns,
    List<Type> result,
    String query,
    Optional<ComputedIndex> index,
    Optional<Domain> domain) {
  /// The parts of CREATE DOMAIN, in H2's syntax. The checks read the value as `?1`.
  public record Domain(String type, Optional<String> initial, List<String> checks) {}

  /// A column whose type the statement declares.
  public record Declared(
      Statement.ColumnType written, Type type, Optional<StoredNames.Domain> domain) {
    /// The stored name of its enum or its domain.
    public Optional<String> userType() {
      return domain.map(StoredNames.Domain::name).or(type::enumName);
    }
  }

  /// A new partial or expression index, with its stored name.
  public record ComputedIndex(Statement.Index written, String name, BoundKeys keys) {}
}

package meridian.sql.lower;

import java.util.List;
import java.util.Optional;

/// The keys and the WHERE clause of an index, or of the target of ON CONFLICT.
public record BoundKeys(
    List<Term> keys, Optional<Term> predicate, String method, List<String> classes) {
  /// An expression over the unqualified columns of a table, for H2 and as the user wrote it.
  public record Term(String sql, String source) {}
}

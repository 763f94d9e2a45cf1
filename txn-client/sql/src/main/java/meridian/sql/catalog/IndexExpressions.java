package meridian.sql.catalog;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The keys and the condition of a partial index, or of an index on expressions.
public record IndexExpressions(List<Term> keys, Optional<Term> predicate) {
  /// An expression over the columns of one row.
  ///
  /// @param sql its text for H2, which alone determines the entries
  /// @param source the user's text
  public record Term(String sql, String source) {}

  public IndexExpressions {
    keys = List.copyOf(keys);
  }

  public Stream<Term> terms() {
    return Stream.concat(keys.stream(), predicate.stream());
  }

  public IndexExpressions map(UnaryOperator<Term> change) {
    return new IndexExpressions(keys.stream().map(change).toList(), predicate.map(change));
  }

  /// The part of CREATE INDEX that follows the table's name.
  public String source() {
    return keys.stream().map(Term::source).collect(Collectors.joining(", ", "(", ")"))
        + predicate.map(condition -> " WHERE " + condition.source()).orElse("");
  }
}

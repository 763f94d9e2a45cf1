package meridian.sql.catalog;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The keys and the condition of a partial index, or of an index on expressions.
///
/// @param method `gin` or `gist` for an index that is only recorded, [#INVERTED], or else empty
/// @param classes the operator class of each key; may be empty texts
public record IndexExpressions(
    List<Term> keys, Optional<Term> predicate, String method, List<String> classes) {
  /// The stored method of a `gin` index that has an entry for each part of its one key.
  public static final String INVERTED = "inverted";

  /// An expression over the columns of one row.
  ///
  /// @param sql the text that determines the entries
  /// @param source in formats 1 to 4, the user's text; otherwise the same
  public record Term(String sql, String source) {
    /// Creates a term of format 5, whose one text serves both purposes.
    public Term(String sql) {
      this(sql, sql);
    }

    public Term map(UnaryOperator<String> change) {
      String changed = change.apply(sql);
      return new Term(changed, StoredSql.isCurrent(changed) ? changed : source);
    }
  }

  public IndexExpressions {
    keys = List.copyOf(keys);
    classes = List.copyOf(classes);
  }

  public boolean hasEntries() {
    return method.isEmpty() || isInverted();
  }

  public boolean isInverted() {
    return method.equals(INVERTED);
  }

  String shownMethod() {
    return isInverted() ? "gin" : method;
  }

  public Stream<Term> terms() {
    return Stream.concat(keys.stream(), predicate.stream());
  }

  public IndexExpressions map(UnaryOperator<Term> change) {
    return new IndexExpressions(
        keys.stream().map(change).toList(), predicate.map(change), method, classes);
  }

  /// The part of CREATE INDEX that follows the table's name.
  public String source() {
    return new IndexDeclaration(shownMethod(), classes)
            .source(keys.stream().map(Term::source).toList())
        + condition();
  }

  /// The WHERE clause after a blank, or an empty text.
  public String condition() {
    return predicate.map(term -> " WHERE " + term.source()).orElse("");
  }
}

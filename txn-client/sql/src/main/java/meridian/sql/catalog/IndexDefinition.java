package meridian.sql.catalog;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// The definition of an index: either the rows themselves, ordered by primary key, or entries that
/// point to rows.
///
/// @param number 1 for the rows themselves; other numbers are never reused
/// @param places the stored positions of its columns
/// @param isOfConstraint whether it was created for a constraint, and is dropped with it
/// @param isFilled whether it has an entry for every row; until then, writers maintain it but
///   queries do not use it
/// @param computed present for a partial or expression index, whose `places` are merely the columns
///   that it reads
public record IndexDefinition(
    int number,
    String name,
    Kind kind,
    List<Integer> places,
    boolean isOfConstraint,
    boolean isFilled,
    Optional<IndexExpressions> computed,
    IndexDeclaration declared) {
  /// The number of the index that stores the rows themselves.
  public static final int ROWS = 1;

  /// Whether two rows may have the same entry.
  public enum Kind {
    PLAIN(0),
    PRIMARY(1),
    /// Unique, except for entries that contain a NULL.
    UNIQUE(2),
    /// Unique, with NULL treated like any other value.
    UNIQUE_WITH_NULL(3),
    /// Unique, except for entries whose columns are all NULL.
    UNIQUE_BUT_ALL_NULL(4);

    /// The stored code, which must never change.
    private final int code;

    Kind(int code) {
      this.code = code;
    }

    public int code() {
      return code;
    }
  }

  /// Returns a copy marked as filled, that is, with an entry for every row.
  public IndexDefinition filled() {
    return filledAs(number);
  }

  public IndexDefinition unfilled() {
    return new IndexDefinition(
        number, name, kind, places, isOfConstraint, false, computed, declared);
  }

  /// Returns a filled copy that uses the entries stored under the given index number.
  public IndexDefinition filledAs(int entries) {
    return new IndexDefinition(
            entries, name, kind, places, isOfConstraint, true, computed, declared)
        .with(isAbandoned() ? IndexDeclaration.Status.INDEPENDENT : declared.status());
  }

  public boolean isAttached() {
    return switch (declared.status()) {
      case ATTACHED, ATTACHED_TO_KEY, CREATED_FOR_KEY -> true;
      case INDEPENDENT, ABANDONED -> false;
    };
  }

  public IndexDefinition detached() {
    return isAttached() ? with(IndexDeclaration.Status.INDEPENDENT) : this;
  }

  public boolean isAbandoned() {
    return declared.status() == IndexDeclaration.Status.ABANDONED;
  }

  public IndexDefinition with(IndexDeclaration.Status status) {
    return with(
        new IndexDeclaration(declared.method(), declared.classes(), declared.included(), status));
  }

  public IndexDefinition ofConstraint() {
    return new IndexDefinition(number, name, kind, places, true, isFilled, computed, declared);
  }

  public IndexDefinition on(List<Integer> others) {
    return new IndexDefinition(
        number, name, kind, others, isOfConstraint, isFilled, computed, declared);
  }

  public IndexDefinition named(String other) {
    return new IndexDefinition(
        number, other, kind, places, isOfConstraint, isFilled, computed, declared);
  }

  public IndexDefinition with(IndexDeclaration other) {
    return new IndexDefinition(
        number, name, kind, places, isOfConstraint, isFilled, computed, other);
  }

  /// Returns the method and the operator classes that catalogs and dumps show.
  public IndexDeclaration shown() {
    return computed
        .map(
            all ->
                new IndexDeclaration(
                    all.method().isEmpty() ? declared.method() : all.shownMethod(),
                    all.classes(),
                    declared.included()))
        .orElse(declared);
  }

  public IndexDefinition mapTerms(UnaryOperator<IndexExpressions.Term> change) {
    return new IndexDefinition(
        number,
        name,
        kind,
        places,
        isOfConstraint,
        isFilled,
        computed.map(all -> all.map(change)),
        declared);
  }

  public IndexDefinition {
    places = List.copyOf(places);
  }
}

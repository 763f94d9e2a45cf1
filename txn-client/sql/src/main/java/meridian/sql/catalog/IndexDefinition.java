package meridian.sql.catalog;

import java.util.List;

/// An index: the rows themselves, ordered by the primary key, or entries that lead to rows.
///
/// @param number 1 for the rows themselves; no other is ever used again
/// @param places of its columns
/// @param isOfConstraint whether it was made for one, and goes with it
/// @param isFilled whether it has an entry for every row; until then everybody writes it and nobody
///   reads it
public record IndexDefinition(
    int number,
    String name,
    Kind kind,
    List<Integer> places,
    boolean isOfConstraint,
    boolean isFilled) {
  /// The number of the rows themselves.
  public static final int ROWS = 1;

  /// Whether two rows may have the same entry.
  public enum Kind {
    PLAIN(0),
    PRIMARY(1),
    /// Rows with a NULL differ from all others.
    UNIQUE(2),
    /// NULL is a value like any other.
    UNIQUE_WITH_NULL(3),
    /// Rows with nothing but NULL differ from all others.
    UNIQUE_BUT_ALL_NULL(4);

    /// As it is stored, for ever.
    private final int code;

    Kind(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }
  }

  /// The same, with an entry for every row.
  public IndexDefinition filled() {
    return filledAs(number);
  }

  /// The same, with the entries that are stored under another number.
  public IndexDefinition filledAs(int entries) {
    return new IndexDefinition(entries, name, kind, places, isOfConstraint, true);
  }

  public IndexDefinition {
    places = List.copyOf(places);
  }
}

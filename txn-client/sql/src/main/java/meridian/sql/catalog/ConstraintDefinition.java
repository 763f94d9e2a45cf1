package meridian.sql.catalog;

import java.util.List;

/// What has to hold for a table.
public sealed interface ConstraintDefinition {
  String name();

  /// No two rows have the same in these columns.
  ///
  /// @param index the number of the index that sees to it
  /// @param isPrimary whether it is the primary key
  record Unique(String name, List<Integer> places, int index, boolean isPrimary)
      implements ConstraintDefinition {
    public Unique {
      places = List.copyOf(places);
    }
  }

  /// An expression in SQL that is not false for any row.
  record Check(String name, String expression) implements ConstraintDefinition {}

  /// Each row has a parent, unless one of these columns is NULL.
  ///
  /// @param index the number of the index that finds the children of a parent
  /// @param parent the number of the table where it is
  /// @param parentPlaces the columns there that these ones repeat
  /// @param key the name of the constraint there that makes those unique
  record ForeignKey(
      String name,
      List<Integer> places,
      int index,
      long parent,
      List<Integer> parentPlaces,
      String key,
      Action onDelete,
      Action onUpdate)
      implements ConstraintDefinition {
    public ForeignKey {
      places = List.copyOf(places);
      parentPlaces = List.copyOf(parentPlaces);
    }

    /// The same with other numbers for its index and its parent.
    ForeignKey linking(int otherIndex, long otherParent) {
      return new ForeignKey(
          name, places, otherIndex, otherParent, parentPlaces, key, onDelete, onUpdate);
    }
  }

  /// What becomes of the children when their parent goes.
  enum Action {
    RESTRICT(0),
    CASCADE(1),
    SET_DEFAULT(2),
    SET_NULL(3),
    NO_ACTION(4);

    /// As it is stored, for ever.
    private final int code;

    Action(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }
  }
}
